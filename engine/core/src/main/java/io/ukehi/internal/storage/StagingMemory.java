package io.ukehi.internal.storage;

import io.ukehi.internal.os.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Memory in which a {@link StagedFile} is built before it is written. The next file reuses it, because the first touch
 * of a page causes a page fault, on a virtual machine two, and later stores do not.
 * <p>
 * It is a private mapping of an empty file without a name. A direct buffer would be cleared as a whole when it is
 * created, while the thread waits. It would also count towards the JVM's limit of direct memory, which by default is
 * the size of the heap.
 * <p>
 * One thread at a time.
 */
final class StagingMemory implements AutoCloseable
{
    private final Path path;
    private final FileChannel channel;
    private final ByteBuffer mapped;
    private final UnsafeBuffer buffer;
    /** On tmpfs even a page of a private mapping takes room in the file, and a touch without room raises SIGBUS. */
    private final boolean needsRoom;
    /**
     * The file grows only as far as it is touched, because the kernel reads ahead to its end and fills that with zeros.
     */
    private int touchedTo;

    private StagingMemory(final Path path, final FileChannel channel, final ByteBuffer mapped)
    {
        this.path = path;
        this.channel = channel;
        this.mapped = mapped;
        this.buffer = new UnsafeBuffer(mapped);
        this.needsRoom = "tmpfs".equals(Platform.fileSystemOf(path.toAbsolutePath().getParent()));
    }

    /**
     * @param path   of a temporary file. An existing one is emptied. The name is removed before this returns.
     * @param length in bytes.
     */
    static StagingMemory create(final Path path, final int length) throws IOException
    {
        if (!Platform.IS_LINUX)
        {
            return createPortably(length);
        }
        final FileChannel channel = FileChannels.open(path, StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try
        {
            final ByteBuffer mapped = channel.map(MapMode.PRIVATE, 0, length);
            channel.truncate(0);
            Files.delete(path);
            return new StagingMemory(path, channel, mapped);
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(channel);
            throw thrown;
        }
    }

    /** Windows can neither shorten nor delete a mapped file, and only Linux promises that a mapping grows with it. */
    private static StagingMemory createPortably(final int length) throws IOException
    {
        final Path path = Files.createTempFile("ukehi-staging", null);
        final FileChannel channel = FileChannels.open(
            path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        try
        {
            final StagingMemory memory = new StagingMemory(path, channel, channel.map(MapMode.PRIVATE, 0, length));
            memory.touchedTo = length;
            return memory;
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(channel);
            throw thrown;
        }
    }

    int length()
    {
        return mapped.capacity();
    }

    /** The same bytes for writing to a file, with a separate position and limit. */
    ByteBuffer view()
    {
        return mapped.duplicate();
    }

    /** Wraps the same bytes in a buffer, which the caller empties when it returns the memory. */
    void wrap(final UnsafeBuffer other)
    {
        other.wrap(mapped);
    }

    /** Touches all pages up to an end that were never touched. */
    void reach(final int end)
    {
        if (touchedTo < end)
        {
            clear(touchedTo, end);
        }
    }

    /** Sets a range to zeros. The ranges of successive calls follow one another. Nothing after them must be touched. */
    void clear(final int from, final int to)
    {
        if (touchedTo < to)
        {
            grow(to);
            touchedTo = to;
        }
        buffer.setMemory(from, to - from, (byte)0);
    }

    private void grow(final int length)
    {
        if (needsRoom)
        {
            ChannelFile.writeZeros(channel, touchedTo, length, ChannelFile.MAX_ZEROS, path);
            return;
        }
        try
        {
            // A mapping is a channel's only way to lengthen a file without a block, which a full disk would lack.
            BufferUtil.free(channel.map(MapMode.PRIVATE, length - 1, 1));
        }
        catch (final IOException ex)
        {
            throw FileStorage.failure("lengthen", path, ex);
        }
    }

    @Override
    public void close()
    {
        BufferUtil.free(mapped);
        CloseHelper.quietClose(channel);
    }
}
