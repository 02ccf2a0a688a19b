package io.ukehi.statemachine;

import org.agrona.DirectBuffer;

/**
 * Receives the records of a {@link SnapshotTask}. A {@link SnapshotLoader} gets them back in the same order. Use it
 * only while {@link SnapshotTask#doWork} runs.
 * <p>
 * If a task does not repeat a refused record with the same bytes, or catches an exception of {@link #write}, the
 * snapshot would lack a record. If it goes back to an accepted record after a refusal, the snapshot would have that one
 * twice. The node then discards the snapshot, keeps its log, and tells its error handler. If it cannot tell whether a
 * record was accepted before, it discards the snapshot too, and compares all records of the next one.
 * <p>
 * A task may catch the exception for a record of up to 64 MiB that is too long, if it then writes all these bytes in
 * order, in pieces of at least 16 bytes with headers of at most 64 bytes.
 */
public interface SnapshotWriter
{
    /** The maximum length of a record in bytes: 4 MiB. */
    int MAX_RECORD_LENGTH = 4 * 1024 * 1024;

    /**
     * Writes a record, which is copied.
     *
     * @param length the length of the record in bytes, 0 to {@link #MAX_RECORD_LENGTH}.
     * @return false if there is no room or no time for the whole record in this duty cycle. Then return from
     *         {@link SnapshotTask#doWork}, and write the same record again first in the next call.
     */
    boolean write(DirectBuffer buffer, int offset, int length);
}
