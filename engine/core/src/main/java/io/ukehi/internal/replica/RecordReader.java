package io.ukehi.internal.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.snapshot.SnapshotChunk;
import io.ukehi.internal.snapshot.SnapshotChunks;
import io.ukehi.internal.snapshot.SnapshotException;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.timing.TimeSlice;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Reads the records of a {@link RecordWriter}, in place if they are within one chunk. Duty-cycle thread.
 */
final class RecordReader
{
    /** Receives the records. */
    interface Sink
    {
        void onRecord(int kind, DirectBuffer buffer, int offset, int length);
    }

    private final SnapshotChunks input;
    private final Sink sink;
    private final TimeSlice slice;
    /** The first part of a record that continues in the next chunk. */
    private final ExpandableArrayBuffer staged = new ExpandableArrayBuffer();
    private int stagedLength;
    private int chunk;
    /** The bytes of the next chunk that were read before the time was over. */
    private int chunkPosition;
    /** The content of the last record; null until that is read. */
    private String description;

    RecordReader(final SnapshotChunks input, final Sink sink, final TimeSlice slice)
    {
        this.input = input;
        this.sink = sink;
        this.slice = slice;
    }

    /** Number of chunks read. */
    int chunk()
    {
        return chunk;
    }

    /** Whether the last record was read. */
    boolean isEnded()
    {
        return null != description;
    }

    /** The description of the state's records that the last record has. It is empty if the snapshot has none. */
    String description()
    {
        return description;
    }

    /**
     * Reads the chunks that are ready, until the time is over.
     *
     * @param maxBytes limit after which no further chunk is begun.
     * @return chunks read.
     */
    int doWork(final int maxBytes)
    {
        final SnapshotManifest manifest = input.manifest();
        if (input.isDamaged())
        {
            throw damage("a chunk is damaged");
        }
        final int begin = chunk;
        int left = maxBytes;
        while (!isEnded() && left > 0 && !slice.isOver() && input.isReady(chunk))
        {
            final DirectBuffer buffer = input.buffer(chunk);
            final int offset = input.offset(chunk);
            readChunk(buffer, offset + SnapshotChunk.HEADER_LENGTH, SnapshotChunk.payloadLength(buffer, offset));
            if (chunkPosition > 0)
            {
                break;
            }
            chunk++;
            input.position(chunk);
            left -= manifest.chunkLength();
        }
        if (!isEnded() && chunk == manifest.chunkCount())
        {
            throw damage("it has no end");
        }
        return chunk - begin;
    }

    private void readChunk(final DirectBuffer buffer, final int offset, final int length)
    {
        final int end = offset + length;
        int at = offset + chunkPosition;
        while (at < end && !isEnded() && !slice.isOver())
        {
            if (0 == stagedLength && end - at >= RecordWriter.HEADER_LENGTH &&
                end - at - RecordWriter.HEADER_LENGTH >= recordLength(buffer, at))
            {
                final int recordLength = recordLength(buffer, at);
                onRecord(buffer, at, recordLength);
                at += RecordWriter.HEADER_LENGTH + recordLength;
            }
            else
            {
                at += stage(buffer, at, end - at);
            }
        }
        chunkPosition = at < end ? at - offset : 0;
        if (isEnded() && (at < end || chunk + 1 != input.manifest().chunkCount()))
        {
            throw damage("something follows its end");
        }
    }

    /** Copies bytes of an incomplete record; returns their number. */
    private int stage(final DirectBuffer buffer, final int offset, final int available)
    {
        final int wanted = stagedLength < RecordWriter.HEADER_LENGTH ?
            RecordWriter.HEADER_LENGTH : RecordWriter.HEADER_LENGTH + recordLength(staged, 0);
        final int length = Math.min(wanted - stagedLength, available);
        staged.putBytes(stagedLength, buffer, offset, length);
        stagedLength += length;
        if (stagedLength >= RecordWriter.HEADER_LENGTH &&
            stagedLength == RecordWriter.HEADER_LENGTH + recordLength(staged, 0))
        {
            stagedLength = 0;
            onRecord(staged, 0, recordLength(staged, 0));
        }
        return length;
    }

    private int recordLength(final DirectBuffer buffer, final int offset)
    {
        final int length = buffer.getInt(offset, LITTLE_ENDIAN);
        if (length < 0 || length > SnapshotWriter.MAX_RECORD_LENGTH)
        {
            throw damage("a record has the invalid length " + length);
        }
        return length;
    }

    private void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        final int kind = buffer.getInt(offset + Integer.BYTES, LITTLE_ENDIAN);
        if (RecordWriter.END == kind)
        {
            description = buffer.getStringWithoutLengthUtf8(offset + RecordWriter.HEADER_LENGTH, length);
        }
        else
        {
            sink.onRecord(kind, buffer, offset + RecordWriter.HEADER_LENGTH, length);
            slice.onCall();
        }
    }

    private SnapshotException damage(final String what)
    {
        return new SnapshotException("the snapshot at index " + input.manifest().index() + ": " + what);
    }
}
