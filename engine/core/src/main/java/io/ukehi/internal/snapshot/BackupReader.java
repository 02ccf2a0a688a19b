package io.ukehi.internal.snapshot;

import io.ukehi.internal.checksum.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a backup (see {@link BackupSource}) and verifies every chunk and the whole. One thread. */
public final class BackupReader
{
    private static final String REMEDY = ": copy the file again, or use another backup";

    private final InputStream in;
    private final SnapshotManifest manifest;
    private final Crc32c crc = new Crc32c();
    private final ContentCrc content = new ContentCrc();
    private final UnsafeBuffer chunk = new UnsafeBuffer(0, 0);
    private int nextChunk;

    /**
     * Reads the manifest.
     *
     * @param in which the caller closes.
     * @throws SnapshotException if this is no backup, or its beginning is damaged.
     */
    public BackupReader(final InputStream in) throws IOException
    {
        this.in = in;
        final UnsafeBuffer head = new UnsafeBuffer(in.readNBytes(SnapshotManifest.FILE_LENGTH));
        SnapshotManifest.refuseIfLater(head, "the backup");
        manifest = SnapshotManifest.decode(head, 0, head.capacity());
        if (null == manifest || head.capacity() < SnapshotManifest.FILE_LENGTH)
        {
            throw new SnapshotException(
                "this is not a backup, or its beginning is damaged" + REMEDY);
        }
    }

    /** Describes the state. */
    public SnapshotManifest manifest()
    {
        return manifest;
    }

    /**
     * The next chunk, which has been verified. The buffer is valid until the next call.
     *
     * @return null after the last one.
     * @throws SnapshotException if the backup is damaged or incomplete.
     */
    public DirectBuffer next() throws IOException
    {
        if (nextChunk == manifest.chunkCount())
        {
            if (content.value() != manifest.contentCrc() || in.read() >= 0)
            {
                throw new SnapshotException("the backup is damaged: its end does not fit its beginning" + REMEDY);
            }
            return null;
        }
        final byte[] bytes = readChunk();
        chunk.wrap(bytes);
        if (!SnapshotChunk.isValid(
            crc, chunk, 0, bytes.length, manifest.index(), manifest.term(), nextChunk))
        {
            throw new SnapshotException("the backup is damaged in chunk " + nextChunk + " of " +
                manifest.chunkCount() + REMEDY);
        }
        content.add(SnapshotChunk.crc(chunk, 0));
        nextChunk++;
        return chunk;
    }

    private byte[] readChunk() throws IOException
    {
        String reason = "it ends";
        try
        {
            final byte[] bytes = in.readNBytes(manifest.chunkLength());
            if (bytes.length == manifest.chunkLength())
            {
                return bytes;
            }
        }
        catch (final IOException ex)
        {
            reason = ex.getMessage();
        }
        throw new SnapshotException("the backup is incomplete (" + reason + " in chunk " + nextChunk + " of " +
            manifest.chunkCount() + ")" + REMEDY);
    }

    /** Copies the whole backup, before any chunk was read. Fails at the first damage. */
    public void copyTo(final OutputStream out) throws IOException
    {
        final UnsafeBuffer head = new UnsafeBuffer(new byte[SnapshotManifest.FILE_LENGTH]);
        manifest.encode(head, 0);
        out.write(head.byteArray());
        for (DirectBuffer valid = next(); null != valid; valid = next())
        {
            out.write(valid.byteArray());
        }
    }

    /** Reads everything, and so verifies it. */
    public void verify() throws IOException
    {
        copyTo(OutputStream.nullOutputStream());
    }
}
