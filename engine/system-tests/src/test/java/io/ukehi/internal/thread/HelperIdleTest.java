package io.ukehi.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.log.Durability;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HelperIdleTest
{
    private static final long TIMEOUT_NS = 20_000_000_000L;
    private static final int HANDOVERS = 20_000;

    @TempDir
    private Path directory;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** It sleeps for ever, so that nothing but being woken lets it do what is waited for. */
    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldWakeTheFlusherWhenSomebodyWaitsForItOrEndsIt(final Durability durability)
    {
        try (FileStorage storage = FileStorage.open(directory))
        {
            final SegmentedLog log = SegmentedLog.open(
                storage, new LogConfig().durability(durability).maxPayloadLength(1024).segmentLength(1024 * 1024),
                System::nanoTime);
            final HelperIdle idle = HelperIdle.ofFlusher(
                log.flusher().isBatching(), () -> 0, Long.MAX_VALUE, () -> Long.MAX_VALUE,
                log.flusher()::isWaitedFor);
            log.flusher().waker(idle::wake);
            final AgentRunner runner = new AgentRunner(idle, failure::set, null, log.flusher());
            try
            {
                final Thread thread = AgentRunner.startOnThread(runner, task -> new NodeThread(task, ""));
                await("asleep", () -> Thread.State.TIMED_WAITING == thread.getState());
                for (int i = 1; i <= 3; i++)
                {
                    final long index = i;
                    assertEquals(index, log.append(1, 1, i, i, new UnsafeBuffer(new byte[8]), 0, 8));
                    log.flush();
                    await("durable", () -> index == log.durableIndex());
                    await("asleep", () -> Thread.State.TIMED_WAITING == thread.getState());
                }
                log.truncateFrom(2);
                assertEquals(1, log.durableIndex());
                await("asleep", () -> Thread.State.TIMED_WAITING == thread.getState());
            }
            finally
            {
                HelperIdle.end(runner);
                log.close();
            }
            assertEquals(null, failure.get());
        }
    }

    /**
     * While the node rests a helper sleeps for ever here. Each time that the node has something to do may fall into any
     * moment around a sleep; one that is missed is never noticed.
     */
    @Tag("long")
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldRouseAHelperWhenTheNodeDoesNotRestAnyMore() throws Exception
    {
        final AtomicInteger begun = new AtomicInteger();
        final AtomicInteger noticed = new AtomicInteger();
        final HelperIdle idle = new HelperIdle(
            0, () -> 0, 1, () -> begun.get() == noticed.get() ? TimeUnit.HOURS.toNanos(1) : 1, () -> false, () -> {});
        final Thread helper = new Thread(() ->
        {
            while (noticed.get() < HANDOVERS)
            {
                idle.idle(0);
                noticed.set(begun.get());
            }
        });
        helper.start();
        for (int i = 1; i <= HANDOVERS; i++)
        {
            begun.set(i);
            idle.rouse();
            while (noticed.get() < i)
            {
                Thread.onSpinWait();
            }
        }
        helper.join();
    }

    /** The pause lasts for ever here, until it is called off. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldPauseAfterWorkIfThereIsMoreAlready() throws Exception
    {
        final AtomicInteger waiting = new AtomicInteger();
        final AtomicLong pauseNs = new AtomicLong(TimeUnit.HOURS.toNanos(1));
        final HelperIdle idle = new HelperIdle(
            0, pauseNs::get, 1, () -> 1, () -> waiting.get() > 0, () -> {});
        idle.idle(1);
        waiting.set(1);
        final Thread helper = new Thread(() -> idle.idle(1));
        helper.start();
        await("a pause", () -> Thread.State.TIMED_WAITING == helper.getState());
        idle.wake();
        idle.rouse();
        helper.join(20);
        assertTrue(helper.isAlive());
        pauseNs.set(0);
        helper.join();
    }

    @Test
    void shouldWaitForAHelperToEndAlthoughTheCallerIsInterrupted() throws InterruptedException
    {
        final Thread caller = Thread.currentThread();
        final CountDownLatch working = new CountDownLatch(1);
        final AgentRunner runner = new AgentRunner(NoOpIdleStrategy.INSTANCE, error -> {}, null, new Agent()
        {
            @Override
            public int doWork()
            {
                working.countDown();
                return 0;
            }

            @Override
            public void onClose()
            {
                caller.interrupt();
                for (int i = 0; i < 100; i++)
                {
                    LockSupport.parkNanos(1_000_000);
                }
            }

            @Override
            public String roleName()
            {
                return "helper";
            }
        });
        AgentRunner.startOnThread(runner);
        working.await();

        HelperIdle.end(runner);
        assertTrue(Thread.interrupted());
        assertTrue(runner.isClosed());
    }

    private static void await(final String what, final BooleanSupplier condition)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean())
        {
            assertTrue(System.nanoTime() - deadlineNs < 0, what);
            Thread.yield();
        }
    }
}
