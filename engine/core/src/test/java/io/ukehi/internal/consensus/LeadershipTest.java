package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.HEARTBEAT_NS;
import static io.ukehi.internal.consensus.SoloRaft.MS;
import static io.ukehi.internal.consensus.SoloRaft.TIMEOUT_MAX_NS;
import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.voteReply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.fencing.FencingToken;
import io.ukehi.fencing.FencingTokenState;
import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Raft section 5.3, 5.4.2 and 8; thesis 6.2 (a leader without a quorum). */
class LeadershipTest
{
    // ---- beginning

    /** Section 8: "each leader commit a blank no-op entry into the log at the start of its term". */
    @Test
    void shouldAppendAnEntryOfItsTermBeforeAnyCommandWhenElected()
    {
        final SoloRaft solo = new SoloRaft(3).holding(1, 1).stored(4, 0).start().lead();

        assertEquals(3, solo.log.lastIndex());
        assertEquals(EntryType.NO_OP, solo.log.typeAt(3));
        assertEquals(5, solo.log.termAt(3));
        assertEquals(4, solo.propose("a"));
        assertEquals(EntryType.COMMAND, solo.log.typeAt(4));
        assertEquals("a", solo.log.payloadAt(4));
    }

    /** Section 5.2: heartbeats go out "upon election" and "to prevent election timeouts". */
    @Test
    void shouldSendHeartbeatsAtOnceAndThenEachInterval()
    {
        final SoloRaft solo = new SoloRaft(3).start().stand();
        solo.sender.clear();
        solo.raft.step(voteReply(3, VoteKind.VOTE, 1, 1, true));
        assertEquals(
            List.of(new PeerMessage.Heartbeat(1, 2, 1, 1, 0), new PeerMessage.Heartbeat(1, 3, 1, 1, 0)),
            solo.sender.sent());

        solo.pass(HEARTBEAT_NS - 1);
        assertEquals(2, solo.sender.sent(PeerMessage.Heartbeat.class).size());
        solo.pass(1);
        assertEquals(new PeerMessage.Heartbeat(1, 3, 1, 2, 0), solo.sender.last(PeerMessage.Heartbeat.class));
        assertEquals(4, solo.sender.sent(PeerMessage.Heartbeat.class).size());
    }

    /** Two members have the whole log and answer the last round of heartbeats. */
    private static void answerAll(final SoloRaft solo)
    {
        for (int id = 2; id <= 3; id++)
        {
            solo.accept(id, 1, solo.raft.leadership.replicators.heartbeatRound, 1, solo.log.lastIndex());
        }
        solo.cycle();
    }

    /** Time from the next round of heartbeats to the one after it. */
    private static long nextIntervalNs(final SoloRaft solo)
    {
        solo.pass(solo.raft.timerDueNs() - solo.nowNs);
        return solo.raft.timerDueNs() - solo.nowNs;
    }

    /** Each heartbeat wakes a member that sleeps. */
    @Test
    void shouldSendFewerHeartbeatsWhileAllMembersAnswerAndHaveAll()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead().cycle();
        answerAll(solo);
        assertEquals(HEARTBEAT_NS * 3 / 2, nextIntervalNs(solo));
        assertEquals(HEARTBEAT_NS, nextIntervalNs(solo), "the last round has no answer");
        answerAll(solo);
        assertEquals(HEARTBEAT_NS * 3 / 2, nextIntervalNs(solo));
        answerAll(solo);
        solo.propose("a");
        assertEquals(HEARTBEAT_NS, nextIntervalNs(solo), "an entry is not committed");
    }

    @Test
    void shouldSendAllHeartbeatsWhenTimeoutsAreShortOrALeaseNeedsThem()
    {
        final SoloRaft quick = new SoloRaft(3);
        quick.config.electionTimeoutMinNs = 2 * HEARTBEAT_NS;
        quick.config.electionTimeoutMaxNs = TIMEOUT_MAX_NS;
        final SoloRaft leased = new SoloRaft(3);
        leased.config.isReadLease = true;
        for (final SoloRaft solo : List.of(quick, leased))
        {
            solo.start().lead().cycle();
            answerAll(solo);
            assertEquals(HEARTBEAT_NS, nextIntervalNs(solo));
        }
    }

    private static List<Long> commitsTold(final SoloRaft solo)
    {
        return solo.sender.sent(PeerMessage.Heartbeat.class).stream().map(PeerMessage.Heartbeat::commitIndex).toList();
    }

    private static void commit(final SoloRaft solo, final String command)
    {
        final long index = solo.propose(command);
        solo.cycle();
        solo.accept(2, 0, index);
        solo.cycle();
        assertEquals(index, solo.raft.commitIndex());
    }

    /** Otherwise a follower's state would be a heartbeat interval old after a single command. */
    @Test
    void shouldSoonTellOfACommitWhenNoEntryFollows()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();
        solo.cycle();
        solo.accept(2, 0, 1);
        solo.cycle();
        solo.pass(HEARTBEAT_NS);
        solo.sender.clear();
        commit(solo, "a");
        solo.pass(HEARTBEAT_NS / 32);
        commit(solo, "b");
        solo.pass(HEARTBEAT_NS / 32);
        assertEquals(List.of(), commitsTold(solo), "the next entry has told it");
        assertEquals(solo.nowNs + HEARTBEAT_NS / 32, solo.raft.timerDueNs());
        solo.pass(HEARTBEAT_NS / 32);
        assertEquals(List.of(3L, 3L), commitsTold(solo));
        solo.pass(HEARTBEAT_NS / 4);
        assertEquals(2, commitsTold(solo).size());
    }

    @Test
    void shouldHoldCommandsBackUntilItsFirstEntryIsInTheLog()
    {
        final SoloRaft solo = new SoloRaft(3).start();
        solo.log.room(0);
        solo.lead();
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("a"));
        solo.log.ampleRoom();
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("a"));

        solo.cycle();
        assertEquals(2, solo.propose("a"));
        assertEquals(EntryType.NO_OP, solo.log.typeAt(1));
    }

    @Test
    void shouldTakeNoCommandWhenItDoesNotLead()
    {
        final SoloRaft solo = new SoloRaft(3).start();
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("a"));
        solo.timeOut();
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("a"));
        solo.stand();
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("a"));
        assertEquals(0, solo.log.lastIndex());
    }

    /** The term is checked when the entry is appended. */
    @Test
    void shouldTakeNoCommandWhenALaterTermHasBegun()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();
        solo.raft.step(ack(2, AckKind.STALE_TERM, 2, 0, 0, 1, 0, 0, 0, 0));
        assertEquals(2, solo.raft.term());
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("a"));
        assertEquals(List.of(1L), solo.terms());
    }

    // ---- commit

    /** Section 5.3: an entry is committed once a majority has it; how many that is, its own disk included. */
    @ParameterizedTest
    @CsvSource({"2, 1", "3, 1", "4, 2", "5, 2", "6, 3", "7, 3"})
    void shouldCommitWhenExactlyAMajorityHasTheEntry(final int size, final int acksNeeded)
    {
        final SoloRaft solo = new SoloRaft(size).start().lead().cycle();
        for (int i = 0; i < acksNeeded; i++)
        {
            assertEquals(0, solo.cycle().raft.commitIndex());
            solo.accept(size - i, 1, 1);
        }
        assertEquals(1, solo.cycle().raft.commitIndex());
    }

    /** The leader's own entry counts only when it is on its own disk. */
    @Test
    void shouldNotCountItselfBeforeItsEntryIsDurable()
    {
        final SoloRaft solo = new SoloRaft(3).start();
        solo.log.holdFlushes(true);
        solo.lead().cycle();
        solo.accept(2, 1, 1);
        assertEquals(0, solo.cycle().raft.commitIndex());
        solo.log.completeFlush();
        assertEquals(1, solo.cycle().raft.commitIndex());
    }

    @Test
    void shouldCommitByOthersWhenItsOwnDiskIsSlow()
    {
        final SoloRaft solo = new SoloRaft(3).start();
        solo.log.holdFlushes(true);
        solo.lead().cycle();
        solo.accept(2, 1, 1);
        solo.accept(3, 1, 1);
        assertEquals(1, solo.cycle().raft.commitIndex());
    }

    @Test
    void shouldCommitOnlyWhatIsDurableWhenItIsAlone()
    {
        final SoloRaft solo = new SoloRaft(1).start();
        solo.log.holdFlushes(true);
        solo.cycle();
        assertEquals(Role.LEADER, solo.raft.role());
        solo.propose("a");
        assertEquals(0, solo.cycle().raft.commitIndex());
        solo.log.completeOldestFlush();
        assertEquals(1, solo.cycle().raft.commitIndex());
        solo.log.completeOldestFlush();
        assertEquals(2, solo.cycle().raft.commitIndex());
    }

    /** Section 5.4.2 and figure 8: entries of earlier terms are not committed by counting. */
    @Test
    void shouldNotCommitByCountingWhenTheEntryIsOfAnEarlierTerm()
    {
        final SoloRaft solo = new SoloRaft(5).holding(1, 2).stored(3, 0).start().lead().cycle();
        for (int peer = 2; peer <= 5; peer++)
        {
            solo.accept(peer, 0, 2);
        }
        assertEquals(0, solo.cycle().raft.commitIndex());

        solo.accept(2, 1, 3);
        assertEquals(0, solo.cycle().raft.commitIndex());
        solo.accept(3, 1, 3);
        assertEquals(3, solo.cycle().raft.commitIndex(), "and with it all before");
    }

    @Test
    void shouldTellFollowersHowFarIsCommitted()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead().cycle();
        solo.accept(2, 1, 1);
        solo.cycle();
        solo.propose("a");
        solo.sender.clear();
        solo.pass(HEARTBEAT_NS);
        assertEquals(1, solo.sender.last(PeerMessage.Append.class).commitIndex());
        assertEquals(1, solo.sender.last(PeerMessage.Heartbeat.class).commitIndex());
    }

    /** Among what is committed by that may be a command that keeps all who apply it busy for long. */
    @Test
    void shouldTellFollowersOfItsFirstCommitAtOnce()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead().cycle();
        solo.sender.clear();
        solo.accept(2, 1, 1);
        solo.cycle();
        assertEquals(1, solo.sender.last(PeerMessage.Heartbeat.class).commitIndex());
    }

    /** A command that takes long is seldom the only one: the next one is not to cost this leader its office. */
    @Test
    void shouldTellFollowersOfEachCommitAtOnceWhenACommandTookLongBefore()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead().cycle();
        solo.accept(2, 1, 1);
        solo.cycle();
        assertEquals(0, heartbeatsAtCommit(solo));

        solo.standStill(20 * TIMEOUT_MAX_NS);
        assertEquals(0, heartbeatsAtCommit(solo));
        solo.raft.listening().onCommand();
        solo.standStill(20 * TIMEOUT_MAX_NS);
        assertEquals(2, heartbeatsAtCommit(solo));
        assertEquals(solo.raft.commitIndex(), solo.sender.last(PeerMessage.Heartbeat.class).commitIndex());
    }

    /** Heartbeats sent in the cycle in which a command is committed. */
    private static int heartbeatsAtCommit(final SoloRaft solo)
    {
        final long index = solo.propose("a");
        solo.cycle();
        solo.sender.clear();
        solo.accept(2, 1, index);
        solo.cycle();
        assertEquals(index, solo.raft.commitIndex());
        return solo.sender.sent(PeerMessage.Heartbeat.class).size();
    }

    // ---- without a quorum

    /** Thesis 6.2: a leader that hears no majority for an election timeout steps down. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7})
    void shouldStepDownWithinATimeoutWhenItHearsNoMajority(final int size)
    {
        final SoloRaft solo = new SoloRaft(size).start().lead();
        for (int i = 0; i < 20; i++)
        {
            solo.pass(100 * MS);
            for (int peer = 2; peer <= Quorum.size(size); peer++)
            {
                solo.accept(peer, 0, i, 1, 0);
            }
        }
        assertEquals(Role.LEADER, solo.raft.role());

        for (int i = 0; i < 20; i++)
        {
            for (int peer = 3; peer <= Quorum.size(size); peer++)
            {
                solo.accept(peer, 0, 20 + i, 1, 0);
            }
            assertEquals(i * 50 * MS <= TIMEOUT_MAX_NS ? Role.LEADER : Role.FOLLOWER,
                Role.LEADER == solo.raft.role() ? Role.LEADER : Role.FOLLOWER, "after " + i * 50 + " ms");
            solo.pass(50 * MS);
        }
        assertEquals(RaftListener.NO_LEADER, solo.raft.leaderId());
        assertEquals(1, solo.raft.term(), "no term moves by it");
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("x"));
    }

    @Test
    void shouldLeadForEverWhenItIsAlone()
    {
        final SoloRaft solo = new SoloRaft(1).start().cycle();
        solo.pass(100 * TIMEOUT_MAX_NS);
        solo.pass(100 * TIMEOUT_MAX_NS);
        assertEquals(Role.LEADER, solo.raft.role());
        assertEquals(1, solo.raft.term());
    }

    @Test
    void shouldFollowWhenItStepsDown()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();
        assertTrue(solo.raft.stepDown());
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertFalse(solo.raft.stepDown());
        assertEquals(0, solo.raft.matchIndex(2));
    }

    // ---- tokens and time

    /** Every entry has a token of the leader's term, greater than all before. */
    @Test
    void shouldGiveEachEntryTheNextToken()
    {
        final SoloRaft solo = new SoloRaft(3).holding(1, 1).stored(4, 0).start().lead();
        solo.propose("a");
        assertEquals(FencingToken.of(5, 1), solo.log.tokenAt(3));
        assertEquals(FencingToken.of(5, 2), solo.log.tokenAt(4));
    }

    /** What was not appended costs no token: a caller that tries again and again must not use a term up. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldUseNoTokenUpWhenTheLogHasNoRoom(final boolean isFull)
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();
        solo.log.full(isFull);
        solo.log.room(0);
        for (int i = 0; i < 100; i++)
        {
            assertEquals(isFull ? Refusal.STORAGE_FULL.code : Refusal.BACK_PRESSURED.code, solo.propose("a"));
        }
        solo.log.full(false);
        solo.log.ampleRoom();
        assertEquals(2, solo.propose("a"));
        assertEquals(FencingToken.of(1, 2), solo.log.tokenAt(2));
    }

    @Test
    void shouldUseNoTokenUpWhenThereIsNoRoomForItsFirstEntry()
    {
        final SoloRaft solo = new SoloRaft(3);
        solo.tokens = new FencingTokenState(3);
        solo.log.full(true);
        solo.start().lead();
        for (int i = 0; i < 100; i++)
        {
            solo.cycle();
        }
        assertEquals(Role.LEADER, solo.raft.role());
        assertEquals(1, solo.raft.term());
    }

    @Test
    void shouldStampElapsedTimeWhenTheWallClockIsSet()
    {
        final SoloRaft solo = new SoloRaft(3).start().lead();
        final long beginNs = solo.log.lastClusterTimeNs();
        solo.epochNs += 3_600_000 * SoloRaft.MS;
        solo.pass(SoloRaft.MS);
        solo.propose("a");
        assertEquals(beginNs + SoloRaft.MS + SoloRaft.MS / 1_000, solo.log.lastClusterTimeNs());
        solo.epochNs = -7;
        solo.cycle();
        solo.propose("b");
        assertEquals(beginNs + SoloRaft.MS + SoloRaft.MS / 1_000, solo.log.lastClusterTimeNs());
    }

    /** A term without tokens is left for the next one; what was appended stays and is committed in it. */
    @Test
    void shouldMoveToANewTermWhenItsTokensHaveRunOut()
    {
        final SoloRaft solo = new SoloRaft(3);
        solo.tokens = new FencingTokenState(3);
        solo.start().lead();
        assertEquals(2, solo.propose("a"));
        assertEquals(3, solo.propose("b"));
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("c"));

        solo.cycle();
        assertEquals(Role.CANDIDATE, solo.raft.role());
        assertEquals(2, solo.raft.term());
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("c"), "it waits, and is not turned away");
        assertEquals(VoteKind.VOTE_FORCED, solo.sender.last(PeerMessage.VoteRequest.class).kind());

        solo.raft.step(voteReply(2, VoteKind.VOTE_FORCED, 2, 2, true));
        assertEquals(Role.LEADER, solo.raft.role());
        assertEquals(5, solo.propose("c"));
        assertEquals(List.of(1L, 1L, 1L, 2L, 2L), solo.terms());
        assertEquals(FencingToken.of(2, 2), solo.log.tokenAt(5));
    }

    @Test
    void shouldTurnCommandsAwayWhenItIsNotElectedForTheNewTerm()
    {
        final SoloRaft solo = new SoloRaft(3);
        solo.tokens = new FencingTokenState(2);
        solo.start().lead();
        solo.propose("a");
        solo.cycle();
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("b"));
        solo.pass(TIMEOUT_MAX_NS);
        assertEquals(Role.PRE_CANDIDATE, solo.raft.role());
        assertEquals(Refusal.NOT_LEADER.code, solo.propose("b"));
    }

    /** A token has 32 bits for the term: the last one is the end of a cluster, not a way back to the first. */
    @Test
    void shouldStopWhenAllTermsAreUsedUp()
    {
        final SoloRaft solo = new SoloRaft(1).stored(RaftConfig.MAX_TERM, 0).start();
        assertTrue(assertThrows(IllegalStateException.class, solo::cycle).getMessage()
            .startsWith("the cluster has used up its terms"));
        assertEquals(RaftConfig.MAX_TERM, solo.hardState.term());
    }

    @Test
    void shouldNameTheFileWhenTheStoredTermIsOlderThanTheLog()
    {
        final SoloRaft solo = new SoloRaft(1).holding(1, 5).stored(3, 0);
        final String message = assertThrows(IllegalStateException.class, solo::start).getMessage();
        assertTrue(message.startsWith("the log of member 1 has an entry of term 5, but its file"), message);
    }
}
