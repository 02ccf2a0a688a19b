package io.ukehi.internal.replica;

import io.ukehi.Await;
import io.ukehi.client.MemberStatus;
import io.ukehi.internal.replica.ReleasedHistoryTest.Shop;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import io.ukehi.typed.TypedReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A stopped cluster of 0.7.0 goes on. Its leader, member 1, has uncommitted orders, and member 3 lags. */
@Timeout(60)
class ReleasedClusterTest extends ReleasedShop
{
    private static final int UNCOMMITTED = 5;

    private final String members = members(3);

    @BeforeEach
    void unpack() throws IOException
    {
        copy(CLUSTERS, "three");
        for (int id = 1; id <= 3; id++)
        {
            readdress("node-" + id, members);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldHaveTheSameStateAndLoweredLimitsWhenAMemberStartsAlone(final int id) throws IOException
    {
        final State state = state("node-" + id);
        try (UkehiNode node = launch(id, members, new Shop()))
        {
            assertState(state, node);
            assertEquals(state.term(), node.term());
        }
    }

    /** The lagging member cannot win an election, so the old leader does. */
    @Test
    @Tag("long")
    void shouldCommitTheLastOrdersWhenTheOldLeaderStarts() throws IOException
    {
        final List<TypedReply<Long>> expected = new ArrayList<>(replies());
        final TypedReply<Long> last = expected.getLast();
        for (int i = 1; i <= UNCOMMITTED; i++)
        {
            final long index = state("node-1").index() + i;
            expected.add(new TypedReply<>(index, last.fencingToken() + index - last.index(), last.value() + i, true));
        }
        assertGoesOn(1, 2, expected);
    }

    @Test
    @Tag("long")
    void shouldDropTheLastOrdersWhenTheOldLeaderComesTooLate() throws IOException
    {
        assertGoesOn(2, 1, replies());
    }

    private void assertGoesOn(final int leaderId, final int lateId, final List<TypedReply<Long>> expected)
    {
        try (UkehiNode leader = launch(leaderId, members, new Shop());
            UkehiNode lagging = launch(3, members, new Shop()))
        {
            assertEquals(IDS + expected.size() + 1, assertOrders(expected, lagging));
            final long index = leader.counter(NodeCounters.Kind.APPLIED_INDEX);
            try (UkehiNode late = launch(lateId, members, new Shop()))
            {
                Await.await(() ->
                {
                    final List<MemberStatus> all =
                        Stream.of(leader, lagging, late).map(node -> statusAfter(index, node)).toList();
                    return 1 == all.stream().map(it -> List.of(it.appliedIndex(), it.stateDigest())).distinct().count();
                });
                assertEquals(0, leader.counter(NodeCounters.Kind.SNAPSHOT_SENT_BYTES), "all catch up from the log");
            }
        }
    }
}
