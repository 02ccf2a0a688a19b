package io.ukehi.internal.node.embedding;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/**
 * Makes the futures that the duty cycle completes. They refuse a wait on that cycle's own thread, which would stop the
 * node for ever. Any thread.
 */
public final class NodeFutures
{
    private static final String RULE = "a callback of the node waits for a future that only the same thread can " +
        "complete: attach a callback to the future, as with thenAccept, or wait on another thread. The node still " +
        "carries out the request";

    private final Supplier<Thread> runner;
    private final ErrorHandler errors;

    /**
     * @param runner supplies the thread that runs the duty cycle, or null if there is none.
     * @param errors gets each refusal too, because an exception of a future's callback ends in another future.
     */
    public NodeFutures(final Supplier<Thread> runner, final ErrorHandler errors)
    {
        this.runner = runner;
        this.errors = errors;
    }

    <T> CompletableFuture<T> create()
    {
        return new Guarded<>(null);
    }

    private <E extends Exception> E reported(final E refusal)
    {
        errors.onError(refusal);
        return refusal;
    }

    private final class Guarded<T> extends CompletableFuture<T>
    {
        /** The future that the duty cycle completes. Once it is done, other threads may complete the derived ones. */
        private final Guarded<?> origin;
        /** Of an origin: whether a timeout or another stage can end it or a derived future, so that a wait returns. */
        private volatile boolean hasOtherEnd;

        /** @param origin null unless this future is derived from another. */
        Guarded(final Guarded<?> origin)
        {
            this.origin = null == origin ? this : origin;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture()
        {
            return new Guarded<>(origin);
        }

        @Override
        public T get() throws InterruptedException, ExecutionException
        {
            checkWait();
            return super.get();
        }

        @Override
        public T get(final long timeout, final TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException
        {
            if (timeout > 0 && isWaitInVain())
            {
                // The caller is prepared for this exception, and would get it after the timeout.
                throw reported(new TimeoutException(RULE));
            }
            return super.get(timeout, unit);
        }

        @Override
        public T join()
        {
            checkWait();
            return super.join();
        }

        @Override
        public CompletableFuture<T> orTimeout(final long timeout, final TimeUnit unit)
        {
            origin.hasOtherEnd = true;
            return super.orTimeout(timeout, unit);
        }

        @Override
        public CompletableFuture<T> completeOnTimeout(final T value, final long timeout, final TimeUnit unit)
        {
            origin.hasOtherEnd = true;
            return super.completeOnTimeout(value, timeout, unit);
        }

        @Override
        public CompletableFuture<T> completeAsync(final Supplier<? extends T> supplier, final Executor executor)
        {
            origin.hasOtherEnd = true;
            return super.completeAsync(supplier, executor);
        }

        @Override
        public <U> CompletableFuture<U> applyToEither(
            final CompletionStage<? extends T> other, final Function<? super T, U> action)
        {
            origin.hasOtherEnd = true;
            return super.applyToEither(other, action);
        }

        @Override
        public <U> CompletableFuture<U> applyToEitherAsync(
            final CompletionStage<? extends T> other, final Function<? super T, U> action)
        {
            origin.hasOtherEnd = true;
            return super.applyToEitherAsync(other, action);
        }

        @Override
        public <U> CompletableFuture<U> applyToEitherAsync(
            final CompletionStage<? extends T> other, final Function<? super T, U> action, final Executor executor)
        {
            origin.hasOtherEnd = true;
            return super.applyToEitherAsync(other, action, executor);
        }

        @Override
        public CompletableFuture<Void> acceptEither(
            final CompletionStage<? extends T> other, final Consumer<? super T> action)
        {
            origin.hasOtherEnd = true;
            return super.acceptEither(other, action);
        }

        @Override
        public CompletableFuture<Void> acceptEitherAsync(
            final CompletionStage<? extends T> other, final Consumer<? super T> action)
        {
            origin.hasOtherEnd = true;
            return super.acceptEitherAsync(other, action);
        }

        @Override
        public CompletableFuture<Void> acceptEitherAsync(
            final CompletionStage<? extends T> other, final Consumer<? super T> action, final Executor executor)
        {
            origin.hasOtherEnd = true;
            return super.acceptEitherAsync(other, action, executor);
        }

        @Override
        public CompletableFuture<Void> runAfterEither(
            final CompletionStage<?> other, final Runnable action)
        {
            origin.hasOtherEnd = true;
            return super.runAfterEither(other, action);
        }

        @Override
        public CompletableFuture<Void> runAfterEitherAsync(
            final CompletionStage<?> other, final Runnable action)
        {
            origin.hasOtherEnd = true;
            return super.runAfterEitherAsync(other, action);
        }

        @Override
        public CompletableFuture<Void> runAfterEitherAsync(
            final CompletionStage<?> other, final Runnable action, final Executor executor)
        {
            origin.hasOtherEnd = true;
            return super.runAfterEitherAsync(other, action, executor);
        }

        private void checkWait()
        {
            if (isWaitInVain())
            {
                throw reported(new IllegalStateException(RULE));
            }
        }

        private boolean isWaitInVain()
        {
            return !isDone() && !origin.isDone() && !origin.hasOtherEnd && Thread.currentThread() == runner.get();
        }
    }
}
