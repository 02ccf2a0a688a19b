package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.HEARTBEAT_NS;
import static io.ukehi.internal.consensus.SoloRaft.TIMEOUT_MAX_NS;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.raft.Messages.timeoutNow;
import static io.ukehi.internal.raft.Messages.voteReply;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Thesis 3.10: leadership goes to another voter, on request or because the leader's disk is full. */
class HandoverTest
{
    @Test
    void shouldAskTheTargetToStandAtOnceWhenItHasEverything()
    {
        final SoloRaft solo = caughtUp();
        assertTrue(solo.raft.transferLeadership(2));
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("x"), "held back");
        solo.cycle();

        assertEquals(List.of(new PeerMessage.TimeoutNow(1, 2, 1)), solo.sender.sent());
        solo.raft.step(voteRequest(2, VoteKind.VOTE_FORCED, 2, 1, 1));
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertTrue(solo.sender.last(PeerMessage.VoteReply.class).granted());
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("x"));
    }

    @Test
    void shouldBringTheTargetUpToDateFirstWhenItIsBehind()
    {
        final SoloRaft solo = caughtUp();
        solo.propose("a");
        solo.propose("b");
        assertTrue(solo.raft.transferLeadership(3));
        solo.cycle();
        solo.accept(3, 1, 2);
        solo.cycle();
        assertTrue(solo.sender.sent(PeerMessage.TimeoutNow.class).isEmpty());

        solo.accept(3, 2, 3);
        solo.cycle();
        assertEquals(List.of(new PeerMessage.TimeoutNow(1, 3, 1)), solo.sender.sent(PeerMessage.TimeoutNow.class));
    }

    @Test
    void shouldAskAgainWhenTheTargetDoesNotStand()
    {
        final SoloRaft solo = caughtUp();
        solo.raft.transferLeadership(2);
        solo.cycle();
        solo.cycle();
        assertEquals(1, solo.sender.sent(PeerMessage.TimeoutNow.class).size());
        solo.pass(HEARTBEAT_NS);
        assertEquals(2, solo.sender.sent(PeerMessage.TimeoutNow.class).size());
    }

    @Test
    void shouldTakeCommandsAgainWhenTheTargetNeverStands()
    {
        final SoloRaft solo = caughtUp();
        solo.raft.transferLeadership(2);
        for (int i = 0; i < 2; i++)
        {
            solo.pass(TIMEOUT_MAX_NS / 2 - 1);
            solo.accept(2, 1, 2 + i, 1, 1);
            assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("x"));
        }
        solo.pass(2);
        assertEquals(Role.LEADER, solo.raft.role());
        assertTrue(solo.propose("x") > 0);
        solo.sender.clear();
        solo.pass(HEARTBEAT_NS);
        assertTrue(solo.sender.sent(PeerMessage.TimeoutNow.class).isEmpty());
        assertTrue(solo.raft.transferLeadership(3), "another one may be tried");
    }

    @Test
    void shouldNotTransferWhenThereIsNobodyToTransferToOrAnotherTransferIsInFlight()
    {
        final SoloRaft follower = new SoloRaft(3).start();
        assertFalse(follower.raft.transferLeadership(2));
        final SoloRaft solo = caughtUp();
        assertFalse(solo.raft.transferLeadership(1));
        assertFalse(solo.raft.transferLeadership(9));
        assertTrue(solo.raft.transferLeadership(2));
        assertFalse(solo.raft.transferLeadership(3));
        assertFalse(new SoloRaft(1).start().cycle().raft.transferLeadership(1));
    }

    @Test
    void shouldStandAtOnceWhenItsLeaderAsksForIt()
    {
        final SoloRaft solo = new SoloRaft(3).start();
        solo.append(2, 1, 1, 0, 0, 1);
        solo.sender.clear();
        solo.raft.step(timeoutNow(2, 1));

        assertEquals(Role.CANDIDATE, solo.raft.role());
        assertEquals(new PeerMessage.VoteRequest(1, 2, VoteKind.VOTE_FORCED, 2, 1, 1), solo.sender.sent().getFirst());
    }

    @Test
    void shouldNotStandWhenSomebodyElseAsksForItOrTheAskingIsLate()
    {
        final SoloRaft solo = new SoloRaft(3).stored(4, 0).start();
        solo.raft.step(timeoutNow(2, 4));
        solo.raft.step(heartbeat(2, 4, 1, 0));
        solo.raft.step(timeoutNow(3, 4));
        solo.raft.step(timeoutNow(2, 3));
        solo.raft.step(timeoutNow(2, 5));
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(4, solo.raft.term());
    }

    @Test
    void shouldNotResumeATransferWhenItIsElectedAgain()
    {
        final SoloRaft solo = caughtUp();
        solo.raft.transferLeadership(2);
        solo.raft.step(voteReply(3, VoteKind.VOTE, 5, 5, false));
        solo.lead().cycle();
        assertTrue(solo.propose("x") > 0);
    }

    /** Lets a leader of entry 1 live for an election timeout whose disk is full, as member 2's is. */
    private static SoloRaft fullFor(final boolean isThirdFull)
    {
        final SoloRaft solo = new SoloRaft(3).holding(1).start();
        solo.log.full(true);
        solo.lead();
        for (int id = 2; id <= 3; id++)
        {
            final Introduction introduction = solo.introductionOf(id, 1);
            introduction.isDiskFull = 2 == id || isThirdFull;
            solo.raft.onIntroduction(id, introduction);
        }
        for (int i = 1; i <= 8; i++)
        {
            solo.pass(SoloRaft.HEARTBEAT_NS);
            solo.accept(2, 0, i, 1, 1);
            solo.accept(3, 0, i, 1, 1);
        }
        return solo;
    }

    /** Its first entry cannot be stored, so it can neither take commands nor answer reads. */
    @Test
    void shouldHandLeadershipToAMemberWithRoomWhenItsDiskIsFull()
    {
        assertEquals(3, fullFor(false).sender.last(PeerMessage.TimeoutNow.class).to());
    }

    @Test
    void shouldStayWhenNobodyHasRoom()
    {
        final SoloRaft solo = fullFor(true);
        assertEquals(List.of(), solo.sender.sent(PeerMessage.TimeoutNow.class));
        assertEquals(Role.LEADER, solo.raft.role());
    }

    @Test
    void shouldNotChooseASilentVoterAsSuccessor()
    {
        final SoloRaft solo = caughtUp();
        solo.pass(2 * SoloRaft.HEARTBEAT_NS);
        solo.accept(3, 1, 2, 1, 1);

        assertTrue(solo.raft.transferLeadership());
        assertEquals(3, solo.cycle().sender.last(PeerMessage.TimeoutNow.class).to());
    }

    @Test
    void shouldPreferAMemberOnlyWhenItsDiskIsNoLongerSlow()
    {
        final SoloRaft solo = caughtUp();
        final Introduction said = solo.introductionOf(2, 1);
        said.priority = 1;
        for (int round = 1; round <= 40; round++)
        {
            said.isDiskSlow = round <= 30;
            said.epochNs = solo.epochNs;
            solo.raft.onIntroduction(2, said);
            solo.pass(SoloRaft.HEARTBEAT_NS).accept(2, 1, round, 1, 1);
            assertFalse(said.isDiskSlow && solo.raft.isTransferring());
        }
        assertFalse(solo.sender.sent(PeerMessage.TimeoutNow.class, 2).isEmpty());
    }

    /** A leader whose peers have all that it has; nothing is out. */
    private static SoloRaft caughtUp()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead().cycle();
        solo.accept(2, 1, 1);
        solo.accept(3, 1, 1);
        solo.cycle();
        solo.sender.clear();
        return solo;
    }
}
