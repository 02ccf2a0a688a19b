package io.ukehi.internal.raft;

/** Result of a change of the members. */
public enum ReconfigurationOutcome
{
    /** The target is committed and in force. */
    DONE,

    /**
     * A new voter made no progress for too long, or never caught up. It stays a learner, and nothing else has changed.
     */
    NEWCOMER_SILENT,
    /** A new voter's build does not know the state machine version in force. It stays a learner. */
    NEWCOMER_LACKS_VERSION,

    /** A new voter has less memory or disk than the cluster uses. It stays a learner. */
    NEWCOMER_TOO_SMALL,

    /** Most of the new voters may have lost acknowledged entries. New members stay learners. */
    QUORUM_IN_DOUBT,

    /** This node no longer leads. The next leader knows whether the change is made. */
    LEADERSHIP_LOST
}
