package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a state machine hears and may do beside commands: ends of sessions, terms, and failed snapshots. */
@Timeout(60)
class StateMachineEventsTest
{
    private static final int FAREWELLS = 2000;

    private final List<Doorman> machines = new CopyOnWriteArrayList<>();
    private final List<String> received = new ArrayList<>();

    @TempDir
    Path directory;

    /** Echoes commands. After "out" it sends more than a client takes at once, and closes the session. */
    private static final class Doorman implements StateMachine
    {
        final List<String> events = new CopyOnWriteArrayList<>();
        final AtomicInteger snapshotCount = new AtomicInteger();
        volatile boolean isSnapshotFailing;
        private Services services;

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            events.add(in.getStringWithoutLengthAscii(offset, length));
            reply.put(in, offset, length);
            if (events.getLast().startsWith("close "))
            {
                services.close(Long.parseLong(events.getLast().substring("close ".length())));
            }
            if ("out".equals(events.getLast()))
            {
                assertTrue(services.close(header.sessionId()));
                assertFalse(services.close(header.sessionId()));
                for (int i = 0; i < FAREWELLS; i++)
                {
                    assertEquals(i + 1, services.push(header.sessionId(), new UnsafeBuffer(new byte[1000]), 0, 1000));
                }
            }
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
        {
            events.add(reason.name());
            assertEquals(Services.NO_SESSION, services.push(sessionId, new UnsafeBuffer(new byte[1]), 0, 1));
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            events.add("term " + services.publish(1, new UnsafeBuffer(new byte[1]), 0, 1));
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return new SnapshotTask()
            {
                @Override
                public boolean doWork(final SnapshotWriter writer)
                {
                    return true;
                }

                @Override
                public boolean hasFailed()
                {
                    return isSnapshotFailing;
                }

                @Override
                public void close()
                {
                    snapshotCount.incrementAndGet();
                }
            };
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> {};
        }
    }

    private TestCluster launch() throws IOException
    {
        return launch(Duration.ofMinutes(1));
    }

    private TestCluster launch(final Duration sessionTimeout) throws IOException
    {
        return new TestCluster(directory, 1).settings(context ->
        {
            machines.add(new Doorman());
            return context.stateMachine(machines.getLast()).sessionTimeout(sessionTimeout);
        }).start();
    }

    private static UkehiClient connect(final UkehiNode node)
    {
        return UkehiClient.connect(new ClientContext().endpoints("1=" + node.context().ownAddress().clientEndpoint()));
    }

    private List<String> events()
    {
        return machines.getLast().events;
    }

    private void pollUntil(final UkehiClient client, final BooleanSupplier condition)
    {
        Await.await(() ->
        {
            client.poll((id, outcome, code, index, token, buffer, offset, length) ->
                received.add(outcome + " " + (0 == length ? "" : buffer.getStringWithoutLengthAscii(offset, length))));
            return condition.getAsBoolean();
        });
    }

    @Test
    void shouldDeliverTheLastReplyAndMessagesAndApplyNothingMoreWhenTheStateMachineClosesASession() throws Exception
    {
        try (TestCluster cluster = launch(); UkehiClient client = connect(cluster.awaitLeader()))
        {
            final AtomicInteger messageCount = new AtomicInteger();
            client.receive((number, index, buffer, offset, length) -> messageCount.incrementAndGet());
            for (final String command : List.of("in", "out", "late"))
            {
                assertTrue(client.offer(new UnsafeBuffer(command.getBytes()), 0, command.length()) > 0);
            }
            pollUntil(client, () -> 1 == client.stats().sessionsShutOut());
            assertEquals(List.of("COMMITTED in", "COMMITTED out", "UNKNOWN "), received);
            assertEquals(FAREWELLS, messageCount.get());
            pollUntil(client, () -> UkehiClient.State.CONNECTED == client.state());
            assertEquals(0, client.sessionId(), "only a command asks for the next session");
            assertArrayEquals("again".getBytes(), client.request("again".getBytes()));
            assertEquals(List.of("term 1", "in", "out", "CLOSED_BY_STATE_MACHINE", "again"), events());
        }
    }

    @Test
    @Tag("long")
    void shouldKeepASessionClosedOverASnapshotAndTellItsClientAgain() throws Exception
    {
        try (TestCluster cluster = launch(); UkehiClient client = connect(cluster.awaitLeader()))
        {
            // After a restart the client has no connection until it is polled, so it misses the first notice.
            cluster.stop(1);
            final long index = cluster.start(1).submit(("close " + client.sessionId()).getBytes()).get().index();
            cluster.node(1).takeSnapshot();
            Await.await(() -> cluster.allHave(NodeCounters.Kind.SNAPSHOT_INDEX, index));
            cluster.stop(1);
            cluster.start(1);
            pollUntil(client, () -> 1 == client.stats().sessionsShutOut());
            client.request("again".getBytes());
            assertEquals(List.of("term 3", "again"), events());
        }
    }

    @Tag("long")
    @Test
    void shouldTellWhyASessionHasEnded() throws Exception
    {
        try (TestCluster cluster = launch(Duration.ofSeconds(2));
            UkehiClient silent = connect(cluster.awaitLeader()))
        {
            connect(cluster.node(1)).close();
            Await.await(() -> 3 == events().size());
            assertTrue(silent.sessionId() > 0);
            assertEquals(Set.of("term 1", "CLOSED_BY_CLIENT", "EXPIRED"), Set.copyOf(events()));
        }
    }

    /** Only a program that has closed its client is known to rely on its locks no longer. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"close,CLOSED_BY_CLIENT", "interrupt,EXPIRED", "error,EXPIRED"})
    void shouldTellWhetherTheProgramHasClosedItsAsyncClient(final String cause, final String end) throws Exception
    {
        final AtomicReference<String> due = new AtomicReference<>("");
        final IdleStrategy idle = new IdleStrategy()
        {
            @Override
            public void idle(final int workCount)
            {
                idle();
            }

            @Override
            public void idle()
            {
                switch (due.getAndSet(""))
                {
                    case "interrupt" -> Thread.currentThread().interrupt();
                    case "error" -> throw new OutOfMemoryError("of the test");
                    default -> Thread.yield();
                }
            }

            @Override
            public void reset()
            {
            }
        };
        try (TestCluster cluster = launch(Duration.ofHours(1)))
        {
            final AsyncClient client = AsyncClient.connect(new ClientContext().endpoints(cluster.endpoints())
                .idleStrategy(idle).errorHandler(error -> received.add(error.toString())));
            client.submit("hello".getBytes()).join();
            due.set(cause);
            Await.await(() -> "close".equals(cause) || client.isClosed());
            client.close();
            Await.await(() -> 3 == events().size());
            assertEquals(List.of("term 1", "hello", end), events());
        }
    }

    @Test
    void shouldGoOnWithoutASnapshotWhenItsTaskGivesUp() throws Exception
    {
        try (TestCluster cluster = launch())
        {
            final UkehiNode node = cluster.awaitLeader();
            final Doorman machine = machines.getLast();
            node.submit("first".getBytes()).get();
            machine.isSnapshotFailing = true;
            node.takeSnapshot();
            Await.await(() -> 1 == machine.snapshotCount.get());
            final long index = node.submit("second".getBytes()).get().index();
            assertEquals(0, node.counter(NodeCounters.Kind.SNAPSHOT_INDEX));
            machine.isSnapshotFailing = false;
            node.takeSnapshot();
            Await.await(() -> cluster.allHave(NodeCounters.Kind.SNAPSHOT_INDEX, index));
        }
    }
}
