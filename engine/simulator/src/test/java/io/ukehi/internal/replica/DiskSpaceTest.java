package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.RecordingSender;
import io.ukehi.internal.raft.SnapshotSink;
import io.ukehi.internal.raft.SnapshotSource;
import io.ukehi.internal.raft.SnapshotStatus;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.log.Durability;
import io.ukehi.sim.SimDisk;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a sole voter keeps on a simulated disk and gives up, with snapshots that it takes on request or receives. */
class DiskSpaceTest
{
    private static final long MS = 1_000_000;
    private static final int SEGMENT = 8192;
    private static final int STATE = 200_000;
    private static final int LEARNER = 2;
    /** Cycles in which a member looks at the free space several times. */
    private static final int LOOKS = 400;

    private record Filler(UnsafeBuffer record, MutableInteger stateLength) implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
        }

        @Override
        public long stateDigest()
        {
            return 1;
        }

        @Override
        public boolean isAppliedDuringSnapshot()
        {
            return true;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            final int[] left = {stateLength.get() / record.capacity()};
            return writer ->
            {
                while (left[0] > 0 && writer.write(record, 0, record.capacity()))
                {
                    left[0]--;
                }
                return 0 == left[0];
            };
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            return (buffer, offset, length) -> {};
        }
    }

    private static final class Member
    {
        final SimDisk disk = new SimDisk();
        final RecordingSender sender = new RecordingSender(1);
        final MutableInteger stateLength = new MutableInteger(STATE);
        final SegmentedLog log;
        final SnapshotStore store;
        final Replica replica;
        final Raft raft;
        final SnapshotExchange exchange;
        boolean isFlushing = true;
        private long nowNs;

        Member(final long tailAndLag)
        {
            this(tailAndLag, CheckPolicy.OFF);
        }

        Member(final long tailAndLag, final CheckPolicy checks)
        {
            this(SnapshotPolicy.BY_HAND.keeping(tailAndLag, tailAndLag), checks);
        }

        Member(final SnapshotPolicy policy, final CheckPolicy checks)
        {
            final RaftConfig config = new RaftConfig(1, 1);
            // Members agree on checks only in a cluster with an identity.
            config.newIdentity = CheckPolicy.OFF == checks ? 0 : 1;
            final HardStateFile hardState = HardStateFile.open(disk);
            log = openLog(disk);
            store = openStore(disk);
            replica = new Replica(config, log, hardState, DoubtStore.NONE,
                store, policy.withSliceLength(512).adaptive(SEGMENT, STATE),
                sender, new Filler(new UnsafeBuffer(new byte[400]), stateLength), new ReplicaLimits(1024).with(checks),
                new ReplicaHarness.Told());
            raft = replica.raft();
            exchange = replica.snapshots.exchange;
            replica.start();
            run(LOOKS);
        }

        void run(final int cycles)
        {
            for (int i = 0; i < cycles; i++)
            {
                nowNs += MS;
                replica.onCycle(nowNs, nowNs);
                replica.doWork();
                if (isFlushing)
                {
                    log.flusher().doWork();
                }
                store.worker().doWork();
            }
        }

        /** A segment holds about 30 of these commands. */
        Member put(final int count)
        {
            for (int i = 0; i < count; i++)
            {
                assertTrue(replica.propose(new UnsafeBuffer(new byte[200]), 0, 200) > 0);
                run(1);
            }
            run(10);
            return this;
        }

        long takeSnapshot()
        {
            replica.takeSnapshot();
            for (int i = 0; i < 5000 && replica.snapshotIndex() < log.lastIndex(); i++)
            {
                run(1);
            }
            assertEquals(log.lastIndex(), replica.snapshotIndex());
            run(LOOKS);
            return replica.snapshotIndex();
        }

        /** The member commits nothing any more, so its snapshot is never checked. */
        void writeUncheckedSnapshot()
        {
            isFlushing = false;
            replica.takeSnapshot();
            run(LOOKS);
            replica.snapshots.withdrawRequests();
            run(2 * LOOKS);
        }

        void addLearner()
        {
            assertTrue(raft.changeConfiguration(raft.configuration().plusLearner(LEARNER, "")) > 0);
            run(10);
        }

        void leaveFree(final long length)
        {
            disk.capacity(disk.allocated() + length);
            run(LOOKS);
        }

        List<String> files(final String part)
        {
            return Arrays.stream(disk.list()).filter(name -> name.contains(part)).toList();
        }

        boolean beginToReceive(final Member from)
        {
            final UnsafeBuffer offer = new UnsafeBuffer(new byte[4096]);
            return exchange.begin(exchange.read(offer, 0, from.store.newest().encode(offer, 0)));
        }

        void receive(final Member from)
        {
            assertTrue(beginToReceive(from));
            final SnapshotSource.Stream stream = from.exchange.open();
            for (int i = 0; i < 5000 && SnapshotSink.State.DURABLE != exchange.state(); i++)
            {
                final int chunk = exchange.nextChunk();
                if (SnapshotSink.State.RECEIVING == exchange.state() && stream.isReady(chunk) &&
                    exchange.put(chunk, stream.buffer(chunk), stream.offset(chunk), stream.length(chunk)))
                {
                    stream.seek(chunk + 1);
                }
                from.run(1);
                run(1);
            }
            assertEquals(SnapshotSink.State.DURABLE, exchange.state());
        }
    }

    private static SegmentedLog openLog(final SimDisk disk)
    {
        return SegmentedLog.open(disk, new LogConfig().segmentLength(SEGMENT).maxPayloadLength(2000)
            .durability(Durability.BATCH).logId(5).bootId(1), () -> 0);
    }

    private static SnapshotStore openStore(final SimDisk disk)
    {
        return SnapshotStore.open(disk, new SnapshotConfig(1, 1, 512, SnapshotConfig.RETENTION_DEFAULT, false));
    }

    private static Member withSnapshot(final int entries)
    {
        final Member member = new Member(SnapshotPolicy.BY_BYTES).put(entries);
        member.takeSnapshot();
        return member;
    }

    @Test
    void shouldStartFromThePreviousSnapshotWhenTheNewestIsDamagedAndNoOtherMemberHasTheState()
    {
        final Member member = withSnapshot(200);
        final long previous = member.put(200).takeSnapshot();
        member.put(200).takeSnapshot();
        assertTrue(member.log.firstIndex() > 300, "it keeps no more log than that needs");

        member.disk.flipBit(member.files(".part-00000").getLast(), 50, 1);
        final SimDisk found = member.disk.afterKill();
        assertEquals(previous, SnapshotStart.reconcile(openStore(found), openLog(found)));
    }

    @Test
    void shouldKeepTheLogForAnAbsentMemberWhenOnlyTwoSnapshotsTogetherMakeSpaceShort()
    {
        final Member member = new Member(SnapshotPolicy.BY_BYTES);
        member.addLearner();
        member.put(200).takeSnapshot();
        member.put(10).leaveFree(2 * STATE);
        member.takeSnapshot();
        assertEquals(1, member.log.firstIndex());
        assertEquals(1, member.store.count());

        member.leaveFree(STATE);
        assertTrue(member.log.firstIndex() > 150, "now space is short");
    }

    @Test
    void shouldKeepTheLogAfterAnInstalledSnapshotWhenTheLagIsSet()
    {
        final Member member = new Member(10).put(100);
        final long sent = member.takeSnapshot();
        member.addLearner();
        for (int i = 0; i < 2; i++)
        {
            member.raft.step(Messages.ack(LEARNER, AckKind.REJECTED, member.raft.term(),
                member.sender.last(PeerMessage.Append.class).sequence(), 0, 1, 0, 0, 1, RaftLog.UNKNOWN_TERM));
            member.run(2);
        }
        member.put(200).takeSnapshot();

        final long attempt = member.sender.snapshots().stream().filter(line -> line.startsWith("offer")).count();
        member.raft.step(
            Messages.snapshotStatus(LEARNER, SnapshotStatus.INSTALLED, member.raft.term(), attempt, sent, 0, 0));
        assertEquals(sent + 1, member.raft.snapshots().neededFrom(sent + 1, sent + 1), "the transfer has ended");
        member.run(LOOKS);
        assertTrue(member.log.firstIndex() <= sent + 1, "the log begins with " + member.log.firstIndex());
    }

    @Test
    void shouldWaitForRoomWhenAReceivedSnapshotHasNotFitted()
    {
        final Member leader = withSnapshot(100);
        final Member member = new Member(SnapshotPolicy.BY_BYTES);
        member.leaveFree(0);
        assertTrue(member.beginToReceive(leader));
        member.leaveFree(0);
        assertEquals(SnapshotSink.State.IDLE, member.exchange.state());

        member.leaveFree(STATE / 2);
        assertFalse(member.beginToReceive(leader));
        final long missing = member.replica.room().missingLength();
        assertTrue(missing > STATE / 2 && missing < STATE, "it lacks " + missing);
        member.leaveFree(STATE / 2 + missing);
        assertEquals(0, member.replica.room().missingLength());
        member.receive(leader);
    }

    @Test
    void shouldTakeItsOwnSnapshotToMakeRoomForTheLeaders()
    {
        final Member member = new Member(SnapshotPolicy.BY_HAND.withEntries(1_000_000), CheckPolicy.OFF);
        member.stateLength.set(400);
        final long before = member.takeSnapshot();
        member.leaveFree(0);
        assertTrue(member.beginToReceive(withSnapshot(200)));
        member.leaveFree(0);
        member.leaveFree(3 * STATE / 4);

        member.put(100).run(10 * LOOKS);
        assertFalse(member.log.isFull());
        assertTrue(member.replica.snapshotIndex() > before);
    }

    @Test
    void shouldLeaveTheReserveOfOtherGroupsFree()
    {
        final Member member = new Member(SnapshotPolicy.BY_HAND.withEntries(1_000_000), CheckPolicy.OFF).put(10);
        member.takeSnapshot();
        member.replica.snapshots.reserve.ofAllGroups.addAndGet(10 * STATE);
        member.leaveFree(5 * STATE);
        for (int i = 0; i < 2000 && !member.log.isFull(); i++)
        {
            member.replica.propose(new UnsafeBuffer(new byte[200]), 0, 200);
            member.run(10);
        }
        assertTrue(member.replica.room().missingLength() > 5 * STATE);
    }

    @Test
    void shouldCountItsOwnSnapshotAsRoomForAReceivedOneOnlyWhenItsCheckIsOverdue()
    {
        final Member leader = withSnapshot(100);
        final Member member = new Member(SnapshotPolicy.BY_BYTES, CheckPolicy.every(60_000 * MS)).put(10);
        member.leaveFree(0);
        assertTrue(member.beginToReceive(leader));
        member.leaveFree(0);
        member.leaveFree(STATE + STATE / 2);

        member.writeUncheckedSnapshot();
        assertFalse(member.beginToReceive(leader));
        member.run(10 * LOOKS);
        assertTrue(member.replica.snapshotTakenBytes() >= STATE, "the snapshot has not given way early");

        assertFalse(member.beginToReceive(leader), "the snapshot must end first");
        member.run(LOOKS);
        member.receive(leader);
    }

    @Test
    void shouldFinishItsUncheckedSnapshotWhenTheLeadersWouldNotFitInItsPlace()
    {
        final Member leader = withSnapshot(100);
        final Member member = new Member(SnapshotPolicy.BY_BYTES, CheckPolicy.every(60_000 * MS)).put(10);
        member.leaveFree(0);
        assertTrue(member.beginToReceive(leader));
        member.leaveFree(0);
        member.stateLength.set(STATE / 4);
        member.leaveFree(STATE / 2);

        member.writeUncheckedSnapshot();
        assertFalse(member.beginToReceive(leader));
        member.run(10 * LOOKS);
        assertEquals(0, member.replica.snapshotIndex(), "the check was not overdue at that attempt to receive");

        assertFalse(member.beginToReceive(leader));
        member.run(LOOKS);
        assertTrue(member.replica.snapshotIndex() > 0, "only this snapshot can free log");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReserveTheWholeSnapshotAgainBeforeItLearnsThatAFailedOneIsDeleted(final boolean isDiskFull)
    {
        final Member member = new Member(SnapshotPolicy.BY_HAND.withEntries(1_000_000), CheckPolicy.OFF).put(10);
        member.takeSnapshot();
        member.put(100).replica.takeSnapshot();
        for (int i = 0; i < 5000 && member.replica.snapshotTakenBytes() < STATE / 2; i++)
        {
            member.run(1);
        }
        final SnapshotReserve reserve = member.replica.snapshots.reserve;
        assertTrue(reserve.wantedLength > 0 && reserve.wantedLength < STATE, "half of it has its room already");

        if (isDiskFull)
        {
            final long allocated = member.disk.allocated();
            member.disk.capacity(allocated);
            for (int i = 0; i < LOOKS && member.disk.allocated() >= allocated; i++)
            {
                member.run(1);
            }
        }
        else
        {
            member.replica.snapshots.giveWay();
            assertTrue(reserve.wantedLength > STATE, "the helper may delete the files before the next cycle");
        }
        member.run(1);
        assertTrue(reserve.wantedLength > STATE, "the log must not take the room of the deleted files");
    }

    /** The leader dies during a transfer, and the next one still has the entries. */
    @Test
    void shouldGiveUpATransferWhenEntriesArriveAgainAndSpaceIsShort()
    {
        final Member member = new Member(SnapshotPolicy.BY_BYTES);
        assertTrue(member.beginToReceive(withSnapshot(100)));
        member.leaveFree(4 * SEGMENT);
        assertEquals(SnapshotSink.State.RECEIVING, member.exchange.state());

        member.put(1);
        assertEquals(SnapshotSink.State.IDLE, member.exchange.state());
        assertEquals(List.of(), member.files("snapshot-"));
    }

    @Test
    void shouldLeaveTheFilesOfALongLogToTheFlusherWhenASnapshotReplacesIt()
    {
        final Member leader = withSnapshot(2500);
        final Member member = new Member(SnapshotPolicy.BY_BYTES).put(2400);
        member.receive(leader);
        boolean isInstalled = false;
        for (int i = 0; i < LOOKS && !isInstalled; i++)
        {
            member.run(1);
            final List<String> before = member.files("wal-");
            isInstalled = member.exchange.install();
            final long deleted = before.stream().filter(name -> !member.disk.exists(name)).count();
            assertTrue(deleted <= 2, "the duty cycle has deleted " + deleted + " files");
        }
        assertEquals(leader.replica.snapshotIndex() + 1, member.log.firstIndex());
    }

    @Test
    void shouldInstallAReceivedSnapshotWhenTheNextLeaderOffersAnOlderOneMeanwhile()
    {
        final Member member = new Member(SnapshotPolicy.BY_BYTES).put(100);
        member.receive(withSnapshot(300));
        assertFalse(member.exchange.install(), "the flusher has segments to delete");
        assertFalse(member.beginToReceive(withSnapshot(200)));
        assertEquals(SnapshotSink.State.DURABLE, member.exchange.state());
    }
}
