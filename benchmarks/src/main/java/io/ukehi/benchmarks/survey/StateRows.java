package io.ukehi.benchmarks.survey;

import static io.ukehi.benchmarks.survey.Floor.Step.COMMIT;
import static io.ukehi.benchmarks.survey.Floor.Step.COPY;
import static io.ukehi.benchmarks.survey.Floor.Step.IN;
import static io.ukehi.benchmarks.survey.Floor.Step.JVM;
import static io.ukehi.benchmarks.survey.Floor.Step.OUT;
import static io.ukehi.benchmarks.survey.Floor.Step.READ;

import io.ukehi.benchmarks.recovery.MemberProcess;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.trial.ChildProcesses;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.kv.KvCodec;
import io.ukehi.raft.ReadConsistency;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The jobs whose time depends on the size of the state. Three members run as {@code ukehi node}. Beyond the defaults
 * they have only a token, which a backup needs, and an archive, which a replay needs. They do not rehearse.
 */
final class StateRows implements AutoCloseable
{
    private static final int VALUE_LENGTH = 200;
    private static final int ROW_LENGTH = 16 + VALUE_LENGTH;
    /** A rehearsal would begin six seconds after each start, and take CPU time from the rows that happen to run. */
    private static final String NO_REHEARSAL = "-Dukehi.warm.up=false";
    private static final String RESTORED_MEMBERS = "--members=1=localhost:9001:9101";
    /** In a line of a replay, a changed row follows this text. */
    private static final String ROWS = "\"rows\":[{\"table\":1,";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<MemberProcess> members = new ArrayList<>();
    private final String token = UUID.randomUUID().toString();
    private final Rows rows;
    private final Inputs inputs;
    private final Cli cli;
    private final ChildProcesses processes;
    private final Path archive;
    private final Path backup;
    private final int count;
    /** The bytes of all keys and values. */
    private final long length;
    private final int[] keyOrder;
    /** The rows below this number have the value of the second import. */
    private int overwrittenCount;
    private boolean isImported;
    private int lastId;
    private String endpoints;

    private StateRows(final Rows rows, final int count) throws IOException
    {
        this.rows = rows;
        this.count = count;
        inputs = rows.inputs;
        cli = new Cli(rows);
        processes = new ChildProcesses(rows.directory);
        archive = rows.directory.resolve("archive");
        backup = rows.directory.resolve("backup");
        length = (long)count * ROW_LENGTH;
        keyOrder = inputs.inKeyOrder(count);
    }

    static void measure(final Rows rows, final int count) throws Exception
    {
        try (StateRows state = new StateRows(rows, count))
        {
            state.start();
            state.measureRunning();
            state.measureStopped();
        }
    }

    private void start() throws IOException
    {
        final String addresses =
            Stream.generate(this::newMember).limit(3).map(MemberProcess::address).collect(Collectors.joining(","));
        endpoints = members.stream().map(MemberProcess::endpoint).collect(Collectors.joining(","));
        for (final MemberProcess member : members)
        {
            member.configure(addresses, false, "ukehi.http.token=" + token, "ukehi.archive.dir=" + archive);
            member.start();
        }
        members.forEach(member -> awaitApplied(member, 0));
        rows.memberFiles = members.getFirst().data;
    }

    private MemberProcess newMember()
    {
        members.add(new MemberProcess(++lastId, rows.launcher.script(), rows.directory, NO_REHEARSAL, processes));
        return members.getLast();
    }

    private void measureRunning() throws Exception
    {
        rows.job(name("import", count), Floor.of(JVM, IN, COMMIT), length, 1, () ->
        {
            final long tookNs = importAll();
            export();
            return tookNs;
        });
        if (!isImported)
        {
            importAll();
        }
        // A start then loads a snapshot, and applies the log of the second import.
        cli.run("snapshot", "-e", endpoints, 1, 2, 3);
        final int again = Math.max(Math.min(count, 1000), count / 40);
        rows.job(name("import-again", again), Floor.of(JVM, IN, COMMIT), (long)again * ROW_LENGTH, 1, () ->
        {
            overwrittenCount = again;
            final long tookNs = importRows(again);
            export();
            return tookNs;
        });
        if (0 == overwrittenCount)
        {
            // The later rows must not depend on which ones were chosen.
            overwrittenCount = again;
            importRows(again);
        }
        rows.job(name("export", count), Floor.of(JVM, OUT), length, this::export);
        rows.job("restart/node/" + count, Floor.of(JVM, READ), length, this::restart);
        rows.job("new-member/node/" + count, Floor.of(JVM, OUT, COPY), length, this::addMember);
        rows.job(name("backup", count), Floor.of(JVM, OUT, COPY), length, () ->
        {
            final long tookNs = backUp();
            checkState(backup);
            return tookNs;
        });
        if (!Files.exists(backup) && rows.wants(name("restore-backup", count)))
        {
            backUp();
        }
    }

    /** A member that stops cleanly archives its last entries. */
    private void measureStopped() throws IOException
    {
        members.forEach(this::stop);
        final Path data = members.getFirst().data;
        rows.job(name("wal-verify", count), Floor.of(JVM, READ), lengthOf(data, ".seg"),
            () -> cli.run("wal", "verify", data));
        rows.job(name("archive-verify", count), Floor.of(JVM, READ), lengthOf(archive, ""),
            () -> cli.run("archive", archive));
        rows.job(name("replay", count), Floor.of(JVM, READ), length, this::replay);
        rows.job(name("replay-quiet", count), Floor.of(JVM, READ), length, () -> cli.run("replay", archive, "--quiet"));
        rows.job(name("restore-backup", count), Floor.of(JVM, COPY), length, () -> restore(backup));
        rows.job(name("restore-archive", count), Floor.of(JVM, COPY), length, () -> restore(archive, "--to=latest"));
    }

    private static String name(final String job, final int rowCount)
    {
        return job + "/cli/" + rowCount;
    }

    private String value(final int row)
    {
        return inputs.string(row < overwrittenCount ? count + row : row, VALUE_LENGTH);
    }

    private long importAll() throws IOException, InterruptedException
    {
        final long tookNs = importRows(count);
        isImported = true;
        return tookNs;
    }

    private long importRows(final int rowCount) throws IOException, InterruptedException
    {
        try (Writer out = Files.newBufferedWriter(cli.input))
        {
            for (int row = 0; row < rowCount; row++)
            {
                out.write(line(row) + "\n");
            }
        }
        return cli.run("import", "-e", endpoints);
    }

    private String line(final int row)
    {
        return "{\"key\":\"" + inputs.key(row) + "\",\"value\":\"" + value(row) + "\"}";
    }

    private long export() throws IOException, InterruptedException
    {
        final long tookNs = cli.run("export", "-e", endpoints);
        cli.checkLines(count, (i, line) -> line.equals(line(keyOrder[i])));
        return tookNs;
    }

    private long backUp() throws IOException, InterruptedException
    {
        OwnDirectory.delete(backup);
        // A session adds entries, so the member cannot send the snapshot of the round before.
        UkehiClient.connect(new ClientContext().endpoints(endpoints)).close();
        return cli.run("backup", "-e", endpoints, "--token", token, backup);
    }

    /** Compares all rows of a backup or a data directory. */
    private void checkState(final Path path) throws IOException, InterruptedException
    {
        cli.run("replay", path, "--table", 1);
        cli.checkLines(count, (i, line) -> line.contains(line(keyOrder[i]).substring(1)));
    }

    private long restart() throws IOException
    {
        final MemberProcess leader = leader();
        final MemberProcess follower = members.get(leader == members.getLast() ? 1 : 2);
        final long index = leader.status().getLong("appliedIndex");
        stop(follower);
        final long startNs = System.nanoTime();
        follower.start();
        awaitApplied(follower, index);
        final long tookNs = System.nanoTime() - startNs;
        checkDigest(follower);
        return tookNs;
    }

    /** The time counts from the start of an empty node until it is a learner with the whole state. */
    private long addMember() throws IOException, InterruptedException
    {
        final long index = leader().status().getLong("appliedIndex");
        final MemberProcess member = newMember();
        try (member; UkehiClient client = UkehiClient.connect(new ClientContext().endpoints(endpoints)))
        {
            member.configure(member.address(), true);
            final long startNs = System.nanoTime();
            member.start();
            Rows.await("the member was not added", () -> client.addLearner(member.address(), TIMEOUT).isSuccess());
            awaitApplied(member, index);
            final long tookNs = System.nanoTime() - startNs;
            checkDigest(member);
            stop(member);
            cli.run("members", "remove", "-e", endpoints, member.id);
            return tookNs;
        }
        finally
        {
            members.remove(member);
        }
    }

    private MemberProcess leader()
    {
        return members.get(members.getFirst().status().getInt("leaderId") - 1);
    }

    private void awaitApplied(final MemberProcess member, final long index)
    {
        Rows.await("member " + member.id + " is not up to date", () ->
        {
            processes.checkRunning();
            return member.status().optLong("appliedIndex", -1) >= index && member.isReady();
        });
    }

    private void stop(final MemberProcess member)
    {
        member.signal(false);
        Rows.await("member " + member.id + " does not stop", () -> !member.isAlive());
    }

    /** The member's store must have the digest of the leader's. */
    private void checkDigest(final MemberProcess member)
    {
        final UnsafeBuffer query = new UnsafeBuffer(new byte[KvCodec.digestLength()]);
        KvCodec.encodeDigest(query, 0);
        final Function<MemberProcess, byte[]> digestOf = asked ->
        {
            try (UkehiClient client = UkehiClient.openForQueries(new ClientContext().endpoints(asked.endpoint())))
            {
                final UnsafeBuffer answer = new UnsafeBuffer(new byte[1024]);
                return Arrays.copyOf(answer.byteArray(),
                    client.read(ReadConsistency.ANY_AGE, asked.id, query, 0, query.capacity(), answer));
            }
        };
        Load.require(Arrays.equals(digestOf.apply(leader()), digestOf.apply(member)), "the member has another state");
    }

    /** The output must show a write of each row's present value. */
    private long replay() throws IOException, InterruptedException
    {
        final long tookNs = cli.run("replay", archive);
        final Set<Integer> missing = IntStream.range(0, count).mapToObj(row -> line(row).hashCode())
            .collect(Collectors.toCollection(HashSet::new));
        try (Stream<String> lines = cli.lines())
        {
            lines.filter(line -> line.contains(ROWS))
                .map(line -> "{" + line.substring(line.indexOf(ROWS) + ROWS.length(), line.lastIndexOf(']')))
                .forEach(row -> missing.remove(row.hashCode()));
        }
        Load.require(missing.isEmpty(), "the replay lacks " + missing.size() + " rows");
        return tookNs;
    }

    /** The restored member never starts, so its ports do not matter. */
    private long restore(final Object... source) throws IOException, InterruptedException
    {
        final Path restored = rows.directory.resolve("restored");
        OwnDirectory.delete(restored);
        final long tookNs = cli.run("restore",
            Stream.concat(Stream.of(source), Stream.of(RESTORED_MEMBERS, "--directory", restored)).toArray());
        checkState(restored.resolve("node-1"));
        return tookNs;
    }

    private static long lengthOf(final Path directory, final String suffix) throws IOException
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            return files.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                .mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(members);
    }
}
