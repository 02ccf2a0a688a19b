package io.ukehi.internal.bounded;

/**
 * Lets load make a sender's blocks longer instead of more numerous. A block costs the members as much as dozens of the
 * commands in it, so a sender that passes each command on at once can overload a cluster far below its capacity.
 * <p>
 * A command waits for at most two fsyncs, so a cluster that keeps up answers within twice its shortest round trip.
 * Nothing waits then. The time by which a reply is later than that is the <b>gap</b>, and the sender sends at most one
 * short block in each gap. The gap is at most a quarter of the round trip, and at most {@link #MAX_GAP_NS}. It grows
 * while the reply is still awaited, and shrinks slowly, because a queue of short blocks forms much faster than it
 * drains. A burst uses the gaps that have passed without a block, and so does not wait.
 * <p>
 * One thread; allocates nothing. Times are in nanoseconds.
 */
public final class SendPace
{
    /** No command waits longer for others. */
    public static final long MAX_GAP_NS = 500_000;
    /** A block of so many bytes would gain little by more. */
    public static final int LONG_LENGTH = 8 * 1024;

    static final int BURST = 8;

    private static final int GAPS_IN_TRIP = 4;
    /** Each round trip takes one part in this many from the gap. */
    private static final int SHRINK_DIVISOR = 16;
    /** The shortest round trip follows longer ones slowly, because the cluster may become slower for good. */
    private static final int FORGET_DIVISOR = 4096;
    private static final long NONE = 0;
    private static final long UNKNOWN_NS = Long.MAX_VALUE / 4;

    private long shortestNs = UNKNOWN_NS;
    private long gapNs;
    /** When the last block was sent, and how long after that the next one may follow. A burst has a negative time. */
    private long sentNs;
    private long pauseNs;
    /** The last command of the block whose round trip is being measured, and when it was sent. */
    private long timedNumber = NONE;
    private long timedNs;

    /** Forgets the round trips, because the next blocks take another way. */
    public void reset()
    {
        shortestNs = UNKNOWN_NS;
        gapNs = 0;
        pauseNs = 0;
        timedNumber = NONE;
    }

    /** How long a block of so many bytes must still wait, if earlier ones are in flight; 0 if it may go now. */
    public long waitNs(final int length, final long nowNs)
    {
        return pauseNs <= 0 || length >= LONG_LENGTH ? 0 : Math.clamp(pauseNs - (nowNs - sentNs), 0, pauseNs);
    }

    /** @param lastNumber of the block's last command; greater than 0, and than those of earlier commands. */
    public void onSent(final long lastNumber, final long nowNs)
    {
        pauseNs = Math.clamp(pauseNs - (nowNs - sentNs), -BURST * gapNs, 0) + gapNs;
        sentNs = nowNs;
        if (NONE == timedNumber)
        {
            timedNumber = lastNumber;
            timedNs = nowNs;
        }
    }

    /** The sender has read the replies that had come. */
    public void onPoll(final long firstUnanswered, final long nowNs)
    {
        if (NONE == timedNumber)
        {
            return;
        }
        final long tripNs = nowNs - timedNs;
        final long limitNs = Math.min(tripNs / GAPS_IN_TRIP, MAX_GAP_NS);
        if (firstUnanswered <= timedNumber)
        {
            // Only a missing reply counts as late. One that has come may have waited for a sender that has paused.
            gapNs = Math.max(gapNs, Math.min(tripNs - 2 * shortestNs, limitNs));
        }
        else
        {
            timedNumber = NONE;
            shortestNs = Math.clamp(tripNs, 0, shortestNs + Math.max(0, tripNs - shortestNs) / FORGET_DIVISOR);
            gapNs = Math.clamp(limitNs, 0, gapNs - Math.ceilDiv(gapNs, SHRINK_DIVISOR));
        }
    }
}
