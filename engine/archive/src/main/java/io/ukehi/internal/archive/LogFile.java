package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.LogTail;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** An archive's file of entries in memory. It is verified as a whole, before any entry is used. */
final class LogFile
{
    /** A stream needs direct memory of the length that it reads at once. */
    private static final int READ_LENGTH = 256 * 1024;

    private final Crc32c crc = new Crc32c();
    private final LogTail tail = new LogTail();
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[2 * SegmentHeader.LENGTH]);
    private History history;
    private ArchiveFile file;
    private int length;
    private int position;

    /** Reads a file, and stands before its first entry. Throws a {@link StorageException} if it is damaged. */
    void load(final History ofHistory, final ArchiveFile newFile)
    {
        history = ofHistory;
        file = newFile;
        read();
        SegmentHeader.before(bytes, tail);
        final long first = tail.index() + 1;
        final int end = LogFiles.follow(crc, bytes, SegmentHeader.LENGTH, length, tail, Long.MAX_VALUE);
        if (end != length || !file.equals(ArchiveFile.of(first, tail)))
        {
            throw damage(first == file.first() ?
                "it is intact only up to entry " + tail.index() : "it begins with entry " + first);
        }

        SegmentHeader.before(bytes, tail);
        position = SegmentHeader.LENGTH;
    }

    /** Checks the header first, so that a foreign file of any length takes no memory. */
    private void read()
    {
        final String name = history.nameOf(file);
        try (InputStream in = history.directory().open(name))
        {
            length = in.readNBytes(bytes.byteArray(), 0, SegmentHeader.LENGTH);
            SegmentHeader.refuseIfLater(bytes, history.pathOf(file));
            final String fault = length < SegmentHeader.LENGTH ? "it has no header" : SegmentHeader.fault(crc, bytes);
            if (null != fault)
            {
                throw damage(fault);
            }
            final int wholeLength = SegmentHeader.segmentLength(bytes);
            final long foundLength = history.directory().length(name);
            if (foundLength != wholeLength)
            {
                throw damage("it has " + foundLength + " bytes, and not " + wholeLength);
            }
            if (wholeLength > bytes.capacity())
            {
                bytes.wrap(Arrays.copyOf(bytes.byteArray(), wholeLength));
            }
            for (int count = 1; count > 0 && length < wholeLength; length += count)
            {
                count = in.readNBytes(bytes.byteArray(), length, Math.min(READ_LENGTH, wholeLength - length));
            }
        }
        catch (final IOException ex)
        {
            throw new StorageException("cannot read " + history.pathOf(file) + ": " + FileErrors.explain(ex), ex);
        }
    }

    private StorageException damage(final String how)
    {
        return new StorageException(history.pathOf(file) + " is damaged: " + how + ". Put it back from a copy");
    }

    /** Moves past the last entry of another file, and throws a {@link StorageException} if this one has another. */
    void skipTo(final ArchiveFile other)
    {
        for (; tail.index() < other.last(); position += EntryFrame.alignedLength(bytes, position))
        {
            tail.set(bytes, position);
        }
        if (tail.index() != other.last() || tail.crc() != other.crc())
        {
            throw new StorageException(history.pathOf(file) + " and " + history.pathOf(other) + " differ in entry " +
                other.last() + ", so they come from different logs. Move the files of one log away");
        }
    }

    long lastTermOf(final History ofHistory, final ArchiveFile newFile)
    {
        load(ofHistory, newFile);
        skipTo(newFile);

        return tail.term();
    }

    Recording.Owner owner()
    {
        return new Recording.Owner(SegmentHeader.logId(bytes), (int)SegmentHeader.sequence(bytes));
    }

    /** Fills a cursor with the entries that were not skipped. */
    void rest(final LogCursor run)
    {
        run.wrap(bytes, position, length - position, (int)(file.last() - tail.index()));
    }
}
