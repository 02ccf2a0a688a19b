package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.MS;
import static io.ukehi.internal.raft.Messages.voteReply;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.HardStateStore;
import io.ukehi.internal.raft.InMemoryHardState;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Raft section 5.2 and 5.4.1: to whom a node gives its vote. */
class VotingTest
{
    /** Section 5.2: one vote in a term, for the first candidate. A repeated request gets the same vote. */
    @Test
    void shouldGiveOneVoteATermAndTheSameOneAgain()
    {
        final SoloRaft solo = new SoloRaft(3).start();

        assertTrue(solo.grants(2, VoteKind.VOTE, 1, 0, 0));
        assertFalse(solo.grants(3, VoteKind.VOTE, 1, 0, 0), "another candidate");
        assertTrue(solo.grants(2, VoteKind.VOTE, 1, 0, 0), "its answer may have been lost");
        assertEquals(List.of(new InMemoryHardState.Stored(1, 2)), solo.hardState.history(), "one record");
    }

    @Test
    void shouldRememberItsVoteWhenItIsStartedAgain()
    {
        final SoloRaft solo = new SoloRaft(3).stored(3, 2).start();

        assertFalse(solo.grants(3, VoteKind.VOTE, 3, 9, 9));
        assertFalse(solo.grants(3, VoteKind.VOTE_FORCED, 3, 9, 9));
        assertTrue(solo.grants(2, VoteKind.VOTE, 3, 0, 0));
    }

    /** A candidate whose answer was lost asks again, even if the voter has begun an election meanwhile. */
    @Test
    void shouldGiveItsVoteAgainWhenItHasBegunToAskForPreVotes()
    {
        final SoloRaft solo = new SoloRaft(3).start();
        assertTrue(solo.grants(2, VoteKind.VOTE, 1, 0, 0));
        solo.timeOut();

        assertTrue(solo.grants(2, VoteKind.VOTE, 1, 0, 0));
        assertEquals(Role.FOLLOWER, solo.raft.role());
    }

    /** Thesis 9.6: a request for pre-votes binds neither its sender nor the voters. */
    @Test
    void shouldGiveAVoteItStillHasWhenItAsksForPreVotes()
    {
        final SoloRaft solo = new SoloRaft(3).stored(4, HardStateStore.NO_VOTE).start().timeOut();

        assertTrue(solo.grants(2, VoteKind.VOTE, 4, 0, 0));
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertEquals(List.of(new InMemoryHardState.Stored(4, 2)), solo.hardState.history());
    }

    @Test
    void shouldGiveNoOtherVoteWhenItStandsItself()
    {
        final SoloRaft solo = new SoloRaft(3).start().stand();
        assertFalse(solo.grants(2, VoteKind.VOTE, 1, 9, 0));
        solo.raft.step(voteReply(3, VoteKind.VOTE, 1, 1, true));
        assertFalse(solo.grants(2, VoteKind.VOTE, 1, 9, 0));
        assertEquals(Role.LEADER, solo.raft.role());
    }

    /** Section 5.4.1: the later last term wins; with equal terms the longer log. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, false", "2, 1, false", "3, 1, false", "9, 1, false",
        "1, 2, false", "2, 2, true", "3, 2, true",
        "1, 3, true", "2, 3, true"})
    void shouldVoteByTheLogWhenAsked(final long lastIndex, final long lastTerm, final boolean isGranted)
    {
        for (final VoteKind kind : VoteKind.values())
        {
            final SoloRaft solo = new SoloRaft(3).holding(1, 2).stored(3, 0).start();
            assertEquals(isGranted, solo.grants(2, kind, 4, lastIndex, lastTerm), kind.name());
            assertEquals(VoteKind.PRE_VOTE == kind ? 3 : 4, solo.raft.term(), "a refused candidate's term counts");
        }
    }

    /** Section 5.1: a request of an earlier term is refused, and told the current one. */
    @Test
    void shouldRefuseAndNameItsTermWhenTheRequestIsOfAnEarlierOne()
    {
        final SoloRaft solo = new SoloRaft(3).stored(5, 0).start();
        for (final VoteKind kind : VoteKind.values())
        {
            assertFalse(solo.grants(2, kind, VoteKind.PRE_VOTE == kind ? 5 : 4, 9, 9));
            assertEquals(5, solo.sender.last(PeerMessage.VoteReply.class).term());
        }
        assertTrue(solo.hardState.history().isEmpty());
    }

    /** No answer before the vote is durable, and none at all if it cannot be stored. */
    @ParameterizedTest
    @EnumSource(value = InMemoryHardState.Fault.class, names = {"LOST", "WRITTEN"})
    void shouldSayNothingWhenItsVoteCannotBeStored(final InMemoryHardState.Fault fault)
    {
        final SoloRaft solo = new SoloRaft(3).start();
        solo.hardState.fault(fault);

        assertThrows(
            InMemoryHardState.FailedException.class, () -> solo.raft.step(voteRequest(2, VoteKind.VOTE, 1, 0, 0)));
        assertTrue(solo.sender.sent().isEmpty());
    }

    @Test
    void shouldAskNobodyWhenItsOwnVoteCannotBeStored()
    {
        final SoloRaft solo = new SoloRaft(3).start().timeOut();
        solo.sender.clear();
        solo.hardState.fault(InMemoryHardState.Fault.LOST);

        assertThrows(
            InMemoryHardState.FailedException.class,
            () -> solo.raft.step(voteReply(2, VoteKind.PRE_VOTE, 0, 1, true)));
        assertTrue(solo.sender.sent().isEmpty());
    }

    /** Votes depend on term and log only, because a voter's own configuration may be old. */
    @Test
    void shouldVoteWhenItDoesNotKnowTheCandidate()
    {
        assertTrue(new SoloRaft(3).start().grants(17, VoteKind.VOTE, 1, 0, 0));
        assertTrue(new SoloRaft(3).start().grants(17, VoteKind.PRE_VOTE, 1, 0, 0));
    }

    /** Section 5.2: a vote given is a reason to wait; a vote refused is none. */
    @Test
    void shouldResetItsTimerWhenItVotesAndOnlyThen()
    {
        final SoloRaft solo = new SoloRaft(3).holding(1, 1).start();
        for (int i = 1; i <= 10; i++)
        {
            solo.pass(100 * MS);
            assertEquals(Role.FOLLOWER, solo.raft.role());
            solo.raft.step(voteRequest(2, VoteKind.VOTE, 1 + i, 2, 1));
        }
        final SoloRaft refusing = new SoloRaft(3).holding(1, 1).start();
        for (int i = 1; i <= 30; i++)
        {
            refusing.pass(10 * MS);
            refusing.raft.step(voteRequest(2, VoteKind.VOTE, 1 + i, 1, 1));
        }
        assertTrue(refusing.roles.contains(Role.PRE_CANDIDATE));
    }
}
