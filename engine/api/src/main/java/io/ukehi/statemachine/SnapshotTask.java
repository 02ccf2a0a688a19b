package io.ukehi.statemachine;

/** Writes a frozen state; see {@link StateMachine#onTakeSnapshot()}. Duty-cycle thread. */
public interface SnapshotTask
{
    /**
     * Writes the next records until the writer has no room or none are left. It is called once in a cycle, and should
     * return after some thousand steps, even if it has written nothing.
     *
     * @return true once the last record is written.
     */
    boolean doWork(SnapshotWriter writer);

    /**
     * Whether the task gives up; asked after each {@link #doWork}. The node then discards what was written, keeps its
     * log, and tries again when the next snapshot is due. An exception would stop the node instead.
     */
    default boolean hasFailed()
    {
        return false;
    }

    /**
     * Approximate length of all records together in bytes; 0 if it is not known in advance. Members write their
     * snapshots in turn and use it to plan; without it they use the length of the last snapshot.
     */
    default long expectedLength()
    {
        return 0;
    }

    /** Releases the frozen state. Called once: after the last record, or when the snapshot is given up. */
    default void close()
    {
    }
}
