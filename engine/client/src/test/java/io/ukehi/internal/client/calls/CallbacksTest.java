package io.ukehi.internal.client.calls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import static io.ukehi.Await.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The threads are real, and the time that the client's thread sees is simulated. */
class CallbacksTest
{
    private final List<Throwable> reports = new CopyOnWriteArrayList<>();
    private final List<Integer> begun = new CopyOnWriteArrayList<>();
    private final AtomicInteger freed = new AtomicInteger();
    private final AtomicInteger virtualCount = new AtomicInteger();
    private final Semaphore gate = new Semaphore(0);
    private Callbacks callbacks;
    private long nowNs;
    private volatile Error shortage;

    private void open(final int timeoutS, final int platformLimit)
    {
        open(timeoutS, new CallbackThreads(platformLimit));
    }

    private void open(final int timeoutS, final CallbackThreads threads)
    {
        callbacks = new Callbacks(
            reports::add, RuntimeException::new, freed::addAndGet, SECONDS.toNanos(timeoutS), threads);
        nowNs = System.nanoTime();
    }

    /** The threads beyond the limit cannot start while there is a {@link #shortage}. */
    private void openWithShortage(final int timeoutS, final int platformLimit, final Error error)
    {
        shortage = error;
        open(timeoutS, new CallbackThreads(platformLimit, body ->
        {
            final Error present = shortage;
            if (null != present)
            {
                throw present;
            }
            return Thread.ofVirtual().unstarted(body);
        }));
    }

    @AfterEach
    void close()
    {
        shortage = null;
        gate.release(10_000);
        callbacks.finish();
    }

    private void add(final int count, final Runnable callback)
    {
        IntStream.range(0, count).forEach(number -> callbacks.add(1, () ->
        {
            virtualCount.addAndGet(Thread.currentThread().isVirtual() ? 1 : 0);
            begun.add(callbacks.isCurrentThread() ? number : -1);
            callback.run();
        }));
        callbacks.wake();
        await(() -> !begun.isEmpty());
    }

    private void pass(final int ms)
    {
        for (int i = 0; i < ms / 10; i++)
        {
            nowNs += MILLISECONDS.toNanos(10);
            callbacks.watch(nowNs);
        }
    }

    /** Lets so many callbacks end, each after a time. */
    private void endEach(final int count, final int ms)
    {
        for (int i = 0; i < count; i++)
        {
            final int before = begun.size();
            pass(ms);
            gate.release();
            await(() -> begun.size() > before || !reports.isEmpty());
        }
    }

    private void awaitInOrder(final int count)
    {
        await(() -> count == begun.size());
        assertEquals(IntStream.range(0, count).boxed().toList(), begun);
    }

    @Tag("long")
    @Test
    void shouldBeginAllWithinHalfTheTimeoutWhenThousandsWaitInAMonitor()
    {
        open(3, CallbackThreads.MAX_PLATFORM_THREADS);
        add(2_000, () ->
        {
            synchronized (this)
            {
                gate.acquireUninterruptibly();
            }
        });

        pass(1_500);

        await(() -> 2_000 == begun.size());
        assertEquals(0, virtualCount.get());
        assertEquals(2_000, freed.get());
        assertTrue(reports.stream().anyMatch(report -> report.getMessage().contains("in any order")));
    }

    @Test
    void shouldBeginAllWithinHalfTheTimeoutWhenEachIsTooQuickToCountAsBlocked()
    {
        open(3, CallbackThreads.MAX_PLATFORM_THREADS);
        add(200, gate::acquireUninterruptibly);

        endEach(30, 50);

        await(() -> 200 == begun.size());
        assertEquals(1, reports.size());
    }

    @Test
    void shouldNotWaitForALongTimeoutWhenCallbacksKeepBlocking()
    {
        open(3_600, CallbackThreads.MAX_PLATFORM_THREADS);
        add(200, gate::acquireUninterruptibly);

        endEach(3, 900);

        await(() -> 200 == begun.size());
    }

    @Test
    void shouldKeepTheOrderWhenQuickCallbacksQueueOrTheProcessPauses()
    {
        open(30, CallbackThreads.MAX_PLATFORM_THREADS);
        add(500, gate::acquireUninterruptibly);

        nowNs += SECONDS.toNanos(60);
        endEach(499, 10);

        awaitInOrder(500);
        assertEquals(List.of(), reports);
    }

    @Test
    void shouldKeepTheOrderOfTheOthersWhenOneBlocks()
    {
        open(30, CallbackThreads.MAX_PLATFORM_THREADS);
        add(1, gate::acquireUninterruptibly);
        IntStream.range(1, 500).forEach(number -> callbacks.add(1, () -> begun.add(number)));

        pass(1_100);

        awaitInOrder(500);
        assertEquals(1, reports.size());
    }

    @Test
    void shouldWakeTheNewWorkerForEachTaskWhenCallbacksParkAndInterrupt() throws InterruptedException
    {
        open(30, CallbackThreads.MAX_PLATFORM_THREADS);
        add(1, gate::acquireUninterruptibly);
        pass(1_100);
        assertEquals(1, reports.size());
        gate.release();
        final Semaphore done = new Semaphore(0);
        for (int i = 0; i < 500; i++)
        {
            callbacks.add(1, () ->
            {
                done.release(Thread.currentThread().isInterrupted() ? 0 : 1);
                Thread.currentThread().interrupt();
                LockSupport.park();
            });
            callbacks.wake();
            assertTrue(done.tryAcquire(10, SECONDS), "task " + i);
        }
    }

    @Test
    void shouldKeepTheRoomOfCallsWhenTheirThreadsAreBeyondTheLimit()
    {
        open(1, 8);
        add(100, gate::acquireUninterruptibly);

        pass(500);

        await(() -> 100 == begun.size());
        assertEquals(92, virtualCount.get());
        assertEquals(8, freed.get());
        gate.release(100);
        await(() -> 100 == freed.get());
    }

    @Test
    void shouldStartTheFirstWorkerLaterWhenNoThreadCanStart()
    {
        openWithShortage(1, 0, new OutOfMemoryError("no thread"));
        IntStream.range(0, 3).forEach(number -> callbacks.add(1, () -> begun.add(number)));
        pass(100);

        shortage = null;
        pass(10);

        awaitInOrder(3);
    }

    @Tag("long")
    @Test
    void shouldEndTheFuturesAtTheEndWhenNoThreadHasEverStarted()
    {
        openWithShortage(1, 0, new NoClassDefFoundError("no scheduler"));
        callbacks.add(1, () -> begun.add(0));
        pass(1_100);

        callbacks.finish();

        assertEquals(List.of(0), begun);
    }

    @Test
    void shouldReplaceABlockedWorkerLaterWhenNoThreadCanStart()
    {
        openWithShortage(30, 1, new NoClassDefFoundError("no scheduler"));
        add(1, gate::acquireUninterruptibly);
        callbacks.add(1, () -> begun.add(1));
        pass(1_100);

        shortage = null;
        pass(10);

        awaitInOrder(2);
        assertEquals(1, reports.size());
    }

    @Test
    void shouldStartHelpersLaterWhenNoThreadCanStart()
    {
        openWithShortage(1, 2, new NoClassDefFoundError("no scheduler"));
        add(10, gate::acquireUninterruptibly);
        pass(500);
        await(() -> 2 == begun.size());

        shortage = null;
        pass(10);

        await(() -> 10 == begun.size());
    }

    @Test
    void shouldLetTheWorkerRunLateTasksWhenNoHelperEverStarts()
    {
        openWithShortage(1, 1, new NoClassDefFoundError("no scheduler"));
        add(10, gate::acquireUninterruptibly);
        pass(1_100);

        gate.release(10);

        await(() ->
        {
            pass(10);
            return 10 == begun.size();
        });
    }
}
