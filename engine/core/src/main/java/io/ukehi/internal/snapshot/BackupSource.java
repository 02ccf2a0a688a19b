package io.ukehi.internal.snapshot;

import io.ukehi.internal.checksum.Crc32c;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Streams the bytes of a backup from the files of a snapshot: the manifest in its full length, then all chunks. The
 * snapshot is kept until this is closed. One thread, which need not be the duty cycle's.
 */
public final class BackupSource extends InputStream
{
    /** Opens a file of the snapshots' directory. A missing file reads as an empty one. */
    @FunctionalInterface
    public interface Files
    {
        InputStream open(String name) throws IOException;
    }

    private final Files files;
    private final SnapshotHold hold;
    private final String stem;
    private final Crc32c crc = new Crc32c();
    private final UnsafeBuffer chunk;
    /** The manifest, or the chunk that is being read. */
    private InputStream piece;
    private InputStream part = InputStream.nullInputStream();
    private int nextChunk;
    private long left;
    private int nextPart;

    /** @param files of the directory that has the snapshot. */
    public BackupSource(final Files files, final SnapshotHold hold)
    {
        this.files = files;
        this.hold = hold;
        this.stem = SnapshotFiles.stem(hold.manifest());
        final byte[] head = new byte[SnapshotManifest.FILE_LENGTH];
        hold.manifest().encode(new UnsafeBuffer(head), 0);
        piece = new ByteArrayInputStream(head);
        chunk = new UnsafeBuffer(new byte[hold.manifest().chunkLength()]);
        left = head.length + hold.manifest().contentLength();
    }

    /** Bytes that are not read yet. */
    public long left()
    {
        return left;
    }

    @Override
    public int read() throws IOException
    {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(final byte[] target, final int offset, final int length) throws IOException
    {
        if (0 == left)
        {
            return -1;
        }
        if (0 == piece.available())
        {
            readChunk();
        }
        final int count = piece.read(target, offset, length);
        left -= count;
        return count;
    }

    /** A damaged chunk is passed on, so that the receiver can name the reason. The member replaces the snapshot. */
    private void readChunk() throws IOException
    {
        chunk.setMemory(0, chunk.capacity(), (byte)0);
        if (nextChunk == SnapshotFiles.firstChunkOf(nextPart, chunk.capacity()))
        {
            part.close();
            part = files.open(SnapshotFiles.part(stem, nextPart++));
        }
        try
        {
            part.readNBytes(chunk.byteArray(), 0, chunk.capacity());
        }
        catch (final IOException ex)
        {
            // An interrupt closes the file.
            if (!(ex instanceof ClosedChannelException))
            {
                hold.isDamaged = true;
            }
            throw ex;
        }
        if (!SnapshotChunk.isValid(
            crc, chunk, 0, chunk.capacity(), hold.manifest().index(), hold.manifest().term(), nextChunk++))
        {
            hold.isDamaged = true;
        }
        piece = new ByteArrayInputStream(chunk.byteArray());
    }

    @Override
    public void close() throws IOException
    {
        hold.close();
        part.close();
    }
}
