package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Archive;
import io.ukehi.internal.archive.Contents;
import io.ukehi.internal.archive.History;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Run;
import io.ukehi.internal.cli.common.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi archive DIR}: verifies an archive, and prints the spans that it covers. */
@Command(
    name = "archive",
    description = "Verifies every file of an archive, and prints the entries and times that it covers. Exit code 1 " +
        "if a file is damaged or entries are missing. Members may be writing to the archive meanwhile.")
public final class ArchiveCommand implements Callable<Integer>
{
    @Mixin
    private Output output;

    @Mixin
    private ArchiveOptions options;

    @Option(names = "--quick", description = "Goes by the names of the files, so it finds gaps but no damage.")
    private boolean isQuick;

    @Parameters(index = "0", paramLabel = "DIR", description = "The members' ukehi.archive.dir, or a copy of it.")
    private Path directory;

    @Override
    public Integer call() throws IOException
    {
        final Archive archive = options.find(directory);
        boolean isSound = true;
        for (final List<History> histories : archive.groups().values())
        {
            for (final History history : histories)
            {
                isSound &= verify(history);
            }
        }

        final boolean isWhole = archive.groups().values().stream().flatMap(List::stream)
            .noneMatch(history -> history.name().startsWith("group-")) || archive.missingGroups().isEmpty();
        if (!isWhole)
        {
            System.err.println("ukehi: " + directory + " has no history of the groups " + archive.missingGroups());
        }

        return isSound && isWhole ? 0 : 1;
    }

    private boolean verify(final History history) throws IOException
    {
        final Contents contents = history.contents();
        final List<String> problems = new ArrayList<>(contents.gaps());
        problems.addAll(isQuick ? List.of() : contents.damage());

        final StringBuilder text = new StringBuilder(history.path())
            .append(!problems.isEmpty() ? ": damaged, " : isQuick ? ": no gap, " : ": sound, ")
            .append(contents.runs().stream().mapToLong(Run::fileCount).sum()).append(" files of entries and ")
            .append(contents.snapshots().size()).append(" snapshots");
        final List<Map<String, Object>> spans = new ArrayList<>();
        for (final Recording span : contents.timeline().recordings())
        {
            text.append("\n  covers ").append(span);
            spans.add(Output.object(
                "firstIndex", span.firstIndex(), "firstTime", Instant.EPOCH.plusNanos(span.firstTimeNs()),
                "lastIndex", span.lastIndex(), "lastTime", Instant.EPOCH.plusNanos(span.lastTimeNs())));
        }
        contents.leftovers().ifPresent(leftovers -> text.append("\n  ").append(leftovers));
        problems.forEach(problem -> text.append("\n  ").append(problem));
        output.print(text.toString(), "history", history.path(), "spans", spans, "problems", problems);

        return problems.isEmpty();
    }
}
