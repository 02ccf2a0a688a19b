package io.ukehi.node;

/** How a command of the embedding program ended. */
public enum CommandOutcome
{
    /** The command was committed and applied. The result has the state machine's reply. */
    COMMITTED,

    /** The node did not accept the command, because it is not the leader or was closing. */
    NOT_LEADER,

    /** The node did not accept the command, because it is still replaying its log. */
    RECOVERING,

    /** The node did not accept the command, because its disk is full. */
    STORAGE_FULL,

    /** The node accepted the command, but another leader's entry was committed in its place, so it was not applied. */
    SUPERSEDED,

    /**
     * The node stopped before the command ended, or a future has waited 30 seconds since the node lost its leadership.
     * The command may have been applied, or may still be applied.
     */
    UNKNOWN,

    /**
     * The command has changed nothing and never will: the state machine has thrown and undone it, or an operator has
     * passed over it. The members' logs have the reason under the result's index.
     */
    FAILED
}
