package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with different limits for their stores refuse the same commands, no matter which one leads. */
@Tag("long")
class StateLimitTest
{
    private static final String VALUE = "v".repeat(1000);
    private static final long LEAST = 20_000;

    @TempDir
    private Path directory;
    private final long[] capacities = {0, 50_000, LEAST, 80_000};

    private static int statusOf(final CommandResult result)
    {
        final KvReplyDecoder reply = new KvReplyDecoder();
        assertTrue(reply.wrap(new UnsafeBuffer(result.reply()), 0, result.reply().length));
        return reply.status();
    }

    /** Puts until the store is full. */
    private static int fill(final UkehiNode leader, final String stem) throws Exception
    {
        int count = 0;
        while (KvStatus.OK == statusOf(TestCluster.put(leader, stem + count, VALUE)))
        {
            count++;
            assertTrue(count < LEAST, "a store is full at some time");
        }
        assertEquals(KvStatus.FULL, statusOf(TestCluster.put(leader, stem + count, VALUE)));
        return count;
    }

    @Test
    void shouldRefuseTheSameOnAllMembersAndStartAgain() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context
                .stateMachine(new KvStateMachine(capacities[context.memberId()]))
                .snapshotEntries(10).snapshotLogPercent(0)).start();
            final int count = fill(cluster.awaitLeader(), "key-");
            assertTrue(count * VALUE.length() < LEAST, "the least counts: " + count);

            for (int id = 1; id <= 3; id++)
            {
                final int next = id;
                Await.await(() ->
                {
                    final UkehiNode leader = cluster.awaitLeader();
                    leader.transferLeadership(next);
                    return next == leader.context().memberId();
                });
                final UkehiNode leader = cluster.awaitLeader();
                assertEquals(KvStatus.FULL, statusOf(TestCluster.put(leader, "another", VALUE)));
                assertNotNull(TestCluster.get(leader, "key-0"));
            }
            // States that differ would have been reported at the first snapshot of this index.
            cluster.node(1).takeSnapshot();
            assertEquals(List.of(), cluster.errors());

            cluster.stop(3);
            capacities[3] = LEAST / 2;
            cluster.start(3);
            Await.await(() -> cluster.errors().stream().anyMatch(
                error -> error.getMessage().startsWith("member 3 has room for ")));
            assertEquals(LEAST, cluster.awaitLeader().counter(NodeCounters.Kind.STATE_LIMIT));
            assertEquals(KvStatus.FULL, statusOf(TestCluster.put(cluster.awaitLeader(), "another", VALUE)));
        }
    }
}
