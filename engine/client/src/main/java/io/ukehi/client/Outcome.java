package io.ukehi.client;

/** How a command ended. Every command that {@link UkehiClient#offer} accepted ends exactly once. */
public enum Outcome
{
    /** The command was committed and applied. The listener gets the state machine's reply. */
    COMMITTED,

    /**
     * The command has changed nothing and never will. The listener's code says why: the cluster has refused its request
     * key or its sender's number, or the command has {@linkplain io.ukehi.codecs.client.ReplyCode#FAILED failed}.
     */
    REJECTED,

    /**
     * No reply came within the message timeout, or the session was lost before the reply came. The command may have
     * been applied, may still be applied, or may be lost. The same client's next read shows the final outcome, unless
     * that read is stale.
     */
    UNKNOWN
}
