package io.ukehi.internal.replica;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.raft.Messages.snapshotChunk;
import static io.ukehi.internal.raft.Messages.snapshotOffer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.SnapshotSource;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.sim.SimDisk;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower whose disk is full, and a leader that still has all its log. The replica plays one of the two. */
class FullFollowerTest extends ReplicaHarness
{
    private static final int SEGMENT = 32 * 1024;
    private static final int SNAPSHOT_ENTRIES = 10;

    private final SimDisk disk = new SimDisk();
    private long followerIndex = 1;
    private CheckPolicy checks = CheckPolicy.OFF;

    /** A command is the length that the state has after it. */
    private static final class Sized implements StateMachine
    {
        private int stateLength;

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            stateLength = buffer.parseIntAscii(offset, length);
        }

        @Override
        public long stateSize()
        {
            return stateLength;
        }

        @Override
        public SnapshotTask onTakeSnapshot()
        {
            return writer -> writer.write(new UnsafeBuffer(new byte[stateLength]), 0, stateLength);
        }

        @Override
        public SnapshotLoader onLoadSnapshot()
        {
            stateLength = 0;
            return (buffer, offset, length) -> stateLength += length;
        }
    }

    private void start()
    {
        store = SnapshotStore.open(disk, new SnapshotConfig(1, 1, SEGMENT, 1));
        final SnapshotPolicy policy = SnapshotPolicy.BY_HAND.withEntries(SNAPSHOT_ENTRIES).keeping(1000, 1000)
            .withSliceLength(1 << 20).adaptive(SEGMENT, 1 << 30);
        replica = new Replica(new RaftConfig(1, 1, 2, 3), log, hardState, DoubtStore.NONE, store, policy, sender,
            new Sized(), new ReplicaLimits(1000).with(checks), told);
        replica.start();
    }

    /** The leader's snapshot has the first length, and its state then gets the second one. */
    private void lead(final int snapshotLength, final int stateLength)
    {
        start();
        lead(3);
        while (log.lastIndex() <= SNAPSHOT_ENTRIES)
        {
            assertTrue(propose(1, "" + (log.lastIndex() < SNAPSHOT_ENTRIES ? snapshotLength : stateLength)) > 0);
            acknowledge();
        }
        pass(0);
        assertEquals(SNAPSHOT_ENTRIES, replica.snapshotIndex());
    }

    private void pass(final long snapshotRoom)
    {
        final Introduction introduction = new Introduction();
        introduction.runId = 6;
        introduction.snapshotRoom = snapshotRoom;
        replica.raft().onIntroduction(3, introduction);
        for (int i = 0; i < 2_000; i++)
        {
            store.worker().doWork();
            cycle();
            answerHeartbeats(2, 5, log.lastIndex());
            answerHeartbeats(3, 6, followerIndex);
            sender.sent().clear();
        }
    }

    private void answerHeartbeats(final int id, final long runId, final long match)
    {
        sender.sent(PeerMessage.Heartbeat.class, id).forEach(sent -> replica.raft().step(
            ack(id, AckKind.ACCEPTED, sent.term(), 0, sent.sequence(), runId, match, match, 0, 0)));
    }

    private boolean hasOffered()
    {
        return sender.snapshots().contains("offer 1 to 3");
    }

    @Test
    void shouldOfferTheNewestSnapshotIfItFits()
    {
        lead(100, 100);
        pass(2 * SEGMENT);

        assertTrue(hasOffered());
        assertEquals(SNAPSHOT_ENTRIES, replica.snapshotIndex());
    }

    @Test
    void shouldTakeAndOfferAShortSnapshotWhenTheStateHasShrunk()
    {
        lead(8 * SEGMENT, 100);
        pass(2 * SEGMENT);

        assertTrue(hasOffered());
        assertEquals(log.lastIndex(), replica.snapshotIndex());
    }

    @Test
    void shouldTakeAndOfferASnapshotWhenTheFollowerIsPastTheNewest()
    {
        followerIndex = SNAPSHOT_ENTRIES;
        lead(100, 100);
        pass(2 * SEGMENT);

        assertTrue(hasOffered());
        assertEquals(log.lastIndex(), replica.snapshotIndex());
    }

    @Test
    void shouldNeitherTakeNorOfferASnapshotThatDoesNotFit()
    {
        lead(8 * SEGMENT, 2 * SEGMENT);
        pass(2 * SEGMENT);

        assertFalse(hasOffered());
        assertEquals(SNAPSHOT_ENTRIES, replica.snapshotIndex());
    }

    /** The replica follows member 2, with a state of eight segments and so many free ones. */
    private void follow(final int freeSegments)
    {
        write(log, 1, 1, "" + 8 * SEGMENT);
        log.flush();
        hardState.found(1, HardStateStore.NO_VOTE);
        disk.capacity((long)freeSegments * SEGMENT);
        start();
        replica.raft().step(append(2, 1, 1, log.lastIndex(), 1, log.lastIndex()));
    }

    private long toldRoomAfter(final int millis)
    {
        for (int i = 0; i < millis; i++)
        {
            store.worker().doWork();
            replica.raft().step(heartbeat(replica.raft().leaderId(), replica.raft().term(), nowNs, 1));
            cycle();
        }
        replica.raft().introduce(2);
        return sender.snapshotRoom();
    }

    @Test
    void shouldTellItsRoomWhileNeitherEntriesNorItsOwnSnapshotFit()
    {
        follow(4);
        assertEquals(0, toldRoomAfter(2_000));

        log.full(true);
        final long room = toldRoomAfter(2_000);
        assertTrue(room > 2 * SEGMENT && room < 4 * SEGMENT, "room " + room);

        disk.capacity(10 * SEGMENT);
        assertEquals(0, toldRoomAfter(2_000));
    }

    /** With ten free segments its own snapshot would fit, but the undecided command forbids one. */
    @ParameterizedTest
    @ValueSource(ints = {4, 10})
    void shouldTakeTheLeadersSnapshotWhenItWaitsForTheRecordOfASkippedCommand(final int freeSegments)
    {
        write(log, 1, 1, "" + 8 * SEGMENT);
        write(log, 1, 2, "0");
        final EntryCursor entry = log.newCursor();
        log.read(2, 2, SEGMENT, entry);
        assertTrue(entry.next());
        checks = new CheckPolicy(0, EntryRange.NONE, List.of(new SkippedCall(2, 0, entry.frameCrc())), () -> 0);
        follow(freeSegments);
        log.full(true);

        assertTrue(toldRoomAfter(2_000) > (freeSegments - 2L) * SEGMENT);
        assertEquals(2, replica.snapshots.appliedIndex());
        assertEquals(3, replica.raft().commitIndex());

        final FullFollowerTest leader = new FullFollowerTest();
        leader.lead(100, 100);
        receiveSnapshotOf(leader);

        assertEquals(SNAPSHOT_ENTRIES, replica.snapshots.appliedIndex());
        log.full(false);
        write(log, 1, SNAPSHOT_ENTRIES + 1, "0");
        replica.raft().step(append(2, 1, 2, log.lastIndex(), 1, log.lastIndex()));
        assertEquals(0, toldRoomAfter(2_000));
        assertEquals(SNAPSHOT_ENTRIES + 1, replica.snapshots.appliedIndex());
    }

    private void receiveSnapshotOf(final FullFollowerTest leader)
    {
        final SnapshotSource.Stream stream = leader.replica.snapshots.exchange.open();
        leader.pass(0);
        final ExpandableArrayBuffer offer = new ExpandableArrayBuffer();
        final int offerLength = stream.encodeOffer(offer);
        final byte[] chunk = new byte[stream.length(0)];
        stream.buffer(0).getBytes(stream.offset(0), chunk);
        assertEquals(1, stream.chunkCount());
        stream.close();

        offerFiveTimes(1, Arrays.copyOf(offer.byteArray(), offerLength));
        replica.raft().step(snapshotChunk(2, 1, 5, 0, chunk));
        toldRoomAfter(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPauseWhenASnapshotOfTheLeaderHasFoundTheDiskFull(final boolean isOfferedAgain)
    {
        follow(4);
        log.full(true);
        disk.capacity(0);
        offerFiveTimes(1);
        disk.capacity(4 * SEGMENT);
        if (isOfferedAgain)
        {
            // The leader learns of the pause with the next introduction, and then leaves this transfer unfinished.
            offerFiveTimes(6);
            assertEquals(0, replica.snapshots.exchange.receivedPercent());
        }
        // A new term ends the offer.
        replica.raft().step(heartbeat(3, 2, 1, 1));

        assertEquals(0, toldRoomAfter(55_000));
        assertTrue(toldRoomAfter(10_000) > 0);
    }

    private void offerFiveTimes(final int firstAttempt)
    {
        final ExpandableArrayBuffer offer = new ExpandableArrayBuffer();
        final int length = new SnapshotManifest(1, 1, SEGMENT, 9, 1, FencingToken.of(1, 9), 0, 0, 0, 1, 0,
            Configuration.ofVoters(1, 2, 3).toBytes()).encode(offer, 0);
        offerFiveTimes(firstAttempt, Arrays.copyOf(offer.byteArray(), length));
    }

    /** A follower declines the first four offers of a snapshot that is long for its disk. */
    private void offerFiveTimes(final int firstAttempt, final byte[] offer)
    {
        for (int attempt = firstAttempt; attempt < firstAttempt + 5; attempt++)
        {
            replica.raft().step(snapshotOffer(2, 1, attempt, offer));
            toldRoomAfter(10);
        }
    }
}
