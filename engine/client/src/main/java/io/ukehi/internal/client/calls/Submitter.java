package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.reads.PushReceiver;
import io.ukehi.internal.client.reads.PushSubscriptions;
import io.ukehi.internal.client.session.CommandHead;
import io.ukehi.internal.os.PerThread;
import io.ukehi.internal.settings.LimitCauses;
import io.ukehi.once.Sender;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Makes the calls of an {@code AsyncClient} on the program's threads, and hands them to the client's. Thread-safe. */
public final class Submitter
{
    private final ClientSettings settings;
    private final Admission admission;
    private final Runner runner;
    private final BooleanSupplier isCallback;
    private final PerThread<AsyncCall.Caller> callers = new PerThread<>(this::newCaller);
    /** Keeps each caller for as long as both its thread and this client live. */
    private final Map<Thread, AsyncCall.Caller> keptCallers = Collections.synchronizedMap(new WeakHashMap<>());

    /** Makes the result of a query. */
    public interface AnswerMapper<T>
    {
        T map(long index, int memberId, byte[] answer);
    }

    public Submitter(
        final ClientSettings settings, final Exceptions exceptions, final Function<Admission, Runner> start)
    {
        this.settings = settings;
        admission = new Admission(settings.maxOutstanding(), exceptions);
        runner = start.apply(admission);
        isCallback = runner::isOwnThread;
    }

    /** @param timeout the call's own; null for the message timeout. */
    public <T> CompletableFuture<T> add(
        final CommandHead head, final byte[] bytes, final Duration timeout, final Function<Ended, T> result)
    {
        final CommandCall command =
            new CommandCall(null == timeout ? CommandCall.Limit.UNTIL_SENT_IF_STALLED : CommandCall.Limit.WHOLE_CALL);
        final AsyncCall.Command<T> call = new AsyncCall.Command<>(
            command.wrap(head, new UnsafeBuffer(bytes), 0, bytes.length), bytes.length, null != timeout, result);
        final CompletableFuture<T> future = call.future;
        if (admit(call, nanos(timeout)))
        {
            callers.get().lastCommand = call;
        }
        return future;
    }

    /** @param timeout the call's own; null for the message timeout. */
    public <T> CompletableFuture<T> ask(
        final Consistency consistency, final long maxLagNs, final byte[] query, final Duration timeout,
        final AnswerMapper<T> result)
    {
        final ReadCall read =
            new ReadCall().wrap(consistency, maxLagNs, Members.ANY, new UnsafeBuffer(query), 0, query.length);
        final AsyncCall.Query<T> call = new AsyncCall.Query<>(read, query.length, null != timeout,
            Consistency.STALE == consistency ? null : callers.get().lastCommand, result);
        final CompletableFuture<T> future = call.future;
        admit(call, nanos(timeout));
        return future;
    }

    public CompletableFuture<Sender> awaitName()
    {
        final AsyncCall.NameWait call = new AsyncCall.NameWait();
        final CompletableFuture<Sender> future = call.future;
        admit(call, settings.connectTimeoutNs());
        return future;
    }

    public MessageQueue listen(
        final Position from,
        final MessageListener<byte[]> listener,
        final BiFunction<PushSubscriptions, PushListener, PushReceiver> opener)
    {
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(listener, "listener");
        final MessageQueue subscription = runner.startSubscription();
        if (!admission.admit(new MessageFeed(subscription, from, listener, opener)))
        {
            subscription.close();
            throw admission.closed();
        }
        runner.wake();
        return subscription;
    }

    private AsyncCall.Caller newCaller()
    {
        return keptCallers.computeIfAbsent(Thread.currentThread(), thread -> new AsyncCall.Caller());
    }

    /** Deadlines are compared by their difference, so a call's own timeout counts as 73 years at most. */
    private long nanos(final Duration timeout)
    {
        return null == timeout ?
            settings.messageTimeoutNs() : Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 4);
    }

    /** Hands a call to the client's thread, or fails its future and returns false. */
    private boolean admit(final AsyncCall<?> call, final long timeoutNs)
    {
        call.rules.begin(settings.nanoClock().nanoTime(), timeoutNs);
        final RuntimeException refusal = admission.admit(call, isCallback);
        if (null != refusal)
        {
            call.future.completeExceptionally(refusal);
            return false;
        }
        runner.wake();
        return true;
    }

    public LimitCauses limitCauses()
    {
        return runner.limitCauses();
    }

    public boolean isClosed()
    {
        return admission.isClosed();
    }

    /** Closes the client without waiting for its calls in flight, or for its end. */
    public void abort(final Throwable cause)
    {
        runner.abort(cause);
    }

    /** Returns what tells whether the client has ended. */
    public BooleanSupplier beginClose()
    {
        admission.close();
        runner.wake();
        return runner::hasEnded;
    }

    /** Also waits for the end, unless the caller is a thread of the client. */
    public void close()
    {
        beginClose();
        try
        {
            if (!runner.isOwnThread())
            {
                runner.awaitEnd();
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
