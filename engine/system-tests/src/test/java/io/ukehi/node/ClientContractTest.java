package io.ukehi.node;

import static io.ukehi.Await.await;
import static io.ukehi.Await.polling;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.KeyBarredException;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.fencing.FileFencingGuard;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvTransaction;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.kv.LeaderLease;
import io.ukehi.once.RequestKey;
import io.ukehi.partition.GroupClients;
import io.ukehi.partition.KeyRouter;
import io.ukehi.push.Position;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.tap.LogListener;
import io.ukehi.tap.LogSubscriber;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Breaks each rule that the manual and the Javadoc give to the program of a client. The slip must do no harm, or a
 * refusal must name the rule before anything is applied.
 */
@Tag("long")
@Timeout(120)
class ClientContractTest
{
    private static final int MAX_QUERY_LENGTH = 131_048;
    private static final ReplyListener IGNORE = (id, outcome, code, index, token, buffer, offset, length) -> {};
    private static final Journal JOURNAL = new Journal();

    @TempDir
    private static Path directory;
    private static TestCluster ofJournal;
    private static TestCluster ofStore;

    private final List<AutoCloseable> opened = new ArrayList<>();

    /** Notes each command, and answers with it. */
    private static final class Journal implements StateMachine
    {
        private final Queue<String> applied = new ConcurrentLinkedQueue<>();

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            final String text = buffer.getStringWithoutLengthUtf8(at, length);
            applied.add(text);
            reply.put(bytes(text));
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            return true;
        }
    }

    /** Runs a task when the client first looks at it, which is inside the call that has got it. */
    private static final class Interposing extends UnsafeBuffer
    {
        private Runnable task;

        Interposing(final String text, final Runnable task)
        {
            super(bytes(text));
            this.task = task;
        }

        @Override
        public int capacity()
        {
            final Runnable due = task;
            task = null;
            if (null != due)
            {
                due.run();
            }
            return super.capacity();
        }
    }

    private record Changes(Consumer<KvEntry> puts) implements KvWatchListener
    {
        @Override
        public void onPut(final KvEntry entry)
        {
            puts.accept(entry);
        }

        @Override
        public void onDelete(final byte[] key, final long revision)
        {
            throw new AssertionError("no key is deleted");
        }
    }

    @BeforeAll
    static void launch() throws IOException
    {
        ofJournal = new TestCluster(directory.resolve("journal"), 1).settings(node -> node.stateMachine(JOURNAL));
        ofStore = new TestCluster(directory.resolve("store"), 1);
        ofJournal.start().awaitLeader();
        ofStore.start().awaitLeader();
    }

    @AfterAll
    static void stop()
    {
        CloseHelper.closeAll(ofJournal, ofStore);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(opened);
        JOURNAL.applied.clear();
    }

    static List<Named<ThrowingConsumer<ClientContractTest>>> rules()
    {
        return List.of(
            rule("two threads offer with one client", ClientContractTest::offerDuringAnOffer),
            rule("two threads race with one client", ClientContractTest::raceWithOneClient),
            rule("a thread calls the client while another polls it", ClientContractTest::callDuringAPoll),
            rule("threads take turns with one client", ClientContractTest::takeTurns),
            rule("a thread closes the client while another offers", ClientContractTest::closeDuringAnOffer),
            rule("a thread closes an IPC client while another idles", ClientContractTest::closeDuringASleep),
            rule("a thread closes a watch while another polls", ClientContractTest::closeAWatchDuringAPoll),
            rule("a listener polls, waits or offers", ClientContractTest::callFromAListener),
            rule("a call waits while commands are outstanding", ClientContractTest::waitBesideAnOffer),
            rule("a callback waits for another call", ClientContractTest::waitInACallback),
            rule("the bytes change after the call", ClientContractTest::changeTheBytes),
            rule("the range is outside of the buffer", ClientContractTest::leaveTheBuffer),
            rule("the buffer is too short for the reply", ClientContractTest::takeAShortBuffer),
            rule("the command is too long", ClientContractTest::sendALongCommand),
            rule("the query is too long", ClientContractTest::sendALongQuery),
            rule("the query is too long for the client's streams", ClientContractTest::exceedTheStreams),
            rule("the client is used after its close", ClientContractTest::useAClosedClient),
            rule("a context is changed, and opens a second client", ClientContractTest::reuseAContext),
            rule("a key comes again with other bytes", ClientContractTest::reuseAKey),
            rule("a command follows the settlement of its key", ClientContractTest::sendASettledKey),
            rule("a sender's number does not rise", ClientContractTest::repeatANumber),
            rule("a client without a name numbers a command", ClientContractTest::numberWithoutAName),
            rule("two clients have one sender's name", ClientContractTest::shareAName),
            rule("a call waits after keepRepliesFrom", ClientContractTest::waitWhileKeepingReplies),
            rule("a typed client talks to the store", ClientContractTest::sendRecordsToTheStore),
            rule("a transaction's arrays are reused", ClientContractTest::reuseTheArraysOfATransaction),
            rule("a transaction writes a key twice", ClientContractTest::writeAKeyTwice),
            rule("two writes share one request key", ClientContractTest::writeTwiceInOnce),
            rule("the listener of a watch calls the store", ClientContractTest::writeInAWatch),
            rule("a lease gets its time in milliseconds", ClientContractTest::leaseByMilliseconds),
            rule("a position goes to another kind of reader", ClientContractTest::mixUpPositions),
            rule("a position goes to another cluster", ClientContractTest::resumeAtAnotherCluster),
            rule("a subscriber is polled inside its poll", ClientContractTest::pollASubscriberTwice),
            rule("the settings have a wrong number of groups", ClientContractTest::miscountTheGroups),
            rule("a router gets no target", ClientContractTest::routeToNothing),
            rule("a guard's file is opened twice, or is lost", ClientContractTest::misuseAGuard));
    }

    private static Named<ThrowingConsumer<ClientContractTest>> rule(
        final String slip, final ThrowingConsumer<ClientContractTest> trial)
    {
        return Named.of(slip, trial);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void shouldDoNoHarmOrNameTheRuleWhenAProgramBreaksIt(final ThrowingConsumer<ClientContractTest> trial)
        throws Throwable
    {
        trial.accept(this);
        assertNull(ofJournal.node(1).failure());
        assertNull(ofStore.node(1).failure());
    }

    /** The client stops the thread that has offered first when a second one calls it, and is slower from then on. */
    @Test
    void shouldKeepTheFastOfferWhenAnotherThreadHasSetTheClientUp() throws InterruptedException
    {
        final UkehiClient client = own(UkehiClient.connect(settings(ofJournal).sender("handed-over")));
        final FutureTask<Integer> setUp = new FutureTask<>(() ->
        {
            client.keepRepliesFrom(0);
            client.receive((number, index, message, offset, length) -> {});
            client.subscribe(1, 0, (number, index, message, offset, length) -> {});
            return client.flush();
        });
        final AtomicLong stops = new AtomicLong();
        final Thread first = new Thread(setUp)
        {
            @Override
            public StackTraceElement[] getStackTrace()
            {
                stops.incrementAndGet();
                return super.getStackTrace();
            }
        };
        first.start();
        first.join();
        assertEquals(0, setUp.resultNow());
        await(polling(() -> client.poll(IGNORE), () -> offer(client, "a") > 0));
        assertApplied(client, "a");
        assertEquals(0, stops.get());
    }

    private void offerDuringAnOffer()
    {
        final UkehiClient client = connect();
        assertTrue(offer(client, "a") > 0);
        final List<Throwable> refusals = new ArrayList<>();
        assertTrue(client.offer(new Interposing("b", () -> refusals.addAll(intrude(client))), 0, 1) > 0);
        assertRefusedAsSecondThread(refusals);
        assertApplied(client, "a", "b");
    }

    private void raceWithOneClient() throws Exception
    {
        final UkehiClient client = connect();
        final List<FutureTask<List<String>>> racers = List.of("a", "b").stream().map(name -> start(() ->
        {
            final List<String> accepted = new ArrayList<>();
            for (int i = 0; i < 20_000; i++)
            {
                try
                {
                    if (offer(client, name + i) > 0)
                    {
                        accepted.add(name + i);
                    }
                }
                catch (final IllegalStateException refusal)
                {
                    assertTrue(refusal.getMessage().contains("take turns"), refusal::toString);
                }
            }
            return accepted;
        })).toList();
        final List<String> accepted = new ArrayList<>(racers.getFirst().get());
        accepted.addAll(racers.getLast().get());
        drain(client);
        assertFalse(accepted.isEmpty());
        assertEquals(accepted.stream().sorted().toList(), JOURNAL.applied.stream().sorted().toList());
    }

    private void callDuringAPoll()
    {
        final UkehiClient client = connect();
        final List<Throwable> refusals = new ArrayList<>();
        offer(client, "a");
        inListener(client, () -> refusals.addAll(intrude(client)));
        assertRefusedAsSecondThread(refusals);
        assertApplied(client, "a");
    }

    private void takeTurns() throws Exception
    {
        final UkehiClient client = connect();
        offer(client, "a");
        start(() -> offer(client, "b")).get();
        offer(client, "c");
        start(() -> client.poll(IGNORE)).get();
        assertApplied(client, "a", "b", "c");
    }

    private void closeDuringAnOffer()
    {
        final UkehiClient client = connect();
        final List<UkehiClient.State> states = new ArrayList<>();
        client.offer(new Interposing("a", () ->
        {
            assertNull(inOtherThread(client::close));
            states.add(client.state());
        }), 0, 1);
        assertEquals(List.of(UkehiClient.State.CONNECTED), states, "the offer keeps its memory");
        drain(client);
        assertEquals(UkehiClient.State.CLOSED, client.state());
    }

    private void closeDuringASleep() throws Exception
    {
        for (int i = 0; i < 5; i++)
        {
            final UkehiClient client = own(UkehiClient.connect(new ClientContext().endpoints("1=ipc")
                .aeronDirectoryName(ofJournal.node(1).context().aeronDirectoryName())));
            final AtomicLong cycles = new AtomicLong();
            final FutureTask<UkehiClient.State> loop = start(() ->
            {
                while (UkehiClient.State.CLOSED != client.state())
                {
                    client.idleStrategy().idle(client.poll(IGNORE));
                    cycles.incrementAndGet();
                }
                client.idleStrategy().idle(0);
                return client.state();
            });
            await(() -> cycles.get() > 10 || loop.isDone());
            client.close();
            assertEquals(UkehiClient.State.CLOSED, loop.get());
        }
    }

    private void closeAWatchDuringAPoll()
    {
        final UkehiClient client = own(UkehiClient.connect(settings(ofStore)));
        final KvClient store = new KvClient(client);
        final List<String> seen = new ArrayList<>();
        final KvWatch[] watch = new KvWatch[1];
        // A member takes only 16 subscriptions of a client, so it must learn of each close.
        for (int i = 1; i <= 20; i++)
        {
            watch[0] = store.watch("closed", 0, new Changes(entry ->
                seen.add(entry.valueText() + " " + inOtherThread(watch[0]::close))));
            store.put("closed", "v" + i);
            await(polling(() -> client.poll(IGNORE), () -> "the subscription is closed".equals(watch[0].problem())));
            assertEquals(List.of("v" + i + " null"), seen);
            seen.clear();
        }
    }

    private void callFromAListener()
    {
        final UkehiClient client = connect();
        offer(client, "a");
        inListener(client, () ->
        {
            assertNames("a listener must not poll", () -> client.poll(IGNORE));
            assertNames("a listener must not call", () -> client.request(bytes("b")));
            assertNames("a listener must not call", () -> client.read(ReadConsistency.LINEARIZABLE, bytes("b")));
            assertTrue(offer(client, "c") > 0);
        });
        assertApplied(client, "a", "c");
    }

    private void waitBesideAnOffer()
    {
        final UkehiClient client = connect();
        offer(client, "a");
        assertNames("commands are outstanding", () -> client.request(bytes("b")));
        assertApplied(client, "a");
    }

    private void waitInACallback()
    {
        final AsyncClient client = own(AsyncClient.open(settings(ofJournal).errorHandler(error -> {})));
        client.submit(bytes("a")).thenApply(first -> client.submit(bytes("b")).join()).join();
        assertEquals(List.of("a", "b"), List.copyOf(JOURNAL.applied));
    }

    private void changeTheBytes()
    {
        final UkehiClient client = connect();
        final AsyncClient shared = own(AsyncClient.open(settings(ofJournal)));
        final byte[] scratch = bytes("a");
        shared.submit(scratch);
        scratch[0] = 'b';
        shared.submit(new UnsafeBuffer(scratch), 0, 1);
        scratch[0] = 'c';
        final RequestKey key = RequestKey.of(scratch);
        final CompletableFuture<?> last = shared.submit(key, scratch);
        scratch[0] = 'd';
        last.join();
        client.offer(new UnsafeBuffer(scratch), 0, 1);
        scratch[0] = 'e';
        assertApplied(client, "a", "b", "c", "d");
        assertEquals(RequestKey.of("c"), key);
    }

    private void leaveTheBuffer()
    {
        final UkehiClient client = connect();
        assertThrows(IndexOutOfBoundsException.class, () -> client.offer(new UnsafeBuffer(bytes("a")), 0, 2));
        assertThrows(IndexOutOfBoundsException.class, () -> client.offer(new UnsafeBuffer(bytes("a")), 0, -1));
        assertNull(inOtherThread(() -> offer(client, "b")), "the refused call has ended its turn");
        assertApplied(client, "b");
    }

    private void takeAShortBuffer()
    {
        final UkehiClient client = connect();
        assertNames("the command is committed",
            () -> client.request(new UnsafeBuffer(bytes("ab")), 0, 2, new UnsafeBuffer(new byte[1])));
        assertApplied(client, "ab");
    }

    private void sendALongCommand()
    {
        final UkehiClient client = connect();
        assertNames("longer than " + client.maxCommandLength(),
            () -> client.request(new byte[client.maxCommandLength() + 1]));
        assertApplied(client);
    }

    private void sendALongQuery()
    {
        final UkehiClient client = connect();
        final UkehiNode node = ofJournal.node(1);
        final String limit = "at most " + MAX_QUERY_LENGTH + " bytes";
        for (final ReadConsistency consistency : List.of(ReadConsistency.LINEARIZABLE, ReadConsistency.ANY_AGE))
        {
            assertEquals(0, client.read(consistency, new byte[MAX_QUERY_LENGTH]).length);
            assertTrue(node.query(consistency, new byte[MAX_QUERY_LENGTH]).join().isAnswered());
            for (final int length : new int[]{MAX_QUERY_LENGTH + 1, 160_000, 2_000_000})
            {
                assertNames(limit, () -> client.read(consistency, new byte[length]));
                assertNames(limit, () -> node.client().query(consistency, new byte[length]).join());
                final String failure = node.query(consistency, new byte[length]).join().failure();
                assertTrue(failure.contains(limit), failure);
            }
        }
    }

    private void exceedTheStreams()
    {
        final UkehiClient client = own(UkehiClient.connect(settings(ofJournal).maxCommandLength(1000)));
        final String refusal = assertNames(
            ClientContext.MAX_COMMAND_LENGTH_PROP_NAME, () -> client.read(ReadConsistency.LEASE, new byte[100_000]));
        final int limit = Integer.parseInt(refusal.replaceFirst(".*at most (\\d+) bytes.*", "$1"));
        assertEquals(0, client.read(ReadConsistency.LEASE, new byte[limit]).length);
        assertNames("at most " + limit, () -> client.read(ReadConsistency.LEASE, new byte[limit + 1]));
    }

    private void useAClosedClient()
    {
        final UkehiClient client = connect();
        final AsyncClient shared = ofJournal.node(1).client();
        CloseHelper.closeAll(client, shared);
        assertEquals(UkehiClient.CLOSED, offer(client, "a"));
        assertNames("closed", () -> client.request(bytes("b")));
        assertNames("closed", () -> shared.submit(bytes("c")).join());
        ofJournal.node(1).client().submit(bytes("d")).join();
        assertEquals(List.of("d"), List.copyOf(JOURNAL.applied));
    }

    private void reuseAContext()
    {
        final ClientContext context = settings(ofJournal);
        final UkehiClient first = own(UkehiClient.connect(context));
        final AsyncClient second = own(AsyncClient.open(context));
        final KvClient third = new KvClient(own(UkehiClient.connect(context.endpoints(ofStore.endpoints()))));
        first.request(bytes("a"));
        second.submit(bytes("b")).join();
        third.put("context", "c");
        assertEquals("c", third.get("context"));
        assertApplied(first, "a", "b");
    }

    private void reuseAKey()
    {
        final UkehiClient client = connect();
        client.request(RequestKey.of("reused"), bytes("a"));
        assertNames("had other bytes", () -> client.request(RequestKey.of("reused"), bytes("b")));
        assertApplied(client, "a");
    }

    private void sendASettledKey()
    {
        final UkehiClient client = connect();
        client.settle(RequestKey.of("settled"));
        assertThrows(KeyBarredException.class, () -> client.request(RequestKey.of("settled"), bytes("a")));
        assertApplied(client);
    }

    private void repeatANumber()
    {
        final UkehiClient client = own(UkehiClient.connect(settings(ofJournal).sender("repeating")));
        client.request(2, bytes("a"));
        assertNames("not above the last number", () -> client.request(2, bytes("b")));
        assertNames("not above the last number", () -> client.request(1, bytes("c")));
        assertApplied(client, "a");
    }

    private void numberWithoutAName()
    {
        final UkehiClient client = connect();
        assertNames("only a sender numbers", () -> client.offer(1, new UnsafeBuffer(bytes("a")), 0, 1));
        assertNames("only a sender numbers", () -> ofJournal.node(1).client().submit(1, bytes("b")));
        assertApplied(client);
    }

    private void shareAName()
    {
        final ClientContext context = settings(ofJournal).sender("shared");
        final UkehiClient first = own(UkehiClient.connect(context));
        final UkehiClient second = own(UkehiClient.connect(context));
        assertNames("shared", () -> first.request(1, bytes("a")));
        second.request(1, bytes("b"));
        assertApplied(second, "b");
    }

    private void waitWhileKeepingReplies()
    {
        final UkehiClient client = own(UkehiClient.connect(settings(ofJournal).sender("keeping")));
        client.keepRepliesFrom(0);
        assertNames("after keepRepliesFrom", () -> client.request(1, bytes("a")));
        assertNames(
            "after keepRepliesFrom", () -> client.offer(RequestKey.of("kept"), new UnsafeBuffer(bytes("b")), 0, 1));
        assertApplied(client);
    }

    private void sendRecordsToTheStore()
    {
        final TypedClient<String, String, Long> client =
            new TypedClient<>(ofStore.node(1).client(), Codecs.of(String.class, String.class, Long.class));
        assertThrows(IllegalArgumentException.class, () -> client.submit("\uD800"));
        assertThrows(CompletionException.class, () -> client.submit("word").join());
    }

    private void reuseTheArraysOfATransaction()
    {
        final KvClient store = store();
        final byte[] key = bytes("t1");
        final byte[] value = bytes("a");
        final KvTransaction transaction = new KvTransaction().put(bytes("t0"), value).ifAbsent(key);
        value[0] = 'b';
        transaction.put(key, value);
        store.put("t2", "taken");
        key[1] = '2';
        assertTrue(store.commit(transaction).version() > 0);
        assertEquals(List.of("a", "b", "taken"), Arrays.asList(store.get("t0"), store.get("t1"), store.get("t2")));
    }

    private void writeAKeyTwice()
    {
        final KvClient store = store();
        assertNames("two operations", () -> store.commit(new KvTransaction().put("twice", "a").put("twice", "b")));
        assertNull(store.get("twice"));
    }

    private void writeTwiceInOnce()
    {
        final KvClient store = store();
        assertNames("a request key is for one write",
            () -> store.once(RequestKey.of("once"), with -> with.put("once", "a") + with.put("once", "b")));
        assertEquals("a", store.get("once"));
    }

    private void writeInAWatch()
    {
        final UkehiClient client = own(UkehiClient.connect(settings(ofStore)));
        final KvClient store = new KvClient(client);
        final List<String> refusals = new ArrayList<>();
        store.watch("watched", 0, new Changes(
            entry -> refusals.add(assertNames("a listener must not call", () -> store.put("derived", "b")))));
        store.put("watched", "a");
        await(polling(() -> client.poll(IGNORE), () -> !refusals.isEmpty()));
        assertNull(store.get("derived"));
    }

    private void leaseByMilliseconds()
    {
        final AtomicLong leapNs = new AtomicLong();
        final long leaseNs = Duration.ofSeconds(9).toNanos();
        final UkehiClient client =
            own(UkehiClient.connect(settings(ofStore).nanoClock(() -> System.nanoTime() + leapNs.get())));
        final LeaderLease lease = new LeaderLease(new KvClient(client), "lease", leaseNs);
        assertTrue(lease.doWork(0));
        leapNs.set(leaseNs);
        assertFalse(lease.isHeld(9_000), "the lease has run out");
        await(() -> lease.doWork(9_000));
    }

    private void mixUpPositions()
    {
        assertNames("position of a watch or a topic",
            () -> LogSubscriber.from(settings(ofStore), new Position(0, 7, 3)));
        assertNames("position of a topic",
            () -> store().watch("key", new Position(0, 0, 3), new Changes(entry -> {})));
    }

    private void resumeAtAnotherCluster()
    {
        connect().request(bytes("a"));
        store().put("elsewhere", "b");
        final LogSubscriber first = own(LogSubscriber.from(settings(ofJournal), 1));
        await(() -> first.poll((header, buffer, offset, length) -> {}, Duration.ofMillis(10)));
        final LogSubscriber second = own(LogSubscriber.from(settings(ofStore), first.position()));
        assertNames("history", () -> second.poll(
            (header, buffer, offset, length) -> JOURNAL.applied.add("delivered"), Duration.ofSeconds(60)));
        assertEquals(List.of("a"), List.copyOf(JOURNAL.applied));
    }

    private void pollASubscriberTwice()
    {
        connect().request(bytes("a"));
        final LogSubscriber subscriber = own(LogSubscriber.from(settings(ofJournal), 1));
        final LogListener none = (header, buffer, offset, length) -> {};
        final List<Throwable> refusals = new ArrayList<>();
        await(() -> subscriber.poll((header, buffer, offset, length) ->
        {
            if (refusals.isEmpty())
            {
                assertNames("a listener must not poll", () -> subscriber.poll(none));
                refusals.add(inOtherThread(() -> subscriber.poll(none)));
            }
        }, Duration.ofMillis(10)));
        assertRefusedAsSecondThread(refusals);
    }

    private void miscountTheGroups()
    {
        assertNames("has 1 group and not 2", () -> GroupClients.connect(id -> settings(ofStore).groups(2)));
    }

    private void routeToNothing()
    {
        assertNames("no target for group-0", () -> new KeyRouter<>(GroupClients.ring(1), node -> null));
    }

    private void misuseAGuard() throws IOException
    {
        final Path path = directory.resolve("guard");
        assertThrows(IOException.class, () -> FileFencingGuard.open(path));
        final FileFencingGuard guard = own(FileFencingGuard.create(path));
        assertTrue(guard.tryAccept(7));
        assertNames("in use", () -> FileFencingGuard.open(path));
        guard.close();
        assertNames("closed", () -> guard.tryAccept(8));
        assertThrows(IOException.class, () -> FileFencingGuard.create(path));
        assertFalse(own(FileFencingGuard.open(path)).tryAccept(6));
    }

    private <T extends AutoCloseable> T own(final T resource)
    {
        opened.add(resource);
        return resource;
    }

    private static ClientContext settings(final TestCluster cluster)
    {
        return new ClientContext().endpoints(cluster.endpoints()).responseChannel("aeron:udp?endpoint=localhost:0");
    }

    private UkehiClient connect()
    {
        return own(UkehiClient.connect(settings(ofJournal)));
    }

    private KvClient store()
    {
        return new KvClient(own(UkehiClient.connect(settings(ofStore))));
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(UTF_8);
    }

    private static long offer(final UkehiClient client, final String command)
    {
        return client.offer(new UnsafeBuffer(bytes(command)), 0, command.length());
    }

    private static void drain(final UkehiClient client)
    {
        await(polling(() -> client.poll(IGNORE), () -> 0 == client.outstandingCount()));
    }

    private static void assertApplied(final UkehiClient client, final String... commands)
    {
        drain(client);
        assertEquals(List.of(commands), List.copyOf(JOURNAL.applied));
    }

    /** Runs a task in the listener of the first command that ends. */
    private static void inListener(final UkehiClient client, final Runnable task)
    {
        final FutureTask<Void> once = new FutureTask<>(task, null);
        await(polling(
            () -> client.poll((id, outcome, code, index, token, buffer, offset, length) -> once.run()), once::isDone));
        once.resultNow();
    }

    private static <T> FutureTask<T> start(final Callable<T> call)
    {
        final FutureTask<T> task = new FutureTask<>(call);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    /** Returns what the call has thrown, or null. */
    private static Throwable inOtherThread(final Runnable call)
    {
        final Throwable thrown = CompletableFuture.runAsync(call, task -> Thread.ofPlatform().daemon().start(task))
            .handle((result, failure) -> failure).join();
        return null == thrown ? null : thrown.getCause();
    }

    /** Makes each kind of call in another thread. */
    private static List<Throwable> intrude(final UkehiClient client)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes("x"));
        return List.<Runnable>of(
            () -> client.offer(buffer, 0, 1),
            () -> client.offer(RequestKey.of("intruder"), buffer, 0, 1),
            () -> client.offerQuery(ReadConsistency.ANY_AGE, UkehiClient.ANY_MEMBER, buffer, 0, 1),
            client::flush,
            () -> client.poll(IGNORE),
            () -> client.request(buffer, 0, 1, buffer, IGNORE),
            () -> client.receive((number, index, message, offset, length) -> {}),
            () -> client.subscribe(1, 0, (number, index, message, offset, length) -> {}))
            .stream().map(ClientContractTest::inOtherThread).toList();
    }

    private static void assertRefusedAsSecondThread(final List<Throwable> refusals)
    {
        assertFalse(refusals.isEmpty());
        for (final Throwable refusal : refusals)
        {
            final String message = assertInstanceOf(IllegalStateException.class, refusal).getMessage();
            assertTrue(message.contains(Thread.currentThread().getName()) && message.contains("take turns"), message);
        }
    }

    private static String assertNames(final String rule, final Executable slip)
    {
        final String message = assertThrows(Exception.class, slip).getMessage();
        assertTrue(message.contains(rule), message);
        return message;
    }
}
