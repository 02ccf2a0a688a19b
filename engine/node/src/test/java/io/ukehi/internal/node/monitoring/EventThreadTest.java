package io.ukehi.internal.node.monitoring;

import io.ukehi.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class EventThreadTest
{
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<Object> calls = new CopyOnWriteArrayList<>();
    private final AtomicLong nowNs = new AtomicLong();
    private final EventThread thread =
        new EventThread("test-events", "the listener", error -> errors.add(error.getMessage()), nowNs::get);

    private void end()
    {
        thread.end();
        thread.awaitEnd(System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
    }

    @Test
    void shouldReportAThrowingCallAndGoOn()
    {
        thread.start();
        thread.post(EventThread.Kind.ROLE, () ->
        {
            throw new StackOverflowError("of a test");
        });
        thread.post(EventThread.Kind.ROLE, () -> calls.add("next"));
        end();
        assertEquals(List.of("next"), calls);
        assertEquals(List.of("the listener threw java.lang.StackOverflowError: of a test. The node continues"), errors);
    }

    @Test
    void shouldReportAStuckCallOnceAndKeepTheNewestEventOfEachKind()
    {
        final Semaphore gate = new Semaphore(0);
        thread.start();
        thread.post(EventThread.Kind.ROLE, gate::acquireUninterruptibly);
        Await.await(gate::hasQueuedThreads);
        nowNs.set(EventThread.SLOW_NS + 1);
        thread.post(EventThread.Kind.MEMBERS, () -> calls.add("members"));
        IntStream.range(0, 2000).forEach(i -> thread.post(EventThread.Kind.SNAPSHOT, () -> calls.add(i)));
        assertEquals(1, errors.size());
        assertTrue(errors.getFirst().startsWith("the listener takes more than a second"), errors::toString);

        gate.release();
        end();
        assertEquals("members", calls.getFirst());
        assertEquals(IntStream.range(977, 2000).boxed().toList(), calls.subList(1, calls.size()));
        assertEquals(List.of("the listener has missed 977 events, because it was too slow for them"),
            errors.subList(1, errors.size()));
    }
}
