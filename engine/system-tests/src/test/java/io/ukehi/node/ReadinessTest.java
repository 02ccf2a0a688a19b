package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.internal.node.assembly.NodeParts;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** A rolling restart stops the next member as soon as the last one is ready. */
@Tag("long")
@Timeout(120)
class ReadinessTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldNotBeReadyAfterARestartBeforeTheLeaderCountsTheMember() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            final NodeContext context = cluster.context(1).conclude();
            final NodeParts parts = new NodeParts(context, null).launch();
            try (UkehiNode leader = new UkehiNode(context, parts))
            {
                cluster.start(2);
                cluster.start(3);
                Await.await(() -> leader.health().isReady() && cluster.node(3).health().isReady());
                if (!leader.isLeader())
                {
                    cluster.node(leader.leaderId()).transferLeadership(1).get();
                    Await.await(leader::isLeader);
                }
                TestCluster.put(leader, "a", "1");

                cluster.stop(3);
                final UkehiNode restarted = cluster.start(3);
                Await.await(() -> restarted.health().isReady());
                final CompletableFuture<Boolean> isIgnored = new CompletableFuture<>();
                parts.agent.execute(replica -> isIgnored.complete(replica.raft().rules().isMemberRestarting()));
                parts.wake();
                assertFalse(isIgnored.get());
            }
        }
    }

    @Test
    void shouldBecomeReadyAsALearnerOfAnIdleMemberWithoutOtherVoters() throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1, 1)
            .settings(context -> context.witnessRequired(true)))
        {
            final UkehiNode leader = cluster.start().awaitLeader();
            TestCluster.put(leader, "a", "1");
            cluster.start(2);
            leader.addLearner(cluster.address(2)).get();
            Await.await(() -> cluster.node(2).health().isReady());
            for (int id = 1; id <= 2; id++)
            {
                cluster.stop(id);
                final UkehiNode restarted = cluster.start(id);
                Await.await(() -> restarted.health().isReady());
            }
        }
    }
}
