package io.ukehi.internal.node.monitoring;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeListener;
import io.ukehi.node.RoleChange;
import io.ukehi.raft.MemberState;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Events while memory is short. The clock and the logger throw the errors, in place of the heap. */
@Timeout(60)
class NodeEventsTest
{
    private final Thread testThread = Thread.currentThread();
    private final AtomicInteger looksUntilError = new AtomicInteger();
    private final Semaphore gate = new Semaphore(0);
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final NodeContext context = new NodeContext().memberId(1).logger(new Lines());
    private volatile boolean isLoggerShort;

    private final class Recorder implements NodeListener
    {
        private final List<Object> heard = new CopyOnWriteArrayList<>();

        @Override
        public void onSnapshot(final long index)
        {
            gate.acquireUninterruptibly();
        }

        @Override
        public void onRoleChange(final RoleChange change)
        {
            heard.add(change.role());
        }

        @Override
        public void onFailure(final Throwable failure)
        {
            heard.add(failure);
        }
    }

    private final class Lines implements System.Logger
    {
        @Override
        public String getName()
        {
            return "lines";
        }

        @Override
        public boolean isLoggable(final Level level)
        {
            return true;
        }

        @Override
        public void log(final Level level, final ResourceBundle bundle, final String text, final Throwable thrown)
        {
            if (isLoggerShort)
            {
                isLoggerShort = false;
                throw new OutOfMemoryError("of the logger");
            }
            lines.add(text);
        }

        @Override
        public void log(final Level level, final ResourceBundle bundle, final String text, final Object... values)
        {
            lines.add(text);
        }
    }

    private long nanoTime()
    {
        if (Thread.currentThread() == testThread && 0 == looksUntilError.decrementAndGet())
        {
            throw new OutOfMemoryError("of the clock");
        }
        return 0;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTellEachListenerOnceWhenAnEventIsRepeatedAfterALackOfMemory(final boolean isFailure)
    {
        final List<Recorder> listeners = List.of(new Recorder(), new Recorder());
        listeners.forEach(context::listener);
        final NodeEvents events = new NodeEvents(context, this::nanoTime);
        events.start();
        // Only the post to a busy listener reads the clock.
        events.onSnapshotIndex(1);
        await(() -> 2 == gate.getQueueLength());
        final Throwable failure = new IllegalStateException();
        looksUntilError.set(2);
        new ThreadGuard(events.errors)
            .complete(isFailure ? () -> events.onFailure(failure) : () -> events.onStopped(1));
        assertTrue(looksUntilError.get() <= 0);
        gate.release(2);
        events.close(false);
        listeners.forEach(one -> assertEquals(List.of(isFailure ? failure : MemberState.STOPPED), one.heard));
    }

    @Test
    void shouldLogAnErrorWhenTheLoggerLacksMemoryAtFirst()
    {
        final NodeEvents events = new NodeEvents(context, this::nanoTime);
        events.start();
        isLoggerShort = true;
        events.errors.onError(new IllegalStateException("the cause"));
        events.close(false);
        assertEquals(1, lines.stream().filter(line -> line.contains("the cause")).count(), lines::toString);
    }

    @Test
    void shouldLogAndCountAFailureOnceWhenItsFirstReportLacksMemory()
    {
        final NodeEvents events = new NodeEvents(context, this::nanoTime);
        events.start();
        looksUntilError.set(1);
        new ThreadGuard(events.errors).complete(() -> events.errors.deliver(new IllegalStateException("the cause")));
        events.close(false);
        assertEquals(1, lines.stream().filter(line -> line.contains("the cause")).count(), lines::toString);
        assertEquals(1, events.errors.count());
    }
}
