package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.Directories;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.CommandReply;
import io.ukehi.client.KeyBarredException;
import io.ukehi.client.KeyReusedException;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.SenderException;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import io.ukehi.internal.storage.Seal;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.NumberedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.Await.polling;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Request keys, named senders and a node's own client, on three nodes in this process. */
class KeysAndNamesTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;
    private TestCluster cluster;

    /** Replies with the number of commands that it has applied. */
    private static final class Counting implements StateMachine
    {
        private long count;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            final byte[] bytes = bytes(++count + ":" + buffer.getStringWithoutLengthUtf8(offset, length));
            reply.put(new UnsafeBuffer(bytes), 0, bytes.length);
        }
    }

    @BeforeEach
    void prepare() throws IOException
    {
        cluster = new TestCluster(directory, 3).settings(context -> context.stateMachine(new Counting()));
    }

    @AfterEach
    void close()
    {
        cluster.close();
        assertEquals(List.of(), cluster.errors());
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(UTF_8);
    }

    private static String text(final byte[] bytes)
    {
        return new String(bytes, UTF_8);
    }

    private static <T extends Throwable> T failure(final Class<T> type, final CompletableFuture<?> future)
    {
        return assertInstanceOf(type, assertThrows(CompletionException.class, future::join).getCause());
    }

    private ClientContext remote()
    {
        return new ClientContext().embeddedDriver(true)
            .endpoints(cluster.endpoints());
    }

    @Test
    @Tag("long")
    void shouldApplyAKeyOnceFromAnyMemberAndSettleIt()
    {
        // The first call is made before there is a leader, or a majority.
        final RequestKey key = RequestKey.of("order-1");
        final CompletableFuture<KeyedReply> early = cluster.start(1).client().submit(key, bytes("buy"), TIMEOUT);
        failure(ClientTimeoutException.class, cluster.node(1).client().submit(bytes("late"), Duration.ofMillis(50)));
        final AsyncClient second = cluster.start(2).client();
        final AsyncClient third = cluster.start(3).client();

        final KeyedReply first = early.join();
        final KeyedReply again = second.submit(key, bytes("buy")).join();
        assertEquals("1:buy false", text(first.reply()) + " " + first.isRepeated());
        assertEquals("1:buy true", text(again.reply()) + " " + again.isRepeated());
        assertEquals(List.of(first.index(), first.fencingToken()), List.of(again.index(), again.fencingToken()));
        failure(KeyReusedException.class, third.submit(key, bytes("sell")));
        assertEquals("1:buy", text(assertInstanceOf(Settlement.Applied.class, third.settle(key).join()).reply()));

        final RequestKey lost = RequestKey.of("order-2");
        assertEquals(new Settlement.NeverApplied(), third.settle(lost, Instant.now()).join());
        failure(KeyBarredException.class, second.submit(lost, bytes("buy")));
        assertEquals("2:plain", text(second.submit(bytes("plain")).join().reply()));

        cluster.stop(3);
        assertTrue(third.isClosed());
        assertThrows(IllegalStateException.class, () -> cluster.node(3).client());
    }

    @Test
    @Tag("long")
    void shouldLetASuccessorContinueAndShutOutItsPredecessor()
    {
        cluster.start().awaitLeader();
        try (UkehiClient old = UkehiClient.connect(remote().sender("gateway-7")))
        {
            assertEquals(0, old.sender().lastApplied());
            old.request(10, bytes("a"));
            old.request(20, bytes("b"));
            assertEquals(ReplyCode.REJECTED_NUMBER_USED,
                assertThrows(CommandRejectedException.class, () -> old.request(20, bytes("c"))).code());
            old.request(25, bytes("d"));

            final AsyncClient next = cluster.node(2).client(new ClientContext().sender("gateway-7"));
            final Sender sender = next.sender().join();
            assertEquals(25, sender.lastApplied());
            assertEquals(List.of("25 3:d"),
                sender.newestReplies().stream().map(reply -> reply.number() + " " + text(reply.reply())).toList());

            assertThrows(UkehiClientException.class, () -> old.request(26, bytes("old")));
            final SenderException loss = assertThrows(SenderException.class, () -> old.request(27, bytes("old")));
            assertTrue(loss.successor().startsWith("process " + ProcessHandle.current().pid()), loss.getMessage());

            assertEquals("4:new", text(next.submit(26, bytes("new")).join().reply()));
            assertEquals(26, sender.lastApplied());
            assertTrue(old.senders(TIMEOUT).getFirst().isInUse());
        }
    }

    @Test
    @Tag("long")
    void shouldKnowEachNumberWhetherOrNotTheCommandCarriesIt()
    {
        cluster.start().awaitLeader();
        try (UkehiClient old = UkehiClient.connect(remote().sender("gateway")))
        {
            old.request(1, bytes("a"));
            old.request(5, bytes("b"));
            // Each of these follows the number before it, but not the highest one.
            for (long used = 3; used <= 5; used++)
            {
                final long number = used;
                assertThrows(CommandRejectedException.class, () -> old.request(number, bytes("used")));
            }
            old.request(bytes("without a number"));
            assertEquals(5, old.sender().lastApplied());
            assertEquals("4:c", text(old.request(6, bytes("c")).reply()));
            assertEquals(6, old.sender().lastApplied());

            try (UkehiClient next = UkehiClient.connect(remote().sender("gateway")))
            {
                final NumberedReply newest = next.sender().newestReplies().getLast();
                assertEquals("6 4:c", newest.number() + " " + text(newest.reply()));
                assertThrows(CommandRejectedException.class, () -> next.request(1, bytes("used")));
                next.request(7, bytes("d"));
                assertEquals(7, next.senders(TIMEOUT).getFirst().lastApplied());
            }
        }
    }

    @Test
    @Tag("long")
    void shouldSendNothingOfACommandWhoseRangeIsNotInItsBuffer()
    {
        cluster.start().awaitLeader();
        try (UkehiClient client = UkehiClient.connect(remote().sender("gateway")))
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[8]);
            assertThrows(IndexOutOfBoundsException.class, () -> client.offer(1, buffer, 4, 8));
            assertThrows(IndexOutOfBoundsException.class, () -> client.offer(buffer, 0, -1));
            assertEquals("1:a", text(client.request(1, bytes("a")).reply()));
            assertEquals(1, client.senders(TIMEOUT).getFirst().lastApplied());
        }
    }

    @Test
    @Tag("long")
    void shouldReportTheErrorsOfANodesClientAsThoseOfTheNode()
    {
        final CompletableFuture<Throwable> reported = new CompletableFuture<>();
        cluster.settings(context -> context.stateMachine(new Counting()).errorHandler(error ->
        {
            if (String.valueOf(error.getMessage()).contains("callback"))
            {
                reported.complete(error);
            }
        }));
        // Without a majority the reply cannot come before its callback is attached.
        cluster.start(1).client().submit(bytes("a")).thenRun(reported::join);
        cluster.start(2);
        cluster.start(3);
        assertInstanceOf(UkehiClientException.class, reported.orTimeout(20, TimeUnit.SECONDS).join());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void shouldEndTheNameOfASenderWhoseAppliedCommandsWereLost(final boolean isImage) throws IOException
    {
        cluster = new TestCluster(directory, 1)
            .settings(context -> context.stateMachine(new Counting()).sessionTimeout(Duration.ofSeconds(2)));
        final Path data = directory.resolve("node-1");
        final Path earlier = directory.resolve("earlier");
        cluster.start(1);
        try (UkehiClient client = UkehiClient.connect(remote().sender("gateway")))
        {
            client.request(1, bytes("a"));
            cluster.stop(1);
            Directories.copy(data, earlier);
            cluster.start(1);
            client.request(2, bytes("lost"));
            cluster.stop(1);
            Files.move(data, directory.resolve("later"));
            Files.move(earlier, data);
            if (isImage)
            {
                // The member cannot tell an image of its volume from the original.
                Files.delete(data.resolve(Seal.FILE_NAME));
                try (FileStorage storage = FileStorage.open(data); ClusterFile file = ClusterFile.open(storage))
                {
                    file.onOrigin(Origin.of(data));
                    file.isCopy(false);
                }
            }
            cluster.start(1);

            assertThrows(UkehiClientException.class, () -> client.request(3, bytes("c")));
            final SenderException loss = assertThrows(SenderException.class, () -> client.request(4, bytes("d")));
            assertTrue(loss.getMessage().contains(isImage ? "has lost commands" : "older data"), loss.getMessage());
        }
        try (UkehiClient next = UkehiClient.connect(remote().sender("gateway")))
        {
            assertEquals(1, next.sender().lastApplied());
        }
    }

    @Test
    @Tag("long")
    void shouldLeaveNoGapAndRemoveANameOnlyWhenItIsUnused()
    {
        final AsyncClient named = cluster.start(1).client(new ClientContext().sender("link"));
        failure(ClientTimeoutException.class, named.submit(1, bytes("a"), Duration.ofMillis(20)));
        final CompletableFuture<CommandReply> after = named.submit(2, bytes("b"));
        cluster.start(2);
        cluster.start(3);
        assertEquals(ReplyCode.REJECTED_OUT_OF_ORDER, failure(CommandRejectedException.class, after).code());
        named.submit(1, bytes("a"));
        assertEquals("2:b", text(named.submit(2, bytes("b")).join().reply()));

        try (UkehiClient operator = UkehiClient.connect(remote()))
        {
            assertEquals(AdminOutcome.BUSY, operator.removeSender("link").outcome());
            named.close();
            Await.await(() -> !operator.senders(TIMEOUT).getFirst().isInUse());
            assertEquals(2, operator.senders(TIMEOUT).getFirst().lastApplied());
            assertEquals(AdminOutcome.DONE, operator.removeSender("link").outcome());
            assertEquals(List.of(), operator.senders(TIMEOUT));
            assertEquals(AdminOutcome.NO_SUCH_MEMBER, operator.removeSender("link").outcome());
        }
    }

    @Test
    @Tag("long")
    void shouldRefuseNewKeysWhenTheTableIsFullAndStillAnswerTheOthers()
    {
        cluster.settings(context -> context.stateMachine(new Counting()).keysLimit(16 * 1024)).start();
        final AsyncClient client = cluster.node(1).client();
        final List<CompletableFuture<KeyedReply>> calls =
            IntStream.range(0, 300).mapToObj(i -> client.submit(RequestKey.of("key " + i), bytes("x"))).toList();

        assertEquals(ReplyCode.REJECTED_KEYS_FULL, failure(CommandRejectedException.class, calls.getLast()).code());
        final long taken = calls.stream().filter(call -> !call.isCompletedExceptionally()).count();
        assertEquals(taken + 1 + ":y", text(client.submit(bytes("y")).join().reply()));
        assertTrue(client.submit(RequestKey.of("key 0"), bytes("x")).join().isRepeated());
        assertEquals(new Settlement.NeverApplied(), client.settle(RequestKey.of("key 299")).join());
        Await.await(() -> cluster.allHave(NodeCounters.Kind.KEY_REFUSED_COUNT, 300 - taken) &&
            cluster.allHave(NodeCounters.Kind.KEY_BYTES, 15 * 1024));
    }

    @Test
    @Tag("long")
    void shouldSendNoNumberUntilEveryOneThatHasFailedIsSent()
    {
        final AsyncClient named = cluster.start(1).client(new ClientContext().sender("link"));
        failure(ClientTimeoutException.class, named.submit(1, bytes("a"), Duration.ZERO));
        failure(CommandRejectedException.class, named.submit(2, bytes("b")));
        cluster.start(2);
        cluster.start(3);
        named.submit(1, bytes("a")).join();
        assertTrue(failure(CommandRejectedException.class, named.submit(3, bytes("c"))).getMessage()
            .contains("command 2 has failed"));
    }

    @Test
    @Tag("long")
    void shouldKeepAReplyForTheSuccessorUntilItsCallbackHasReturned()
    {
        // Without a majority the first reply cannot come before its callback is attached.
        final AsyncClient old = cluster.start(1).client(new ClientContext().sender("gateway").errorHandler(e -> {}));
        final CompletableFuture<Void> isTelling = new CompletableFuture<>();
        final CompletableFuture<Void> isTold = new CompletableFuture<>();
        old.submit(1, bytes("a")).thenRun(() -> isTelling.complete(null)).thenRun(isTold::join);
        cluster.start(2);
        cluster.start(3);
        isTelling.join();
        old.submit(2, bytes("b"));
        try (UkehiClient operator = UkehiClient.openForQueries(remote()))
        {
            Await.await(() -> 2 == operator.senders(TIMEOUT).getFirst().lastApplied());
        }

        final Sender next = cluster.node(2).client(new ClientContext().sender("gateway")).sender().join();
        isTold.complete(null);
        assertEquals(List.of(1L, 2L), next.newestReplies().stream().map(NumberedReply::number).toList());
    }

    @Test
    @Tag("long")
    void shouldKeepAReplyForTheSuccessorIfItsListenerHasThrown()
    {
        cluster.start().awaitLeader();
        try (UkehiClient old = UkehiClient.connect(remote().sender("gateway")))
        {
            final UnsafeBuffer command = new UnsafeBuffer(bytes("a"));
            Await.await(polling(() -> old.poll(null), () -> old.offer(1, command, 0, 1) > 0));
            assertThrows(ArithmeticException.class, () -> Await.await(() -> 0 > old.poll(
                (id, outcome, code, index, token, reply, offset, length) ->
                {
                    old.offer(2, command, 0, 1);
                    throw new ArithmeticException();
                })));
            old.flush();
            try (UkehiClient operator = UkehiClient.openForQueries(remote()))
            {
                Await.await(() -> 2 == operator.senders(TIMEOUT).getFirst().lastApplied());
            }

            final Sender next = cluster.node(2).client(new ClientContext().sender("gateway")).sender().join();
            assertEquals(List.of(1L, 2L), next.newestReplies().stream().map(NumberedReply::number).toList());
        }
    }

    @Test
    @Tag("long")
    void shouldGoOnAfterAnUnknownOutcomeAlthoughItsReplyTakesAllRoom()
    {
        cluster.start().awaitLeader();
        try (UkehiClient client = UkehiClient.connect(remote().sender("gateway").maxOutstanding(1)))
        {
            Thread.currentThread().interrupt();
            assertThrows(OutcomeUnknownException.class, () -> client.request(1, bytes("a")));
            Thread.interrupted();
            assertEquals("2:b", text(client.request(2, bytes("b")).reply()));
        }
    }
}
