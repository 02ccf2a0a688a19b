package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.archive.Timelines;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.http.Json;
import io.ukehi.replay.Replay;
import io.ukehi.replay.ReplayStep;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi replay PATH}: what a state machine does with the entries that a cluster has recorded. */
@Command(
    name = "replay",
    description = {
        "Runs an archive, a backup or a stopped member's data directory through a state machine, and prints " +
            "each command and timer as a line of JSON. Without --jar and --machine, the state machine is the " +
            "built-in store. Changes nothing. Exit code 1 if the state machine departs from the recorded checks, " +
            "or a file is damaged or missing.",
        "In a line, \"sender\" is the name of a sender or the name in a certificate. \"time\" is the time of " +
            "day, accurate to a tenth of a second, and a line also has \"clusterTime\" if that differs. Bytes that " +
            "are not decoded appear as text if they are UTF-8, and otherwise in an object with the field \"base64\".",
        "A plain \"ukehi put\" sends a cas, and a second one if the key exists, so an overwrite shows as a refused " +
            "and an applied command. For a large state, give the replay more memory with UKEHI_JAVA_OPTS."})
public final class ReplayCommand implements Callable<Integer>
{
    /** Lines between two looks whether anybody still reads them. */
    private static final int FLUSH_INTERVAL = 1024;
    /** With a key, a line has the other rows of its command only if there are no more than this. */
    private static final int MAX_ROWS_BESIDE_KEY = 1000;

    @Mixin
    private UserMachine machine;

    @Option(
        names = "--from",
        paramLabel = "MOMENT",
        description = "The first entry: an index, a time such as 14:01 or \"2030-01-08 14:01:30+02:00\", " +
            "or a whole day. If a time with its day lies beyond an end of the archive, the command says so and takes " +
            "that end.")
    private String from;

    @Option(names = "--to", paramLabel = "MOMENT", description = "The last entry, as with --from. Default: latest.")
    private String to = "latest";

    @Option(
        names = "--key",
        paramLabel = "TEXT",
        description = "Prints only what changes a row whose key is this text or has it as a component or a word " +
            "(4711 in order/4711), and the commands that name it and change no row. Give a composite key as it " +
            "is printed, or with some of its components: '{\"w\":1,\"d\":2}'. Of a command with more than " +
            "1,000 rows, \"otherRows\" only counts those that do not match.")
    private String key;

    @Option(
        names = "--table",
        paramLabel = "N",
        description = "Prints the rows of this table after the last entry, in place of the commands. The store is 1.")
    private Integer table;

    @Option(
        names = "--quiet",
        description = "Prints no command, and only compares with the recorded checks. Exit code 1 if there is none.")
    private boolean isQuiet;

    @Option(
        names = "--same-replies",
        description = "Exit code 1 also if only the replies differ from the recorded ones.")
    private boolean areRepliesJudged;

    @Option(
        names = "--cluster",
        paramLabel = "HEX",
        description = "Follows the line that ends with the cluster of this identity, where several could be meant.")
    private String identity;

    @Option(names = "--group", paramLabel = "ID", description = "The group, if the cluster has several.")
    private Integer group;

    @Parameters(index = "0", paramLabel = "PATH", description = "An archive, a backup, or a data directory.")
    private Path path;

    private PrintStream results;
    private PrintWriter out;
    private long lineCount;
    /** Null without {@code --key}. */
    private KeyFilter filter;
    /** The example for a user whose key matches nothing. */
    private Object firstKey;

    /** Ends the replay when nobody reads its output any more. */
    private static final class OutputClosed extends RuntimeException
    {
        private static final long serialVersionUID = 1L;
    }

    @Override
    public Integer call() throws IOException
    {
        if (null != table && (null != from || isQuiet) || isQuiet && null != key)
        {
            throw new IllegalStateException("--table goes only with --to and --key, and --quiet not with --key");
        }

        filter = null == key ? null : new KeyFilter(key);
        clipRange();
        results = System.out;
        out = new PrintWriter(new OutputStreamWriter(results, StandardCharsets.UTF_8));
        // What the state machine prints must not get between the lines.
        System.setOut(System.err);
        try (UserMachine user = machine; Replay replay = Replay.of(path).to(to))
        {
            Optional.ofNullable(from).ifPresent(replay::from);
            Optional.ofNullable(group).ifPresent(replay::group);
            Optional.ofNullable(identity).ifPresent(replay::cluster);
            run(replay, user.create());

            return (isQuiet || areRepliesJudged) && 0 == replay.checkedIndex() ||
                areRepliesJudged && 0 != replay.otherRepliesIndex() ? 1 : 0;
        }
        catch (final OutputClosed ignore)
        {
            return 0;
        }
        catch (final RuntimeException ex)
        {
            out.flush();
            throw explained(ex);
        }
        finally
        {
            System.setOut(results);
        }
    }

    /** People ask for "today" or "last week", which may reach beyond the archive's ends. A gap is still refused. */
    private void clipRange()
    {
        final Moment first = null == from ? Moment.LATEST : Moment.parseFirst(from, Clock.systemDefaultZone());
        final Moment last = Moment.parseLast(to, Clock.systemDefaultZone());
        if (!first.isTime() && !last.isTime())
        {
            return;
        }
        try (Timelines timelines = new Timelines(
            path, Objects.requireNonNullElse(group, Timelines.ONLY_GROUP), Stream.ofNullable(identity).toList()))
        {
            final List<Timeline> lines =
                timelines.open().stream().filter(line -> !line.recordings().isEmpty()).toList();
            lines.stream().map(line -> line.firstTime(line.recordings().getFirst())).min(Instant::compareTo)
                .filter(begin -> first.isBefore(begin) && !isCovered(lines, first)).ifPresent(begin ->
                {
                    System.err.println(
                        "ukehi: nothing is recorded before " + first.inOwnZone(begin) + ", so the replay begins there");
                    from = null;
                });
            final Function<Timeline, Instant> endOf = line -> line.lastTime(line.recordings().getLast());
            lines.stream().max(Comparator.comparing(endOf)).filter(line -> !line.isGivenUp()).map(endOf)
                .filter(end -> last.isAfter(end) && !isCovered(lines, last)).ifPresent(end ->
                {
                    System.err.println(
                        "ukehi: nothing is recorded after " + last.inOwnZone(end) + ", so the replay ends there");
                    to = "latest";
                });
        }
    }

    /** If clocks were wrong, entries in the middle may have times beyond those of the ends. */
    private static boolean isCovered(final List<Timeline> lines, final Moment moment)
    {
        return lines.stream().anyMatch(line -> Range.covers(line, moment));
    }

    private RuntimeException explained(final RuntimeException ex)
    {
        return !machine.explain(ex) ? ex : new IllegalStateException(
            (machine.isGiven() ? "" : "if the cluster does not run the built-in store, add --jar. Otherwise, ") +
            ex.getMessage());
    }

    private void run(final Replay replay, final StateMachine stateMachine)
    {
        final long index = null != table ? replay.load(stateMachine) :
            replay.run(stateMachine, isQuiet ? null : this::onStep);
        if (null != table)
        {
            replay.forEachRow(table, row ->
            {
                if (isWanted(row))
                {
                    endLine(Json.of(StepText.of(row)));
                }
            });
        }
        out.flush();

        if (null != key && 0 == lineCount)
        {
            System.err.println("ukehi: nothing matches --key " + key + (null == firstKey ? "" :
                ". Give one component, or a whole key as this command prints it, within the shell's single quotes " +
                "and with \\u0027 for an apostrophe. The first key is " +
                Json.of(StepText.plain(firstKey)).replace("'", "\\u0027")));
        }
        System.err.println("replayed up to entry " + index + ", state digest " + Output.hex(replay.stateDigest()) +
            (0 == replay.checkedIndex() ? ". No check was compared" +
            (machine.isGiven() ? "" : ". If the cluster does not run the built-in store, add --jar") :
            ". The state is the recorded one up to entry " + replay.checkedIndex()) +
            (0 == replay.otherRepliesIndex() ? "" :
            ", but replies differ, first before entry " + replay.otherRepliesIndex()) + ". " + replay.source());
    }

    private boolean isWanted(final ReplayStep.Row row)
    {
        firstKey = null == firstKey ? row.key() : firstKey;
        return null == filter || filter.isIn(row.key());
    }

    private void onStep(final ReplayStep step)
    {
        final List<ReplayStep.Row> rows = step.rows();
        if (null != filter && (rows.isEmpty() ? !filter.isIn(step.command()) : rows.stream().noneMatch(this::isWanted)))
        {
            return;
        }
        // A bulk command has more rows than the heap can hold, so they are printed one by one.
        final String head = Json.of(StepText.withoutRows(step));
        out.append(head, 0, head.length() - 1).append(",\"rows\":[");
        int count = 0;
        for (final ReplayStep.Row row : rows)
        {
            if (rows.size() <= MAX_ROWS_BESIDE_KEY || isWanted(row))
            {
                out.append(0 == count++ ? "" : ",").append(Json.of(StepText.of(row)));
            }
        }
        endLine(count == rows.size() ? "]}" : "],\"otherRows\":" + (rows.size() - count) + "}");
    }

    private void endLine(final String rest)
    {
        out.println(rest);
        if (0 == ++lineCount % FLUSH_INTERVAL && results.checkError())
        {
            throw new OutputClosed();
        }
    }
}
