package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.archive.CatalogView;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A recording in the files of a stopped Aeron Archive. Its segments have the frames of the stream, each at its
 * position. An archive with checksums has put a frame's checksum in place of its session id.
 *
 * @param stop the position at which the recording ends; -1 if the archive has not stopped it cleanly.
 */
record Recording(Path directory, long id, long start, long stop, int segmentLength, int mtu, int sessionId)
{
    private static final int FRAME = DataHeaderFlyweight.HEADER_LENGTH;

    static Recording find(final Path directory, final long id)
    {
        final List<Recording> found = new ArrayList<>();
        CatalogView.listRecording(directory.toFile(), id, (control, correlation, recordingId, startTime, stopTime,
            start, stop, termId, segmentLength, termLength, mtu, sessionId, stream, channel, original, source) ->
            found.add(new Recording(directory, id, start, stop, segmentLength, mtu, sessionId)));
        if (found.isEmpty())
        {
            throw new IllegalStateException("the archive in " + directory + " has no recording " + id +
                ": name the archive of the same member as the cluster directory");
        }
        return found.getFirst();
    }

    /** Reads all fragments of a snapshot, which begins at position 0. */
    void read(final ServiceRecords.Reader reader) throws IOException
    {
        if (0 != start || stop <= 0)
        {
            throw damaged(start, "it is not a whole snapshot");
        }
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[BitUtil.align(mtu, FRAME)]);
        long position = 0;
        while (position < stop)
        {
            final long end = Math.min(stop, position + segmentLength);
            try (InputStream in = new BufferedInputStream(
                Files.newInputStream(directory.resolve(id + "-" + position + ".rec")), 1 << 20))
            {
                while (position < end)
                {
                    position += readFrame(in, frame, position, end, reader);
                }
            }
            catch (final EOFException ignore)
            {
                throw damaged(position, "its file is too short");
            }
        }
    }

    private int readFrame(
        final InputStream in,
        final UnsafeBuffer frame,
        final long position,
        final long end,
        final ServiceRecords.Reader reader) throws IOException
    {
        new DataInputStream(in).readFully(frame.byteArray(), 0, FRAME);
        final int length = frame.getInt(0, LITTLE_ENDIAN);
        final int aligned = BitUtil.align(length, FRAME);
        final int type = FrameDescriptor.frameType(frame, 0);
        final boolean isPadding = HeaderFlyweight.HDR_TYPE_PAD == type;
        if (length < FRAME || length > end - position ||
            !isPadding && (HeaderFlyweight.HDR_TYPE_DATA != type || aligned > frame.capacity()))
        {
            throw damaged(position, "there is no frame");
        }
        if (isPadding)
        {
            // The file may end after the header of the last padding.
            in.skipNBytes(position + aligned == end ? 0 : aligned - FRAME);
            return aligned;
        }
        new DataInputStream(in).readFully(frame.byteArray(), FRAME, aligned - FRAME);
        final int stored = FrameDescriptor.frameSessionId(frame, 0);
        if (stored != sessionId && Stream.of(new CRC32C(), new CRC32()).noneMatch(checksum ->
        {
            checksum.update(frame.byteArray(), FRAME, aligned - FRAME);
            return stored == (int)checksum.getValue();
        }))
        {
            throw damaged(position, "its checksum is wrong, or is neither CRC-32 nor CRC-32C");
        }
        if (0 != frame.getLong(DataHeaderFlyweight.RESERVED_VALUE_OFFSET))
        {
            throw new IllegalStateException(ServiceRecords.NO_RESERVED_VALUE);
        }
        reader.onFragment(frame, FRAME, length - FRAME,
            0 != (FrameDescriptor.frameFlags(frame, 0) & FrameDescriptor.END_FRAG_FLAG));
        return aligned;
    }

    IllegalStateException damaged(final long position, final String problem)
    {
        return new IllegalStateException("recording " + id + " in " + directory + " is damaged at position " +
            position + ": " + problem + ". Import from another member");
    }
}
