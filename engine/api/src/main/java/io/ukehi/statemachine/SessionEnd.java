package io.ukehi.statemachine;

/** Why a client's session has ended. */
public enum SessionEnd
{
    /** The program has closed its client. */
    CLOSED_BY_CLIENT,

    /**
     * The cluster has not heard from the client for {@code ukehi.session.timeout}. Or the client has abandoned the
     * session without its program's asking: it has had no reply for that long, or has lost its sender's name.
     */
    EXPIRED,

    /** The state machine has called {@link Services#close}. */
    CLOSED_BY_STATE_MACHINE
}
