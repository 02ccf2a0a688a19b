package io.ukehi.testkit;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** The records that a state machine has written as its snapshot. */
final class SnapshotRecords
{
    /** A node's records lie among others, so a loader must use the offset that it gets. */
    private static final int LOAD_OFFSET = 8;

    private final List<byte[]> records;

    SnapshotRecords(final List<byte[]> records)
    {
        this.records = records;
    }

    /** Takes a whole snapshot. Returns null if the state machine has no snapshots, or if its task gives up. */
    static SnapshotRecords of(final StateMachine machine)
    {
        return new OpenSnapshot(machine).finish();
    }

    long length()
    {
        return records.stream().mapToLong(record -> record.length).sum();
    }

    long hash()
    {
        long hash = 0;
        for (final byte[] record : records)
        {
            hash = XxHash64.hash(new UnsafeBuffer(record), 0, record.length, hash);
        }
        return hash;
    }

    void loadInto(final StateMachine machine)
    {
        final SnapshotLoader loader = machine.onLoadSnapshot();
        for (final byte[] record : records)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[LOAD_OFFSET + record.length]);
            buffer.putBytes(LOAD_OFFSET, record);
            loader.onRecord(buffer, LOAD_OFFSET, record.length);
            // A node uses the buffer again, so the loader must have copied the record.
            buffer.setMemory(0, buffer.capacity(), (byte)0xA5);
        }
        loader.onEnd();
    }

    /** Says where another snapshot first differs. Returns null if it is the same, or is null itself. */
    String differenceTo(final SnapshotRecords other)
    {
        if (null == other)
        {
            return null;
        }
        if (records.size() != other.records.size())
        {
            return records.size() + " and " + other.records.size() + " records";
        }
        for (int i = 0; i < records.size(); i++)
        {
            final int at = Arrays.mismatch(records.get(i), other.records.get(i));
            if (at >= 0)
            {
                return "record " + (i + 1) + " of " + records.size() + ", from offset " + at;
            }
        }
        return null;
    }
}
