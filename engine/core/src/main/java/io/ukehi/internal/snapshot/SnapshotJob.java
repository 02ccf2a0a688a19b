package io.ukehi.internal.snapshot;

/** Disk work in small steps, outside the duty cycle; see {@link SnapshotWorker}. */
interface SnapshotJob
{
    /**
     * One step of bounded length. Helper thread.
     *
     * @return work done, 0 if there is nothing to do now.
     */
    int doWork();

    /** Whether the job has ended. Helper thread. */
    boolean isDone();

    /** Whether the helper takes a last step of the job when the member stops, instead of giving it up. */
    default boolean isNeededAtClose()
    {
        return false;
    }

    /** Closes files without writing anything. Helper thread, or any other thread after the helper has ended. */
    default void release()
    {
    }
}
