package io.ukehi.internal.timing;

import io.ukehi.internal.assertion.Invariant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;

/**
 * The times at which entries passed their {@link Stage}s. Every n-th entry is marked, and a ring remembers the newest
 * few thousand of them. To mark a run of entries costs one reading of the clock and one store for each marked entry.
 * <p>
 * An entry has a slot of 32 words, four cache lines, so that the leader and a peer on another thread write to different
 * ones:
 * <pre>
 *   +-------+---------+--------+--------+-------+--------+----+------+-----------------+------+
 *   | index | INGRESS | APPEND | COMMIT | APPLY | EGRESS | -- | SEND | FOLLOWER_APPEND | ACK  |
 *   +-------+---------+--------+--------+-------+--------+----+------+-----------------+------+
 *   0       1         2        3        4        5        6    8..15  16..23            24..31   peer 0 to 7 each
 * </pre>
 * The leader marks an entry first, and clears its slot ({@link #begin}). From then on each word has one writer, the
 * thread of the node that marks it, and the first mark counts. Marks of an entry without a slot are ignored: the leader
 * did not begin it, or the ring no longer has it, which is counted.
 * <p>
 * Any thread. Allocates nothing after construction.
 */
public final class StageMarks
{
    /** Instead of a time: the entry did not pass the stage, or it is not known. */
    public static final long UNKNOWN = Long.MIN_VALUE;

    private static final int WORDS = 4 * Stage.PEER_LIMIT;
    private static final Stage[] STAGES = Stage.values();

    private final NanoClock clock;
    private final int every;
    private final int capacity;
    private final AtomicLongArray words;
    private final AtomicLong dropped = new AtomicLong();

    /**
     * @param clock    monotonic, shared by all nodes.
     * @param every    n, if every n-th entry is to be marked; 1 or more.
     * @param capacity entries that are remembered, a power of two.
     */
    public StageMarks(final NanoClock clock, final int every, final int capacity)
    {
        Invariant.check(every > 0, "entries are marked", every);
        Invariant.check(BitUtil.isPowerOfTwo(capacity), "a ring's capacity is a power of two", capacity);
        this.clock = clock;
        this.every = every;
        this.capacity = capacity;
        this.words = new AtomicLongArray(capacity * WORDS);
        for (int i = 0; i < words.length(); i++)
        {
            words.setPlain(i, i % WORDS == 0 ? 0 : UNKNOWN);
        }
    }

    /** The number n: every n-th entry is marked. */
    public int every()
    {
        return every;
    }

    /** Whether the stages of an entry are marked. */
    public boolean isMarked(final long index)
    {
        return 0 == index % every;
    }

    /** The present time, in nanoseconds, for a later mark. */
    public long nowNs()
    {
        return clock.nanoTime();
    }

    /** Number of marks that were dropped, because the ring no longer has the entry or has no place for the peer. */
    public long droppedCount()
    {
        return dropped.get();
    }

    /**
     * The leader's log contains an entry: {@link Stage#APPEND} is now.
     *
     * @param index     of the entry; ignored unless {@link #isMarked}.
     * @param ingressNs time of {@link Stage#INGRESS}.
     */
    public void begin(final long index, final long ingressNs)
    {
        if (!isMarked(index))
        {
            return;
        }
        final int slot = slot(index);
        // First the index, so that a late mark of the earlier entry in this slot is ignored.
        words.set(slot, index);
        for (int i = slot + 1; i < slot + WORDS; i++)
        {
            words.setPlain(i, UNKNOWN);
        }
        words.setRelease(slot + Stage.INGRESS.place(), ingressNs);
        words.setRelease(slot + Stage.APPEND.place(), clock.nanoTime());
    }

    /**
     * A run of entries passes a stage now.
     *
     * @param peerId    whose stage it is, if it {@linkplain Stage#isOfPeer() is one of peers}.
     * @param fromIndex first entry.
     * @param toIndex   last entry; lower than the first one if there is none.
     */
    public void mark(final Stage stage, final int peerId, final long fromIndex, final long toIndex)
    {
        // To read the clock costs more than all the rest, so it is read only if an entry of the run is marked.
        if (firstMarked(fromIndex) <= toIndex)
        {
            mark(stage, peerId, fromIndex, toIndex, clock.nanoTime());
        }
    }

    /** As above, with an earlier time. */
    public void mark(
        final Stage stage, final int peerId, final long fromIndex, final long toIndex, final long timeNs)
    {
        // If the run is longer than the ring, only its end fits.
        final long from = Math.max(fromIndex, toIndex + 1 - (long)capacity * every);
        for (long index = firstMarked(from); index <= toIndex; index += every)
        {
            put(stage, peerId, index, timeNs);
        }
    }

    private long firstMarked(final long index)
    {
        return (index + every - 1) / every * every;
    }

    private void put(final Stage stage, final int peerId, final long index, final long timeNs)
    {
        final int slot = slot(index);
        final long indexThere = words.getAcquire(slot);
        if (stage.isOfPeer() && (peerId < 0 || peerId >= Stage.PEER_LIMIT) || indexThere > index)
        {
            dropped.incrementAndGet();
            return;
        }
        final int word = slot + stage.place() + (stage.isOfPeer() ? peerId : 0);
        if (indexThere == index && UNKNOWN == words.getPlain(word))
        {
            words.setRelease(word, timeNs);
        }
    }

    private int slot(final long index)
    {
        return ((int)(index / every) & (capacity - 1)) * WORDS;
    }

    /**
     * Reads the times of an entry's stages. Of several peers, the one counts whose acknowledgement completed the
     * majority.
     *
     * @param index   of an entry that {@link #isMarked}.
     * @param acks    acknowledgements that make a majority together with the leader; 0 if the leader is alone.
     * @param timesNs receives the times, by the stages' {@code ordinal()}; {@link #UNKNOWN} for an unknown time, and
     *                for the stages of peers if no acknowledgement is needed.
     * @return whether all necessary times are known.
     */
    public boolean read(final long index, final int acks, final long[] timesNs)
    {
        final int slot = slot(index);
        if (words.getAcquire(slot) != index)
        {
            return false;
        }
        final int peer = 0 == acks ? -1 : decisivePeer(slot, acks);
        boolean isWhole = 0 == acks || peer >= 0;
        for (final Stage stage : STAGES)
        {
            final boolean isNeeded = !stage.isOfPeer() || peer >= 0;
            final int word = slot + stage.place() + (stage.isOfPeer() ? peer : 0);
            timesNs[stage.ordinal()] = isNeeded ? words.getAcquire(word) : UNKNOWN;
            isWhole &= !isNeeded || UNKNOWN != timesNs[stage.ordinal()];
        }
        return isWhole && words.getAcquire(slot) == index;
    }

    /** The peer whose acknowledgement came as the given number, by time; -1 if there were fewer. */
    private int decisivePeer(final int slot, final int acks)
    {
        for (int peer = 0; peer < Stage.PEER_LIMIT; peer++)
        {
            final long timeNs = ackNs(slot, peer);
            if (UNKNOWN != timeNs && acks == rank(slot, peer, timeNs))
            {
                return peer;
            }
        }
        return -1;
    }

    /** Number of acknowledgements up to and including this one. */
    private int rank(final int slot, final int peer, final long timeNs)
    {
        int rank = 1;
        for (int other = 0; other < Stage.PEER_LIMIT; other++)
        {
            final long otherNs = ackNs(slot, other);
            final boolean isEarlier = otherNs - timeNs < 0 || otherNs == timeNs && other < peer;
            rank += UNKNOWN != otherNs && isEarlier ? 1 : 0;
        }
        return rank;
    }

    private long ackNs(final int slot, final int peer)
    {
        return words.getAcquire(slot + Stage.ACK.place() + peer);
    }
}
