package io.ukehi.statemachine;

import org.agrona.DirectBuffer;

/** Rebuilds a state from a snapshot's records: see {@link StateMachine#onLoadSnapshot()}. Duty-cycle thread. */
public interface SnapshotLoader
{
    /**
     * Receives the next record, in the order of writing.
     *
     * @param buffer valid during the call, not to be stored into.
     */
    void onRecord(DirectBuffer buffer, int offset, int length);

    /** All records were read, so the state is complete. */
    default void onEnd()
    {
    }
}
