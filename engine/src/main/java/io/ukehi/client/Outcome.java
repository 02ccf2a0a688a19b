package io.ukehi.client;

/** How a command ended. Every command that {@link UkehiClient#offer} accepted ends exactly once. */
public enum Outcome
{
    /** Committed and applied; the listener gets the state machine's reply. */
    COMMITTED,

    /** @deprecated No command ends so: the client sends a rejected command again until it ends in another way. */
    @Deprecated
    REJECTED,

    /**
     * The session was lost before the reply came. The command may have been applied, may still be applied, or may be
     * lost. Only the state machine's content can tell.
     */
    UNKNOWN
}
