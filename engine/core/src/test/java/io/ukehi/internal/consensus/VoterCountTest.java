package io.ukehi.internal.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.PeerMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Five voters, of which one or two do not count. */
class VoterCountTest
{
    private static final long SECOND_NS = 1_000_000_000;

    private final SimulatedCluster cluster = new SimulatedCluster(new SimulatedCluster.Settings().size(5)).start();
    private final int leader;
    private final int other;

    VoterCountTest()
    {
        assertTrue(cluster.runUntil(() -> cluster.leader() > 0, 10 * SECOND_NS));
        leader = cluster.leader();
        other = leader % 5 + 1;
    }

    /** The numbers of voters, of those up to date and of spare ones, and who is cut off, after a time with commands. */
    private List<Integer> countAfter(final int seconds)
    {
        for (int i = 0; i < 10 * seconds; i++)
        {
            cluster.propose(leader, "a");
            cluster.runFor(SECOND_NS / 10);
            cluster.node(leader).raft().voterCount();
        }
        final VoterCount count = cluster.node(leader).raft().voterCount();
        return List.of(count.voters(), count.upToDate(), count.spare(), count.cutOffId());
    }

    @Test
    void shouldCountOnlyAtTheLeader()
    {
        assertEquals(List.of(5, 5, 2, 0), countAfter(1));
        assertEquals(0, cluster.node(other).raft().voterCount().voters());
    }

    @Test
    void shouldLeaveOutASilentVoterAtOnceAndNameItLater()
    {
        cluster.network().cut(leader, other, true);
        assertEquals(List.of(5, 4, 1, 0), countAfter(1));
        assertEquals(List.of(5, 4, 1, other), countAfter(10));

        cluster.network().cut(leader, other, false);
        assertEquals(List.of(5, 5, 2, 0), countAfter(1));
    }

    @Test
    void shouldLeaveOutAVoterThatAnswersButGetsNoEntries()
    {
        cluster.network().drop(leader, other, PeerMessage.Append.class::isInstance);

        assertEquals(List.of(5, 4, 1, 0), countAfter(12));
    }

    @Test
    void shouldLeaveOutAVoterInDoubtAlthoughItHasTheLog()
    {
        countAfter(1);
        cluster.lose(other, 0, Long.MAX_VALUE);
        cluster.network().drop(leader, other, PeerMessage.RepairReply.class::isInstance);
        cluster.restart(other);
        assertEquals(List.of(5, 4, 1, 0), countAfter(5));
        assertEquals(cluster.node(leader).log().lastIndex(), cluster.node(other).log().lastIndex());

        cluster.network().pass(leader, other);
        assertEquals(List.of(5, 5, 2, 0), countAfter(2));
    }
}
