package io.ukehi.benchmarks.recovery;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files of a data directory at one moment. They tell what a member writes, whichever release it runs.
 *
 * @param lengths by path. The names sort segments and snapshots from the oldest to the newest.
 */
record MemberFiles(NavigableMap<Path, Long> lengths)
{
    private static final String SNAPSHOT = "snapshot-";
    private static final String MANIFEST = ".manifest";

    static MemberFiles of(final Path directory)
    {
        final MemberFiles files = new MemberFiles(new TreeMap<>());
        files.add(directory);
        files.add(directory.resolve("snapshot"));
        return files;
    }

    /** {@link File} does not throw if the member removes a file meanwhile. */
    private void add(final Path directory)
    {
        final File[] files = directory.toFile().listFiles();
        if (null != files)
        {
            Stream.of(files).forEach(file -> lengths.put(file.toPath(), file.length()));
        }
    }

    /** A segment that is reused gets a new name, so it counts again. */
    Usage usageSince(final MemberFiles before)
    {
        return new Usage(
            growth(segments(), before), growth(named(SNAPSHOT, ""), before),
            lengthOf(List.copyOf(lengths.keySet())), 0, 0, 0, 0);
    }

    private long growth(final List<Path> files, final MemberFiles before)
    {
        return files.stream()
            .mapToLong(file -> Math.max(0, lengths.get(file) - before.lengths.getOrDefault(file, 0L))).sum();
    }

    long lengthOf(final List<Path> files)
    {
        return files.stream().mapToLong(lengths::get).sum();
    }

    List<Path> segments()
    {
        return named("wal-", ".seg");
    }

    /** The files of the newest complete snapshot. */
    List<Path> snapshot()
    {
        final List<Path> manifests = named(SNAPSHOT, MANIFEST);
        return manifests.isEmpty() ? List.of() : named(nameOf(manifests.getLast()).replace(MANIFEST, "."), "");
    }

    /** 0 without a snapshot. */
    long snapshotIndex()
    {
        final List<Path> files = snapshot();
        return files.isEmpty() ? 0 : Long.parseLong(nameOf(files.getFirst()).split("-")[1]);
    }

    private List<Path> named(final String prefix, final String suffix)
    {
        return lengths.keySet().stream()
            .filter(file -> nameOf(file).startsWith(prefix) && nameOf(file).endsWith(suffix)).toList();
    }

    private static String nameOf(final Path file)
    {
        return file.getFileName().toString();
    }
}
