package io.ukehi.internal.storage;

import io.ukehi.internal.assertion.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;

/**
 * A new file of a {@link FileStorage}, mapped privately, for changes at any place. It is never read from the disk.
 * <p>
 * It is allocated by writes of one page each, so that the page cache keeps it in small units: see {@link StagedFile}.
 */
final class MappedFile extends ChannelFile
{
    private final ByteBuffer mapped;
    /** For writing, which moves position and limit. Those of the mapping itself must not move. */
    private final ByteBuffer view;
    private int allocatedTo;

    private MappedFile(final Path path, final FileChannel channel, final ByteBuffer mapped)
    {
        super(path, channel);
        this.mapped = mapped;
        buffer.wrap(mapped);
        this.view = mapped.duplicate();
    }

    static MappedFile create(final Path path, final int length) throws IOException
    {
        final FileChannel channel = FileChannels.open(
            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try
        {
            return new MappedFile(path, channel, channel.map(MapMode.PRIVATE, 0, length));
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
            // The mapping has zeros, too, but to read them would cause a page fault for every page.
            writeZeros(allocatedTo, end, PAGE_LENGTH);
            for (int at = allocatedTo; at < end; at += PAGE_LENGTH)
            {
                // A store of the same value gives the process its own copy of the page.
                buffer.putByte(at, (byte)0);
            }
            allocatedTo = end;
            fsync();
        }
        return length() - allocatedTo;
    }

    @Override
    public void write(final int offset, final int length)
    {
        Invariant.check(offset >= 0 && length >= 0 && offset + length <= allocatedTo,
            "what is written is allocated", offset, length);
        write(view.limit(offset + length).position(offset), offset);
    }

    @Override
    void free()
    {
        buffer.wrap(0, 0);
        BufferUtil.free(mapped);
    }
}
