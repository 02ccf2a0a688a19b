package io.ukehi.sim.world;

/**
 * The time in which a node listened. A cycle counts for at most a heartbeat interval, because a paused node hears
 * nothing. After a longer cycle the others get a quarter of its length more, up to 20 heartbeats.
 */
final class ListenedTime
{
    private final long heartbeatNs;
    private long listenedNs;
    private long graceUntilNs;
    private long cycleNs;
    private boolean isBegun;

    ListenedTime(final long heartbeatNs)
    {
        this.heartbeatNs = heartbeatNs;
    }

    /** A run of the node begins. */
    void begin(final long nowNs)
    {
        isBegun = false;
        graceUntilNs = nowNs;
    }

    /** @param isListening whether the node takes part already. */
    void onCycle(final long nowNs, final boolean isListening)
    {
        final long lengthNs = isBegun ? nowNs - cycleNs : 0;
        cycleNs = nowNs;
        isBegun |= isListening;
        if (!isListening)
        {
            return;
        }
        if (lengthNs > heartbeatNs)
        {
            listenedNs += heartbeatNs;
            graceUntilNs = nowNs + Math.min(lengthNs / 4, 20 * heartbeatNs);
        }
        else if (nowNs - graceUntilNs >= 0)
        {
            listenedNs += lengthNs;
        }
    }

    long ns()
    {
        return listenedNs;
    }
}
