package io.ukehi.internal.bridge;

import io.ukehi.internal.os.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the two directories of a member of Aeron Cluster that a user has named. Needs no class of Aeron Cluster. */
public final class ClusterDirectories
{
    private static final String RECORDING_LOG = "recording.log";
    private static final String CATALOG = "archive.catalog";

    private ClusterDirectories()
    {
    }

    /**
     * Checks that each directory has its main file.
     *
     * @throws IllegalArgumentException if a directory is not that of a member.
     * @throws IOException              if such a file cannot be read.
     */
    public static void check(final Path cluster, final Path archive) throws IOException
    {
        if (Files.notExists(cluster.resolve(RECORDING_LOG)) && Files.exists(cluster.resolve(CATALOG)) &&
            Files.exists(archive.resolve(RECORDING_LOG)))
        {
            throw new IllegalArgumentException("the directories are swapped: name the cluster directory " + archive +
                " first, and then the archive directory " + cluster);
        }
        check(cluster, RECORDING_LOG, "aeron.cluster.dir");
        check(archive, CATALOG, "aeron.archive.dir");
    }

    private static void check(final Path directory, final String file, final String property) throws IOException
    {
        FileErrors.refuseBrokenLink(directory.resolve(file));
        if (Files.notExists(directory.resolve(file)))
        {
            throw new IllegalArgumentException(directory.toAbsolutePath() +
                (Files.exists(directory) ? " has no " + file : " does not exist") + ": name the member's " + property);
        }
        // Says if the file cannot be read, before Aeron's classes fail with it.
        Files.newInputStream(directory.resolve(file)).close();
    }
}
