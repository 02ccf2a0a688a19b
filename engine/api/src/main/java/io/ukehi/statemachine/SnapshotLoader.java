package io.ukehi.statemachine;

import org.agrona.DirectBuffer;

/**
 * Rebuilds a state from a snapshot's records: see {@link StateMachine#onLoadSnapshot()}. The node calls it on its
 * duty-cycle thread.
 */
public interface SnapshotLoader
{
    /**
     * Receives the next record, in the order in which the records were written.
     *
     * @param buffer the buffer that contains the record. It is read-only, and valid only during the call.
     */
    void onRecord(DirectBuffer buffer, int offset, int length);

    /** Called after the last record, when the state is complete. */
    default void onEnd()
    {
    }
}
