package io.ukehi.internal.consensus;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.ForkedLogException;
import io.ukehi.internal.raft.InMemoryCluster;
import io.ukehi.internal.raft.InMemoryLog;
import io.ukehi.internal.raft.PeerMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a follower knows to be committed is not what its leader holds: there are two histories. Leader 2 of three. */
class ForkTest
{
    private final SoloRaft solo = new SoloRaft(3);

    private void committed(final long... terms)
    {
        solo.holding(terms).stored(5, 0);
        solo.config.initialCommitIndex = terms.length;
        solo.start(new InMemoryCluster());
    }

    private ForkedLogException end()
    {
        solo.cycle();
        final PeerMessage.Ack ack = solo.sender.last(PeerMessage.Ack.class);
        assertEquals(AckKind.FORKED, ack.kind());
        return assertThrows(ForkedLogException.class, () ->
        {
            for (int i = 2; i < 20; i++)
            {
                solo.raft.step(heartbeat(2, 5, i, 0));
                solo.pass(SoloRaft.HEARTBEAT_NS);
            }
        });
    }

    @Test
    void shouldVouchForNothingOfANewLeaderBeforeItHasBeenCompared()
    {
        committed(1, 1, 2);
        solo.raft.step(heartbeat(2, 5, 1, 3));
        solo.cycle();
        assertEquals(0, solo.sender.last(PeerMessage.Ack.class).matchIndex());
        solo.append(2, 5, 1, 2, 3, 1, 1, 2);
        solo.cycle();
        assertEquals(3, solo.sender.last(PeerMessage.Ack.class).matchIndex());
    }

    @Test
    void shouldEndAndSaySinceWhereWhenACommittedEntryIsOfAnotherTerm()
    {
        committed(1, 1, 2, 2);
        solo.append(2, 5, 1, 4, 0, 1, 3, 3, 3, 3);
        assertEquals(AckKind.REJECTED, solo.sender.last(PeerMessage.Ack.class).kind());
        solo.append(2, 5, 2, 1, 0, 1, 3, 3, 3, 3);
        assertTrue(end().getMessage().contains("since entry 2 "));
        assertEquals(List.of(1L, 1L, 2L, 2L), solo.terms());
        assertEquals(List.of(), solo.refused);
    }

    /** Two leaders have led in one term, of which one came from a copied directory. */
    @Test
    void shouldEndWhenACommittedEntryHasTheSameTermAndAnotherContent()
    {
        committed(1, 1, 2);
        final InMemoryLog other = new InMemoryLog();
        SoloRaft.write(other, 1, 1);
        final byte[] payload = "another".getBytes(StandardCharsets.US_ASCII);
        other.append(EntryType.COMMAND, 2, FencingToken.of(2, 3), 0, new UnsafeBuffer(payload), 0, payload.length);
        final byte[] frames = other.bytesOf(3, 3);

        solo.raft.step(append(2, 5, 1, 2, 1, 0, frames));

        assertTrue(end().getMessage().contains("since entry 3 "));
    }

    @Test
    void shouldEndWhenTheNextEntryIsNotChainedToACommittedOne()
    {
        committed(1, 1);
        solo.log.damage(1);
        final InMemoryLog other = new InMemoryLog();
        final byte[] payload = "another".getBytes(StandardCharsets.US_ASCII);
        for (int i = 1; i <= 3; i++)
        {
            other.append(EntryType.COMMAND, 1, FencingToken.of(1, i), 0, new UnsafeBuffer(payload), 0, payload.length);
        }
        final byte[] frames = other.bytesOf(3, 3);

        solo.raft.step(append(2, 5, 1, 2, 1, 0, frames));

        assertTrue(end().getMessage().contains("since entry 2 "));
    }

    /** A leader counts nothing of such a member, not even what it had acknowledged before it noticed. */
    @Test
    void shouldCountNothingOfAForkedMemberAndReportItOnce()
    {
        solo.holding(1).start(new InMemoryCluster());
        solo.lead();
        solo.accept(3, 1, 2);
        solo.raft.step(ack(3, AckKind.FORKED, solo.raft.term(), 0, 0, 1, 0, 2, 2, 0));
        solo.raft.step(ack(3, AckKind.FORKED, solo.raft.term(), 0, 0, 1, 0, 2, 2, 0));
        solo.cycle();
        assertEquals(0, solo.raft.commitIndex());
        assertEquals(List.of("forked 3 since 2"), solo.operator.heard);
    }

    /** Entry 2 of the leader has the index and the term of this node's, and another content. */
    private void hearLeaderWithAnotherSecondEntry(final long term, final int fromIndex)
    {
        hearLeaderWithAnotherSecondEntry(term, fromIndex, 0);
    }

    private void hearLeaderWithAnotherSecondEntry(final long term, final int fromIndex, final long commitIndex)
    {
        final InMemoryLog other = new InMemoryLog();
        SoloRaft.write(other, 1);
        other.append(EntryType.COMMAND, term, FencingToken.of(term, 2), 0, new UnsafeBuffer(new byte[1]), 0, 1);
        SoloRaft.write(other, term + 1);
        final byte[] frames = other.bytesOf(fromIndex, 3);
        solo.raft.step(
            append(2, term + 1, 4 - fromIndex, fromIndex - 1, other.termAt(fromIndex - 1), commitIndex, frames));
        solo.cycle();
    }

    @Test
    void shouldTakeTheLeadersEntryWhenItsOwnIsThatOfARepeatedRecovery()
    {
        final long term = 1 + (1 << 20);
        solo.holding(1);
        recoverTo(term).start(new InMemoryCluster());
        hearLeaderWithAnotherSecondEntry(term, 3);
        assertEquals(AckKind.REJECTED, solo.sender.last(PeerMessage.Ack.class).kind());
        hearLeaderWithAnotherSecondEntry(term, 2);
        assertEquals(List.of(1L, term, term + 1), solo.terms());
        assertEquals(AckKind.ACCEPTED, solo.sender.last(PeerMessage.Ack.class).kind());
        assertEquals(List.of(), solo.refused);
    }

    @Test
    void shouldKeepItsEntryWhenThatOfARecoveryIsCommitted()
    {
        final long term = 1 + (1 << 20);
        solo.holding(1);
        recoverTo(term).config.initialCommitIndex = 2;
        solo.start(new InMemoryCluster());
        hearLeaderWithAnotherSecondEntry(term, 3);
        assertEquals(List.of(1L, term), solo.terms());
        assertEquals(AckKind.FORKED, solo.sender.last(PeerMessage.Ack.class).kind());
    }

    @Test
    void shouldCommitNothingUncomparedWhenItGivesUpTheEntryOfARecovery()
    {
        final long term = 1 + (1 << 20);
        solo.log.append(EntryType.COMMAND, 1, FencingToken.of(1, 1), 0, new UnsafeBuffer(new byte[3]), 0, 3);
        recoverTo(term).start(new InMemoryCluster());

        hearLeaderWithAnotherSecondEntry(term, 3, 3);
        assertEquals(0, solo.raft.commitIndex());
        assertEquals(0, solo.sender.last(PeerMessage.Ack.class).matchIndex());

        hearLeaderWithAnotherSecondEntry(term, 2, 3);
        assertEquals(AckKind.FORKED, solo.sender.last(PeerMessage.Ack.class).kind());
        assertEquals(0, solo.raft.commitIndex());
    }

    @Test
    void shouldCommitNoUncomparedEntryOfARecoveryWhileItsDiskIsShort()
    {
        final long term = 1 + (1 << 20);
        solo.holding(1);
        recoverTo(term).start(new InMemoryCluster());
        solo.raft.snapshots().deferCommitted(true);
        solo.raft.step(append(2, term + 1, 1, 0, 0, 3, new byte[0]));

        hearLeaderWithAnotherSecondEntry(term, 3, 3);
        assertEquals(0, solo.raft.commitIndex());
    }

    private SoloRaft recoverTo(final long term)
    {
        final UnsafeBuffer voters = new UnsafeBuffer(Configuration.ofVoters(1, 2, 3).toBytes());
        solo.log.append(EntryType.CONFIGURATION, term, FencingToken.of(term, 1), 0, voters, 0, voters.capacity());
        return solo.holding().stored(term, 0);
    }
}
