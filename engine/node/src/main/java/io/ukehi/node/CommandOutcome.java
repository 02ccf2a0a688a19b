package io.ukehi.node;

/** How a command of the embedding program ended. */
public enum CommandOutcome
{
    /** Committed and applied; the result has the state machine's reply. */
    COMMITTED,

    /** Not accepted: this node does not lead. */
    NOT_LEADER,

    /** Not accepted: this node replays its log. */
    RECOVERING,

    /** Not accepted: the node's disk is full. */
    STORAGE_FULL,

    /** Accepted, but another leader's entry was committed in its place, so it was not applied. */
    SUPERSEDED,

    /**
     * The node stopped before the command ended, or a future has waited 30 seconds since the node lost its leadership.
     * The command may have been applied, or may still be applied.
     */
    UNKNOWN
}
