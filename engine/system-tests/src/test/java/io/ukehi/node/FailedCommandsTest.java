package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.once.NumberedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.records.Codec;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import io.ukehi.typed.TypedSettlement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What each kind of caller hears of a command that has failed alone. */
@Tag("long")
@Timeout(60)
class FailedCommandsTest
{
    private static final byte[] ONE = Codec.of(Long.class).encode(1L);
    private static final byte[] BUG = Codec.of(Long.class).encode(-1L);

    private final BlockingQueue<String> offered = new LinkedBlockingQueue<>();
    private TestCluster cluster;

    static final class Sum extends TypedMachine<Long, Long, Long>
    {
        private final Table<Long, Long> sums = table(1, Long.class, Long.class);

        @Override
        protected Long apply(final Long amount, final Context context)
        {
            final long sum = sums.get(0L).orElse(0L) + amount;
            sums.put(0L, sum);
            if (amount < 0)
            {
                throw new IllegalStateException("a bug");
            }
            return sum;
        }

        @Override
        protected boolean failsAlone()
        {
            return true;
        }
    }

    @BeforeEach
    void start(@TempDir final Path directory) throws Exception
    {
        cluster = new TestCluster(directory, 3).settings(context -> context.stateMachine(new Sum()).commandListener(
            (id, outcome, index, token, reply, offset, length) -> offered.add(id + " " + outcome))).start();
        // A key waits until the members have agreed on their release, which a failure needs too.
        cluster.awaitLeader().client().settle(RequestKey.of("first")).get();
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    @Test
    void shouldTellCallersOfPlainCommandsAndGoOn() throws Exception
    {
        try (UkehiClient client = UkehiClient.connect(settings()))
        {
            final long sessionId = client.sessionId();
            assertFails(() -> client.request(BUG));
            final List<String> ends = new ArrayList<>();
            List.of(BUG, ONE, BUG).forEach(bytes -> client.offer(new UnsafeBuffer(bytes), 0, bytes.length));
            while (ends.size() < 3)
            {
                client.idleStrategy().idle(
                    client.poll((id, outcome, code, index, token, reply, at, size) -> ends.add(outcome + " " + code)));
            }
            assertEquals(List.of("REJECTED FAILED", "COMMITTED COMMITTED", "REJECTED FAILED"), ends);
            assertEquals(sessionId, client.sessionId());
        }

        final UkehiNode leader = cluster.awaitLeader();
        final CommandResult result = leader.submit(BUG).get();
        assertEquals(CommandOutcome.FAILED, result.outcome());
        assertTrue(result.index() > 0);
        assertEquals(leader.offer(new UnsafeBuffer(BUG), 0, BUG.length) + " FAILED", offered.take());
        assertFails(() -> leader.client().submit(BUG).join());
        assertEquals(2, typed(leader.client()).submit(1L).get().value());
        assertEquals(List.of(), List.copyOf(offered));
    }

    @Test
    void shouldKeepFailuresOfKeysAndNumbersWhenLeaderChanges() throws Exception
    {
        try (AsyncClient client = AsyncClient.connect(settings());
            UkehiClient first = UkehiClient.connect(settings().sender("gateway")))
        {
            final TypedClient<Long, Long, Long> sum = typed(client);
            final RequestKey key = RequestKey.of("order");
            final String message = assertFails(() -> sum.submit(key, -1L).join());
            assertFails(() -> first.request(1, BUG));
            assertEquals(1, first.sender().lastApplied());
            first.offer(2, new UnsafeBuffer(BUG), 0, BUG.length);
            first.offer(new UnsafeBuffer(BUG), 0, BUG.length);
            first.offer(3, new UnsafeBuffer(ONE), 0, ONE.length);
            while (0 == sum.submit(0L).get().value())
            {
                first.flush();
            }

            cluster.awaitLeader().close();
            assertEquals(message, assertFails(() -> sum.submit(key, -1L).join()));
            assertInstanceOf(TypedSettlement.NeverApplied.class, sum.settle(key).get());
            try (UkehiClient next = UkehiClient.connect(settings().sender("gateway")))
            {
                assertEquals(List.of(2L), next.sender().newestFailures());
                assertEquals(List.of(3L), next.sender().newestReplies().stream().map(NumberedReply::number).toList());
                assertEquals(2, sum.decode(next.request(4, ONE).reply()));
            }
        }
    }

    private ClientContext settings()
    {
        return new ClientContext().endpoints(cluster.endpoints());
    }

    private static TypedClient<Long, Long, Long> typed(final AsyncClient client)
    {
        return new TypedClient<>(client, Codecs.of(Long.class, Long.class, Long.class));
    }

    /** Returns the exception's message. */
    private static String assertFails(final Executable call)
    {
        final Throwable thrown = assertThrows(RuntimeException.class, call);
        final CommandRejectedException failure = assertInstanceOf(
            CommandRejectedException.class, thrown instanceof CompletionException ? thrown.getCause() : thrown);
        assertEquals(ReplyCode.FAILED, failure.code());
        assertTrue(failure.getMessage().matches(".*changed nothing.* entry [1-9]\\d*"), failure.getMessage());
        return failure.getMessage();
    }
}
