package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FileFencingGuard;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.offline.WalReader;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Directories that a released version has written open whole. The data lies beside the checkout, where it is described;
 * if it is not there, the test is skipped.
 */
class ReleasedDataTest
{
    private static final Path DATA = Path.of("..", "..", "shared", "fixtures", "released", "6b53c6c.zip");
    private static final int KEYS = 3_600;
    private static final long SUM = 42;
    private static final int SEGMENT_LENGTH = 1024 * 1024;
    private static final int MAX_PAYLOAD_LENGTH = 128 * 1024;
    private static final long MS = 1_000_000;

    @TempDir
    private Path directory;
    private long nowNs;

    @BeforeEach
    void copy() throws IOException
    {
        assumeTrue(Files.exists(DATA), "no data of a released version at " + DATA.toAbsolutePath().normalize());
        try (InputStream file = Files.newInputStream(DATA); ZipInputStream zip = new ZipInputStream(file))
        {
            for (ZipEntry entry = zip.getNextEntry(); null != entry; entry = zip.getNextEntry())
            {
                final Path path = directory.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? path : path.getParent());
                if (!entry.isDirectory())
                {
                    Files.copy(zip, path);
                }
            }
        }
    }

    /** What a member does at a start, and then with it; at last it is closed in order. */
    private void start(final String name, final StateMachine machine, final Life life)
    {
        final Path data = directory.resolve(name);
        final IdentityFile.Identity owner = WalReader.inspect(data).identity();
        try (FileStorage storage = FileStorage.open(data);
            FileStorage snapshotStorage = FileStorage.open(data.resolve(MemberDirectory.SNAPSHOT_DIRECTORY)))
        {
            try (MemberDirectory member = MemberDirectory.open(
                    storage, owner.clusterId(), owner.groupId(), owner.memberId(), owner.logId() + 1,
                    new LogConfig().segmentLength(SEGMENT_LENGTH).maxPayloadLength(MAX_PAYLOAD_LENGTH)
                        .hasPeers(false).hasSnapshots(true), SystemNanoClock.INSTANCE);
                SegmentedLog log = member.log())
            {
                assertEquals(owner.logId(), member.logId());
                assertNull(log.recovery().fault());
                assertTrue(log.recovery().isClosedClean());
                assertEquals(0, member.doubt().doubtfulTo());
                final SnapshotStore snapshots = SnapshotStore.open(snapshotStorage, new SnapshotConfig(
                    owner.clusterId(), owner.groupId(), SnapshotConfig.CHUNK_LENGTH_DEFAULT,
                    SnapshotConfig.RETENTION_DEFAULT));
                assertTrue(snapshots.damaged().isEmpty());
                final long snapshotIndex = SnapshotStart.reconcile(snapshots, log);
                assertTrue(snapshotIndex > 0);
                final byte[] members = snapshots.newest().members();
                final Replica replica = new Replica(
                    new RaftConfig(owner.memberId(), owner.memberId())
                        .configuration(
                            Configuration.decode(new UnsafeBuffer(members), 0, members.length), snapshotIndex)
                        .committedTo(Math.max(snapshotIndex, log.recovery().commitIndex())),
                    log, member.hardState(), member.doubt(),
                    new RecordingSender(owner.memberId()), machine, new ReplicaLimits(1024),
                    new IgnoringListener())
                    .snapshots(snapshots, new SnapshotPolicy(1_000_000, 0, 0, 0, 40, 200, 2000));
                replica.start();
                while (replica.isRecovering())
                {
                    cycle(replica, log, snapshots);
                }
                life.live(replica, log, snapshots);
                replica.stop();
            }
        }
    }

    @FunctionalInterface
    private interface Life
    {
        void live(Replica replica, SegmentedLog log, SnapshotStore snapshots);
    }

    private void cycle(final Replica replica, final SegmentedLog log, final SnapshotStore snapshots)
    {
        nowNs += MS;
        replica.onCycle(nowNs, nowNs);
        replica.doWork();
        log.flusher().doWork();
        snapshots.worker().doWork();
    }

    @Test
    void shouldHoldEveryKeyOnEveryMemberAtEachStart()
    {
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
                });
            }
        }
    }

    @Test
    void shouldGoOnWithTheSumAndWithHigherTokens()
    {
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

    @Test
    void shouldGuardAsBefore() throws IOException
    {
        final long token = Long.parseUnsignedLong(Files.readString(directory.resolve("token")).trim());
        try (FileFencingGuard guard = FileFencingGuard.open(directory.resolve("guard")))
        {
            assertEquals(token, guard.highest());
            assertFalse(guard.tryAccept(token - 1));
            assertTrue(guard.tryAccept(token + 1));
        }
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
}
