package io.ukehi.internal.client.session;

import io.ukehi.internal.client.ClientSettings;

import java.util.function.LongPredicate;

/**
 * Remembers that the state machine has closed a client's session, and what the client can still fetch from it. A
 * session that the state machine closes before its first command is <i>turned away</i>. The client then backs off
 * before it asks for the next session. Owned by the thread that uses the client; times in nanoseconds.
 */
final class ShutOuts
{
    private final long backoffMinNs;
    private final long backoffMaxNs;
    /** Number of the first command that the closed session has not applied; 0 unless the present session is closed. */
    private long closedAt;
    /** Number of the state machine's last message to the closed session. */
    private long lastMessage;
    private long closedNs;
    /** {@code ClientCounts.sessions} at the last session that was turned away. */
    private long turnedAway;
    /** Correlation ids of that session's commands, above the first and up to the second. */
    private long turnedAwayAbove;
    private long turnedAwayTo;
    private long turnedAwayNs;
    private long pauseNs;

    ShutOuts(final ClientSettings settings)
    {
        backoffMinNs = settings.backoffMinNs();
        backoffMaxNs = settings.backoffMaxNs();
    }

    /** The leader says that the state machine has closed the present session. It repeats that until the end. */
    void onNotice(final long firstUnapplied, final long lastMessageNumber, final long nowNs)
    {
        closedNs = isShutOut() ? closedNs : nowNs;
        closedAt = firstUnapplied;
        lastMessage = lastMessageNumber;
    }

    /** The cluster has committed a command, so the next back-off is short again. */
    void onCommitted()
    {
        pauseNs = 0;
    }

    /** The present session has ended. Its commands had the correlation ids above one and up to the other. */
    void onSessionEnd(final long sessionCount, final long idsAbove, final long idsTo, final long nowNs)
    {
        if (1 == closedAt)
        {
            turnedAway = sessionCount;
            turnedAwayAbove = idsAbove;
            turnedAwayTo = idsTo;
            turnedAwayNs = nowNs;
            pauseNs = Math.clamp(2 * pauseNs, backoffMinNs, backoffMaxNs);
        }
        closedAt = 0;
    }

    /** Whether the state machine has closed the present session. */
    boolean isShutOut()
    {
        return 0 != closedAt;
    }

    /** Whether the last replies and messages of a closed session have arrived, or have expired with the session. */
    boolean isDrained(
        final long firstUnanswered, final LongPredicate hasMessagesUpTo, final long timeoutNs, final long nowNs)
    {
        if (!isShutOut())
        {
            return false;
        }
        final boolean hasAll = firstUnanswered >= closedAt && hasMessagesUpTo.test(lastMessage);
        return hasAll || nowNs - closedNs >= timeoutNs;
    }

    /** Whether the client must wait before it asks for another session. */
    boolean isBackingOff(final long nowNs)
    {
        return pauseNs > 0 && nowNs - turnedAwayNs < pauseNs;
    }

    /** Whether a session was turned away after the client had opened so many. */
    boolean isTurnedAwayAfter(final long sessionCount)
    {
        return turnedAway > sessionCount;
    }

    /** Whether a command belonged to the last session that was turned away, and so was not applied. */
    boolean isTurnedAway(final long correlationId)
    {
        return correlationId > turnedAwayAbove && correlationId <= turnedAwayTo;
    }
}
