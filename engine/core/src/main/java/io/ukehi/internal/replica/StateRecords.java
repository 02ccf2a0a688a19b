package io.ukehi.internal.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.snapshot.SnapshotInput;
import io.ukehi.internal.timing.TimeSlice;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the state machine's records of a snapshot for a subscriber, chunk by chunk, each record after its length. It
 * leaves out the clients' sessions. The snapshot stays until this is closed. Duty-cycle thread.
 */
final class StateRecords implements AutoCloseable
{
    private final SnapshotInput input;
    private final RecordReader reader;
    /** What was read, from 0 on. */
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    /** Its length in bytes. The user sets it to 0 when it has sent them. */
    int length;

    StateRecords(final SnapshotInput input)
    {
        this.input = input;
        this.reader = new RecordReader(input, this::onRecord, new TimeSlice());
    }

    private void onRecord(final int kind, final DirectBuffer record, final int offset, final int recordLength)
    {
        if (RecordWriter.STATE == kind)
        {
            buffer.putInt(length, recordLength, LITTLE_ENDIAN);
            buffer.putBytes(length + Integer.BYTES, record, offset, recordLength);
            length += Integer.BYTES + recordLength;
        }
    }

    /** Adds the first record of a mirror: the state machine version and the limit of the state. */
    void addTerms()
    {
        final Configuration agreed = Configuration.decode(input.manifest().members());
        final UnsafeBuffer terms = new UnsafeBuffer(new byte[Integer.BYTES + Long.BYTES]);
        terms.putInt(0, agreed.rulesVersion(), LITTLE_ENDIAN);
        terms.putLong(Integer.BYTES, agreed.stateLimit(), LITTLE_ENDIAN);
        onRecord(RecordWriter.STATE, terms, 0, terms.capacity());
    }

    /** Last entry that the state contains. */
    long index()
    {
        return input.manifest().index();
    }

    /**
     * Reads the next chunk, if it is ready.
     *
     * @return whether one was read. It may contain no complete record.
     * @throws io.ukehi.internal.snapshot.SnapshotException if it is damaged.
     */
    boolean read()
    {
        return reader.doWork(1) > 0;
    }

    /** Whether everything was read. */
    boolean isEnded()
    {
        return reader.isEnded();
    }

    @Override
    public void close()
    {
        input.close();
    }
}
