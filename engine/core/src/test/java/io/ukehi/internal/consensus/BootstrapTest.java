package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.SoloRaft.MS;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.protocol.EntryType;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.InMemoryCluster;
import io.ukehi.internal.raft.Introduction;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.Refusal;
import io.ukehi.internal.raft.VoteKind;
import io.ukehi.raft.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When members whose directories are new begin a cluster: node 1 of three, or alone. */
class BootstrapTest
{
    private static final long TIMEOUT_NS = 30_000 * MS;
    private static final long IDENTITY = 4711;

    private final InMemoryCluster memory = new InMemoryCluster();
    private SoloRaft solo = new SoloRaft(3);

    private void start()
    {
        solo.doubt.raiseNew();
        solo.config.runId = 77;
        solo.config.logId = 5;
        solo.config.bootstrapTimeoutNs = TIMEOUT_NS;
        solo.config.newIdentity = IDENTITY;
        solo.start(memory);
    }

    /** A member whose directory is new, with the ids in its settings. */
    private void introduceNew(final int fromId, final int... members)
    {
        final Introduction introduction = solo.introductionOf(fromId, 1);
        introduction.isNew = true;
        introduction.membersDigest = new Membership(
            fromId, 0, Configuration.ofVoters(members), 0).digest();
        solo.raft.onIntroduction(fromId, introduction);
    }

    private boolean votesForANewOne()
    {
        solo.sender.clear();
        solo.raft.step(voteRequest(2, VoteKind.PRE_VOTE, solo.raft.term() + 1, 0, 0));
        return solo.sender.last(PeerMessage.VoteReply.class).granted();
    }

    @Test
    void shouldBeginAtOnceWhenAllOthersAreNewAsWell()
    {
        start();
        solo.pass(SoloRaft.HEARTBEAT_NS);
        assertFalse(votesForANewOne());
        introduceNew(2, 1, 2, 3);
        solo.pass(SoloRaft.HEARTBEAT_NS);
        assertFalse(votesForANewOne());
        introduceNew(3, 1, 2, 3);
        solo.pass(SoloRaft.HEARTBEAT_NS);
        assertEquals(Role.PRE_CANDIDATE, solo.raft.role(), "the lowest id does not wait for its timer");
        assertTrue(votesForANewOne());
    }

    @Test
    void shouldGiveTheClusterAnIdentityWithItsFirstEntry()
    {
        start();
        introduceNew(2, 1, 2, 3);
        introduceNew(3, 1, 2, 3);
        solo.elect();
        solo.accept(2, 0, 0);
        solo.accept(3, 0, 0);
        solo.cycle();
        assertEquals(1, solo.log.lastIndex());
        assertEquals(EntryType.CONFIGURATION, solo.log.typeAt(1));
        assertEquals(IDENTITY, solo.raft.configuration().identity());
        assertEquals(12, solo.raft.configuration().logId(2));
        assertEquals(0, solo.raft.clusterIdentity(), "not before it is committed");
        solo.accept(2, 0, 1);
        solo.cycle();
        assertEquals(IDENTITY, solo.raft.clusterIdentity());
        assertEquals(IDENTITY, memory.identity());
    }

    /** Else this leader could be lost after its first entry, and leave one of the other two in doubt. */
    @Test
    void shouldWriteTheFirstEntryOnceNobodyIsInDoubt()
    {
        start();
        introduceNew(2, 1, 2, 3);
        introduceNew(3, 1, 2, 3);
        solo.elect();
        solo.accept(2, 0, 0);
        solo.cycle();
        assertEquals(0, solo.log.lastIndex());
        solo.accept(3, 0, Doubt.NOTHING);
        solo.cycle();
        assertEquals(0, solo.log.lastIndex());
        solo.accept(3, 0, 0);
        solo.cycle();
        assertEquals(1, solo.log.lastIndex());
    }

    @Test
    void shouldWaitForASilentMemberWithoutALimit()
    {
        start();
        for (long ns = 0; ns < 3 * TIMEOUT_NS; ns += 500 * MS)
        {
            assertFalse(votesForANewOne());
            introduceNew(2, 1, 2, 3);
            solo.pass(500 * MS);
        }
        assertEquals(List.of("awaited [3] []"), solo.operator.heard);
        introduceNew(2, 1, 2, 3);
        introduceNew(3, 1, 2, 3);
        solo.pass(SoloRaft.HEARTBEAT_NS);
        assertTrue(votesForANewOne());
    }

    @Test
    void shouldBeginNothingWhenTheSettingsNameOtherMembers()
    {
        start();
        for (long ns = 0; ns < 2 * TIMEOUT_NS; ns += 500 * MS)
        {
            introduceNew(2, 1, 2);
            introduceNew(3, 1, 2, 3);
            solo.pass(500 * MS);
        }
        assertFalse(votesForANewOne());
        assertEquals(List.of("awaited [] [2]"), solo.operator.heard);
    }

    @Test
    void shouldBeginNothingWhenThereIsAClusterAndRememberIt()
    {
        start();
        introduceNew(2, 1, 2, 3);
        final Introduction member = solo.introductionOf(9, 1);
        member.identity = 11;
        solo.raft.onIntroduction(9, member);
        introduceNew(3, 1, 2, 3);
        solo.pass(2 * TIMEOUT_NS);
        assertFalse(votesForANewOne());
        assertEquals(List.of("found 11 by 9 at host9:9001"), solo.operator.heard);

        solo = new SoloRaft(3);
        start();
        introduceNew(2, 1, 2, 3);
        introduceNew(3, 1, 2, 3);
        solo.pass(2 * TIMEOUT_NS);
        assertFalse(votesForANewOne());
    }

    @Test
    void shouldLeadAtOnceWhenAloneAndBeginWithTheFirstCommand()
    {
        solo = new SoloRaft(1);
        start();
        solo.cycle();
        assertEquals(Role.LEADER, solo.raft.role());
        solo.pass(2 * TIMEOUT_NS);
        assertEquals(0, solo.log.lastIndex());
        assertEquals(Refusal.BACK_PRESSURED.code, solo.propose("a"));
        solo.cycle();
        assertEquals(2, solo.propose("a"));
        solo.cycle();
        assertEquals(2, solo.raft.commitIndex());
        assertEquals(IDENTITY, solo.raft.clusterIdentity());
    }

    /** It was the first member of a cluster of three, its settings are as old as that, and it has lost its disk. */
    @Test
    void shouldMakeWayWhenAloneAndAClusterHasItAsAMember()
    {
        solo = new SoloRaft(1);
        start();
        solo.cycle();
        assertEquals(Role.LEADER, solo.raft.role());
        final Introduction member = solo.introductionOf(2, 7);
        member.identity = 11;
        solo.raft.onIntroduction(2, member);
        solo.pass(TIMEOUT_NS);
        assertEquals(Role.FOLLOWER, solo.raft.role());
        assertNotEquals(2, solo.propose("a"));

        solo.append(2, 5, 1, 0, 0, 1, 1, 5);
        solo.cycle();
        assertEquals(List.of(1L, 1L, 5L), solo.terms());
    }

    /** Otherwise the node that is added would count as one that has lost its log, and never vote. */
    @Test
    void shouldNotNameTheLogOfARemovedMemberAfterItsLateIntroduction()
    {
        solo.config.runId = 77;
        solo.config.logId = 5;
        solo.holding(1).start(memory);
        solo.introduce(2, 0);
        final Introduction late = solo.introduce(3, 0);
        late.heardCount = 1;
        solo.lead();
        commitAll();
        assertEquals(13, solo.raft.configuration().logId(3));
        solo.raft.reconfigure(solo.raft.configuration().minus(3));
        commitAll();
        solo.raft.reconfigure(solo.raft.configuration().plusLearner(3, "host3:9001"));
        commitAll();

        solo.raft.onIntroduction(3, late);
        commitAll();
        assertTrue(solo.raft.configuration().isMember(3));
        assertEquals(Configuration.NO_LOG, solo.raft.configuration().logId(3));

        solo.raft.introduce(3);
        late.heardCount = solo.raft.state.peers.of(3).sentCount;
        solo.raft.onIntroduction(3, late);
        commitAll();
        assertEquals(13, solo.raft.configuration().logId(3), "it has answered as a member");
    }

    @Test
    void shouldNameALogWhenAnotherNodeWithThatIdHasFallenSilent()
    {
        solo.config.runId = 77;
        solo.config.logId = 5;
        solo.config.introductionIntervalNs = SoloRaft.HEARTBEAT_NS;
        solo.holding(1).start(memory);
        solo.introduce(2, 0);
        final Introduction member = solo.introduce(3, 0);
        solo.lead();
        solo.raft.onIntroduction(3, member);
        solo.raft.onIntroduction(3, solo.introductionOf(3, 9));
        commitAll();
        assertEquals(Configuration.NO_LOG, solo.raft.configuration().logId(3));

        for (long ns = 0; ns < 4 * solo.config.introductionIntervalNs; ns += SoloRaft.HEARTBEAT_NS)
        {
            solo.pass(SoloRaft.HEARTBEAT_NS);
            solo.raft.introduce(3);
            member.heardCount = solo.raft.state.peers.of(3).sentCount;
            solo.raft.onIntroduction(3, member);
            commitAll();
        }
        assertEquals(13, solo.raft.configuration().logId(3));
    }

    private void commitAll()
    {
        for (int i = 0; i < 4; i++)
        {
            solo.cycle();
            solo.accept(2, 0, solo.log.lastIndex());
            solo.cycle();
        }
    }
}
