package io.ukehi.internal.replica;

import io.aeron.Image;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.ukehi.Await;
import io.ukehi.bridge.ServiceBridge;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FileFencingGuard;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.security.Pki;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.partition.ConsistentHashRing;
import io.ukehi.partition.GroupClients;
import io.ukehi.push.Position;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import static io.ukehi.Await.polling;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Directories that the released versions have written open whole. The file {@code released/README.md} among the
 * tests' resources describes them.
 */
@Timeout(60)
class ReleasedDataTest extends ReleasedData
{
    private static final int KEYS = 3_600;
    private static final long SUM = 42;
    private static final int MAX_PAYLOAD_LENGTH = 128 * 1024;
    private static final long MS = 1_000_000;
    private static final long ELEVEN_YEARS_NS = TimeUnit.DAYS.toNanos(11 * 365);
    private static final int DESK_COMMANDS = 300;
    private static final int DESK_TOPIC = 7;
    private static final int COUNTED = 250;
    private static final int TILL_TOPIC = 9;

    private long nowNs;
    private byte[] answer;
    private final IgnoringListener listener = new IgnoringListener()
    {
        @Override
        public void onQuery(
            final long clientId,
            final long correlationId,
            final QueryCode code,
            final long index,
            final DirectBuffer reply,
            final int offset,
            final int length)
        {
            assertEquals(QueryCode.ANSWERED, code);
            answer = new byte[length];
            reply.getBytes(offset, answer);
        }
    };

    /** What a member does at a start, and then with it; at last it is closed cleanly. */
    private void start(final String name, final StateMachine machine, final Run run)
    {
        final Path data = directory.resolve(name);
        final IdentityFile.Identity owner = WalReader.inspect(data).identity();
        try (FileStorage storage = FileStorage.open(data);
            FileStorage snapshotStorage = FileStorage.open(data.resolve(MemberDirectory.SNAPSHOT_DIRECTORY)))
        {
            try (MemberStart start = new MemberStart(storage, snapshotStorage, owner.memberId(),
                    new LogConfig().segmentLength(SEGMENT_LENGTH).maxPayloadLength(MAX_PAYLOAD_LENGTH).hasPeers(false),
                    new SnapshotConfig(owner.clusterId(), owner.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT,
                    SnapshotConfig.RETENTION_DEFAULT)).open(owner.logId() + 1, SystemNanoClock.INSTANCE);
                SegmentedLog log = start.log())
            {
                final MemberDirectory member = start.directory();
                assertEquals(owner.logId(), member.logId());
                assertNull(log.recovery().fault());
                assertTrue(log.recovery().isClosedClean());
                assertEquals(0, member.doubt().doubtfulTo());
                final SnapshotStore snapshots = start.snapshots();
                assertTrue(snapshots.damaged().isEmpty());
                assertTrue(snapshots.count() > 0 || name.startsWith("groups"), "only the groups have no snapshot");
                final Replica replica = new Replica(
                    start.recover(new RaftConfig(owner.memberId(), owner.memberId())),
                    log, member.hardState(), member.doubt(),
                    snapshots, SnapshotPolicy.BY_HAND.withEntries(1_000_000).keeping(40, 200).withSliceLength(2000),
                    new RecordingSender(owner.memberId()), machine,
                    new ReplicaLimits(Math.max(1024, machine.maxReplyLength())), listener);
                replica.start();
                while (replica.isRecovering())
                {
                    cycle(replica, log, snapshots);
                }
                run.perform(replica, log, snapshots);
                replica.stop();
            }
        }
    }

    @FunctionalInterface
    private interface Run
    {
        void perform(Replica replica, SegmentedLog log, SnapshotStore snapshots);
    }

    private void cycle(final Replica replica, final SegmentedLog log, final SnapshotStore snapshots)
    {
        nowNs += MS;
        replica.onCycle(nowNs, nowNs);
        replica.doWork();
        log.flusher().doWork();
        snapshots.worker().doWork();
    }

    /** The value of a key in the built-in store; null if there is none. */
    private String get(final Replica replica, final String key)
    {
        final UnsafeBuffer query = new UnsafeBuffer(new byte[256]);
        final int length = KvCodec.encodeGet(query, 0, new UnsafeBuffer(key.getBytes(US_ASCII)), 0, key.length());
        answer = null;
        assertEquals(QueryCode.ANSWERED, replica.query(1, 1, Consistency.STALE, Long.MAX_VALUE, query, 0, length));
        while (null == answer)
        {
            replica.onCycle(nowNs, nowNs);
            replica.doWork();
        }
        final KvReplyDecoder reply = new KvReplyDecoder();
        assertTrue(reply.wrap(new UnsafeBuffer(answer), 0, answer.length));
        return KvStatus.OK == reply.status() ?
            new String(answer, reply.valueOffset(), reply.valueLength(), US_ASCII) : null;
    }

    /** Leads, and lets so much time pass that every timer fires. */
    private void fireAllTimers(final Replica replica, final SegmentedLog log, final SnapshotStore snapshots)
    {
        final long pendingCount = replica.timerCount();
        while (Role.LEADER != replica.raft().role() || !replica.isQuiet())
        {
            cycle(replica, log, snapshots);
        }
        assertEquals(pendingCount, replica.timerCount(), "none fires early");
        nowNs += ELEVEN_YEARS_NS;
        while (replica.timerCount() > 0)
        {
            cycle(replica, log, snapshots);
        }
    }

    /** The next messages of a topic, each a number. */
    private static List<Long> receive(final UkehiClient client, final int topic, final Position from, final int count)
    {
        final List<Long> numbers = new ArrayList<>();
        client.subscribe(topic, from, (number, index, buffer, offset, length) -> numbers.add(buffer.getLong(offset)));
        Await.await(polling(() -> client.poll(null), () -> numbers.size() >= count));
        return numbers;
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b53c6c", "df1db305", "7dd78795"})
    void shouldHoldEveryKeyOnEveryMemberAtEachStart(final String release) throws IOException
    {
        copy(release, "released");
        final Map<Long, Long> digests = new HashMap<>();
        for (int start = 0; start < 2; start++)
        {
            for (int member = 1; member <= 3; member++)
            {
                final KvStateMachine store = new KvStateMachine();
                start("kv-" + member, store, (replica, log, snapshots) ->
                {
                    // Of the last entry not every member had heard that it is committed.
                    assertTrue(replica.appliedIndex() >= log.lastIndex() - 1);
                    assertEquals(KEYS, store.size());
                    final Long digest = digests.putIfAbsent(replica.appliedIndex(), store.stateDigest());
                    assertTrue(null == digest || digest == store.stateDigest(), "members hold the same state");
                    for (int i = 1; i < 4_000; i++)
                    {
                        assertEquals(0 == i % 10 ? null : "value-" + i + "-" + "x".repeat(i % 97),
                            get(replica, String.format("key-%05d", i)));
                    }
                    assertNull(get(replica, "released"), "the lock is free");
                });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b53c6c", "df1db305", "7dd78795"})
    void shouldGoOnWithTheSumAndWithHigherTokens(final String release) throws IOException
    {
        copy(release, "released");
        for (int start = 0; start < 2; start++)
        {
            final Sum sum = new Sum();
            final long expected = SUM + start;
            start("counter", sum, (replica, log, snapshots) ->
            {
                assertEquals(expected, sum.value);
                final long tokenBefore = log.lastToken();
                // Sender and correlation id, and the number.
                final UnsafeBuffer one = new UnsafeBuffer(new byte[3 * Long.BYTES]);
                one.putLong(0, -1);
                one.putLong(2 * Long.BYTES, 1);
                while (Role.LEADER != replica.raft().role() || replica.propose(one, 0, one.capacity()) < 0)
                {
                    cycle(replica, log, snapshots);
                }
                while (expected == sum.value)
                {
                    cycle(replica, log, snapshots);
                }
                assertTrue(FencingToken.isBefore(tokenBefore, sum.token));
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b53c6c", "df1db305", "7dd78795"})
    void shouldGuardAsBefore(final String release) throws IOException
    {
        copy(release, "released");
        final long token = Long.parseUnsignedLong(Files.readString(directory.resolve("token")).trim());
        try (FileFencingGuard guard = FileFencingGuard.open(directory.resolve("guard")))
        {
            assertEquals(token, guard.highest());
            assertFalse(guard.tryAccept(token - 1));
            assertTrue(guard.tryAccept(token + 1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"df1db305", "7dd78795"})
    void shouldKeepSumVersionAndTimersWhenAStateMachineHasUsedServices(final String release) throws IOException
    {
        copy(release, "services");
        final Desk desk = new Desk();
        start("desk", desk, (replica, log, snapshots) ->
        {
            assertEquals(DESK_COMMANDS * (DESK_COMMANDS + 1) / 2, desk.sum);
            assertEquals(3, desk.rulesVersion);
            assertEquals(DESK_COMMANDS / 2, replica.timerCount());
            desk.fired.clear();
            fireAllTimers(replica, log, snapshots);
            assertEquals(DESK_COMMANDS / 2, desk.fired.size());
            desk.fired.forEach(index -> assertTrue(index > 2 && index < log.lastIndex(), "timer " + index));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"df1db305", "7dd78795"})
    void shouldSendEverySumWhenAClientSubscribesFromTheFirstMessage(final String release) throws IOException
    {
        copy(release, "services");
        try (UkehiNode node = UkehiNode.launch(moved("desk", new Desk()));
            UkehiClient client = UkehiClient.connect(clientOf(node)))
        {
            assertEquals(LongStream.rangeClosed(1, DESK_COMMANDS).map(i -> i * (i + 1) / 2).boxed().toList(),
                receive(client, DESK_TOPIC, new Position(0, 0, 1), DESK_COMMANDS));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"df1db305", "7dd78795"})
    void shouldFindEachKeyInItsGroupWhenAMemberHasTwo(final String release) throws IOException
    {
        copy(release, "services");
        try (FileStorage storage = FileStorage.open(directory.resolve("groups")))
        {
            assertEquals(IdentityFile.ofGroups(2), IdentityFile.inspect(storage, new ArrayList<>()).groupId());
        }
        final ConsistentHashRing ring = GroupClients.ring(2);
        for (final String group : List.of("group-0", "group-1"))
        {
            start("groups/" + group, new KvStateMachine(), (replica, log, snapshots) ->
            {
                for (int i = 0; i < 200; i++)
                {
                    assertEquals(group.equals(ring.nodeFor(i).name()) ? "v" + i : null, get(replica, "g" + i));
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"df1db305", "7dd78795"})
    void shouldKeepKeysUntilTheyExpireWhenTheStoreHasExpiriesAndATransaction(final String release) throws IOException
    {
        copy(release, "services");
        final KvStateMachine store = new KvStateMachine();
        start("store", store, (replica, log, snapshots) ->
        {
            for (int i = 0; i < 1_200; i++)
            {
                assertNotNull(get(replica, "lasting-" + i), "key " + i);
            }
            assertEquals(1_200 + 2, store.size());
            fireAllTimers(replica, log, snapshots);
            assertEquals(2, store.size());
            assertEquals("a", get(replica, "t/1"));
            assertEquals("b", get(replica, "t/2"));
        });
    }

    @Test
    void shouldGoOnWithCountAndPositionWhenSecurityWasOn() throws Exception
    {
        copy("7dd78795", "secure");
        final Pki pki = new Pki(directory.resolve("pki"));
        final ClientIdentity shop = new ClientIdentity("shop", ClientIdentity.Role.WRITE);
        final Till till = new Till();
        final NodeContext context = moved("till", till)
            .securityDirectoryName(pki.issue("localhost", ClientIdentity.Role.MEMBER).toString());
        try (UkehiNode node = UkehiNode.launch(context);
            UkehiClient client = UkehiClient.connect(
                clientOf(node).securityDirectoryName(pki.issue(shop.name(), shop.role()).toString())))
        {
            client.request(new byte[1]);
            assertEquals(Set.of(shop), till.senders, "of the old commands after the snapshot, and of the new one");
            assertEquals(List.of(COUNTED + 1L),
                receive(client, TILL_TOPIC, Position.parse(Files.readString(directory.resolve("position"))), 1));
            assertEquals(LongStream.rangeClosed(1, COUNTED + 1).boxed().toList(),
                receive(client, TILL_TOPIC, new Position(0, 0, 1), COUNTED + 1));
        }
    }

    @Test
    void shouldKeepCountAndTimersWhenAServiceOfAeronClusterWasBridged() throws IOException
    {
        copy("7dd78795", "secure");
        final CountingService service = new CountingService();
        start("bridged", new ServiceBridge(1, () -> service), (replica, log, snapshots) ->
        {
            assertEquals(COUNTED, service.count);
            fireAllTimers(replica, log, snapshots);
            assertEquals(LongStream.rangeClosed(1, COUNTED).boxed().toList(), service.fired.stream().sorted().toList());
        });
    }

    /** Adds the numbers that it is given. */
    private static final class Sum implements StateMachine
    {
        private long value;
        private long token;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            value += buffer.getLong(offset);
            token = header.fencingToken();
        }

        @Override
        public long stateDigest()
        {
            return value;
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> value = buffer.getLong(offset);
        }
    }

    /** Adds numbers, publishes each sum, and sets a timer that is due at once for an even number. */
    private static final class Desk implements StateMachine
    {
        private final Set<Long> fired = new HashSet<>();
        private Services services;
        private long sum;
        private int rulesVersion;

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
        public void onRulesVersion(final int version)
        {
            rulesVersion = version;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            final long number = in.getLong(offset);
            sum += number;
            publish(services, DESK_TOPIC, sum);
            services.schedule(
                header.index(), header.clusterTimeNs() + (0 == number % 2 ? 0 : TimeUnit.DAYS.toNanos(3650)));
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            fired.add(timerId);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> sum = buffer.getLong(offset);
        }
    }

    /** Counts commands, and publishes each count. */
    private static final class Till implements StateMachine
    {
        private final Set<ClientIdentity> senders = ConcurrentHashMap.newKeySet();
        private Services services;
        private long count;

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer in, final int offset, final int length, final Reply reply)
        {
            senders.add(header.client());
            publish(services, TILL_TOPIC, ++count);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> count = buffer.getLong(offset);
        }
    }

    private static void publish(final Services services, final int topic, final long number)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
        message.putLong(0, number);
        services.publish(topic, message, 0, Long.BYTES);
    }

    /** Counts messages, and sets a timer in ten years for each. */
    private static final class CountingService extends QuietService
    {
        private final List<Long> fired = new ArrayList<>();
        private Cluster cluster;
        private long count;

        @Override
        public void onStart(final Cluster newCluster, final Image snapshot)
        {
            cluster = newCluster;
            while (null != snapshot && !snapshot.isEndOfStream())
            {
                cluster.idleStrategy().idle(
                    snapshot.poll((in, offset, length, header) -> count = in.getLong(offset), 1));
            }
        }

        @Override
        public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            cluster.scheduleTimer(++count, timestamp + TimeUnit.DAYS.toMillis(3650));
        }

        @Override
        public void onTimerEvent(final long correlationId, final long timestamp)
        {
            fired.add(correlationId);
        }
    }
}
