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

    /**
     * Whether the node should go on with the records now. A loader that waits for another thread returns false, and
     * the node asks again in its next cycle. It asks only between slices of records, and no more once it has waited
     * for 100 ms in a row. The test kit does not wait. So {@link #onRecord} must work at any time.
     */
    default boolean isReady()
    {
        return true;
    }

    /** Called after the last record, when the state is complete. */
    default void onEnd()
    {
    }
}
