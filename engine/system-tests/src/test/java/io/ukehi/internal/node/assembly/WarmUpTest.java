package io.ukehi.internal.node.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.Child;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.security.Authority;
import io.ukehi.internal.thread.Rehearsal;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.ClientIdentity;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Timeout(180)
class WarmUpTest
{
    /** Enough for a transfer, a leader that falls silent, and another transfer. */
    private static final int ROUNDS = 1_500;

    /** The calls of the user's state machine and error handler. */
    private final List<Object> calls = new CopyOnWriteArrayList<>();

    /** A member whose peers are down. */
    private NodeContext member(final Path directory, final int size)
    {
        final int[] ports = FreePorts.pick(4);
        return new NodeContext().clusterId(ThreadLocalRandom.current().nextLong(1000, Long.MAX_VALUE)).memberId(1)
            .members("1=localhost:" + ports[0] + ":" + ports[1] +
                (1 == size ? "" : ",2=localhost:" + ports[2] + ":" + ports[3]))
            .dataDirectory(directory.resolve("data")).errorHandler(calls::add)
            .stateMachine((header, buffer, offset, length, reply) -> calls.add(header));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldChangeLeadersBehindTheSecurityOfTheMember(final boolean isSecured, @TempDir final Path directory)
        throws Exception
    {
        final NodeContext real = member(directory, 2);
        if (isSecured)
        {
            final Path files = directory.resolve("one");
            new Authority(directory.resolve("ca")).issue(files, new ClientIdentity("one", ClientIdentity.Role.MEMBER),
                Instant.now().minus(Authority.CLOCK_SLACK), Instant.now().plus(Duration.ofDays(365)));
            real.securityDirectoryName(files.toString());
        }
        try (PrivateCluster cluster = new PrivateCluster(real);
            UkehiClient stranger = UkehiClient.open(new ClientContext().clusterId(cluster.clusterId)
                .endpoints(cluster.endpoints()).connectTimeout(Duration.ofMinutes(3)).errorHandler(error -> {})))
        {
            for (int rounds = 0; rounds < ROUNDS || !isSecured && UkehiClient.State.CONNECTED != stranger.state(); )
            {
                rounds += cluster.play() ? 1 : 0;
                stranger.poll((id, outcome, code, index, token, buffer, offset, length) -> {});
            }
            assertTrue(cluster.term() >= 3, "term " + cluster.term());
            assertEquals(!isSecured, UkehiClient.State.CONNECTED == stranger.state());
        }
        assertEquals(List.of(), calls);
        assertFalse(Files.exists(directory.resolve("data")));
        Await.await(() -> !hasThread(Rehearsal.THREAD_NAME));
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "off", "alone", "client"})
    void shouldRehearseOnlyIfItHelpsAndLeaveNothing(final String kind, @TempDir final Path directory) throws Exception
    {
        final Path memory = Files.createDirectory(directory.resolve("memory"));
        // The sample for Kubernetes has more shared memory than this.
        Child.run(0, Jvm.with("-Xmx512m", "-Dukehi.shared.memory.limit=440m", "-Daeron.dir=" + memory.resolve("aeron"))
            .program(WarmUpTest.class, kind, directory));
        assertEquals(List.of(), List.of(new File(memory.toString()).list()));
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx64m, 64 MiB of free heap", "-XX:ActiveProcessorCount=1, a second CPU",
        "-Dukehi.shared.memory.limit=300m, 160 MiB of spare shared memory"})
    void shouldSayWhatItLacks(final String flag, final String lack, @TempDir final Path directory) throws Exception
    {
        final String output = Child.run(0, Jvm.with("-Xmx512m", flag).program(WarmUpTest.class, "small", directory));
        assertTrue(output.contains("does not warm up, because it lacks " + lack), output);
    }

    static void main(final String[] args)
    {
        final WarmUpTest test = new WarmUpTest();
        if ("client".equals(args[0]))
        {
            final int[] ports = FreePorts.pick(2);
            final UkehiClient client = UkehiClient.open(new ClientContext().clusterId(ports[0])
                .endpoints("1=ipc,2=localhost:" + ports[1]).errorHandler(error -> {}));
            assertTrue(hasThread(Rehearsal.THREAD_NAME));
            client.close();
        }
        else
        {
            // A member that has ended before its rehearsal leaves that to the next one.
            UkehiNode.launch(test.member(Path.of(args[1], "first"), 2)).close();
            test.runMember(args[0], Path.of(args[1]));
        }
        Await.await(() -> !hasThread(Rehearsal.THREAD_NAME));
    }

    private void runMember(final String kind, final Path directory)
    {
        final String privateThread = Rehearsal.THREAD_NAME + "-3";
        try (UkehiNode node = UkehiNode.launch(
            member(directory, "alone".equals(kind) ? 1 : 2).warmUp(!"off".equals(kind))))
        {
            assertEquals(!"off".equals(kind), hasThread(Rehearsal.THREAD_NAME));
            Await.await(60, () -> hasThread(privateThread) || !hasThread(Rehearsal.THREAD_NAME));
            assertEquals("member".equals(kind), hasThread(privateThread));
            assertNull(node.failure());
        }
    }

    private static boolean hasThread(final String prefix)
    {
        return Thread.getAllStackTraces().keySet().stream().anyMatch(thread -> thread.getName().startsWith(prefix));
    }
}
