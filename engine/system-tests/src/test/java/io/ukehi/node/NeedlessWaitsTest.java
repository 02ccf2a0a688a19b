package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.ClientContext;
import io.ukehi.tap.LogSubscriber;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test's thread invokes three members, so it can count their cycles instead of measuring times. */
@Tag("long")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NeedlessWaitsTest
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final UnsafeBuffer command = TestCluster.putCommand("a", "1");
    private TestCluster cluster;
    private UkehiNode leader;

    @BeforeEach
    void start(@TempDir final Path directory) throws IOException
    {
        cluster = new TestCluster(directory, 3).settings(context -> context
            .driverMode(DriverMode.INVOKER).useAgentInvoker(true).leaderPriority(1 == context.memberId() ? 1 : 0)
            .electionTimeoutMinNs(TimeUnit.SECONDS.toNanos(1)).electionTimeoutMaxNs(TimeUnit.SECONDS.toNanos(2))
            .heartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(300))).start();
        leader = cluster.node(1);
    }

    @AfterEach
    void close()
    {
        cluster.close();
    }

    private void invokeAll()
    {
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.node(id).invoke());
    }

    /** Returns the index of the command. */
    private long commit()
    {
        CompletableFuture<CommandResult> future;
        do
        {
            future = leader.submit(command, 0, command.capacity());
            do
            {
                invokeAll();
            }
            while (!future.isDone());
        }
        while (CommandOutcome.COMMITTED != future.join().outcome());
        return future.join().index();
    }

    private long lastIndex()
    {
        return leader.counter(NodeCounters.Kind.LAST_INDEX);
    }

    /** The program may pause after any call, so the node must not leave a command to the next one. */
    @Test
    void shouldAppendEachCommandInTheNextCallWhenTheFollowersAreLate()
    {
        IntStream.range(0, 200).forEach(_ -> commit());
        for (int i = 0; i < 30; i++)
        {
            final long lastIndex = lastIndex();
            leader.offer(command, 0, command.capacity());
            leader.invoke();
            final boolean isLeft = lastIndex == lastIndex();
            LockSupport.parkNanos(0 == i || isLeft ? PAUSE_NS : 0);
            if (isLeft)
            {
                // Only back pressure may leave a command, and that lasts until the followers run.
                leader.invoke();
                assertEquals(lastIndex, lastIndex(), "command " + i);
                break;
            }
        }
    }

    @Test
    void shouldTellAFollowerOfEachCommitWithinAFewCyclesWhenItHasALogSubscriber()
    {
        commit();
        try (LogSubscriber subscriber =
            LogSubscriber.from(new ClientContext().endpoints(cluster.endpoints().split(",")[1]), LogSubscriber.NEXT))
        {
            final AtomicBoolean hasCommand = new AtomicBoolean();
            while (!hasCommand.get())
            {
                commit();
                subscriber.poll((header, buffer, offset, length) -> hasCommand.set(true));
            }
            // A busy machine may delay a datagram, so not each commit must arrive in time.
            int toldCount = 0;
            for (int i = 0; i < 100; i++)
            {
                final long index = commit();
                IntStream.range(0, 5).forEach(_ -> invokeAll());
                toldCount += cluster.node(2).counter(NodeCounters.Kind.COMMIT_INDEX) >= index ? 1 : 0;
            }
            assertTrue(toldCount > 50, toldCount + " of 100");
        }
    }
}
