package io.ukehi.replay;

import io.ukehi.Await;
import io.ukehi.LocalMembers;
import io.ukehi.example.Sample;
import io.ukehi.internal.archive.Entries;
import io.ukehi.internal.archive.Recording;
import io.ukehi.internal.archive.Timelines;
import io.ukehi.internal.cli.Tool;
import io.ukehi.internal.cli.offline.ReplayCommand;
import io.ukehi.internal.cli.offline.RestoreCommand;
import io.ukehi.internal.log.LogCursor;
import io.ukehi.internal.replay.Replayer;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.json.JSONObject;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replays of what one embedded member has recorded. */
@Timeout(120)
class ReplayTest
{
    private static final Codec<Bank.Command> COMMANDS = Codec.of(Bank.Command.class);
    private static final LocalMembers LOCAL = new LocalMembers(1);

    @TempDir
    private static Path root;
    private static long firstIndex;
    private static long refusedIndex;
    private static long failedIndex;

    private static UkehiNode launch(final Path directory, final Bank bank)
    {
        return UkehiNode.launch(LOCAL.context(1, directory.resolve("data"))
            .archiveDirectoryName(directory.resolve("archive").toString())
            .errorHandler(error -> {})
            .stateMachine(bank));
    }

    private static long submit(final UkehiNode node, final Bank.Command command)
    {
        return node.submit(COMMANDS.encode(command)).join().index();
    }

    @BeforeAll
    static void record()
    {
        try (UkehiNode node = launch(root, new Bank()))
        {
            firstIndex = submit(node, new Bank.Pay("ann", 10));
            Await.await(() -> node.counter(NodeCounters.Kind.CHECKED_INDEX) > 0);
            refusedIndex = submit(node, new Bank.Pay("ann", -11));
            failedIndex = submit(node, new Bank.Audit("ann"));
            submit(node, new Bank.Pay("b\"ob\n", 5));
            final long closeIndex = submit(node, new Bank.Close("ann"));
            Await.await(() -> node.counter(NodeCounters.Kind.CHECKED_INDEX) > closeIndex &&
                0 == node.counter(NodeCounters.Kind.TIMER_COUNT));
            // The result of that check follows it in the log.
            final long checkedIndex = node.counter(NodeCounters.Kind.CHECKED_INDEX);
            Await.await(() -> node.counter(NodeCounters.Kind.APPLIED_INDEX) > checkedIndex);
        }
    }

    private static Replay archive()
    {
        return Replay.of(root.resolve("archive"));
    }

    private static List<ReplayStep> steps(final Replay replay, final Bank bank)
    {
        final List<ReplayStep> steps = new ArrayList<>();
        try (replay)
        {
            replay.run(bank, steps::add);
        }

        return steps;
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "data"})
    void shouldShowWhatEachCommandAndTimerHasDone(final String directory)
    {
        final List<ReplayStep> steps = steps(Replay.of(root.resolve(directory)), new Bank());
        final long closeIndex = steps.get(4).index();

        assertEquals(List.of(
            "COMMAND Pay[account=ann, amount=10] APPLIED 10 [Row[table=1, key=ann, value=10]]",
            "COMMAND Pay[account=ann, amount=-11] REFUSED overdrawn []",
            "COMMAND Audit[account=ann] FAILED null []",
            "COMMAND Pay[account=b\"ob\n, amount=5] APPLIED 5 [Row[table=1, key=b\"ob\n, value=5]]",
            "COMMAND Close[account=ann] APPLIED 0 [Row[table=2, key=" + closeIndex + ", value=ann]]",
            "TIMER null APPLIED null [Row[table=2, key=" + closeIndex + ", value=null], " +
            "Row[table=1, key=ann, value=null]]"),
            steps.stream().map(step -> step.callback() + " " + step.command() + " " + step.outcome() + " " +
            step.result() + " " + step.rows()).toList());
        assertEquals(
            List.of(new ReplayStep.Message(true, Bank.TOPIC, 1, new Bank.Paid("ann", 10))), steps.get(0).messages());
        assertEquals(List.of(), steps.get(1).messages());
    }

    @Test
    void shouldShowTheRefusalOfAMachineWithTablesOfBytes()
    {
        final List<ReplayStep> steps = new ArrayList<>();
        try (Replay replay = archive().to("" + firstIndex))
        {
            replay.run(new TableMachine()
            {
                @Override
                protected void apply(
                    final CommandHeader head, final DirectBuffer bytes, final int at, final int length, final Reply to)
                {
                    throw new RefusedException("closed today");
                }

                @Override
                protected void onRefused(
                    final RefusedException refusal,
                    final CommandHeader head,
                    final DirectBuffer bytes,
                    final int at,
                    final int length,
                    final Reply to)
                {
                }
            }, steps::add);
        }

        assertEquals(ReplayStep.Outcome.REFUSED, steps.getFirst().outcome());
        assertEquals("closed today", steps.getFirst().result());
    }

    @Test
    void shouldShowOnlyTheEntriesOfARange()
    {
        final String time = steps(archive(), new Bank()).get(1).time().toString();

        assertEquals(List.of(refusedIndex, failedIndex),
            steps(archive().from(time).to("" + failedIndex), new Bank()).stream().map(ReplayStep::index).toList());
    }

    /** A file of a growing archive may end between a failed command and its record. */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "AUDITS"})
    void shouldCompareTheRecordOfAFailureThatComesAfterItsEntryWasApplied(final Bank.Change change)
    {
        try (Timelines timelines = new Timelines(root.resolve("archive"), Timelines.ONLY_GROUP, List.of()))
        {
            final Recording recording = timelines.open().getFirst().recordings().getFirst();
            final long[] end = {failedIndex};
            final Recording.Start start =
                new Recording.Start(0, 0, "", null, () -> oneByOne(recording.startFor(0).entries().get(), end));
            try (Replayer replayer = new Replayer(start, new Bank(change), () -> {}))
            {
                replayer.start();
                replayer.applyTo(failedIndex);
                end[0] = recording.lastIndex();
                if (Bank.Change.NONE == change)
                {
                    replayer.applyTo(end[0]);
                    assertTrue(replayer.checks().passedIndex() > failedIndex);
                }
                else
                {
                    assertThrows(IllegalStateException.class, () -> replayer.applyTo(end[0]));
                }
            }
        }
    }

    /** Shows entries only up to an index, which may rise. */
    private static Entries oneByOne(final Entries all, final long[] end)
    {
        final LogCursor file = new LogCursor();
        final long[] index = {0};

        return run ->
        {
            if (index[0] >= end[0] || !file.next() && !(all.next(file) && file.next()))
            {
                return false;
            }
            index[0]++;
            final int offset = file.frameOffset();
            run.wrap(file.buffer(), offset, EntryFrame.alignedLength(file.buffer(), offset), 1);

            return true;
        };
    }

    @Test
    void shouldShowATableAsOfAnIndex()
    {
        try (Replay replay = archive().to("" + failedIndex))
        {
            final List<ReplayStep.Row> rows = new ArrayList<>();
            replay.load(new Bank());
            replay.forEachRow(1, rows::add);

            assertEquals(List.of(new ReplayStep.Row(1, "ann", 10L)), rows);
            assertThrows(IllegalArgumentException.class, () -> replay.forEachRow(3, rows::add));
        }
    }

    @ParameterizedTest
    @CsvSource({"FEE, the state differs in table 1", "THROWS, 'was applied, but now throws'"})
    void shouldFailWhereABuildDeparts(final Bank.Change change, final String reason)
    {
        final String message =
            assertThrows(IllegalStateException.class, () -> steps(archive(), new Bank(change))).getMessage();

        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "WORDS", "AUDITS"})
    void shouldPassABuildWithTheSameStates(final Bank.Change change)
    {
        try (Replay replay = archive())
        {
            replay.run(new Bank(change), null);

            assertTrue(replay.checkedIndex() > failedIndex);
            assertEquals(Bank.Change.WORDS == change, replay.otherRepliesIndex() > refusedIndex);
        }
    }

    @Test
    @Tag("long")
    void shouldKeepAFailureThatWasRecordedAfterTheMomentOfARestore(@TempDir final Path restored)
    {
        assertEquals(0, new CommandLine(new RestoreCommand()).execute(root.resolve("archive").toString(), "--to",
            "" + failedIndex, "--members", LOCAL.members(), "--member", "1", "--directory", restored + "/data"));

        try (UkehiNode node = launch(restored, new Bank(Bank.Change.AUDITS)))
        {
            submit(node, new Bank.Pay("ann", 1));
        }
        assertEquals(11L, steps(Replay.of(restored.resolve("archive")), new Bank()).getLast().result());
    }

    @Test
    void shouldProveARestoreWithTheUsersBuildBeforeItWrites(@TempDir final Path restored)
    {
        final String[] args = {"--members", LOCAL.members(), "--directory", restored + "/new", "--machine"};
        print(new RestoreCommand(), root, 1, args, Bank.WithFee.class.getName(), "--to", "latest");
        assertFalse(Files.exists(restored.resolve("new")));

        final String printed =
            print(new RestoreCommand(), root, 0, args, Bank.class.getName(), "--to", "" + firstIndex);
        assertTrue(printed.matches("(?s).*last command is .*\"amount\":10}.*left out is .*\"amount\":-11}.*" +
            "this build reaches entry " + firstIndex + ".*"), printed);
    }

    @Test
    void shouldFailForOtherRepliesOnlyOnRequest()
    {
        print(0, "--quiet", "--machine", Bank.WithWords.class.getName());
        print(1, "--quiet", "--machine", Bank.WithWords.class.getName(), "--same-replies");
        print(0, "--quiet", "--machine", Bank.class.getName(), "--same-replies");
    }

    @Test
    @Tag("long")
    void shouldShowEachRowOfABulkCommandOnce(@TempDir final Path bulk)
    {
        final int count = 30_000;
        try (UkehiNode node = launch(bulk, new Bank()))
        {
            submit(node, new Bank.Open(count));
        }

        assertEquals(IntStream.range(0, count)
            .mapToObj(i -> new ReplayStep.Row(1, "n" + i, 0 == i % 3 ? null : (Long)(long)(count + i))).toList(),
            steps(Replay.of(bulk.resolve("archive")), new Bank()).getFirst().rows());
        final JSONObject line = new JSONObject(
            print(new ReplayCommand(), bulk, 0, new String[]{"--machine", Bank.class.getName()}, "--key", "n4711"));
        assertEquals(count + 4711, line.query("/rows/0/value"));
        assertEquals(count - 1, line.getInt("otherRows"));
    }

    @Test
    @Tag("long")
    void shouldPrintTheRefusalsWithTheProgramOfTheManual(@TempDir final Path classes)
    {
        final List<ReplayStep> steps = steps(archive(), new Bank());
        final Sample sample = Sample.of("backup.md", "class Refusals", classes)
            .withLiteral("2030-01-08 14:00", steps.getFirst().timeOfDay());

        assertEquals(List.of(steps.get(1).timeOfDay() + " Pay[account=ann, amount=-11]: overdrawn"),
            Sample.printedBy(() -> sample.call("Refusals", "print", root.resolve("archive"), new Bank())));
    }

    private static String print(final int exitCode, final String... args)
    {
        return print(new ReplayCommand(), root, exitCode, args);
    }

    private static String print(
        final Object tool, final Path directory, final int exitCode, final String[] args, final String... more)
    {
        final Tool.Result result = Tool.capture(System.in, false, () ->
            new CommandLine(tool).setExecutionExceptionHandler((failure, command, parsed) -> 1)
            .execute(Stream.of(new String[]{directory.resolve("archive").toString()}, args, more)
            .flatMap(Stream::of).toArray(String[]::new)));
        assertEquals(exitCode, result.code());
        return result.printed();
    }

    @Test
    void shouldPrintLinesOfJson()
    {
        final List<JSONObject> ofAnn =
            print(0, "--machine", Bank.class.getName(), "--key", "ann").lines().map(JSONObject::new).toList();

        assertEquals(List.of("applied", "refused", "failed", "applied"),
            ofAnn.stream().map(line -> line.getString("outcome")).toList());
        assertEquals("Pay", ofAnn.getFirst().query("/command/@type"));
        assertEquals(10, ofAnn.getFirst().query("/messages/0/content/balance"));
        assertEquals("timer", ofAnn.getLast().getString("kind"));
        assertEquals("{\"table\":1,\"key\":\"b\\\"ob\\u000a\",\"value\":5}\n",
            print(0, "--machine", Bank.class.getName(), "--table", "1"));
        assertEquals("", print(1, "--quiet"));
    }

    @Test
    void shouldSayThatNothingMatchesAKeyAndShowOne()
    {
        final Tool.Result result = Tool.capture(System.in, false, () -> new CommandLine(new ReplayCommand()).execute(
            root.resolve("archive").toString(), "--machine", Bank.class.getName(), "--key", "1,2"));

        assertEquals(0, result.code());
        assertEquals("", result.printed());
        assertTrue(result.complaint().matches("(?s).*nothing matches --key 1,2.* key is \"ann\".*"), result::complaint);
    }
}
