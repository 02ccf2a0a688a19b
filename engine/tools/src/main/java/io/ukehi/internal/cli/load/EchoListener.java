package io.ukehi.internal.cli.load;

/** Receives the end of each command of an {@link EchoClient}. */
@FunctionalInterface
public interface EchoListener
{
    /** Ignores everything. */
    EchoListener NONE = stampNs -> {};

    /**
     * A command has come back, committed and applied.
     *
     * @param stampNs the command's first eight bytes: when it was due, by {@link System#nanoTime()}.
     */
    void onEcho(long stampNs);

    /**
     * As above, where it is known where the command stands in the log.
     *
     * @param stampNs the command's first eight bytes.
     * @param index   the index of the command's entry.
     */
    default void onEcho(final long stampNs, final long index)
    {
        onEcho(stampNs);
    }

    /** A command will not come back, so a closed loop may send another one in its place. */
    default void onLost()
    {
    }

    /** As above, where the command's stamp is known. */
    default void onLost(final long stampNs)
    {
        onLost();
    }

    /** Each command in flight may be lost, or may still come back. A closed loop replaces them all. */
    default void onAllInDoubt()
    {
    }
}
