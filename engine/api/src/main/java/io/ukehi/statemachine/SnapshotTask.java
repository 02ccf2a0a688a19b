package io.ukehi.statemachine;

/**
 * Writes a frozen state as a snapshot: see {@link StateMachine#onTakeSnapshot()}. The node calls it on its duty-cycle
 * thread. The task must only read the state. A node stops if it sees that the digest has changed meanwhile.
 */
public interface SnapshotTask
{
    /**
     * Writes the next records until the writer has no room or no records are left. The node calls this at most once
     * in each duty cycle. It should return after a few thousand steps, even if it has written nothing.
     *
     * @return true once the last record is written.
     */
    boolean doWork(SnapshotWriter writer);

    /**
     * Whether the task has given up. The node asks after each {@link #doWork}. If the answer is true, it discards what
     * was written, keeps its log, and tries again when the next snapshot is due. An exception would stop the node
     * instead.
     */
    default boolean hasFailed()
    {
        return false;
    }

    /**
     * The approximate total length of the records in bytes, or 0 if it is not known in advance. Members write their
     * snapshots in turn and use this length to plan their turns. Without it they use the length of the last snapshot.
     */
    default long expectedLength()
    {
        return 0;
    }

    /** Releases the frozen state. Called once: after the last record, or when the snapshot is abandoned. */
    default void close()
    {
    }
}
