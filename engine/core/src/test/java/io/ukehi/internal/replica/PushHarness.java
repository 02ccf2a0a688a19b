package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.SessionState;
import io.ukehi.log.Durability;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimDisk;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** A group of one whose state machine sends messages to its clients. */
abstract class PushHarness
{
    private static final long MS = 1_000_000;
    static final long ALICE = 1001;
    static final int TOPIC = 3;

    SimDisk disk = new SimDisk();
    int retention = 2000;
    long sessionTimeoutNs = 1_000_000 * MS;
    private SegmentedLog wal;
    private SnapshotStore store;
    Replica replica;
    QueryFailedException queryFailure;
    final List<String> reports = new ArrayList<>();
    Echo echo;
    long session;
    private long sequence;
    long nowNs;

    /** Sends each command back to its session, and publishes it. */
    static final class Echo implements StateMachine
    {
        Services services;
        final List<Long> numbers = new ArrayList<>();

        @Override
        public void onStart(final Services engine)
        {
            services = engine;
        }

        @Override
        public void onSessionOpened(final long sessionId, final long clusterTimeNs)
        {
            services.report(new IllegalStateException("opened " + sessionId));
            numbers.add(services.push(sessionId, new UnsafeBuffer("hello".getBytes()), 0, 5));
        }

        @Override
        public void onSessionClosed(final long sessionId, final long clusterTimeNs)
        {
            numbers.add(services.push(sessionId, new UnsafeBuffer("bye".getBytes()), 0, 3));
            services.publish(TOPIC, new UnsafeBuffer("left".getBytes()), 0, 4);
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            numbers.add(services.push(header.sessionId(), buffer, offset, length));
            services.publish(TOPIC, buffer, offset, length);
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            services.publish(TOPIC, buffer, offset, length);
            return true;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> true;
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) ->
            {
            };
        }

        @Override
        public boolean isAppliedDuringSnapshot()
        {
            return true;
        }

        @Override
        public long stateDigest()
        {
            return 1;
        }
    }

    private final class Told extends IgnoringListener
    {
        @Override
        public void onReported(final Throwable problem)
        {
            reports.add(problem.getMessage() + (replica.isRecovering() ? " in the replay" : ""));
        }

        @Override
        public void onQueryFailed(final QueryFailedException failure)
        {
            queryFailure = failure;
        }

        @Override
        public void onSessionOpened(final long clientId, final SessionState opened)
        {
            session = opened.id();
        }
    }

    void start()
    {
        final HardStateFile hardState = HardStateFile.open(disk);
        wal = SegmentedLog.open(disk, new LogConfig().segmentLength(8192).maxPayloadLength(2000)
            .durability(Durability.BATCH).logId(5).bootId(1), () -> nowNs);
        store = SnapshotStore.open(disk, new SnapshotConfig(1, 1, 512, 2));
        final long snapshotIndex = SnapshotStart.reconcile(store, wal);
        final RaftConfig config = new RaftConfig(1, 1)
            .committedTo(Math.max(snapshotIndex, wal.recovery().commitIndex()));
        if (snapshotIndex > 0)
        {
            final byte[] members = store.newest().members();
            config.configuration(Configuration.decode(new UnsafeBuffer(members), 0, members.length), snapshotIndex);
        }
        echo = new Echo();
        replica = new Replica(config, wal, hardState, DoubtStore.NONE,
            store, SnapshotPolicy.BY_HAND.withEntries(50).keeping(10, 20).withSliceLength(2000),
            new RecordingSender(1), echo,
            new ReplicaLimits(1000).withApplyLimit(1000).withPendingLimit(1000)
                .withSessions(new SessionLimits( 10, sessionTimeoutNs, 100, 10_000, 10_000, retention, Long.MAX_VALUE)),
                    new Told());
        replica.start();
        while (Role.LEADER != replica.raft().role() || replica.appliedIndex() < wal.lastIndex())
        {
            cycle();
        }
    }

    void cycle()
    {
        nowNs += MS;
        replica.onCycle(nowNs, nowNs);
        replica.doWork();
        wal.flusher().doWork();
        store.worker().doWork();
    }

    void open()
    {
        while (replica.gate().open(ALICE) < 0)
        {
            cycle();
        }
        settle();
    }

    void send(final String text)
    {
        propose(text);
        settle();
    }

    void propose(final String text)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[24 + text.length()]);
        payload.putLong(0, session, LITTLE_ENDIAN);
        payload.putLong(8, ++sequence, LITTLE_ENDIAN);
        payload.putLong(16, sequence, LITTLE_ENDIAN);
        payload.putStringWithoutLengthAscii(24, text);
        while (replica.gate().propose(ALICE, payload, 0, payload.capacity()) < 0)
        {
            cycle();
        }
    }

    void settle()
    {
        do
        {
            cycle();
        }
        while (replica.appliedIndex() < wal.lastIndex());
    }
}
