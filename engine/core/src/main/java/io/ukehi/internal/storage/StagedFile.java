package io.ukehi.internal.storage;

import io.ukehi.internal.assertion.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The file of the active segment. Its content is built in {@link StagingMemory} and written with system calls.
 * <p>
 * A new file that will be fsynced while it is written is allocated by writes of one page each. The page cache tracks
 * changes in units as large as the write that created them, and an fsync writes whole units. A file that is not fsynced
 * before it is closed is allocated in large units.
 * <p>
 * A recycled file is allocated already. If it is fsynced, nothing is written twice: old bytes stay until new ones
 * overwrite them. When a write reaches a page for the first time and does not fill it, the rest of the page is written
 * as zeros, so that the kernel need not read the page first.
 * <p>
 * If nothing is fsynced, the marks, which change with each batch, are stored into a shared mapping of the first page.
 * That needs no system call. With fsyncs it would cause a page fault after each fsync.
 */
final class StagedFile extends ChannelFile
{
    private final StagingPool pool;
    private final StagingMemory memory;
    /** For writing, which moves position and limit. */
    private final ByteBuffer view;
    /** The first page in the page cache; null if the file is fsynced while it is written. */
    private final UnsafeBuffer firstPage;
    /** Number of zeros for one write; 0 if the file is not cleared. */
    private final int writeLength;
    private int allocatedTo;
    /** If the file was not cleared: all pages before this position contain new bytes or zeros. */
    private int reachedTo;

    private StagedFile(
        final Path path,
        final FileChannel channel,
        final StagingPool pool,
        final StagingMemory memory,
        final UnsafeBuffer firstPage,
        final int writeLength)
    {
        super(path, channel);
        this.writeLength = writeLength;
        this.pool = pool;
        this.memory = memory;
        memory.wrap(buffer);
        this.view = memory.view();
        this.firstPage = firstPage;
        this.reachedTo = 0 == writeLength ? PAGE_LENGTH : buffer.capacity();
    }

    static StagedFile create(
        final Path path, final int length, final boolean isSynced, final StagingPool pool) throws IOException
    {
        return stage(path, FileChannels.open(
            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
            length, isSynced, isSynced ? PAGE_LENGTH : MAX_ZEROS, pool);
    }

    /** Opens an old file whose header is zeros. None of it counts as allocated. */
    static StagedFile recycle(
        final Path path, final int length, final boolean isSynced, final StagingPool pool) throws IOException
    {
        return stage(path, FileChannels.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE),
            length, isSynced, isSynced ? 0 : MAX_ZEROS, pool);
    }

    private static StagedFile stage(
        final Path path,
        final FileChannel channel,
        final int length,
        final boolean isSynced,
        final int writeLength,
        final StagingPool pool) throws IOException
    {
        try
        {
            final UnsafeBuffer firstPage =
                isSynced ? null : new UnsafeBuffer(channel.map(MapMode.READ_WRITE, 0, PAGE_LENGTH));
            return new StagedFile(path, channel, pool, pool.take(length), firstPage, writeLength);
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(channel);
            throw thrown;
        }
    }

    @Override
    public int allocate(final int maxBytes)
    {
        final int end = (int)Math.min(length(), (long)allocatedTo + Math.max(maxBytes, PAGE_LENGTH));
        if (allocatedTo < end)
        {
            if (0 != writeLength)
            {
                writeZeros(allocatedTo, end, writeLength);
                if (isSynced())
                {
                    fsync();
                }
            }
            memory.clear(allocatedTo, end);
            allocatedTo = end;
        }
        return length() - allocatedTo;
    }

    private boolean isSynced()
    {
        return null == firstPage;
    }

    @Override
    public void write(final int offset, final int length)
    {
        Invariant.check(offset >= 0 && length >= 0 && offset + length <= allocatedTo,
            "what is written is allocated", offset, length);
        if (!isSynced() && SECTOR_LENGTH == length && offset + length <= PAGE_LENGTH)
        {
            firstPage.putBytes(offset, buffer, offset, length);
        }
        else
        {
            reach(offset + length);
            write(view.limit(offset + length).position(offset), offset);
        }
    }

    @Override
    public void writeAhead(final int offset, final ByteBuffer source)
    {
        final int end = offset + source.remaining();
        Invariant.check(offset <= reachedTo && end <= allocatedTo, "what is written is allocated", offset, end);
        write(source, offset);
        reachedTo = Math.max(reachedTo, end);
    }

    private void reach(final int end)
    {
        if (reachedTo < end)
        {
            final int lastPage = BitUtil.align(end, PAGE_LENGTH) - PAGE_LENGTH;
            writeZeros(lastPage, lastPage + PAGE_LENGTH, PAGE_LENGTH);
            reachedTo = lastPage + PAGE_LENGTH;
        }
    }

    @Override
    public void clearRest()
    {
        if (reachedTo < length())
        {
            writeZeros(reachedTo, length(), MAX_ZEROS);
            reachedTo = length();
        }
    }

    @Override
    void free()
    {
        buffer.wrap(0, 0);
        if (!isSynced())
        {
            BufferUtil.free(firstPage.byteBuffer());
            firstPage.wrap(0, 0);
        }
        pool.give(memory);
    }
}
