package io.ukehi.internal.cli;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.cli.load.LoadClient;
import io.ukehi.internal.cli.load.LoadGenerator;
import io.ukehi.internal.cli.load.LoadObserver;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiGroups;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ukehi load} and {@code ukehi node --echo}, with a member in this process. */
@Timeout(120)
class LoadCommandTest
{
    @TempDir
    private Path directory;

    private final int[] ports = FreePorts.pick(2);
    private final String endpoint = "1=localhost:" + ports[1];
    private UkehiGroups member;

    @AfterEach
    void stop()
    {
        CloseHelper.close(member);
    }

    private void start(final int groups, final Supplier<StateMachine> stateMachine)
    {
        start(ClientContext.CLUSTER_ID_DEFAULT, groups, stateMachine);
    }

    private void start(final long clusterId, final int groups, final Supplier<StateMachine> stateMachine)
    {
        member = UkehiGroups.launch(groupId -> new NodeContext()
            .clusterId(clusterId)
            .groups(groups)
            .memberId(1)
            .members("1=localhost:" + ports[0] + ":" + ports[1])
            .segmentLength(2 * 1024 * 1024)
            .dataDirectoryName(directory.resolve("node").toString())
            .stateMachine(stateMachine.get()));
    }

    private String run(final int expectedCode, final String line)
    {
        final List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.addAll(List.of("-e", endpoint));
        arguments.addAll(line.contains("--timeout") ? List.of() : List.of("--timeout", "30"));
        return Tool.run(expectedCode, arguments.toArray(String[]::new));
    }

    private String load(final int expectedCode, final String options)
    {
        return run(expectedCode, "load --duration 1 --warm-up 0 --save " + directory.resolve("result") + " " + options);
    }

    private JSONObject measure(final String options) throws IOException
    {
        load(0, options);
        return new JSONObject(Files.readString(directory.resolve("result.json")));
    }

    private long entryCount()
    {
        return new JSONObject(run(0, "status --group 0 --output json"))
            .getJSONArray("members").getJSONObject(0).getLong("appliedIndex");
    }

    @Tag("long")
    @Test
    void shouldTimeEachRequestAndLeaveTheStoreAsItWas() throws IOException
    {
        start(2, KvStateMachine::new);
        run(0, "put a 1");
        run(0, "put ukehi-load/of-another-run/00000000 2");
        final String before = run(0, "scan");

        assertTrue(load(1, "--store --measure watches").contains("add --keep-changes"));
        for (final String measure : List.of("commands", "reads", "watches", "subscribers"))
        {
            final long entries = entryCount();
            final JSONObject result = measure("--store --keep-changes --rate 200 --keys 10 --measure " + measure);
            assertEquals(200, result.getLong("answered"), measure);
            assertEquals("reads".equals(measure), entryCount() - entries < 100, "only reads add no entries");
            assertEquals(before, run(0, "scan"), measure);
        }
    }

    @Tag("long")
    @Test
    void shouldLetOtherClientsFinishBeforeItRemovesItsKeys()
    {
        final List<Long> timesNs = new CopyOnWriteArrayList<>();
        start(1, () -> new ForwardingStateMachine(new KvStateMachine())
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer bytes, final int at, final int length, final Reply reply)
            {
                timesNs.add(System.nanoTime());
                super.onCommand(header, bytes, at, length, reply);
            }
        });
        run(0, "put a 1");

        run(0, "load --store --keys 1 --rate 20 --duration 1 --at " + (Instant.now().getEpochSecond() + 8) +
            " --save " + directory.resolve("result"));

        final long deletionNs = timesNs.removeLast();
        assertTrue(deletionNs - timesNs.getLast() >= SECONDS.toNanos(1));
    }

    @Tag("long")
    @Test
    void shouldMeasureAnEchoAndReportIt() throws IOException
    {
        start(EchoStateMachine.CLUSTER_ID, 1, () -> new EchoStateMachine(false));

        final JSONObject result = measure("--outstanding 4 --length 100");

        assertEquals("echoes", result.getString("operation"));
        final String file = directory.resolve("result.json").toString();
        final String both = directory.resolve("both").toString();
        assertTrue(Tool.run(0, "load", "report", file, "--save", both).contains("echoes of 100 bytes, 4 in flight"));
        assertTrue(result.similar(new JSONObject(Files.readString(Path.of(both + ".json")))));
        assertTrue(Tool.run(1, "load", "report", file, both + ".json", "--save", both + "2").contains("count twice"));
        assertTrue(Tool.run(1, "load", "report", file, "--save", file).contains("would replace"));
        assertTrue(Tool.run(1, "load", "report", both + ".svg", "--save", file).contains("is no result of a load"));
    }

    @Tag("long")
    @Test
    void shouldSendNothingToAnotherStateMachine()
    {
        final AtomicInteger requests = new AtomicInteger();
        start(1, () -> new StateMachine()
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer bytes, final int at, final int length, final Reply reply)
            {
                requests.incrementAndGet();
            }

            @Override
            public boolean onQuery(
                final long index, final DirectBuffer buffer, final int at, final int length, final Reply reply)
            {
                throw new IllegalArgumentException("query " + requests.incrementAndGet() + " is not known");
            }
        });

        assertTrue(load(1, "--store").contains("do not run the store"));
        assertTrue(load(1, "--timeout 1").contains("no echo answers"));
        assertEquals(0, requests.get());
    }

    @Test
    @Tag("long")
    void shouldCountTheWaitOfReadsThatAMemberWouldRefuse()
    {
        start(EchoStateMachine.CLUSTER_ID, 1, () -> new EchoStateMachine(false));
        try (UkehiClient client = UkehiClient.connect(
            new ClientContext().embeddedDriver(true).endpoints(endpoint).clusterId(EchoStateMachine.CLUSTER_ID)))
        {
            final LoadClient load = new LoadClient(client, null);
            load.read(ReadConsistency.Level.LINEARIZABLE);
            final UnsafeBuffer query = new UnsafeBuffer(new byte[Long.BYTES]);
            assertEquals(LoadClient.MAX_READS,
                IntStream.range(0, 1_000).filter(i -> load.offer(query, 0, Long.BYTES)).count());
        }
    }

    @Tag("long")
    @Test
    void shouldKeepOneInFlightWhenACommandThatTimedOutComesBack()
    {
        final Semaphore timedOut = new Semaphore(0);
        start(1, () -> new StateMachine()
        {
            @Override
            public void onCommand(
                final CommandHeader header, final DirectBuffer bytes, final int at, final int length, final Reply reply)
            {
                timedOut.acquireUninterruptibly();
                reply.put(bytes, at, length);
            }
        });
        final Supplier<ClientContext> context = () -> new ClientContext().embeddedDriver(true).endpoints(endpoint);
        try (UkehiClient client = UkehiClient.connect(context.get().messageTimeoutNs(MILLISECONDS.toNanos(300)));
            LoadClient load = new LoadClient(client, null))
        {
            load.subscribe(LogSubscriber.from(context.get(), LogSubscriber.NEXT), true);
            load.awaitSubscriber(load, SECONDS.toNanos(30));
            final List<long[]> echoes = new ArrayList<>();

            new LoadGenerator(load, Long.BYTES, YieldingIdleStrategy.INSTANCE, new LoadObserver()
            {
                @Override
                public void onEcho(final long index, final long dueNs, final long nowNs, final boolean isMeasured)
                {
                    echoes.add(new long[]{dueNs, nowNs});
                }

                @Override
                public boolean onTick(final long nowNs)
                {
                    timedOut.release(client.stats().timeouts() > 0 ? 10_000 : 0);
                    return echoes.size() < 50;
                }
            }).closedLoop(1, 0, SECONDS.toNanos(60));

            final long overlaps =
                IntStream.range(1, echoes.size()).filter(i -> echoes.get(i)[0] - echoes.get(i - 1)[1] < 0).count();
            assertTrue(echoes.size() >= 50 && overlaps <= client.stats().timeouts(),
                overlaps + " of " + echoes.size() + " commands were sent before the one before had come back");
        }
        finally
        {
            timedOut.release(10_000);
        }
    }

    @Test
    @Tag("long")
    void shouldNotFillTheStore()
    {
        start(1, () -> new KvStateMachine(100_000));
        run(0, "put a 1");

        assertTrue(load(1, "--store --keys 100").contains("lower --keys or --length"));
        assertFalse(Files.exists(directory.resolve("result.json")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "2 | --rate 10 --outstanding 1 | either --rate or --outstanding",
        "2 | --rate 0                  | --rate must be 1 to",
        "2 | --outstanding 65537       | --outstanding must be 1 to 65536",
        "2 | --length 7                | --length must be 8 to",
        "2 | --duration 0              | --duration must be",
        "2 | --keys 0                  | --keys must be 1 to",
        "2 | --consistency lease       | needs --measure reads",
        "2 | --measure watches         | add --store",
        "2 | --measure reads --outstanding 257 | at most 256 reads",
        "2 | --at noon                 | write 14:30:00",
        "2 | --at 1700000000           | within the next 10 minutes",
        "1 | --save no/such/directory  | give --save a name in a directory that exists"})
    void shouldRefuseBeforeItConnects(final int code, final String options, final String remedy)
    {
        final String said = run(code, "load " + options);
        assertTrue(said.contains(remedy), said);
    }

    @Tag("long")
    @Test
    void shouldKeepEchoAndStoreOutOfEachOthersDirectory() throws IOException
    {
        final Path data = directory.resolve("node");
        final String settings = Files.writeString(directory.resolve("node.properties"), "ukehi.member.id=1\n" +
            "ukehi.members=1=localhost:" + ports[0] + ":" + ports[1] + "\nukehi.data.dir=" + data).toString();

        start(1, KvStateMachine::new);
        member.close();
        assertTrue(Tool.run(1, "node", "--echo", "-c", settings).contains("a directory of its own"));

        // A converted log belongs to the first member that starts on it.
        Files.delete(data.resolve(IdentityFile.FILE_NAME));
        try (FileStorage storage = FileStorage.open(data))
        {
            IdentityFile.create(storage, 1, 0, IdentityFile.UNCLAIMED, 1);
        }
        assertTrue(Tool.run(1, "node", "--echo", "-c", settings).contains("a directory of its own"));
        assertEquals(IdentityFile.UNCLAIMED,
            IdentityFile.inspect(new ReadOnlyStorage(data), new ArrayList<>()).memberId());

        // The member derives this directory from its settings, as it does the default one.
        final Path groups = Files.createDirectory(directory.resolve("groups"));
        final Path group = Files.move(data, groups.resolve("group-0"));
        final String ofGroups = Files.writeString(directory.resolve("groups.properties"),
            Files.readString(Path.of(settings)).replace(data.toString(), groups + "\nukehi.groups=2")).toString();
        assertTrue(Tool.run(1, "node", "--echo", "-c", ofGroups).contains(group + " has a log"));

        start(EchoStateMachine.CLUSTER_ID, 1, () -> new EchoStateMachine(false));
        member.close();
        assertTrue(Tool.run(1, "node", "-c", settings).contains("a directory of its own"));
    }
}
