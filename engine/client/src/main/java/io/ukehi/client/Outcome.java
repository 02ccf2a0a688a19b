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
     * No reply came within the message timeout, or the session was lost before it. The command may have been applied,
     * may still be applied, or may be lost. The same client's next read shows the final outcome, unless that read is
     * stale.
     */
    UNKNOWN
}
