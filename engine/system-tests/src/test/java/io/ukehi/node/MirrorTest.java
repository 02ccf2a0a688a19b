package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.offline.QuorumRecovery;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.statemachine.ForwardingServices;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.push.Position;
import io.ukehi.statemachine.Callback;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.tap.LogGoneException;
import io.ukehi.tap.LogSubscriber;
import io.ukehi.tap.MirrorListener;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a state machine that only a log subscriber feeds. */
@Tag("long")
@Timeout(120)
class MirrorTest
{
    private static final byte REST = 1;
    private static final byte SHUT_OUT = 2;
    private static final byte FLOOD = 3;
    private static final int FLOOD_ORDERS = 100_000;
    private static final int ORDERS = 2_000;
    private static final long FAULTY_TIMER = 77;

    @TempDir
    private Path directory;

    private final Map<Integer, Book> books = new ConcurrentHashMap<>();
    private final Copy copy = new Copy(new Book());
    private final MirrorListener feed = MirrorListener.feeding(copy);
    private LogSubscriber subscriber;
    private Desk membersDesk;
    private volatile long membersDigest;
    private int placedCount;
    private long incarnation;

    /** Its digest covers each call with all arguments, and their order. */
    private static final class Book implements StateMachine
    {
        final Set<String> seen = ConcurrentHashMap.newKeySet();
        volatile long digest = 1;
        volatile long restingCount;
        private Services services;

        private void mix(final String call, final CommandHeader header, final long... values)
        {
            seen.add(call);
            digest = 31 * (31 * digest + call.hashCode()) + Arrays.hashCode(values);
            if (null != header)
            {
                digest = 31 * digest + Arrays.hashCode(new long[]{
                    header.index(), header.term(), header.fencingToken(), header.clusterTimeNs(), header.sessionId(),
                    header.correlationId(), header.rulesVersion()});
            }
        }

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
        }

        @Override
        public int rulesVersion()
        {
            return 3;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            mix("command of " + header.senderName(), header, length);
            final byte order = 0 == length ? 0 : buffer.getByte(at);
            restingCount += REST == order ? ORDERS : 0;
            for (int id = 0; REST == order && id < ORDERS; id++)
            {
                services.schedule(header.index() * ORDERS + id, header.clusterTimeNs() + 300_000_000);
            }
            restingCount += FLOOD == order ? FLOOD_ORDERS : 0;
            final Random random = new Random(header.index());
            for (int i = 0; FLOOD == order && i < FLOOD_ORDERS; i++)
            {
                services.schedule(random.nextLong() / ORDERS * ORDERS, header.clusterTimeNs() + i);
            }
            if (SHUT_OUT == order)
            {
                services.close(header.sessionId());
            }
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            if (FAULTY_TIMER == timerId % ORDERS)
            {
                throw new IllegalStateException("faulty timer");
            }
            mix("timer", header, timerId);
            restingCount--;
        }

        @Override
        public boolean undoCallback()
        {
            restingCount--;
            return true;
        }

        /** It must leave the same state as {@link #undoCallback()}. */
        @Override
        public void onSkipped(final CommandHeader header, final Callback callback, final long id)
        {
            seen.add("skipped " + callback + " " + id % ORDERS);
            restingCount--;
        }

        @Override
        public void onSessionOpened(final long sessionId, final long clusterTimeNs)
        {
            mix("opened", null, sessionId, clusterTimeNs);
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
        {
            mix(reason.name(), null, sessionId, clusterTimeNs);
        }

        @Override
        public void onNewTerm(final CommandHeader header)
        {
            mix("term", header);
        }

        @Override
        public long stateDigest()
        {
            return digest;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final UnsafeBuffer record = new UnsafeBuffer(new byte[2 * Long.BYTES]);
            record.putLong(0, digest);
            record.putLong(Long.BYTES, restingCount);
            return writer -> writer.write(record, 0, record.capacity());
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            seen.add("snapshot");
            return (buffer, offset, length) ->
            {
                digest = buffer.getLong(offset);
                restingCount = buffer.getLong(offset + Long.BYTES);
            };
        }
    }

    private final class Copy extends ForwardingStateMachine
    {
        final Book book;
        /** Where the program has ended between two timers of one entry. */
        final List<Position> stops = new ArrayList<>();
        int version;

        Copy(final Book book)
        {
            super(book);
            this.book = book;
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            super.onTimer(header, timerId);
            if (400 == timerId % ORDERS)
            {
                stops.add(subscriber.position());
                subscriber.close();
                subscriber = null;
            }
        }

        @Override
        public void onRulesVersion(final int newVersion)
        {
            version = newVersion;
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            assertEquals(3, version);
            return super.onLoadSnapshot();
        }
    }

    /** Uses each service, and keeps the results in its state. */
    static final class Desk extends TypedMachine<Long, Long, Long>
    {
        private final Table<Long, String> orders = table(1, Long.class, String.class);
        private final MessageType<Long> news = messages(1, Long.class);
        volatile int expiredCount;

        @Override
        protected Long apply(final Long delayMs, final Context context)
        {
            final long id = context.newUniqueId();
            context.schedule(id, Duration.ofMillis(delayMs));
            orders.put(id, context.senderName() + " " + context.push(context.sessionId(), news, id) + " " +
                context.cancel(id + 1));
            Refused.unless(delayMs > 0, "an order must rest");
            return id;
        }

        @Override
        protected void applyTimer(final long id, final Context context)
        {
            orders.put(id, orders.get(id) + " expired as " + context.publish(1, news, id));
            expiredCount++;
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(subscriber);
    }

    private NodeContext withBook(final NodeContext context)
    {
        books.put(context.memberId(), new Book());
        return context.stateMachine(books.get(context.memberId())).sessionTimeout(Duration.ofSeconds(2));
    }

    private static ClientContext context(final TestCluster cluster)
    {
        return new ClientContext().embeddedDriver(true).endpoints(cluster.endpoints());
    }

    /** Polls until the copy has had a call, no order rests, and all members have the copy's digest. */
    private void awaitCopy(final TestCluster cluster, final String call)
    {
        Await.await(() ->
        {
            if (null == subscriber)
            {
                subscriber = LogSubscriber.from(context(cluster),
                    copy.stops.isEmpty() ? Position.ofIndex(1) : Position.parse(copy.stops.getLast().toString()));
            }
            subscriber.poll(feed, Duration.ofMillis(10));
            return null != subscriber && copy.book.seen.contains(call) && 0 == copy.book.restingCount &&
                books.values().stream().allMatch(book -> book.digest == copy.book.digest);
        });
    }

    @Test
    void shouldHaveTheMembersDigestThroughTimersEndedSessionsAndAFailover() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            final int leaderId = cluster.settings(this::withBook).start().awaitLeader().context().memberId();
            try (UkehiClient gateway = UkehiClient.connect(context(cluster).sender("gateway")))
            {
                gateway.request(new byte[]{REST});
            }
            awaitCopy(cluster, "CLOSED_BY_CLIENT");

            try (UkehiClient silent = UkehiClient.connect(context(cluster)))
            {
                silent.request(new byte[]{REST});
                cluster.stop(leaderId);
                books.remove(leaderId);
                awaitCopy(cluster, "EXPIRED");
            }
            try (UkehiClient rogue = UkehiClient.connect(context(cluster).sender("rogue")))
            {
                rogue.request(new byte[]{SHUT_OUT});
            }
            cluster.start(leaderId);
            awaitCopy(cluster, "CLOSED_BY_STATE_MACHINE");

            assertEquals(Set.of("term", "opened", "command of gateway", "command of null", "command of rogue", "timer",
                "skipped TIMER 77", "CLOSED_BY_CLIENT", "EXPIRED", "CLOSED_BY_STATE_MACHINE"), copy.book.seen);
            assertEquals(2, copy.stops.stream().filter(stop -> stop.number() > 1).count());
            try (LogSubscriber plain = LogSubscriber.from(context(cluster), copy.stops.getFirst()))
            {
                assertThrows(IllegalArgumentException.class, () -> plain.poll((header, buffer, at, length) -> {}));
            }
        }
    }

    @Test
    void shouldGetTheEventsAndNamesFromBeforeTheSnapshotWithWhichTheMemberHasStarted() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            tradeAndStop(cluster);
            cluster.start(1);
            cluster.awaitLeader();
            awaitCopy(cluster, "command of gateway");
            assertFalse(copy.book.seen.contains("snapshot"));
        }
    }

    @Test
    void shouldBeginWithTheSnapshotIfTheMemberHasLostTheEventsBelowIt() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            assertTrue(tradeAndStop(cluster).delete());
            cluster.start(1);
            cluster.awaitLeader();
            awaitCopy(cluster, "term");
            assertEquals(Set.of("snapshot", "term"), copy.book.seen);
        }
    }

    @Test
    void shouldAskForANewSnapshotIfTheMemberHasForgottenEventsAfterItsNewest() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            tradeAndStop(cluster);
            cluster.start(1);
            for (int i = 0; i < 5; i++)
            {
                cluster.awaitLeader().submit(new UnsafeBuffer(new byte[]{FLOOD}), 0, 1).get(20, TimeUnit.SECONDS);
                Await.await(() -> 0 == books.get(1).restingCount);
            }
            subscriber = LogSubscriber.from(context(cluster), 1);
            final LogGoneException gone =
                assertThrows(LogGoneException.class, () -> subscriber.poll(feed, Duration.ofSeconds(60)));
            assertTrue(gone.getMessage().contains("no member has a snapshot that is new enough"), gone.getMessage());

            final long index = cluster.node(1).counter(NodeCounters.Kind.APPLIED_INDEX);
            cluster.node(1).takeSnapshot();
            Await.await(() -> cluster.node(1).counter(NodeCounters.Kind.SNAPSHOT_INDEX) >= index);
            awaitCopy(cluster, "snapshot");
        }
    }

    @Test
    void shouldFeedATypedMachineFromTheLogAndFromASnapshot() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(this::withDesk).start();
            placeOrders(cluster);
            final File note = stopAfterSnapshot(cluster);
            cluster.start(1);
            assertEquals(2, awaitDesk(cluster).expiredCount);

            cluster.stop(1);
            assertTrue(note.delete());
            cluster.start(1);
            assertEquals(0, awaitDesk(cluster).expiredCount);
        }
    }

    @Test
    void shouldLetTheUniqueIdsOfACopyJumpAtARecoveryOfTheQuorum() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1))
        {
            cluster.settings(this::withDesk).start();
            final long before = placeOrders(cluster);
            cluster.stop(1);
            final Path data = directory.resolve("node-1");
            try (FileStorage storage = FileStorage.open(data))
            {
                incarnation = QuorumRecovery.recover(
                    data, storage, WalReader.inspect(storage).identity()).incarnation();
            }
            cluster.start(1);

            assertTrue(placeOrders(cluster) > before + 1_000_000);
            assertEquals(4, awaitDesk(cluster).expiredCount);
        }
    }

    private NodeContext withDesk(final NodeContext context)
    {
        membersDesk = new Desk();
        context.clusterIncarnation(incarnation).snapshotEntries(0);
        return context.stateMachine(new ForwardingStateMachine(membersDesk)
        {
            @Override
            public long stateDigest()
            {
                final long digest = super.stateDigest();
                membersDigest = digest;
                return digest;
            }
        });
    }

    /** Waits until two orders have expired, and returns the id of the last one. */
    private long placeOrders(final TestCluster cluster)
    {
        cluster.awaitSomeLeader();
        final long id;
        try (AsyncClient gateway = AsyncClient.connect(context(cluster).sender("gateway")))
        {
            final TypedClient<Long, Long, Long> desk = new TypedClient<>(gateway, membersDesk.codecs());
            desk.submit(50L).join();
            assertThrows(CompletionException.class, () -> desk.submit(0L).join());
            id = desk.submit(20L).join().value();
        }
        placedCount += 2;
        Await.await(() -> placedCount == membersDesk.expiredCount);
        return id;
    }

    /** Feeds a new copy, in a wrapper with services of its own, until it has the member's digest. */
    private Desk awaitDesk(final TestCluster cluster)
    {
        final long index = cluster.awaitSomeLeader().counter(NodeCounters.Kind.APPLIED_INDEX);
        final Desk desk = new Desk();
        final MirrorListener ofDesk = MirrorListener.feeding(new ForwardingStateMachine(desk)
        {
            @Override
            public void onStart(final Services services)
            {
                super.onStart(new ForwardingServices(services));
            }
        });
        try (LogSubscriber mirror = LogSubscriber.from(context(cluster), 1))
        {
            Await.await(() -> !mirror.poll(ofDesk, Duration.ofMillis(10)) && mirror.nextIndex() > Math.max(1, index) &&
                membersDigest == desk.stateDigest());
        }
        desk.onStop();
        return desk;
    }

    private File tradeAndStop(final TestCluster cluster)
    {
        cluster.settings(context -> withBook(context).snapshotEntries(0)).start().awaitLeader();
        try (UkehiClient gateway = UkehiClient.connect(context(cluster).sender("gateway")))
        {
            gateway.request(new byte[]{REST});
        }
        Await.await(() -> 0 == books.get(1).restingCount && books.get(1).seen.contains("CLOSED_BY_CLIENT"));
        return stopAfterSnapshot(cluster);
    }

    /** Returns the note of the snapshot. */
    private File stopAfterSnapshot(final TestCluster cluster)
    {
        cluster.node(1).takeSnapshot();
        final File snapshots = directory.resolve("node-1").resolve("snapshot").toFile();
        Await.await(() -> 1 == snapshots.listFiles((parent, name) -> name.endsWith(".note")).length);
        cluster.stop(1);
        return snapshots.listFiles((parent, name) -> name.endsWith(".note"))[0];
    }
}
