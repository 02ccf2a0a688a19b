package io.ukehi.internal.client.leader;

/**
 * Decides whether the leader is still there. The client sends a KeepAlive to a leader that is silent for an interval.
 * If the leader then stays silent for the timeout, it counts as lost.
 * <p>
 * The timeout counts from the KeepAlive, not from the last message: a client that was not polled for a while must not
 * mistake its own pause for the leader's.
 * <p>
 * On a slow machine an answer may take longer than the timeout, and a search each time would leave no time for
 * commands. So each false alarm doubles the timeout, up to eight times its configured length, until answers are quick
 * again or another member leads. Times in nanoseconds; owned by the thread that uses the client.
 */
public final class LeaderWatch
{
    private static final int MAX_DOUBLINGS = 3;
    private static final long KEEP_ALIVE_NS = 1_000_000_000L;

    private final long intervalNs;
    private final long timeoutNs;
    private int doublings;
    private boolean hasHeard;
    private boolean isAsking;
    private long askedSinceNs;
    private long quietSinceNs;
    private boolean hasSigned;
    private long signedNs;

    public LeaderWatch(final long intervalNs, final long timeoutNs)
    {
        this.intervalNs = intervalNs;
        this.timeoutNs = timeoutNs;
    }

    public void onConnected(final long nowNs)
    {
        hasHeard = false;
        isAsking = false;
        quietSinceNs = nowNs;
    }

    /** The search has found the same leader in the same term. */
    public void onFalseAlarm()
    {
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
    }

    /** Another leads, or the same one again. */
    public void onNewLeader()
    {
        doublings = 0;
    }

    /** A message has come; the time of it is that of the next {@link #isDue}. */
    public void onHeard()
    {
        hasHeard = true;
    }

    /** Whether the leader should be asked now; true once per interval of silence, and once a second without. */
    public boolean isDue(final long nowNs)
    {
        if (hasHeard)
        {
            if (isAsking && nowNs - askedSinceNs < timeoutNs / 2)
            {
                doublings = Math.max(doublings - 1, 0);
            }
            onConnected(nowNs);
            return isKeepAliveDue(nowNs);
        }
        if (nowNs - quietSinceNs < intervalNs)
        {
            return false;
        }
        quietSinceNs = nowNs;
        signedNs = nowNs;
        if (!isAsking)
        {
            isAsking = true;
            askedSinceNs = nowNs;
        }
        return true;
    }

    /** A client that works slowly through many answers hears the leader all the time, but the leader hears nothing. */
    private boolean isKeepAliveDue(final long nowNs)
    {
        final boolean isDue = hasSigned && nowNs - signedNs >= Math.max(KEEP_ALIVE_NS, intervalNs);
        signedNs = isDue || !hasSigned ? nowNs : signedNs;
        hasSigned = true;
        return isDue;
    }

    /** Whether the leader has not answered within the timeout. Call this after {@link #isDue}. */
    public boolean isLost(final long nowNs)
    {
        return isAsking && nowNs - askedSinceNs >= timeoutNs << doublings;
    }
}
