package io.ukehi.internal.storage;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.log.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An existing file, read by system calls into the process's own memory.
 * <p>
 * It is never read through a mapping. A checksum of a mapped page that the disk cannot read, or that is no longer part
 * of the file, kills the process, and kills it again at the next start. A system call reports the error instead. Bytes
 * that cannot be read are {@link #UNREADABLE}, which is not zero and which no checksum accepts. So they are treated and
 * repaired like wrong bytes.
 * <p>
 * Large files are loaded into {@link StagingMemory}, which does not count towards the JVM's limit of direct memory.
 */
final class LoadedFile extends ChannelFile
{
    private static final int SLICE_LENGTH = 1024 * 1024;
    private static final byte[] UNREADABLE_PAGE = new byte[PAGE_LENGTH];

    static
    {
        Arrays.fill(UNREADABLE_PAGE, UNREADABLE);
    }

    private final boolean isWritable;
    /** Null if all memory is direct. */
    private final StagingPool pool;
    private final int length;
    private UnsafeBuffer head;
    private StagingMemory memory;
    /** For reading and writing the whole file: its position and limit move. Null while the file is not loaded. */
    private ByteBuffer view;
    private int unreadableLength;
    private final BitSet unreadablePages = new BitSet(0);

    private LoadedFile(
        final Path path, final FileChannel channel, final boolean isWritable, final int length, final StagingPool pool)
    {
        super(path, channel);
        this.isWritable = isWritable;
        this.length = length;
        this.pool = pool;
    }

    /**
     * Opens a file, but reads nothing yet.
     *
     * @param pool memory for large files; null for direct buffers.
     */
    static LoadedFile open(final Path path, final Storage.Mapping mapping, final StagingPool pool) throws IOException
    {
        final boolean isWritable = Storage.Mapping.READ_ONLY != mapping;
        final FileChannel channel = isWritable ?
            FileChannels.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE) :
            FileChannels.open(path, StandardOpenOption.READ);
        try
        {
            final long length = channel.size();
            if (length > Integer.MAX_VALUE)
            {
                throw new IOException("longer than any file of a log: " + length + " bytes");
            }
            final LoadedFile file = new LoadedFile(path, channel, isWritable, (int)length, pool);
            file.shared = mapping.isShared() ? new SharedMapping(channel, (int)length, mapping) : null;
            return file;
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(channel);
            throw thrown;
        }
    }

    @Override
    public int length()
    {
        return length;
    }

    @Override
    public UnsafeBuffer buffer()
    {
        if (null == view && !isClosed)
        {
            try
            {
                load();
            }
            catch (final Throwable thrown)
            {
                free();
                throw thrown;
            }
        }
        return buffer;
    }

    private void load()
    {
        if (null != pool && length > SLICE_LENGTH)
        {
            try
            {
                loadIntoPool();
                return;
            }
            catch (final StorageFullException ignore)
            {
                // That memory needs a file, and on tmpfs also room. A member must start on a full disk.
                CloseHelper.close(memory);
                memory = null;
                buffer.wrap(0, 0);
            }
        }
        forgetUnreadable();
        final ByteBuffer direct = ByteBuffer.allocateDirect(length);
        buffer.wrap(direct);
        view = direct.duplicate();
        read(0, view);
    }

    private void loadIntoPool()
    {
        forgetUnreadable();
        try
        {
            memory = pool.take(length);
        }
        catch (final IOException ex)
        {
            throw FileStorage.failure("allocate memory for", path, ex);
        }
        memory.wrap(buffer);
        view = memory.view();
        for (int at = 0; at < length; at += SLICE_LENGTH)
        {
            final int end = (int)Math.min(length, (long)at + SLICE_LENGTH);
            memory.reach(end);
            read(at, view.limit(end).position(at));
        }
    }

    private void forgetUnreadable()
    {
        unreadableLength = 0;
        unreadablePages.clear();
    }

    @Override
    public UnsafeBuffer head()
    {
        if (null != view)
        {
            return buffer;
        }
        if (null == head)
        {
            final ByteBuffer bytes = ByteBuffer.allocateDirect(Math.min(length, PAGE_LENGTH));
            read(0, bytes);
            head = new UnsafeBuffer(bytes.clear());
        }
        return head;
    }

    @Override
    public void read(final int offset, final ByteBuffer into)
    {
        final int shift = offset - into.position();
        while (into.hasRemaining())
        {
            int count = 0;
            try
            {
                count = channel.read(into, into.position() + shift);
            }
            catch (final ClosedChannelException ex)
            {
                // The channel is closed. The bytes may be valid.
                throw FileStorage.failure("read", path, ex);
            }
            catch (final IOException ex)
            {
                count = -1;
            }
            if (count <= 0)
            {
                // The rest of a page that the disk cannot read, or that the file no longer has.
                final int inPage = (into.position() + shift) % PAGE_LENGTH;
                final int left = Math.min(into.remaining(), PAGE_LENGTH - inPage);
                unreadablePages.set((into.position() + shift) / PAGE_LENGTH);
                into.put(UNREADABLE_PAGE, 0, left);
                unreadableLength += left;
            }
        }
    }

    @Override
    public int unreadableLength()
    {
        return unreadableLength;
    }

    @Override
    public void release()
    {
        if (!isWritable)
        {
            free();
        }
    }

    @Override
    void free()
    {
        final ByteBuffer bytes = buffer.byteBuffer();
        buffer.wrap(0, 0);
        view = null;
        if (null != memory)
        {
            pool.give(memory);
            memory = null;
        }
        else if (null != bytes)
        {
            BufferUtil.free(bytes);
        }
    }

    @Override
    public int allocate(final int maxBytes)
    {
        return 0;
    }

    @Override
    public void write(final int offset, final int writeLength)
    {
        Invariant.check(isWritable, "a file opened for writing");
        Invariant.check(offset >= 0 && writeLength >= 0 && offset + writeLength <= length,
            "what is written lies in the file", offset, writeLength);
        buffer();
        // To change a part of a page, the kernel reads the rest, and the write fails if it cannot.
        final int end = offset + writeLength;
        final int from = unreadablePages.get(offset / PAGE_LENGTH) ? offset - offset % PAGE_LENGTH : offset;
        final int to = unreadablePages.get(end / PAGE_LENGTH) ? Math.min(length, BitUtil.align(end, PAGE_LENGTH)) : end;
        // A start writes a mark while a torn tail is still there, so no crash may leave half of that mark.
        if (null == shared || from < PAGE_LENGTH || !shared.store(buffer, from, to - from))
        {
            write(view.limit(to).position(from), from);
        }
        // Later writes must keep to their range, because the file may have bytes there that the buffer has not.
        unreadablePages.clear(from / PAGE_LENGTH, Math.ceilDiv(to, PAGE_LENGTH));
    }
}
