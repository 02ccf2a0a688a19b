package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.HEARTBEAT_NS;
import static io.ukehi.internal.consensus.SoloRaft.MS;
import static io.ukehi.internal.consensus.SoloRaft.TIMEOUT_MAX_NS;
import static io.ukehi.internal.consensus.SoloRaft.TIMEOUT_MIN_NS;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.raft.Messages.voteReply;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Raft section 5.2 and 5.4.1; thesis 4.2.3 (loyalty), 9.6 (PreVote). */
class ElectionTest
{
    // ---- timers and candidates

    /** Section 5.2: "When servers start up, they begin as followers." */
    @Test
    void shouldBeAFollowerWhenStarted()
    {
        final SoloRaft solo = new SoloRaft(3).stored(7, 2).start().cycle();

        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(7, solo.raft.term());
        assertEquals(RaftListener.NO_LEADER, solo.raft.leaderId());
        assertTrue(solo.sender.sent().isEmpty());
    }

    /** Section 5.2: election timeouts are random, from a fixed interval; chosen once each time the timer is reset. */
    @Test
    void shouldTimeOutWithinTheIntervalWhenNobodyLeads()
    {
        final Set<Long> timeouts = new HashSet<>();
        for (int seed = 0; seed < 200; seed++)
        {
            final SoloRaft solo = new SoloRaft(3);
            solo.config.randomSeed = seed;
            solo.start().timeOut();
            assertTrue(solo.nowNs >= TIMEOUT_MIN_NS && solo.nowNs <= TIMEOUT_MAX_NS, "at " + solo.nowNs);
            timeouts.add(solo.nowNs);
        }
        assertTrue(timeouts.size() > 50, "spread over the interval");
    }

    /** Thesis 9.6: a node that asks whether it would be elected changes no term and gives no vote. */
    @Test
    void shouldAskForPreVotesAndStoreNothingWhenItsTimerRunsOut()
    {
        final SoloRaft solo = new SoloRaft(3).holding(1, 1, 4).stored(5, 3).start().timeOut();

        assertEquals(Role.PRE_CANDIDATE, solo.raft.role());
        assertEquals(5, solo.raft.term());
        assertTrue(solo.hardState.history().isEmpty());
        assertEquals(
            List.of(
                new PeerMessage.VoteRequest(1, 2, VoteKind.PRE_VOTE, 6, 3, 4),
                new PeerMessage.VoteRequest(1, 3, VoteKind.PRE_VOTE, 6, 3, 4)),
            solo.sender.sent());
    }

    /** Section 5.2: a candidate "increments its current term [...] votes for itself and issues RequestVote". */
    @Test
    void shouldStandInANewTermWithItsOwnVoteWhenAMajorityWouldElectIt()
    {
        final SoloRaft solo = new SoloRaft(3).holding(1, 1).start().timeOut();
        solo.sender.clear();

        solo.raft.step(voteReply(3, VoteKind.PRE_VOTE, 1, 2, true));

        assertEquals(Role.CANDIDATE, solo.raft.role());
        assertEquals(2, solo.raft.term());
        assertEquals(List.of(new InMemoryHardState.Stored(2, 1)), solo.hardState.history(), "one record");
        assertEquals(
            List.of(
                new PeerMessage.VoteRequest(1, 2, VoteKind.VOTE, 2, 2, 1),
                new PeerMessage.VoteRequest(1, 3, VoteKind.VOTE, 2, 2, 1)),
            solo.sender.sent());
    }

    /** Section 5.2: "A candidate wins an election if it receives votes from a majority", itself included. */
    @ParameterizedTest
    @CsvSource({"2, 1", "3, 1", "4, 2", "5, 2", "6, 3", "7, 3"})
    void shouldLeadWhenExactlyAMajorityVotes(final int size, final int votesNeeded)
    {
        final SoloRaft solo = new SoloRaft(size).start().stand();
        for (int i = 0; i < votesNeeded; i++)
        {
            assertEquals(Role.CANDIDATE, solo.raft.role());
            solo.raft.step(voteReply(2 + i, VoteKind.VOTE, 1, 1, true));
        }
        assertEquals(Role.LEADER, solo.raft.role());
        assertEquals(1, solo.raft.leaderId());
    }

    @Test
    void shouldLeadAtOnceWhenItIsAlone()
    {
        final SoloRaft solo = new SoloRaft(1).start().cycle();

        assertEquals(Role.LEADER, solo.raft.role());
        assertEquals(1, solo.raft.term());
        assertEquals(List.of(new InMemoryHardState.Stored(1, 1)), solo.hardState.history());
    }

    @ParameterizedTest
    @EnumSource(value = VoteKind.class, names = {"PRE_VOTE", "VOTE"})
    void shouldCountOnceWhenAnAnswerIsRepeated(final VoteKind kind)
    {
        final SoloRaft solo = new SoloRaft(5).start();
        final Role before = VoteKind.VOTE == kind ? solo.stand().raft.role() : solo.timeOut().raft.role();
        final long term = solo.raft.term();
        final long requested = VoteKind.VOTE == kind ? term : term + 1;
        for (int i = 0; i < 5; i++)
        {
            solo.raft.step(voteReply(2, kind, term, requested, true));
        }
        assertEquals(before, solo.raft.role());
        solo.raft.step(voteReply(3, kind, term, requested, true));
        assertTrue(before != solo.raft.role());
    }

    @Test
    void shouldNotCountWhenAnAnswerIsARefusalOrOfAnotherElectionOrOfNoMember()
    {
        final SoloRaft solo = new SoloRaft(3).stored(4, 0).start().stand();
        assertEquals(5, solo.raft.term());

        solo.raft.step(voteReply(2, VoteKind.VOTE, 5, 5, false));
        solo.raft.step(voteReply(2, VoteKind.VOTE, 4, 4, true));
        solo.raft.step(voteReply(2, VoteKind.PRE_VOTE, 4, 5, true));
        solo.raft.step(voteReply(2, VoteKind.PRE_VOTE, 5, 6, true));
        solo.raft.step(voteReply(9, VoteKind.VOTE, 5, 5, true));
        assertEquals(Role.CANDIDATE, solo.raft.role());

        solo.raft.step(voteReply(2, VoteKind.VOTE, 5, 5, true));
        assertEquals(Role.LEADER, solo.raft.role());
    }

    @Test
    void shouldNotStandWhenAPreVoteIsOfAnEarlierTerm()
    {
        final SoloRaft solo = new SoloRaft(3).stored(4, 0).start().timeOut();

        solo.raft.step(voteReply(2, VoteKind.PRE_VOTE, 3, 4, true));
        solo.raft.step(voteReply(2, VoteKind.VOTE, 4, 4, true));

        assertEquals(Role.PRE_CANDIDATE, solo.raft.role());
    }

    /** Section 5.1: requests are sent again when no answer comes; here to those who have not said yes. */
    @Test
    void shouldAskAgainWhenAnAnswerIsMissing()
    {
        final SoloRaft solo = new SoloRaft(5).start().stand();
        solo.raft.step(voteReply(3, VoteKind.VOTE, 1, 1, true));
        solo.raft.step(voteReply(4, VoteKind.VOTE, 1, 1, false));
        solo.sender.clear();

        solo.pass(HEARTBEAT_NS);

        assertEquals(
            List.of(2, 4, 5),
            solo.sender.sent(PeerMessage.VoteRequest.class).stream().map(PeerMessage.VoteRequest::to).toList());
    }

    /** Section 5.2: with votes split, "each candidate will time out and start a new election". */
    @Test
    void shouldStandInAnotherTermWhenTheVoteIsSplit()
    {
        final SoloRaft solo = new SoloRaft(3).start().stand();
        solo.raft.step(voteReply(2, VoteKind.VOTE, 1, 1, false));
        solo.raft.step(voteReply(3, VoteKind.VOTE, 1, 1, false));

        solo.stand();

        assertEquals(Role.CANDIDATE, solo.raft.role());
        assertEquals(2, solo.raft.term());
        assertEquals(2, solo.raft.electionCount());
    }

    /** Section 5.2: a candidate that hears of a leader whose term is at least its own follows. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldFollowWhenALeaderOfItsTermOrALaterOneSpeaks(final long term)
    {
        final SoloRaft solo = new SoloRaft(3).start().stand();

        solo.raft.step(heartbeat(2, term, 1, 0));

        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(term, solo.raft.term());
        assertEquals(2, solo.raft.leaderId());
    }

    @Test
    void shouldFollowWhenItAsksForPreVotesAndTheLeaderOfItsTermSpeaks()
    {
        final SoloRaft solo = new SoloRaft(3).stored(4, 0).start().timeOut();

        solo.raft.step(heartbeat(3, 4, 1, 0));

        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(3, solo.raft.leaderId());
        assertTrue(solo.hardState.history().isEmpty());
    }

    /** Section 5.1: a higher term in a refusal is obeyed. Otherwise a node with that term could never return. */
    @ParameterizedTest
    @EnumSource(value = VoteKind.class, names = {"PRE_VOTE", "VOTE"})
    void shouldTakeAHigherTermWhenARefusalNamesIt(final VoteKind kind)
    {
        final SoloRaft solo = new SoloRaft(3).stored(4, 0).start().timeOut();

        solo.raft.step(voteReply(2, kind, 9, 5, false));

        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(9, solo.raft.term());
        assertEquals(List.of(new InMemoryHardState.Stored(9, HardStateStore.NO_VOTE)), solo.hardState.history());
    }

    /** {@link System#nanoTime()} may be negative and overflows. */
    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -100 * MS, Long.MAX_VALUE - 100 * MS})
    void shouldTimeOutAndLeadWhenTheClockOverflows(final long beginNs)
    {
        final SoloRaft solo = new SoloRaft(3);
        solo.nowNs = beginNs;
        solo.start().timeOut();
        assertTrue(solo.nowNs - beginNs >= TIMEOUT_MIN_NS && solo.nowNs - beginNs <= TIMEOUT_MAX_NS);

        solo.lead();
        solo.pass(TIMEOUT_MAX_NS);
        assertEquals(Role.LEADER, solo.raft.role());
        solo.pass(MS);
        assertEquals(Role.FOLLOWER, solo.raft.role());
    }

    // ---- loyalty

    /** Thesis 4.2.3: a request "within the minimum election timeout of hearing from a current leader" is dropped. */
    @Test
    void shouldBeDeafToCandidatesWhenItHearsALeader()
    {
        final SoloRaft solo = new SoloRaft(3).stored(2, 0).start();
        solo.raft.step(heartbeat(2, 2, 1, 0));
        solo.pass(TIMEOUT_MIN_NS - 1);
        solo.sender.clear();

        solo.raft.step(voteRequest(3, VoteKind.VOTE, 8, 9, 9));
        assertTrue(solo.sender.sent().isEmpty());
        assertEquals(2, solo.raft.term());
        assertFalse(solo.grants(3, VoteKind.PRE_VOTE, 3, 9, 9));

        solo.nowNs++;
        solo.raft.onCycle(solo.nowNs, 0);
        assertTrue(solo.grants(3, VoteKind.PRE_VOTE, 3, 9, 9));
        assertTrue(solo.grants(3, VoteKind.VOTE, 8, 9, 9));
    }

    // ---- standing still: all members apply the same commands, and some take long

    /** Who stood still has heard nobody: the leader's silence meanwhile is no reason to stand, nor to elect another. */
    @Test
    void shouldGiveTheLeaderTimeToSpeakWhenItStoodStill()
    {
        final SoloRaft solo = new SoloRaft(3).stored(2, 0).start();
        solo.raft.step(heartbeat(2, 2, 1, 0));

        final long restNs = TIMEOUT_MAX_NS;
        solo.standStill(4 * restNs);
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertFalse(solo.grants(3, VoteKind.PRE_VOTE, 3, 9, 9));
        // The same command may have taken a quarter longer on the leader.
        solo.pass(restNs);
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertFalse(solo.grants(3, VoteKind.PRE_VOTE, 3, 9, 9));

        solo.pass(TIMEOUT_MAX_NS - TIMEOUT_MIN_NS + HEARTBEAT_NS);
        assertEquals(Role.PRE_CANDIDATE, solo.raft.role());
        assertTrue(solo.grants(3, VoteKind.PRE_VOTE, 3, 9, 9));
    }

    /** A small container may never have a cycle in time. */
    @Test
    void shouldStandWhenItIsLateInEveryCycleAndHearsNobody()
    {
        final SoloRaft solo = new SoloRaft(3).stored(2, 0).start();
        solo.raft.step(heartbeat(2, 2, 1, 0));
        int cycles = 0;
        while (Role.FOLLOWER == solo.raft.role())
        {
            solo.standStill(10 * TIMEOUT_MAX_NS);
            cycles++;
        }
        assertTrue(cycles <= TIMEOUT_MAX_NS / HEARTBEAT_NS, "after " + cycles + " cycles");
    }

    /** An election must not wait because a survivor was held up for a moment. */
    @Test
    void shouldStandAsSoonAsEverWhenItIsOnlyHeldUpForAMoment()
    {
        final SoloRaft steady = new SoloRaft(3).start().timeOut();
        final SoloRaft heldUp = new SoloRaft(3).start();
        while (Role.FOLLOWER == heldUp.raft.role())
        {
            heldUp.standStill(HEARTBEAT_NS / 2);
        }
        assertTrue(heldUp.nowNs - steady.nowNs < HEARTBEAT_NS / 2, heldUp.nowNs + " ns");
    }

    /** A leader that stood still speaks first, and asks only then whether it hears a majority. */
    @Test
    void shouldGoOnLeadingAndSpeakAtOnceWhenItStoodStill()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();

        solo.standStill(20 * TIMEOUT_MAX_NS);

        assertEquals(Role.LEADER, solo.raft.role());
        assertInstanceOf(PeerMessage.Heartbeat.class, solo.sender.sent().getFirst());
        assertFalse(solo.grants(3, VoteKind.PRE_VOTE, 8, 9, 9), "a majority was heard before");
        solo.pass(20 * HEARTBEAT_NS + TIMEOUT_MAX_NS);
        assertEquals(Role.FOLLOWER, solo.raft.role(), "nobody has answered since");
    }

    /** Thesis 4.2.3 and 3.10: a leader that hands over lets its successor be elected. */
    @Test
    void shouldVoteWhenTheLeaderItselfAskedForTheElection()
    {
        final SoloRaft solo = new SoloRaft(3).stored(2, 0).start();
        solo.raft.step(heartbeat(2, 2, 1, 0));

        assertTrue(solo.grants(3, VoteKind.VOTE_FORCED, 3, 9, 9));
        assertEquals(3, solo.raft.term());
    }

    /** Thesis 4.2.3: a leader that hears its majority is deposed by nobody who merely was away. */
    @Test
    void shouldGoOnLeadingWhenACandidateComesBackAndAMajorityIsHeard()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();
        solo.pass(TIMEOUT_MIN_NS);
        solo.accept(2, 0, 1, 1, 0);

        solo.raft.step(voteRequest(3, VoteKind.VOTE, 8, 9, 9));
        assertEquals(Role.LEADER, solo.raft.role());
        assertFalse(solo.grants(3, VoteKind.PRE_VOTE, 8, 9, 9));

        solo.pass(TIMEOUT_MIN_NS + 1);
        assertTrue(solo.grants(3, VoteKind.VOTE, 8, 9, 9), "it has not heard a majority any more");
        assertEquals(Role.FOLLOWER, solo.raft.role());
    }

    /** Section 5.1: a later term ends a leadership, even if the candidate that brings it gets no vote. */
    @Test
    void shouldMakeWayWhenItRefusesACandidateOfALaterTerm()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();

        assertFalse(solo.grants(2, VoteKind.VOTE_FORCED, 5, 0, 0), "its log is older");

        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(5, solo.raft.term());
        assertEquals(HardStateStore.NO_VOTE, solo.hardState.votedFor());
    }

    @Test
    void shouldHaveNoRecentLeaderWhenItOnlyKnowsThatATermHasBegun()
    {
        final SoloRaft solo = new SoloRaft(3).stored(2, 0).start();
        solo.raft.step(heartbeat(2, 2, 1, 0));
        solo.raft.step(voteReply(3, VoteKind.PRE_VOTE, 5, 3, false));

        assertTrue(solo.grants(3, VoteKind.PRE_VOTE, 6, 9, 9));
    }
}
