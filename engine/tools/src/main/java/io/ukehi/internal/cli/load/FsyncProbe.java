package io.ukehi.internal.cli.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.HdrHistogram.Histogram;

/** Measures how long a disk takes to make a few bytes durable. No synced write can be faster. */
public final class FsyncProbe
{
    private static final int SHORT_LENGTH = 512;
    private static final int MAX_COUNT = 500;
    private static final long MAX_TIME_NS = 1_000_000_000L;

    private FsyncProbe()
    {
    }

    /** The median of {@link #timesNs} for a short write. */
    public static long medianNs(final Path directory) throws IOException
    {
        return timesNs(directory, SHORT_LENGTH).getValueAtPercentile(50);
    }

    /**
     * Writes and fsyncs a temporary file again and again, for a second at most.
     *
     * @param directory a directory on the disk.
     * @param length    the length of each write in bytes.
     */
    public static Histogram timesNs(final Path directory, final int length) throws IOException
    {
        final Path file = Files.createTempFile(directory, "fsync", ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE))
        {
            // The file has its length first, as the log's files have.
            channel.write(ByteBuffer.allocateDirect(MAX_COUNT * length), 0);
            channel.force(true);
            final ByteBuffer bytes = ByteBuffer.allocateDirect(length);
            final Histogram times = new Histogram(3);
            final long beganNs = System.nanoTime();
            for (int i = 0; i < MAX_COUNT && System.nanoTime() - beganNs < MAX_TIME_NS; i++)
            {
                final long fromNs = System.nanoTime();
                channel.write(bytes.clear().putInt(0, i), (long)i * length);
                channel.force(false);
                times.recordValue(System.nanoTime() - fromNs);
            }
            return times;
        }
        finally
        {
            Files.delete(file);
        }
    }
}
