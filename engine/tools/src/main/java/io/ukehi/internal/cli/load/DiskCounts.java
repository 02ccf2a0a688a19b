package io.ukehi.internal.cli.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What Linux has counted for the disks of some directories, whichever process has caused it.
 *
 * @param writes  requests to write. Linux counts the flush of each fsync as one of them. NaN if it is unknown.
 * @param flushes of the disks' caches. One flush may serve several fsyncs that wait together. NaN if it is unknown.
 */
record DiskCounts(double writes, double flushes)
{
    static final DiskCounts UNKNOWN = new DiskCounts(Double.NaN, Double.NaN);

    private static final int WRITES_COLUMN = 7;
    private static final int FLUSHES_COLUMN = 18;

    /** Unknown for a file system without a block device of its own, such as tmpfs. */
    static DiskCounts of(final List<Path> directories)
    {
        try
        {
            final Set<Long> devices = new HashSet<>();
            for (final Path directory : directories)
            {
                devices.add((Long)Files.getAttribute(directory, "unix:dev"));
            }
            return parse(Files.readAllLines(Path.of("/proc/diskstats")), devices);
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return UNKNOWN;
        }
    }

    /** @param devices as {@code st_dev} has them. */
    static DiskCounts parse(final List<String> lines, final Set<Long> devices)
    {
        final List<String[]> rows = lines.stream().map(line -> line.strip().split("\\s+"))
            .filter(row -> devices.contains(deviceOf(Long.parseLong(row[0]), Long.parseLong(row[1])))).toList();
        return rows.isEmpty() || rows.size() < devices.size() ?
            UNKNOWN : new DiskCounts(sum(rows, WRITES_COLUMN), sum(rows, FLUSHES_COLUMN));
    }

    private static long deviceOf(final long major, final long minor)
    {
        return (minor & ~0xFF) << 12 | major << 8 | minor & 0xFF;
    }

    /** Kernels before 5.5 have no column for flushes, and Linux counts none for a partition. */
    private static double sum(final List<String[]> rows, final int column)
    {
        return rows.stream().mapToDouble(row -> column < row.length ? Double.parseDouble(row[column]) : 0)
            .map(count -> 0 == count ? Double.NaN : count).sum();
    }
}
