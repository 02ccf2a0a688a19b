package io.ukehi.typed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The future of a call whose result is converted. Unlike that of {@code thenApply}, it does not wrap exceptions, and it
 * cancels the call if the program ends it first, for example with {@code cancel} or {@code orTimeout}.
 * <p>
 * It cancels the call before it completes itself. Otherwise a callback could repeat a command that is still sent.
 */
final class ConvertedCall<T> extends CompletableFuture<T>
{
    private final CompletableFuture<?> call;

    private ConvertedCall(final CompletableFuture<?> call)
    {
        this.call = call;
    }

    static <S, T> CompletableFuture<T> of(final CompletableFuture<S> call, final Function<S, T> conversion)
    {
        final ConvertedCall<T> result = new ConvertedCall<>(call);
        call.whenComplete((value, failure) ->
        {
            if (null == failure)
            {
                result.convert(value, conversion);
            }
            else if (!call.isCancelled())
            {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private <S> void convert(final S value, final Function<S, T> conversion)
    {
        try
        {
            super.complete(conversion.apply(value));
        }
        catch (final Throwable ex)
        {
            completeExceptionally(ex);
        }
    }

    @Override
    public boolean complete(final T value)
    {
        call.cancel(false);
        return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(final Throwable failure)
    {
        call.cancel(false);
        return super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(final boolean mayInterruptIfRunning)
    {
        call.cancel(false);
        return super.cancel(mayInterruptIfRunning);
    }

    /** The JDK ends the future here without a call of the other methods. */
    @Override
    public CompletableFuture<T> completeAsync(final Supplier<? extends T> supplier, final Executor executor)
    {
        whenComplete((value, failure) -> call.cancel(false));
        return super.completeAsync(supplier, executor);
    }

    @Override
    public void obtrudeValue(final T value)
    {
        call.cancel(false);
        super.obtrudeValue(value);
    }

    @Override
    public void obtrudeException(final Throwable failure)
    {
        call.cancel(false);
        super.obtrudeException(failure);
    }
}
