package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.ukehi.Child;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.Jvm;
import io.ukehi.log.Durability;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An outage may last for hours, so it is a steady state too. The members run their media drivers, as by default, and
 * have host names. One client reaches member 1 by IPC, and another one runs its media driver on the polling thread.
 */
@Tag("long")
@Timeout(300)
class OutageAllocationTest
{
    /** An address takes 88 bytes, an exception over 700, and a look at a media driver's files some thousands. */
    private static final long MAX_BYTES = 2048;
    private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(2);
    /** Aeron closes the streams of a member some time after it has stopped, and that allocates. */
    private static final int MAX_ROUNDS = 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    private final long clusterId = ThreadLocalRandom.current().nextLong(1000, Long.MAX_VALUE);
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[48]);
    private long replyCount;
    private final ReplyListener onReply = (id, outcome, code, index, token, buffer, offset, length) -> replyCount++;

    private static final class Silent implements StateMachine
    {
        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
        }
    }

    /**
     * The JVM has no second compiler that could hide an allocation. Three members have more files open than one, and
     * the JDK's selector boxes their numbers.
     */
    @Test
    void shouldAllocateNothingWhileMembersAreDown(@TempDir final Path directory) throws Exception
    {
        Child.run(0, Jvm.brief("-XX:AutoBoxCacheMax=4096").program(OutageAllocationTest.class, directory));
    }

    static void main(final String[] args) throws Exception
    {
        new OutageAllocationTest().play(Path.of(args[0]));
    }

    private void play(final Path directory) throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 3))
        {
            cluster.settings(context -> context
                .clusterId(clusterId)
                .durability(Durability.ASYNC)
                .driverMode(DriverMode.INVOKER)
                .electionTimeoutMinNs(TimeUnit.SECONDS.toNanos(2))
                .electionTimeoutMaxNs(TimeUnit.SECONDS.toNanos(3))
                .stateMachine(new Silent())).start().awaitLeader();
            try (UkehiClient gateway = UkehiClient.connect(
                    client(cluster.endpoints().replaceFirst("1=[^,]*", "1=ipc")));
                UkehiClient remote = UkehiClient.connect(client(cluster.endpoints()).useDriverInvoker(true)))
            {
                assertSettles("with all members", true, gateway, remote);
                cluster.stop(1);
                assertSettles("without member 1", true, gateway, remote);
                cluster.stop(2);
                cluster.stop(3);
                assertSettles("without any member", false, gateway, remote);
                // The sockets are disconnected by now, and the gateway no longer searches for its member.
                cluster.start();
                assertSettles("after the members have returned", true, gateway, remote);
            }
        }
    }

    private ClientContext client(final String endpoints)
    {
        return new ClientContext().clusterId(clusterId).endpoints(endpoints);
    }

    private void assertSettles(final String when, final boolean isServed, final UkehiClient... clients)
    {
        Map<String, Long> faults;
        int round = 0;
        do
        {
            faults = runRound(isServed, clients);
        }
        while ((!faults.isEmpty() || isServed && 0 == replyCount) && ++round < MAX_ROUNDS);
        assertEquals(Map.of(), faults, when);
        assertTrue(!isServed || replyCount > 0, when);
    }

    /** Returns the bytes of each thread that has allocated too much, and the number of new threads, if any. */
    private Map<String, Long> runRound(final boolean isServed, final UkehiClient... clients)
    {
        final Thread[] threads = Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread == Thread.currentThread() ||
            thread.getName().matches("ukehi-(node-[0-9]|client-(ipc|driver))"))
            .toArray(Thread[]::new);
        final long[] ids = Arrays.stream(threads).mapToLong(Thread::threadId).toArray();
        final long startedBefore = THREADS.getTotalStartedThreadCount();
        final long[] before = THREADS.getThreadAllocatedBytes(ids);
        replyCount = 0;
        for (final long beganNs = System.nanoTime(); System.nanoTime() - beganNs < ROUND_NS;)
        {
            for (final UkehiClient client : clients)
            {
                if (isServed && 0 == client.outstandingCount())
                {
                    client.offer(command, 0, command.capacity());
                }
                client.poll(onReply);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        final long[] after = THREADS.getThreadAllocatedBytes(ids);
        final Map<String, Long> faults = new TreeMap<>();
        for (int i = 0; i < threads.length; i++)
        {
            if (after[i] - before[i] > MAX_BYTES)
            {
                faults.put(threads[i].getName(), after[i] - before[i]);
            }
        }
        faults.put("new threads", THREADS.getTotalStartedThreadCount() - startedBefore);
        faults.remove("new threads", 0L);
        return faults;
    }
}
