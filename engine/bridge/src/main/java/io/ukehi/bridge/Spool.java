package io.ukehi.bridge;

import io.aeron.cluster.client.ClusterException;
import io.ukehi.statemachine.SnapshotWriter;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A queue of a snapshot's records. A service writes or reads its whole snapshot in one call on the node's thread, but
 * the node moves records only between such calls, so they wait here. Beyond {@link #HEAP_LENGTH} they wait in a file
 * without a name, unless the disk has no room. One thread adds all records, and then one thread takes them.
 */
final class Spool implements SnapshotWriter, AutoCloseable
{
    static final int HEAP_LENGTH = 16 * 1024 * 1024;

    /** The file leaves so much of the disk to the log, beside the room for the snapshot itself. */
    static final long RESERVE_LENGTH = 256L * 1024 * 1024;

    /** @param bytes null if the record is the next one in the file, which then has this checksum. */
    private record Piece(byte[] bytes, int length, long checksum)
    {
    }

    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    /** Null once the file has failed, or if there is no directory for one. */
    private String directoryName;
    /** Null until a record goes there. It has no name, so a test can damage it only through this field. */
    FileChannel file;
    private final ToLongFunction<File> usableSpace;
    private final boolean isForTaking;
    private final long maxHeapLength;
    private long heapLength;
    private long fileLength;
    private long readPosition;

    /**
     * @param directoryName where the file may be; null if all records have to stay on the heap.
     * @param maxHeapLength the most bytes that may stay on the heap if the disk has no room. A snapshot that is being
     *                      loaded has {@link Long#MAX_VALUE}, because a member must start also then.
     */
    Spool(final String directoryName, final long maxHeapLength)
    {
        this(directoryName, maxHeapLength, File::getUsableSpace);
    }

    /** @param usableSpace tells the free bytes of a directory's disk. */
    Spool(final String directoryName, final long maxHeapLength, final ToLongFunction<File> usableSpace)
    {
        this.usableSpace = usableSpace;
        this.maxHeapLength = maxHeapLength;
        isForTaking = Long.MAX_VALUE != maxHeapLength;
        this.directoryName = directoryName;
    }

    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        final boolean isInFile =
            heapLength + length > Math.min(HEAP_LENGTH, maxHeapLength) && null != directoryName && append(bytes);
        heapLength += isInFile ? 0 : length;
        if (heapLength > maxHeapLength)
        {
            throw new ClusterException("the snapshot is given up, because neither the disk nor the heap has room for " +
                "its temporary copy: keep twice the snapshot's size and 256 MiB free in the data directory");
        }
        return pieces.add(isInFile ? new Piece(null, length, checksum(bytes)) : new Piece(bytes, length, 0));
    }

    private static long checksum(final byte[] bytes)
    {
        final CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    private boolean append(final byte[] bytes)
    {
        try
        {
            final long snapshotLength = isForTaking ? fileLength + bytes.length : 0;
            if (usableSpace.applyAsLong(new File(directoryName)) < bytes.length + snapshotLength + RESERVE_LENGTH)
            {
                return false;
            }
            if (null == file)
            {
                // Only the owner can read the file, and the JDK removes its name at once.
                file = FileChannel.open(Files.createTempFile(Path.of(directoryName), ".spool", null),
                    StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            }
            for (final ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining();)
            {
                file.write(rest);
            }
            fileLength += bytes.length;
            return true;
        }
        catch (final IOException ignore)
        {
            // A member with a full disk must still be able to start.
            directoryName = null;
            return false;
        }
    }

    /** Takes the next record; null if none is left. */
    DirectBuffer poll()
    {
        final Piece piece = pieces.poll();
        return null == piece ? null : new UnsafeBuffer(null == piece.bytes ? read(piece) : piece.bytes);
    }

    private byte[] read(final Piece piece)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(piece.length);
        try
        {
            while (bytes.hasRemaining())
            {
                if (file.read(bytes, readPosition + bytes.position()) < 0)
                {
                    throw new EOFException("the file is too short");
                }
            }
            // The file gets no fsync, so only this shows that the disk has lost a write.
            if (checksum(bytes.array()) != piece.checksum)
            {
                throw new IOException("the disk has returned other bytes than were written");
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot read the temporary copy of the service's snapshot", ex);
        }
        readPosition += piece.length;
        return bytes.array();
    }

    @Override
    public void close()
    {
        pieces.clear();
        CloseHelper.quietClose(file);
    }
}
