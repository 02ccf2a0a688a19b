package io.ukehi.internal.raft;

/**
 * Receives events of the consensus algorithm that operators want to know of. It is called in the same way as
 * {@link RaftListener}.
 */
public interface RaftEvents
{
    /** The gravest reason of {@link #onRefused}: the cluster may have two histories. */
    String TWO_LEADERS = "two leaders of one term";

    /**
     * Another configuration is in force, because one was appended or removed.
     *
     * @param configuration in force.
     * @param index         of its entry; 0 if it is the one the node was started with.
     */
    default void onConfiguration(final Configuration configuration, final long index)
    {
    }

    /**
     * A change of the members has ended.
     *
     * @param target  as asked for.
     * @param outcome of it.
     */
    default void onReconfigured(final Configuration target, final ReconfigurationOutcome outcome)
    {
    }

    /**
     * The first damaged entry of the log has changed.
     *
     * @param index of the entry; 0 if there is none.
     */
    default void onDamage(final long index)
    {
    }

    /**
     * A peer has repaired a damaged entry.
     *
     * @param index  of the entry.
     * @param fromId of the peer.
     */
    default void onRepaired(final long index, final int fromId)
    {
    }

    /**
     * A message was dropped because it breaks a rule that no correct peer breaks: damaged frames, an append that would
     * truncate committed entries, two leaders of one term. The message has no effect; the node counts and reports it.
     *
     * @param fromId sender.
     * @param reason a constant text, which is also a label value of the metric {@code ukehi_messages_refused_total}.
     */
    void onRefused(int fromId, String reason);

    /**
     * Another member's state at an index differs from this one's, and no majority is known to have either. The state
     * machine is not deterministic, or memory is faulty.
     *
     * @param index of the snapshots compared.
     */
    default void onSnapshotsDiffer(final long index)
    {
    }

    /**
     * A leader has sent its followers a commit index. The next command may take long to apply, so the messages must
     * leave now.
     */
    default void onCommitTold()
    {
    }
}
