package io.ukehi.benchmarks.survey;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A load of calls that return futures.
 *
 * @param <T> what a future returns.
 */
final class FutureLoad<T> extends Load
{
    private final ArrayDeque<CompletableFuture<T>> futures = new ArrayDeque<>();
    private final Function<byte[], CompletableFuture<T>> call;
    private final Function<T, byte[]> echoOf;
    private AutoCloseable resource;
    /** Null unless each operation also waits for a message. */
    private Arrivals messages;
    private long answeredCount;

    FutureLoad(final Inputs inputs, final Function<byte[], CompletableFuture<T>> call, final Function<T, byte[]> echoOf)
    {
        super(inputs);
        this.call = call;
        this.echoOf = echoOf;
    }

    /** The load closes this when it is closed. */
    FutureLoad<T> closing(final AutoCloseable owned)
    {
        resource = owned;
        return this;
    }

    /** From now on, an operation ends only when {@link #onMessage} has got its input too. */
    FutureLoad<T> withMessages()
    {
        messages = new Arrivals();
        return this;
    }

    void onMessage(final byte[] message)
    {
        try
        {
            check(messages.count(), new UnsafeBuffer(message), 0, message.length);
            messages.add();
        }
        catch (final IllegalStateException ex)
        {
            messages.fail(ex);
        }
    }

    @Override
    protected long offer()
    {
        futures.add(call.apply(next()));
        return 1;
    }

    @Override
    void receive()
    {
        for (boolean isFirst = true; !futures.isEmpty() && (isFirst || futures.peek().isDone()); isFirst = false)
        {
            check(answeredCount++, echoOf.apply(resultOf(futures.remove())));
        }
        endedCount = null == messages ? answeredCount : Math.min(answeredCount, messages.await(endedCount));
    }

    private T resultOf(final CompletableFuture<T> future)
    {
        try
        {
            return future.get(PATIENCE_S, TimeUnit.SECONDS);
        }
        catch (final ExecutionException | TimeoutException | InterruptedException ex)
        {
            throw new IllegalStateException("a call has no result: " + ex, ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(resource);
    }
}
