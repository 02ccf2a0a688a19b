package io.ukehi.internal.observe;

/**
 * The services that a replay gives to a state machine are also this. A machine with rows finds that out at its start,
 * and then shows them. In a node nobody observes.
 */
public interface StateObserver
{
    /** The machine has started. */
    void onStart(StateView view);

    /** Whether {@link #onRow} is wanted now. */
    boolean isWatching();

    /**
     * A callback has changed a row for good. It may tell of a row several times, and the last time counts.
     *
     * @param value null if the row is removed.
     */
    void onRow(int table, byte[] key, byte[] value);

    /** A callback was refused, and its changes are undone. */
    void onRefused(String reason);
}
