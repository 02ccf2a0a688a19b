package io.ukehi.internal.cli.load;

/** Follows a run of the {@link LoadGenerator}, on its thread. The time of each call delays commands. */
public interface LoadObserver
{
    /** Follows nothing. */
    LoadObserver NONE = new LoadObserver()
    {
    };

    /**
     * A measurement begins: forget the one before. The warm-up is a series of short measurements.
     *
     * @param fromNs   from when on the commands that are due are measured.
     * @param isWarmUp whether another measurement will follow.
     */
    default void onBegin(final long fromNs, final boolean isWarmUp)
    {
    }

    /**
     * A command has come back.
     *
     * @param index      of its entry in the log; 0 if the client does not know it.
     * @param isMeasured whether it was due during the present measurement.
     */
    default void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
    {
    }

    /** Called 20 times a second. Returns false to end the run now. */
    default boolean onTick(final long nowNs)
    {
        return true;
    }
}
