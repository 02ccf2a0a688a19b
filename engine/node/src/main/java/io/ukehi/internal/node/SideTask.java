package io.ukehi.internal.node;

import io.ukehi.internal.thread.NodeThread;
import io.ukehi.internal.thread.ThreadGuard;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/**
 * A part of a launch or of a close that runs on a thread of its own. A future of {@code supplyAsync} never ends if the
 * heap is full, because it allocates to store the error.
 */
public final class SideTask<T>
{
    /** Only the future shows the end. */
    private static final Runnable NO_MARK = () -> {};

    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final Runnable[] steps = {this::end};
    private T result;
    private Throwable failure;

    private SideTask()
    {
    }

    public static <T> CompletableFuture<T> supply(
        final String threadName, final ErrorHandler errors, final Supplier<T> work)
    {
        final SideTask<T> task = new SideTask<>();
        final ThreadGuard guard = new ThreadGuard(errors);
        new NodeThread(() -> task.run(work, guard), threadName).start();
        return task.future;
    }

    public static CompletableFuture<Void> run(final String threadName, final ErrorHandler errors, final Runnable work)
    {
        return supply(threadName, errors, () ->
        {
            work.run();
            return null;
        });
    }

    private void run(final Supplier<T> work, final ThreadGuard guard)
    {
        try
        {
            result = work.get();
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
        }
        guard.finish(failure, NO_MARK, steps);
    }

    private void end()
    {
        if (null == failure)
        {
            future.complete(result);
        }
        else
        {
            future.completeExceptionally(failure);
        }
    }
}
