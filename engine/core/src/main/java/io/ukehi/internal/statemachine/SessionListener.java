package io.ukehi.internal.statemachine;

/** Events of clients' sessions. Every replica has them when it applies an entry. Duty-cycle thread. */
public interface SessionListener
{
    /**
     * A client's session is open, since now or earlier.
     *
     * @param session null if the limit of sessions is reached.
     */
    default void onSessionOpened(final long clientId, final SessionState session)
    {
    }

    /**
     * A session has ended. Its commands that are not applied yet never will be.
     *
     * @param session   in its last state.
     * @param isExpired whether the client was silent for too long; otherwise it has closed the session.
     */
    default void onSessionClosed(final SessionState session, final boolean isExpired)
    {
    }

    /** The state machine has closed a session. This comes again and again, until the client gives it up. */
    default void onShutOut(final SessionState session)
    {
    }

    /**
     * A client has asked for a sender's name.
     *
     * @param sender the sender with that name, whose session is the client's if the result is OK; null if there is
     *               none.
     */
    default void onClaimed(final long clientId, final ClaimResult result, final SenderState sender)
    {
    }

    /** Another session has taken this session's name. This comes again and again, until the client gives it up. */
    default void onOvertaken(final SessionState session)
    {
    }

    /**
     * The session has the reply to a command that the state machine has not got now: the client has repeated it, or the
     * engine itself has answered it.
     */
    default void onRepeated(final SessionState session, final long sequence)
    {
    }

    /**
     * A command was committed but not applied, because an earlier one is missing or the session cannot keep more
     * replies. The client must send it again, with the same sequence.
     */
    default void onNotTaken(final SessionState session, final long sequence)
    {
    }

    /** A command was committed but not applied, because its session has ended. */
    default void onUnknownSession(final long sessionId, final long sequence)
    {
    }

    /**
     * A command without a session has failed on a majority, and has changed nothing. For a command of a session,
     * {@link #onRepeated} comes instead, with {@link Verdict#FAILED}.
     */
    default void onFailed(final long sessionId, final long correlationId, final long index)
    {
    }
}
