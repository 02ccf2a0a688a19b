package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Packs the fragments of a service's snapshot into records. A message may be longer than a record, and most are much
 * shorter. A record is its kind (4), then for each fragment twice its length, plus 1 if it ends a message (4), and its
 * bytes.
 */
final class ServiceRecords
{
    static final String NO_RESERVED_VALUE =
        "the service's snapshot has frames with a reserved value, which the bridge loses: put it into the message";

    /** A record is full when it has so many bytes. */
    private static final int FULL_LENGTH = 64 * 1024;

    private final ExpandableArrayBuffer record = new ExpandableArrayBuffer(2 * FULL_LENGTH);
    private int recordLength = Integer.BYTES;

    /** Receives the fragments of a record. */
    interface Reader
    {
        void onFragment(DirectBuffer buffer, int offset, int length, boolean isEnd);
    }

    ServiceRecords()
    {
        record.putInt(0, BridgeState.SERVICE, LITTLE_ENDIAN);
    }

    void add(final DirectBuffer buffer, final int offset, final int length, final boolean isEnd)
    {
        record.putInt(recordLength, length << 1 | (isEnd ? 1 : 0), LITTLE_ENDIAN);
        record.putBytes(recordLength + Integer.BYTES, buffer, offset, length);
        recordLength += Integer.BYTES + length;
    }

    boolean isFull()
    {
        return recordLength >= FULL_LENGTH;
    }

    /** Writes what was added, if anything was. Returns false if the writer has no room now. */
    boolean flush(final SnapshotWriter writer)
    {
        if (recordLength > Integer.BYTES && !writer.write(record, 0, recordLength))
        {
            return false;
        }
        recordLength = Integer.BYTES;
        return true;
    }

    static boolean isOne(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= Integer.BYTES && BridgeState.SERVICE == buffer.getInt(offset, LITTLE_ENDIAN);
    }

    static void read(final DirectBuffer buffer, final int offset, final int length, final Reader reader)
    {
        int at = offset + Integer.BYTES;
        while (at < offset + length)
        {
            final int head = buffer.getInt(at, LITTLE_ENDIAN);
            reader.onFragment(buffer, at + Integer.BYTES, head >>> 1, 0 != (head & 1));
            at += Integer.BYTES + (head >>> 1);
        }
    }
}
