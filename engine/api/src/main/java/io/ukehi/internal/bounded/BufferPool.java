package io.ukehi.internal.bounded;

import io.ukehi.internal.assertion.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lends heap buffers for long messages, and never holds more than its limit. Borrowers that find no room wait in line.
 * <p>
 * A borrower that has kept its last buffer for more than a second is <b>slow</b>. Slow borrowers have a line of their
 * own and share half of the pool, so that they cannot keep quick ones waiting. While anybody waits, the pool recalls
 * the loans whose borrowers send or receive hardly any bytes. The oldest loan may move more slowly than the others, so
 * that slow borrowers finish one after another.
 * <p>
 * The pool keeps returned buffers, so it allocates only when messages change their lengths. One thread uses it.
 */
public final class BufferPool
{
    /** A loan that has moved fewer bytes in an interval may be recalled. */
    static final int MIN_PROGRESS = 64 * 1024;

    private static final int MIN_PROGRESS_OF_OLDEST = MIN_PROGRESS / 8;
    public static final long RECALL_INTERVAL_NS = 1_000_000_000L;
    private static final int SLOW_AGE = 2;

    /** With its header, an array must not spill into one more region of the garbage collector. */
    private static final int ARRAY_HEADER_ROOM = 64;

    private final long limit;
    private final ArrayList<UnsafeBuffer> free = new ArrayList<>();
    private final ArrayList<Loan> lent = new ArrayList<>();
    private final ArrayDeque<Loan> quickLine = new ArrayDeque<>();
    private final ArrayDeque<Loan> slowLine = new ArrayDeque<>();
    private long lentLength;
    private long slowLength;
    private long heldLength;
    private long checkedNs;

    /** @param limit in bytes; at least {@link #capacityFor} the longest message. */
    public BufferPool(final long limit)
    {
        this.limit = limit;
    }

    /** Bytes that the pool counts for a message of a length. */
    public static int capacityFor(final int length)
    {
        return BitUtil.findNextPositivePowerOfTwo(length + ARRAY_HEADER_ROOM) - ARRAY_HEADER_ROOM;
    }

    /** Whether the pool could ever lend a buffer for a message of a length. */
    public boolean canLend(final int length)
    {
        return capacityFor(length) <= limit;
    }

    /** One borrower's place in the pool, which has at most one buffer at a time. */
    public final class Loan
    {
        private final Runnable onRecalled;
        private UnsafeBuffer buffer;
        /** The capacity for which it waits; 0 if it does not wait. */
        private int wanted;
        private long progress;
        /** Intervals that have ended since it got its buffer. */
        private int age;
        private boolean isSlow;

        /** @param onRecalled is called after the pool has taken the buffer back. It must not use the pool. */
        public Loan(final Runnable onRecalled)
        {
            this.onRecalled = onRecalled;
        }

        /**
         * Returns a buffer for a message, or null. After null the loan waits in line and gets its buffer in turn, so
         * the borrower must ask again or {@link #end} it.
         */
        public UnsafeBuffer take(final int length)
        {
            if (null != buffer && buffer.capacity() >= length)
            {
                return buffer;
            }
            final int capacity = capacityFor(length);
            Invariant.check(canLend(length), "a pool has room for the longest message", capacity, limit);
            if (0 == wanted)
            {
                end();
                (isSlow ? slowLine : quickLine).add(this);
            }
            wanted = Math.max(wanted, capacity);
            serve();
            return buffer;
        }

        public boolean isWaiting()
        {
            return 0 != wanted;
        }

        public boolean isSlow()
        {
            return isSlow;
        }

        /** Makes a new loan wait with the slow ones, because its borrower was slow with an earlier loan. */
        public void beginAsSlow()
        {
            Invariant.check(null == buffer && 0 == wanted, "a loan is marked before it is used", wanted);
            isSlow = true;
        }

        /** The borrower has sent or received this many bytes. */
        public void onProgress(final int length)
        {
            progress += length;
        }

        /** Returns the buffer, or leaves the line. */
        public void end()
        {
            if (null != buffer)
            {
                takeBack(this);
                serve();
            }
            else if (0 != wanted)
            {
                wanted = 0;
                (isSlow ? slowLine : quickLine).remove(this);
                serve();
            }
        }
    }

    private void takeBack(final Loan loan)
    {
        lent.remove(loan);
        lentLength -= loan.buffer.capacity();
        slowLength -= loan.isSlow ? loan.buffer.capacity() : 0;
        loan.isSlow = loan.age >= SLOW_AGE;
        free.add(loan.buffer);
        loan.buffer = null;
    }

    private void serve()
    {
        for (ArrayDeque<Loan> line = nextLine(); !line.isEmpty() && line.peek().wanted <= limit - lentLength;
            line = nextLine())
        {
            final Loan loan = line.remove();
            loan.buffer = bufferOf(loan.wanted);
            lentLength += loan.wanted;
            slowLength += loan.isSlow ? loan.wanted : 0;
            loan.wanted = 0;
            loan.age = 0;
            // The loan is not judged until it has had a whole interval.
            loan.progress = MIN_PROGRESS;
            lent.add(loan);
        }
    }

    /** One slow borrower is always served. */
    private ArrayDeque<Loan> nextLine()
    {
        return !slowLine.isEmpty() &&
            (0 == slowLength || quickLine.isEmpty() && slowLine.peek().wanted <= limit / 2 - slowLength) ?
            slowLine : quickLine;
    }

    private UnsafeBuffer bufferOf(final int capacity)
    {
        for (int i = free.size() - 1; i >= 0; i--)
        {
            if (capacity == free.get(i).capacity())
            {
                return free.remove(i);
            }
        }
        while (capacity > limit - heldLength)
        {
            heldLength -= free.removeFirst().capacity();
        }
        heldLength += capacity;
        return new UnsafeBuffer(new byte[capacity]);
    }

    /** Recalls the loans that keep others waiting, the newest first. Returns their number. */
    public int doWork(final long nowNs)
    {
        if (lent.isEmpty() || Math.abs(nowNs - checkedNs) < RECALL_INTERVAL_NS)
        {
            return 0;
        }
        checkedNs = nowNs;
        for (int i = 0; i < lent.size(); i++)
        {
            final Loan loan = lent.get(i);
            if (++loan.age >= SLOW_AGE && !loan.isSlow)
            {
                loan.isSlow = true;
                slowLength += loan.buffer.capacity();
            }
        }
        int count = 0;
        for (int i = lent.size() - 1; i >= 0; i--)
        {
            final Loan loan = lent.get(i);
            final boolean isBeyondShare =
                loan.age >= SLOW_AGE && slowLength > Math.max(limit / 2, loan.buffer.capacity());
            final boolean isSpared = 0 == i && (quickLine.isEmpty() || loan.buffer.capacity() <= limit / 2);
            if (!quickLine.isEmpty() && isBeyondShare ||
                loan.progress < (isSpared ? MIN_PROGRESS_OF_OLDEST : MIN_PROGRESS) &&
                !(quickLine.isEmpty() && slowLine.isEmpty()))
            {
                takeBack(loan);
                loan.onRecalled.run();
                count++;
            }
            loan.progress = 0;
        }
        serve();
        return count;
    }

    /** Bytes that are lent now. */
    public long lentLength()
    {
        return lentLength;
    }

    /** Bytes of all buffers, lent or not. */
    public long heldLength()
    {
        return heldLength;
    }
}
