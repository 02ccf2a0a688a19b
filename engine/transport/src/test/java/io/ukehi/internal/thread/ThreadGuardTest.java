package io.ukehi.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** With errors that are only thrown. {@code FullHeapTest} fills real heaps. */
class ThreadGuardTest
{
    private final List<String> events = new ArrayList<>();
    private final ThreadGuard guard = new ThreadGuard(error ->
    {
        events.add("reported " + error.getMessage());
        throw new StackOverflowError("of the handler");
    });

    private Runnable step(final String name, final int failureCount, final Error error)
    {
        final AtomicInteger left = new AtomicInteger(failureCount);
        return () ->
        {
            events.add(name);
            if (left.getAndDecrement() > 0)
            {
                throw error;
            }
        };
    }

    private void finish(final Throwable failure, final Runnable... steps)
    {
        guard.finish(failure, () -> events.add("mark"), steps);
    }

    @Test
    void shouldRunTheLaterStepsWhenAStepAndTheHandlerThrow()
    {
        finish(new IllegalStateException(), step("first", 1, new LinkageError("link")), step("second", 0, null));
        assertEquals(List.of("first", "reported link", "second"), events);
    }

    @Test
    void shouldMarkTheEndFirstWhenTheFailureIsALackOfMemory()
    {
        finish(new IllegalStateException(new OutOfMemoryError()), step("first", 0, null));
        assertEquals(List.of("mark", "first"), events);
    }

    @Test
    void shouldMarkTheEndAndRepeatAStepWhenItHasLackedMemory()
    {
        finish(null, step("first", 1, new OutOfMemoryError()), step("second", 0, null));
        assertEquals(List.of("first", "mark", "first", "second"), events);
    }

    @Test
    void shouldGiveUpAStepWhenItLacksMemoryAlthoughTheHeapHasRoom()
    {
        guard.complete(step("step", Integer.MAX_VALUE, new OutOfMemoryError("direct")));
        assertEquals(List.of("step", "step", "step", "step", "step", "reported direct"), events);
    }

    @Test
    void shouldEnterALoopAgainWhenItHasThrown()
    {
        guard.keepRunning(step("loop", 1, new OutOfMemoryError("heap")));
        assertEquals(List.of("loop", "reported heap", "loop"), events);
    }

    @Test
    void shouldRepeatAReportWhenItHasLackedMemory()
    {
        final Runnable handler = step("handler", 1, new OutOfMemoryError());
        new ThreadGuard(error -> handler.run()).report(new IllegalStateException());
        assertEquals(List.of("handler", "handler"), events);
    }
}
