package io.ukehi.statemachine;

import org.agrona.DirectBuffer;

/** Receives the records of a {@link SnapshotTask}. A {@link SnapshotLoader} gets them back in the same order. */
public interface SnapshotWriter
{
    /** Longest record in bytes: 4 MiB. */
    int MAX_RECORD_LENGTH = 4 * 1024 * 1024;

    /**
     * Writes a record, which is copied.
     *
     * @param length in bytes, 0 to {@link #MAX_RECORD_LENGTH}.
     * @return false if this cycle has no room for all of it: return from {@link SnapshotTask#doWork}, and write the
     * same record again first in the next call.
     */
    boolean write(DirectBuffer buffer, int offset, int length);
}
