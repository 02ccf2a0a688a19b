package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.raft.InMemoryCluster;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.Messages;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 1 of three starts with two entries of term 1. Its directory knows the first runs of the others. */
class OldCopyCheckTest
{
    private static final long TIMEOUT_NS = 10_000 * MS;

    private final InMemoryCluster memory = new InMemoryCluster();
    private final SoloRaft solo = new SoloRaft(3).holding(1, 1);

    private void start(final boolean isCopy)
    {
        memory.isCopy(isCopy);
        memory.runIdOf(2, 2001, 1);
        memory.runIdOf(3, 3001, 1);
        solo.config.witnessTimeoutNs = TIMEOUT_NS;
        solo.config.isWitnessRequired = false;
        solo.start(memory);
    }

    private Introduction answerOf(final int fromId, final long runId, final long term, final long lastIndex)
    {
        final Introduction said = solo.introductionOf(fromId, runId);
        said.term = term;
        said.lastTerm = 1;
        said.lastIndex = lastIndex;
        return said;
    }

    private void hear(final int fromId, final Introduction said)
    {
        solo.raft.onIntroduction(fromId, said);
        solo.cycle();
    }

    private boolean wouldVote(final long lastIndex)
    {
        return solo.grants(2, VoteKind.PRE_VOTE, 9, lastIndex, 1);
    }

    private long acknowledged()
    {
        return solo.sender.sent(PeerMessage.Ack.class, 2).getLast().matchIndex();
    }

    @Test
    void shouldVoteAtOnceWhenTheRestOfAMajorityHasKeptRunning()
    {
        start(false);
        hear(2, answerOf(2, 1, 1, 2));

        assertTrue(wouldVote(2));
    }

    @Test
    void shouldBeHeldUntilTheLeaderHasAcceptedThisRunEvenIfAnotherVoterHas()
    {
        start(false);
        final Introduction unaware = answerOf(2, 1, 1, 2);
        unaware.knownRunId = 0;
        hear(2, unaware);
        solo.append(2, 1, 1, 2, 2, 1, 1);
        assertTrue(solo.raft.isHeldByVoters());

        hear(3, answerOf(3, 1, 1, 2));
        assertEquals(2, solo.raft.leaderId());
        assertTrue(solo.raft.isHeldByVoters(), "the leader still drops this node's acknowledgements");

        hear(2, answerOf(2, 1, 1, 2));
        assertFalse(solo.raft.isHeldByVoters());
    }

    @Test
    void shouldNotBeHeldByASilentVoterWhenTheLeaderOfAnIdleClusterHasAnswered()
    {
        start(false);
        hear(2, answerOf(2, 1, 1, 2));
        solo.append(2, 1, 1, 2, 2, 1, 1);

        assertFalse(solo.raft.isHeldByVoters());
    }

    @Test
    void shouldBeHeldOnlyUntilTheTimeoutWhenNobodyAnswers()
    {
        start(false);
        solo.pass(TIMEOUT_NS - MS);
        assertTrue(solo.raft.isHeldByVoters());

        solo.pass(MS);
        assertFalse(solo.raft.isHeldByVoters());
    }

    @Test
    void shouldHeedALateWitnessUntilItFallsSilent()
    {
        start(false);
        hear(2, answerOf(2, 1, 1, 2));
        hear(3, answerOf(3, 2, 2, 50));
        assertEquals(2, solo.raft.term());
        assertFalse(wouldVote(2));

        solo.pass(2_001 * MS);
        assertTrue(wouldVote(2));

        solo.timeOut();
        hear(3, answerOf(3, 2, 2, 50));
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertFalse(wouldVote(2));
    }

    @Test
    void shouldWaitForASilentVoterUntilTheTimeoutAndShowIt()
    {
        start(false);
        hear(2, answerOf(2, 2, 1, 2));
        solo.pass(TIMEOUT_NS - MS);

        assertFalse(wouldVote(2));
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(Long.MAX_VALUE, solo.raft.doubtfulTo());
        assertEquals(List.of("witnesses [3] for " + TIMEOUT_NS), solo.operator.heard);

        solo.pass(MS);
        assertTrue(wouldVote(2));
        assertEquals(DoubtStore.NO_DOUBT, solo.raft.doubtfulTo());
    }

    @Test
    void shouldWaitWithoutALimitWhenTheDirectoryIsACopy()
    {
        start(true);
        hear(2, answerOf(2, 1, 1, 2));
        solo.pass(10 * TIMEOUT_NS);
        assertFalse(wouldVote(2));
        assertTrue(memory.isCopy());

        hear(3, answerOf(3, 2, 1, 2));
        assertTrue(wouldVote(2));
        assertFalse(memory.isCopy());
    }

    @Test
    void shouldCountNeitherAnAnswerToAnEarlierRunNorOneInDoubt()
    {
        start(true);
        hear(2, answerOf(2, 1, 1, 2));
        final Introduction early = answerOf(3, 1, 1, 2);
        early.knownRunId = 0;
        hear(3, early);
        final Introduction doubtful = answerOf(3, 1, 1, 2);
        doubtful.isDoubtful = true;
        hear(3, doubtful);

        assertFalse(wouldVote(2));
    }

    @Test
    void shouldVoteOnlyForALogWithTheEntriesOfAllWitnessesAndNotInTheirTerm()
    {
        start(true);
        hear(2, answerOf(2, 2, 1, 2));
        hear(3, answerOf(3, 2, 4, 50));

        assertFalse(wouldVote(49));
        assertFalse(solo.grants(3, VoteKind.VOTE, 4, 50, 1), "an earlier run may have voted in this term");
        assertTrue(solo.grants(3, VoteKind.VOTE, 5, 50, 1));
    }

    @Test
    void shouldAcknowledgeOnlyWhenAMajorityHasConfirmedTheLeader()
    {
        start(true);
        hear(2, answerOf(2, 1, 1, 3));
        solo.append(2, 1, 1, 2, 2, 1, 1, 1);
        solo.cycle();
        assertEquals(Doubt.NOTHING, acknowledged());

        solo.raft.step(Messages.readIndexReply(2, 1, 1, solo.config.runId, 2));
        solo.cycle();
        assertEquals(3, acknowledged());
        assertFalse(memory.isCopy());
    }

    @Test
    void shouldNoticeAsALeaderThatAMemberReturnsWithoutWhatItAcknowledged()
    {
        start(false);
        hear(2, answerOf(2, 1, 1, 2));
        hear(3, answerOf(3, 1, 1, 2));
        solo.lead().cycle();
        for (final int id : new int[]{2, 3, 2})
        {
            solo.accept(id, 1, 3);
            solo.cycle();
        }
        solo.pass(3_000 * MS);
        hear(2, answerOf(2, 2, 2, 2));
        hear(3, answerOf(3, 2, 2, 3));

        assertTrue(solo.raft.state.peers.of(2).isLogShort);
        assertFalse(solo.raft.state.peers.of(3).isLogShort);
    }

    @Test
    void shouldComeIntoDoubtWhenALeaderSaysThatItsLogIsShort()
    {
        start(false);
        final Introduction said = answerOf(2, 1, 1, 50);
        said.isLogShort = true;
        hear(2, said);
        hear(2, said);

        assertFalse(wouldVote(50));
        assertTrue(memory.isCopy());
        assertEquals(List.of("older copy by 2"), solo.operator.heard);
    }
}
