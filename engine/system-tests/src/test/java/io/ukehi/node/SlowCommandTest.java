package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command or a query that takes several election timeouts. */
@Timeout(60)
@Tag("long")
class SlowCommandTest
{
    private static final int SLOW_LENGTH = 13;
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(2_500);
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(300);

    @TempDir
    private Path directory;

    /** Leaders elected so far. */
    private final AtomicInteger leaders = new AtomicInteger();

    private final class Machine implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            final long endNs = System.nanoTime() + SLOW_NS;
            while (SLOW_LENGTH == length && System.nanoTime() - endNs < 0)
            {
                LockSupport.parkNanos(endNs - System.nanoTime());
            }
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            onCommand(null, buffer, offset, length, reply);
            return true;
        }

        @Override
        public void onRoleChange(final Role role, final long term)
        {
            if (Role.LEADER == role)
            {
                leaders.incrementAndGet();
            }
        }
    }

    @Test
    void shouldNameTheCommandOnEachMemberAndSpareTheNextLeader() throws Exception
    {
        final List<Queue<Throwable>> errors =
            Stream.generate(() -> (Queue<Throwable>)new ConcurrentLinkedQueue<Throwable>()).limit(4).toList();
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context
                .stateMachine(new Machine())
                .electionTimeoutMinNs(TIMEOUT_NS)
                .electionTimeoutMaxNs(2 * TIMEOUT_NS)
                .errorHandler(errors.get(context.memberId())::add)).start();
            final UkehiNode leader = cluster.awaitLeader();
            final long index = 1 + leader.submit(new UnsafeBuffer(new byte[1]), 0, 1).get().index();
            final int leadersBefore = leaders.get();
            leader.submit(new UnsafeBuffer(new byte[SLOW_LENGTH]), 0, SLOW_LENGTH);
            Await.await(() -> cluster.allHave(NodeCounters.Kind.APPLIED_INDEX, index));
            for (int id = 1; id <= 3; id++)
            {
                final Queue<Throwable> told = errors.get(id);
                Await.await(() -> told.stream().anyMatch(SlowCommandException.class::isInstance));
                final SlowCommandException slow = (SlowCommandException)told.stream()
                    .filter(SlowCommandException.class::isInstance).findFirst().orElseThrow();
                assertEquals(index, slow.index());
                assertTrue(slow.getMessage().contains(Machine.class.getName() + ".onCommand("), slow::getMessage);
                assertNull(cluster.node(id).failure());
            }
            Await.await(() -> cluster.awaitLeader().submit(new UnsafeBuffer(new byte[1]), 0, 1)
                .handle((result, refusal) -> null == refusal && result.isCommitted()).join());
            // Members that took one another for dead meanwhile would elect somebody else by then.
            cluster.runFor(TimeUnit.NANOSECONDS.toMillis(3 * TIMEOUT_NS));
            assertTrue(leaders.get() - leadersBefore <= 1, () -> leaders.get() - leadersBefore + " new leaders");
        }
    }

    @Test
    void shouldNameAQueryAndTheElectionThatFollowsIt() throws Exception
    {
        final Queue<String> lines = new ConcurrentLinkedQueue<>();
        final Logger logger = Logger.getLogger(SlowCommandTest.class.getName());
        logger.setLevel(Level.WARNING);
        logger.setFilter(line -> !lines.add(line.getMessage()));
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context
                .stateMachine(new Machine())
                .electionTimeoutMinNs(TIMEOUT_NS)
                .electionTimeoutMaxNs(2 * TIMEOUT_NS)
                .logger(System.getLogger(logger.getName()))).start();
            cluster.awaitLeader().submit(new byte[1]).get();
            Await.await(() -> 3 == cluster.awaitLeader().counter(NodeCounters.Kind.UP_TO_DATE_VOTERS));

            cluster.awaitLeader().query(new byte[SLOW_LENGTH]).get();

            for (final String start : List.of("a query took ", "the election for term "))
            {
                Await.await(() -> lines.stream().anyMatch(
                    line -> line.startsWith(start) && line.contains(Machine.class.getName() + ".onQuery(")));
            }
        }
    }
}
