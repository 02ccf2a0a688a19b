package io.ukehi.internal.consensus;

/**
 * Measures how long other nodes have been silent while this node listened.
 * <p>
 * A node hears nothing while a long command or a paused process blocks it. The others may be blocked for the same
 * reason, because all of them apply the same commands. So each cycle counts for at most a heartbeat interval. After a
 * longer cycle the clock also stops for a quarter of its length, up to a limit, because the same command may take
 * longer elsewhere. A node that is late in every cycle still gives up a silent leader after a few cycles.
 * <p>
 * This clock never runs faster than real time. Timers that decide whether another node has failed use it. Leases and
 * promises, on which safety depends, use {@link RaftState#nowNs()}.
 */
public final class ListeningClock
{
    private static final int REST_PART = 4;
    /** In heartbeat intervals. The limit keeps the wait for a failed node short. */
    private static final int LONGEST_REST = 20;
    /**
     * The clock remembers a cycle that executed commands and could have cost a leader its leadership. It does so for
     * this many times the cycle's length. Meanwhile each commit needs another message.
     */
    private static final long MEMORY = 1000;

    private final long heartbeatNs;
    private final long lateNs;
    private long cycleNs;
    private long timeNs;
    private boolean isStarted;
    private boolean isResting;
    private long restEndNs;
    private boolean hasCommand;
    private boolean isOftenLate;
    private long forgetNs;

    /**
     * @param heartbeatNs time between two heartbeats of a leader.
     * @param timeoutNs   shortest election timeout.
     */
    ListeningClock(final long heartbeatNs, final long timeoutNs)
    {
        this.heartbeatNs = heartbeatNs;
        this.lateNs = timeoutNs / 2;
    }

    /** A cycle begins, at a monotonic time. */
    void onCycle(final long nowNs)
    {
        final long lengthNs = isStarted ? nowNs - cycleNs : 0;
        isStarted = true;
        cycleNs = nowNs;
        isOftenLate &= nowNs - forgetNs < 0;
        if (lengthNs > heartbeatNs)
        {
            timeNs += heartbeatNs;
            onLongCycle(nowNs, lengthNs);
        }
        else
        {
            isResting &= nowNs - restEndNs < 0;
            timeNs += isResting ? 0 : lengthNs;
        }
        hasCommand = false;
    }

    /** The node executes a command in this cycle. If the cycle takes long, that may be the reason. */
    public void onCommand()
    {
        hasCommand = true;
    }

    /**
     * To be called before a cycle if the node has slept and every message would have woken it. So all of that time
     * counts.
     */
    public void onSlept(final long nowNs)
    {
        if (isStarted)
        {
            timeNs += nowNs - cycleNs;
            cycleNs = nowNs;
        }
    }

    private void onLongCycle(final long nowNs, final long lengthNs)
    {
        isResting = true;
        restEndNs = nowNs + Math.min(lengthNs / REST_PART, LONGEST_REST * heartbeatNs);
        final long newForgetNs = nowNs + MEMORY * lengthNs;
        if (hasCommand && lengthNs > lateNs && !(isOftenLate && newForgetNs - forgetNs < 0))
        {
            forgetNs = newForgetNs;
            isOftenLate = true;
        }
    }

    /** Whether a recent cycle with commands took half an election timeout. The next command may take as long. */
    boolean isOftenLate()
    {
        return isOftenLate;
    }

    /** Time listened up to the beginning of this cycle, in nanoseconds. */
    long timeNs()
    {
        return timeNs;
    }
}
