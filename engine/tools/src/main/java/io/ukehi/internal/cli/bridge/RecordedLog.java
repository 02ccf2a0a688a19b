package io.ukehi.internal.cli.bridge;

import io.aeron.archive.CatalogView;
import io.aeron.cluster.RecordingLog;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.bridge.ClusterDirectories;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The log of a member of Aeron Cluster, read from the segment files of its archive. A segment has the frames of the
 * stream, each at its position. The member may have been killed, and old segments may have been purged.
 */
final class RecordedLog
{
    private static final int FRAME = DataHeaderFlyweight.HEADER_LENGTH;

    final long start;
    final boolean hasSeveralServices;
    /** Of the valid snapshots from which the log is whole, the oldest first. */
    final long[] snapshotPositions;

    private final Path archiveDirectory;
    private final Descriptor recording;

    /** @param stop -1 if the archive has not stopped the recording. */
    private record Descriptor(long id, long start, long stop, int segmentLength, int termLength)
    {
    }

    /** @param scratch a directory for a copy of the one file that Aeron opens for writing. */
    RecordedLog(final Path clusterDirectory, final Path archiveDirectory, final Path scratch) throws IOException
    {
        this.archiveDirectory = archiveDirectory;
        ClusterDirectories.check(clusterDirectory, archiveDirectory);
        Files.write(scratch.resolve(RecordingLog.RECORDING_LOG_FILE_NAME),
            Files.readAllBytes(clusterDirectory.resolve(RecordingLog.RECORDING_LOG_FILE_NAME)));
        final List<Descriptor> found = new ArrayList<>();
        final List<RecordingLog.Entry> entries;
        try (RecordingLog log = new RecordingLog(scratch.toFile(), false))
        {
            entries = log.entries().stream()
                .filter(entry -> entry.isValid && RecordingLog.ENTRY_TYPE_SNAPSHOT == entry.type).toList();
            CatalogView.listRecording(archiveDirectory.toFile(), log.findLastTermRecordingId(), (control, correlation,
                id, startTime, stopTime, first, stop, termId, segmentLength, termLength, mtu, session, stream, channel,
                original, source) -> found.add(new Descriptor(id, first, stop, segmentLength, termLength)));
        }
        catch (final AeronException | IndexOutOfBoundsException ex)
        {
            throw new IllegalArgumentException("the recording log in " + clusterDirectory + " or the catalog in " +
                archiveDirectory + " cannot be read: " + ex.getMessage(), ex);
        }
        if (found.isEmpty())
        {
            throw new IllegalArgumentException("the archive in " + archiveDirectory + " does not have the log of " +
                clusterDirectory + ": name the directories of one member that has run");
        }
        recording = found.getFirst();
        start = recording.start;
        hasSeveralServices = entries.stream().anyMatch(entry -> entry.serviceId > 0);
        snapshotPositions = entries.stream().mapToLong(entry -> entry.logPosition)
            .filter(position -> position >= start).distinct().sorted().toArray();
    }

    /** @param from the start of the log, or the position of a later snapshot. */
    Reader read(final long from)
    {
        return new Reader(from);
    }

    /** Reads the messages in their order. */
    final class Reader implements AutoCloseable
    {
        private final UnsafeBuffer header = new UnsafeBuffer(new byte[FRAME]);
        private final ByteArrayOutputStream message = new ByteArrayOutputStream();
        private long position;
        private long segmentEnd;
        private InputStream in;

        private Reader(final long from)
        {
            position = from;
            segmentEnd = from;
        }

        /** Null at the end of the log. */
        DirectBuffer next() throws IOException
        {
            while (recording.stop < 0 || position < recording.stop)
            {
                if (position == segmentEnd && !openSegment() ||
                    in.readNBytes(header.byteArray(), 0, FRAME) < FRAME || 0 == frameLength())
                {
                    if (recording.stop < 0)
                    {
                        return null;
                    }
                    throw damaged("a segment is missing or too short");
                }
                if (readFrame())
                {
                    return new UnsafeBuffer(message.toByteArray());
                }
            }
            return null;
        }

        private int frameLength()
        {
            return header.getInt(0, ByteOrder.LITTLE_ENDIAN);
        }

        /** Returns whether the frame ends a message. */
        private boolean readFrame() throws IOException
        {
            final int length = frameLength();
            final int type = FrameDescriptor.frameType(header, 0);
            final boolean isData = HeaderFlyweight.HDR_TYPE_DATA == type;
            if (length < FRAME || length > segmentEnd - position || !isData && HeaderFlyweight.HDR_TYPE_PAD != type)
            {
                throw damaged("there is no frame");
            }
            final int aligned = BitUtil.align(length, FRAME);
            final byte[] body = in.readNBytes(aligned - FRAME);
            // The file may end after the header of the last padding.
            if (isData && body.length < length - FRAME)
            {
                throw damaged("a segment is too short");
            }
            position += aligned;
            final int flags = FrameDescriptor.frameFlags(header, 0);
            final boolean isFirst = 0 != (flags & FrameDescriptor.BEGIN_FRAG_FLAG);
            if (isFirst)
            {
                message.reset();
            }
            if (isData)
            {
                message.write(body, 0, length - FRAME);
            }
            return isData && 0 != (flags & FrameDescriptor.END_FRAG_FLAG);
        }

        private boolean openSegment() throws IOException
        {
            close();
            final long firstBase = start - start % recording.termLength;
            final long base = position - (position - firstBase) % recording.segmentLength;
            final Path file = archiveDirectory.resolve(recording.id + "-" + base + ".rec");
            if (Files.notExists(file) || Files.size(file) < position - base)
            {
                return false;
            }
            in = new BufferedInputStream(Files.newInputStream(file));
            in.skipNBytes(position - base);
            segmentEnd = base + recording.segmentLength;
            return true;
        }

        IllegalArgumentException damaged(final String problem)
        {
            return new IllegalArgumentException("the log in " + archiveDirectory + " is damaged at position " +
                position + ": " + problem + ". Name the directories of another member");
        }

        @Override
        public void close()
        {
            CloseHelper.quietClose(in);
        }
    }
}
