package io.ukehi.client;

/** How a command ended. Every command that {@link UkehiClient#offer} accepted ends exactly once. */
public enum Outcome
{
    /** The command was committed and applied. The listener gets the state machine's reply. */
    COMMITTED,

    /**
     * The cluster has refused a command with a request key or a sender's number for good, and the listener's code says
     * why. No other command has this outcome: the client sends it again until it has another one.
     */
    REJECTED,

    /**
     * No reply came within the message timeout, or the session was lost before the reply came. The command may have
     * been applied, may still be applied, or may be lost. The same client's next read shows the final outcome, unless
     * that read is stale.
     */
    UNKNOWN
}
