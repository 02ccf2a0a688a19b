package io.ukehi.internal.client.session;

/**
 * Notices when the program has not polled the client for nearly a session timeout. The cluster may have ended the
 * session meanwhile, so the {@link Session} asks the leader before it sends the next command. It asks only once for
 * each command; otherwise a program that always polls so rarely would never send one.
 */
final class Silences
{
    /** The cluster's last keep-alive of a session may be this much older than the client's last poll. */
    private static final long MIN_MARGIN_NS = 1_000_000_000L;

    private long polledNs;
    /** Since when the session is open and the client is polled without a silence. */
    private long readyNs;
    /** Whether the client was silent since it last asked, so that the answer says nothing about the present. */
    private boolean isOutdated;
    /** Whether a command was offered and not yet accepted. */
    private boolean isCommandWaiting;

    Silences(final long nowNs)
    {
        polledNs = nowNs;
    }

    /** Returns whether the time since the last poll was a silence. It reports each silence once. */
    boolean notice(final long nowNs, final long timeoutNs)
    {
        if (nowNs - polledNs < timeoutNs - Math.min(timeoutNs / 2, Math.max(timeoutNs / 10, MIN_MARGIN_NS)))
        {
            return false;
        }
        polledNs = nowNs;
        readyNs = nowNs;
        isOutdated = true;
        return true;
    }

    void onPoll(final long nowNs, final long timeoutNs, final boolean isSessionOpen)
    {
        // A command was in flight during the silence, or a listener took so long.
        notice(nowNs, timeoutNs);
        polledNs = nowNs;
        readyNs = isSessionOpen ? readyNs : nowNs;
        // The program has given up a command that it could have offered for so long.
        isCommandWaiting &= nowNs - readyNs < timeoutNs;
    }

    /** Whether the session must be checked before the command that is offered now. */
    boolean isQuestionDue()
    {
        return isOutdated && !isCommandWaiting;
    }

    void onAsked()
    {
        isOutdated = false;
    }

    /** The next offer is the first of its command. */
    void onNewCommand()
    {
        isCommandWaiting = false;
    }

    void onOffer()
    {
        isCommandWaiting = true;
    }

    void onAccepted()
    {
        isOutdated = false;
        isCommandWaiting = false;
    }
}
