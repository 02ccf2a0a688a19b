package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Archive;
import io.ukehi.internal.archive.Contents;
import io.ukehi.internal.archive.History;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Run;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.cli.common.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi archive DIR}: verifies an archive, and prints the spans that it covers. */
@Command(
    name = "archive",
    description = {
        "Verifies every file of an archive, and prints the tree of its histories with the entries and times " +
            "that they cover. Exit code 1 if a file is damaged or entries are missing. Members may be writing to " +
            "the archive meanwhile.",
        "You may delete the files of a removed member whose names begin with \"draft-\"."})
public final class ArchiveCommand implements Callable<Integer>
{
    private static final int INDENT = 4;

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
        if (Files.isRegularFile(directory))
        {
            throw new IllegalStateException(directory + " is a file: name the directory of ukehi.archive.dir, or " +
                "verify a backup with \"ukehi backup --check\"");
        }
        final Archive archive = options.find(directory);
        boolean isSound = true;
        for (final int groupId : archive.groups().keySet())
        {
            final List<Timeline> lines = archive.timelines(groupId);
            for (final Timeline line : inTreeOrder(lines, null))
            {
                isSound &= verify(archive.groups().get(groupId).stream()
                    .filter(history -> history.path().equals(line.name())).findFirst().orElseThrow(), line, lines);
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

    /** The lines of the children of a history, each followed by its descendants; for null, those of all roots. */
    private static List<Timeline> inTreeOrder(final List<Timeline> lines, final Timeline parent)
    {
        return lines.stream().filter(line -> parent == parentOf(line, lines))
            .flatMap(line -> Stream.concat(Stream.of(line), inTreeOrder(lines, line).stream())).toList();
    }

    /** Null if the history has no parent among the lines. */
    private static Timeline parentOf(final Timeline line, final List<Timeline> lines)
    {
        return lines.stream().filter(other -> other.parts().size() < line.parts().size() &&
            other.identity() == line.parts().reversed().get(1).identity()).findFirst().orElse(null);
    }

    private boolean verify(final History history, final Timeline line, final List<Timeline> lines) throws IOException
    {
        final Contents contents = history.contents();
        final List<String> problems = new ArrayList<>(contents.gaps());
        if (problems.isEmpty() && line.recordings().isEmpty())
        {
            problems.add("covers nothing yet, because its first snapshot has not arrived");
        }
        problems.addAll(isQuick ? List.of() : contents.damage());
        final StringBuilder text = new StringBuilder(history.path())
            .append(!problems.isEmpty() ? ": damaged, " : isQuick ? ": no gap, " : ": sound, ")
            .append(contents.runs().stream().mapToLong(Run::fileCount).sum()).append(" files of entries and ")
            .append(contents.snapshots().size()).append(" snapshots");
        final Timeline own = contents.timeline();
        final Timeline.Part parent = 1 == own.parts().size() ? null : own.parts().getFirst();
        text.append(null == parent ? "" :
            "\n  continues " + Output.hex(parent.identity()) + " after entry " + parent.lastIndex());
        final List<Map<String, Object>> spans = new ArrayList<>();
        for (final Recording span : own.recordings())
        {
            text.append("\n  covers ").append(own.describe(span));
            spans.add(Output.object("firstIndex", span.firstIndex(), "firstTime", own.firstTime(span),
                "lastIndex", span.lastIndex(), "lastTime", own.lastTime(span)));
        }
        text.append(line.isGivenUp() ? "\n  is given up: it has got no entry since a later history began" : "");
        lines.stream().filter(other -> contents.notes().hasOutlived(other.identity()) && !line.isGivenUp())
            .forEach(other -> text.append("\n  has still run after ").append(Output.hex(other.identity()))
            .append(" began"));
        contents.leftovers().ifPresent(leftovers -> text.append("\n  ").append(leftovers));
        problems.forEach(problem -> text.append("\n  ").append(problem));
        int depth = 0;
        for (Timeline above = parentOf(line, lines); null != above; above = parentOf(above, lines))
        {
            depth++;
        }
        output.print(text.toString().indent(INDENT * depth).stripTrailing(), "history", history.path(),
            "parent", null == parent ? null : Output.hex(parent.identity()),
            "parentIndex", null == parent ? null : parent.lastIndex(), "isGivenUp", line.isGivenUp(),
            "spans", spans, "problems", problems);
        return problems.isEmpty();
    }
}
