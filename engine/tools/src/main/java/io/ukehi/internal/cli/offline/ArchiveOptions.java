package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Archive;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of every command that reads an archive. */
final class ArchiveOptions
{
    @Option(
        names = "--cluster",
        paramLabel = "HEX",
        split = ",",
        description = "Chooses the history of the cluster with this identity. A restore also follows the line to it. " +
            "With several groups, name one for each group.")
    private List<String> identities = new ArrayList<>();

    boolean isGiven()
    {
        return !identities.isEmpty();
    }

    Archive find(final Path path) throws IOException
    {
        return Archive.find(path, identities);
    }
}
