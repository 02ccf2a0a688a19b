package io.ukehi.statemachine;

/** Why a client's session has ended. */
public enum SessionEnd
{
    /** The client has closed the session, or has abandoned it for another one. */
    CLOSED_BY_CLIENT,

    /** The cluster has not heard from the client for {@code ukehi.session.timeout}. */
    EXPIRED,

    /** The state machine has called {@link Services#close}. */
    CLOSED_BY_STATE_MACHINE
}
