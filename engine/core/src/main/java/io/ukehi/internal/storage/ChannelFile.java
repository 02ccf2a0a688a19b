package io.ukehi.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** A file of a {@link FileStorage}, written and fsynced through its channel. */
abstract class ChannelFile implements StorageFile
{
    /** Most zeros that are written at once. */
    static final int MAX_ZEROS = 256 * 1024;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(MAX_ZEROS).asReadOnlyBuffer();

    final Path path;
    final FileChannel channel;
    /** Empty until a subclass wraps its memory, and again when that is freed. */
    final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    /** Null if all writes are system calls. */
    SharedMapping shared;
    boolean isClosed;

    ChannelFile(final Path path, final FileChannel channel)
    {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public final String name()
    {
        return path.getFileName().toString();
    }

    @Override
    public int length()
    {
        return buffer.capacity();
    }

    @Override
    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    @Override
    public final void write(final int offset, final byte[] source, final int fromOffset, final int length)
    {
        write(ByteBuffer.wrap(source, fromOffset, length), offset);
    }

    @Override
    public void writeAhead(final int offset, final ByteBuffer source)
    {
        write(source, offset);
    }

    @Override
    public final void bypassMappingOnce()
    {
        if (null != shared)
        {
            shared.bypassOnce();
        }
    }

    /** Writes the rest of a buffer to an offset in the file. */
    final void write(final ByteBuffer source, final int offset)
    {
        write(channel, source, offset, path);
    }

    static void write(final FileChannel channel, final ByteBuffer source, final int offset, final Path path)
    {
        try
        {
            final int shift = offset - source.position();
            while (source.hasRemaining())
            {
                channel.write(source, source.position() + shift);
            }
        }
        catch (final IOException ex)
        {
            throw FileStorage.failure("write", path, ex);
        }
    }

    /** Writes zeros from one offset to another, {@code step} of them at a time. */
    final void writeZeros(final int from, final int to, final int step)
    {
        writeZeros(channel, from, to, step, path);
    }

    static void writeZeros(final FileChannel channel, final int from, final int to, final int step, final Path path)
    {
        for (int at = from; at < to; at += step)
        {
            write(channel, ZEROS.duplicate().limit(Math.min(step, to - at)), at, path);
        }
    }

    @Override
    public final void fsync()
    {
        try
        {
            if (null != shared)
            {
                shared.beforeFsync();
            }
            channel.force(false);
        }
        catch (final IOException ex)
        {
            // Some file systems notice a full disk only now.
            throw FileStorage.failure("fsync", path, ex);
        }
    }

    @Override
    public final void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            CloseHelper.quietCloseAll(shared, channel);
            shared = null;
            free();
        }
    }

    /** Frees the memory of a closed file. */
    abstract void free();
}
