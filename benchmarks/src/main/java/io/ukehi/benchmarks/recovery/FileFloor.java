package io.ukehi.benchmarks.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Times what no start and no transfer can do without: to read bytes, or to copy them durably. */
public final class FileFloor
{
    private static final int BUFFER_LENGTH = 1 << 20;

    private FileFloor()
    {
    }

    /** Returns the seconds to read so many bytes of a member's files. */
    public static double read(final Path data, final long length) throws IOException
    {
        return time(data, length, null);
    }

    /** Returns the seconds to copy so many bytes of a member's files to the same disk, with one fsync. */
    public static double copy(final Path data, final long length) throws IOException
    {
        try (FileChannel target = FileChannel.open(data.resolveSibling("copy"),
            StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE))
        {
            return time(data, length, target);
        }
    }

    /** The member may have dropped its log since its start. Then some files are read twice. */
    private static double time(final Path data, final long length, final FileChannel target) throws IOException
    {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
        final long startNs = System.nanoTime();
        long left = length;
        while (left > 0)
        {
            final long before = left;
            final MemberFiles files = MemberFiles.of(data);
            final List<Path> sources = new ArrayList<>(files.snapshot());
            sources.addAll(files.segments().reversed());
            for (int i = 0; i < sources.size() && left > 0; i++)
            {
                left -= pass(sources.get(i), left, buffer, target);
            }
            if (left == before)
            {
                throw new IllegalStateException(data + " has neither a snapshot nor a log");
            }
        }
        if (null != target)
        {
            target.force(true);
        }
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static long pass(final Path file, final long limit, final ByteBuffer buffer, final FileChannel target)
        throws IOException
    {
        try (FileChannel source = FileChannel.open(file))
        {
            long length = 0;
            while (length < limit && source.read(buffer.clear()) > 0)
            {
                length += buffer.flip().remaining();
                while (null != target && buffer.hasRemaining())
                {
                    target.write(buffer);
                }
            }
            return length;
        }
        catch (final NoSuchFileException ignore)
        {
            // The member has removed it meanwhile.
            return 0;
        }
    }
}
