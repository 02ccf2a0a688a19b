package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotTask;
import org.agrona.DirectBuffer;

/**
 * The pending timers of the state machine: replicated state beside the state machine's, like {@link Sessions}. They
 * fire by deadline, then by id. That order, the digest and the bytes in a snapshot depend on the timers alone, so a
 * replica that has loaded a snapshot does the same as the others.
 * <p>
 * A timer is either among the {@link RecentTimers}, or in two ordered sets. The one that fires next is always in the
 * sets, and so are all timers of a snapshot.
 * <p>
 * Belongs to the duty-cycle thread. Allocates nothing, unless there are more timers than ever before.
 */
public final class Timers
{
    /** Instead of a deadline: no timer is pending. A timer with this deadline never fires. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * Most bytes of heap for a timer. It is in two sets, by id and by deadline. While a snapshot is written,
     * {@link FrozenTimers} may have every timer of the snapshot in a third set, and every present one in a fourth.
     */
    public static final int MAX_HEAP_LENGTH = 4 * PairSet.MAX_PAIR_LENGTH;

    /** Bytes of a timer in a snapshot. */
    public static final int ENCODED_LENGTH = 2 * Long.BYTES;

    private final PairSet byDeadline = new PairSet();
    private final PairSet byId = new PairSet();
    private final FrozenTimers frozen = new FrozenTimers(byId);
    private final RecentTimers recent = new RecentTimers(this::addOrdered);
    private int limit = Services.MAX_TIMERS;
    private long earliestNs = NEVER;
    /** Of the timers in the sets. */
    private long digest;
    /** No id in the sets is higher. Ids often rise, and a new one then needs no search. */
    private long highestId = Long.MIN_VALUE;

    Timers()
    {
    }

    /** Sets the limit, which all members must do at the same entry. Timers above it stay. */
    void limit(final int agreedLimit)
    {
        limit = Math.min(agreedLimit, Services.MAX_TIMERS);
    }

    /** Number of pending timers at which a new one is refused. */
    public int limit()
    {
        return limit;
    }

    /** Number of pending timers. */
    public long count()
    {
        return byId.size() + recent.count();
    }

    /** Bytes of the pending timers in a snapshot. */
    public long encodedLength()
    {
        return count() * ENCODED_LENGTH;
    }

    /** The earliest deadline, in nanoseconds of cluster time; {@link #NEVER} if there is none. */
    public long earliestNs()
    {
        return earliestNs;
    }

    /** The deadline of a timer; {@link #NEVER} if it is not pending. */
    public long deadlineNs(final long timerId)
    {
        final long recentNs = recent.deadlineNs(timerId);
        return RecentTimers.NONE != recentNs ? recentNs : seek(timerId) ? byId.second() : NEVER;
    }

    /** Whether a timer is in the sets. {@link #byId} then stands on it. */
    private boolean seek(final long timerId)
    {
        return timerId <= highestId && byId.seek(timerId, Long.MIN_VALUE) && timerId == byId.first();
    }

    /** Looks at timers without changing any. */
    public interface Visitor
    {
        /** Returns whether it wants the next one. */
        boolean onTimer(long timerId, long deadlineNs);
    }

    /** Shows at most {@code count} timers that are due at a time, in the order in which they fire. */
    public void visitDue(final long clusterTimeNs, final int count, final Visitor visitor)
    {
        recent.moveOnIfDue(clusterTimeNs);
        boolean isFound = byDeadline.seek(Long.MIN_VALUE, Long.MIN_VALUE);
        for (int i = 0; i < count && isFound && byDeadline.first() <= clusterTimeNs; i++)
        {
            isFound = visitor.onTimer(byDeadline.second(), byDeadline.first()) && byDeadline.next();
        }
    }

    /** Bytes of memory that the timers have taken. */
    long memoryBytes()
    {
        return byDeadline.memoryBytes() + byId.memoryBytes() + frozen.memoryBytes();
    }

    /** See {@link Services#schedule}. */
    boolean schedule(final long timerId, final long deadlineNs)
    {
        return schedule(timerId, deadlineNs, Services.SPARE_TIMER_ID == timerId ? Services.MAX_TIMERS : limit);
    }

    public boolean schedule(final long timerId, final long deadlineNs, final int maxCount)
    {
        if (!cancel(timerId) && count() >= maxCount)
        {
            return false;
        }
        if (deadlineNs > earliestNs)
        {
            recent.add(timerId, deadlineNs);
        }
        else
        {
            addOrdered(timerId, deadlineNs);
        }
        return true;
    }

    private void addOrdered(final long timerId, final long deadlineNs)
    {
        add(timerId, deadlineNs);
        frozen.onAdded(timerId, deadlineNs);
    }

    private void add(final long timerId, final long deadlineNs)
    {
        byId.add(timerId, deadlineNs);
        byDeadline.add(deadlineNs, timerId);
        digest += hash(timerId, deadlineNs);
        earliestNs = Math.min(earliestNs, deadlineNs);
        highestId = Math.max(highestId, timerId);
    }

    /** See {@link Services#cancel}. */
    boolean cancel(final long timerId)
    {
        if (recent.remove(timerId))
        {
            return true;
        }
        final boolean isPending = seek(timerId);
        if (isPending)
        {
            remove(timerId, byId.second());
        }
        return isPending;
    }

    /** Removes the first timer, and returns its id. There must be one. */
    long removeFirst()
    {
        final boolean isFound = byDeadline.seek(Long.MIN_VALUE, Long.MIN_VALUE);
        Invariant.check(isFound, "a timer that fires is pending");
        final long timerId = byDeadline.second();
        remove(timerId, byDeadline.first());
        return timerId;
    }

    private void remove(final long timerId, final long deadlineNs)
    {
        byId.remove(timerId, deadlineNs);
        byDeadline.remove(deadlineNs, timerId);
        digest -= hash(timerId, deadlineNs);
        frozen.onRemoved(timerId, deadlineNs);
        if (deadlineNs == earliestNs)
        {
            earliestNs = byDeadline.seek(Long.MIN_VALUE, Long.MIN_VALUE) ? byDeadline.first() : NEVER;
            recent.moveOnIfDue(earliestNs);
        }
    }

    /** The sum of a hash over all timers: equal for equal timers, 0 if there are none. */
    long digest()
    {
        return digest + recent.digest();
    }

    static long hash(final long timerId, final long deadlineNs)
    {
        return SessionState.mix(SessionState.mix(0x74696D6572L, timerId), deadlineNs);
    }

    /** Freezes the present timers: returns the task that writes them for {@link #load}; null if there are none. */
    public SnapshotTask freeze()
    {
        if (0 == count())
        {
            return null;
        }
        recent.moveOnIfDue(NEVER);
        frozen.begin();
        return frozen;
    }

    /** Drops all timers, because a snapshot replaces them. */
    void clear()
    {
        frozen.close();
        recent.moveOnIfDue(NEVER);
        byId.clear();
        byDeadline.clear();
        digest = 0;
        earliestNs = NEVER;
        highestId = Long.MIN_VALUE;
    }

    /**
     * Adds the timers of a record that {@link #freeze} has written. The records must come in their order.
     *
     * @throws IllegalArgumentException if the bytes are no such record.
     */
    public void load(final DirectBuffer buffer, final int offset, final int length)
    {
        if (0 != length % ENCODED_LENGTH)
        {
            throw new IllegalArgumentException("no timers of a snapshot: " + length + " bytes");
        }
        for (int at = 0; at < length; at += ENCODED_LENGTH)
        {
            final long timerId = buffer.getLong(offset + at, LITTLE_ENDIAN);
            if (0 != byId.size() && timerId <= highestId || byId.size() >= Services.MAX_TIMERS)
            {
                throw new IllegalArgumentException("no timers of a snapshot: id " + timerId + " after " + highestId +
                    ", with " + byId.size() + " before it");
            }
            add(timerId, buffer.getLong(offset + at + Long.BYTES, LITTLE_ENDIAN));
        }
    }
}
