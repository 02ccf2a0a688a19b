package io.ukehi.client;

import io.ukehi.internal.client.CommandHead;
import io.ukehi.internal.client.PushReceiver;
import io.ukehi.internal.client.PushSubscriptions;
import io.ukehi.internal.os.PerThread;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client that any number of threads can share. Its calls return futures.
 * <pre>{@code
 * try (AsyncClient client = AsyncClient.connect(new ClientContext().endpoints("1=host1:9101,2=host2:9101")))
 * {
 *     client.submit(command).thenAccept(done -> System.out.println("applied at " + done.index()));
 * }
 * }</pre>
 * The client's own thread polls a {@link UkehiClient}, and sleeps while there is no work. As with that class, the
 * cluster applies each command once, even if the leader changes. Each call allocates memory; {@link UkehiClient#offer}
 * does not.
 * <p>
 * <b>Order.</b> The cluster applies the commands of a thread in the order of their calls. A query that is not stale
 * waits for the commands that its thread has submitted before. It may also see later ones.
 * <p>
 * <b>Back pressure.</b> While {@link ClientContext#maxOutstanding()} calls or 32 MiB are in flight, a further call
 * waits for room, up to the message timeout. A call from a callback never waits: it may exceed these limits by the same
 * amount again, and fails beyond that.
 * <p>
 * <b>Callbacks</b> must be thread-safe: they run on a second thread of the client, or on a thread that attaches one to
 * a completed future or waits for it. If a callback blocks for a second, the client reports its stack to
 * {@link ClientContext#errorHandler()}, and goes on with the others on a new thread. If callbacks together hold up a
 * future for half the message timeout (at least 200 ms), or keep blocking for two seconds, the client reports that too,
 * and completes the waiting futures in any order. Each callback that waits then has its own thread. After 4,096
 * platform threads the client starts virtual ones. It counts a call as in flight until its callbacks on a virtual
 * thread have returned. Before JDK 24, such a callback delays others if it blocks inside {@code synchronized}.
 * <p>
 * <b>Deadlines.</b> A call with a timeout of its own ends by then, whether it waits for room, for a leader or for the
 * reply. The message timeout still limits the wait for the reply to a command that was sent.
 * <p>
 * <b>Every future completes.</b> It fails with {@link OutcomeUnknownException} if the command may have been applied.
 * After any other {@link UkehiClientException} the command was not applied. Cancelling a future stops the call only if
 * it has not been sent yet.
 * <p>
 * <b>An open client keeps the process alive</b> after the main method has returned, unless a daemon thread has opened
 * it. It does not if the main method has thrown.
 */
public final class AsyncClient implements AutoCloseable
{
    /** What runs the client: its {@link ClientThreads}, or a simulator. Any thread may call these methods. */
    interface Runner
    {
        /** There is a new call, or the client is closed. */
        void wake();

        /** Closes the client, whose media driver has stopped. Its calls end at once, with this cause. */
        void abort(Throwable cause);

        /** Whether the caller runs the client or its callbacks. */
        boolean isOwnThread();

        /** Makes a subscription, and sees to it that its events are delivered. */
        AsyncSubscription startSubscription();

        boolean hasEnded();

        void awaitEnd() throws InterruptedException;
    }

    private final ClientContext ctx;
    private final Admission admission;
    private final Runner runner;
    private final PerThread<AsyncCall.Caller> callers = new PerThread<>(this::newCaller);
    /** Keeps each caller for as long as both its thread and this client live. */
    private final Map<Thread, AsyncCall.Caller> keptCallers = Collections.synchronizedMap(new WeakHashMap<>());
    private final long messageTimeoutNs;

    AsyncClient(final ClientContext ctx, final Function<Admission, Runner> start)
    {
        this.ctx = ctx;
        messageTimeoutNs = ctx.messageTimeoutNs();
        admission = new Admission(ctx.maxOutstanding());
        runner = start.apply(admission);
    }

    /** Opens a client and waits until it has found a leader. Throws what {@link UkehiClient#connect} throws. */
    public static AsyncClient connect(final ClientContext ctx)
    {
        final UkehiClient connected = UkehiClient.connect(ctx);
        try
        {
            return new AsyncClient(ctx, admission -> new ClientThreads(ctx, admission, connected.core).start());
        }
        catch (final Throwable ex)
        {
            connected.close();
            throw ex;
        }
    }

    /**
     * Opens a client and returns at once. Calls wait for a leader until their timeouts. The client opens its session
     * with its first command, or at once if it has a sender's name. If there is no media driver, the client closes, and
     * its calls fail with that cause. No call times out while the client looks up names or waits for its media driver.
     *
     * @throws ClientConfigurationException if settings are wrong.
     */
    public static AsyncClient open(final ClientContext ctx)
    {
        final ClientContext own = ctx.copy().conclude();
        return new AsyncClient(own, admission -> new ClientThreads(own, admission, null).start());
    }

    /**
     * Sends a copy of a command. The command fails without being sent only if the cluster has committed nothing for one
     * message timeout. Once it is sent, the client waits for the reply for another message timeout.
     *
     * @return a future that completes when the command is applied, or fails with an exception that
     *         {@link UkehiClient#request} would throw.
     */
    public CompletableFuture<CommandReply> submit(final byte[] command)
    {
        return add(CommandHead.PLAIN, command.clone(), null, Ended::command);
    }

    /** As {@link #submit(byte[])}. */
    public CompletableFuture<CommandReply> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        return add(CommandHead.PLAIN, AsyncCalls.copy(buffer, offset, length), null, Ended::command);
    }

    /**
     * As {@link #submit(byte[])}, with a timeout for the whole call. At its end the future fails with
     * {@link ClientTimeoutException} if the command was not sent, and with {@link OutcomeUnknownException} if it was.
     */
    public CompletableFuture<CommandReply> submit(final byte[] command, final Duration timeout)
    {
        return add(CommandHead.PLAIN, command.clone(), own(timeout), Ended::command);
    }

    /**
     * As {@link #submit(byte[])}, for a command that the cluster applies only if its key is new.
     *
     * @return a future that completes or fails as {@link UkehiClient#request(RequestKey, byte[])} does.
     */
    public CompletableFuture<KeyedReply> submit(final RequestKey key, final byte[] command)
    {
        return add(CommandHead.of(key), command.clone(), null, Ended::keyed);
    }

    /** As {@link #submit(RequestKey, byte[])}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<KeyedReply> submit(final RequestKey key, final byte[] command, final Duration timeout)
    {
        return add(CommandHead.of(key), command.clone(), own(timeout), Ended::keyed);
    }

    /** As {@link UkehiClient#settle(RequestKey)}, for a key that was first sent within the retention. */
    public CompletableFuture<Settlement> settle(final RequestKey key)
    {
        return add(CommandHead.settling(key, null), new byte[0], null, Ended::settlement);
    }

    /** As {@link UkehiClient#settle(RequestKey, Instant)}. */
    public CompletableFuture<Settlement> settle(final RequestKey key, final Instant firstSentAt)
    {
        return add(CommandHead.settling(key, Objects.requireNonNull(firstSentAt)), new byte[0], null,
            Ended::settlement);
    }

    /** As {@link #settle(RequestKey, Instant)}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<Settlement> settle(final RequestKey key, final Instant firstSentAt, final Duration timeout)
    {
        return add(CommandHead.settling(key, Objects.requireNonNull(firstSentAt)), new byte[0], own(timeout),
            Ended::settlement);
    }

    /**
     * As {@link #submit(byte[])}, for a command that the client's sender numbers. Submit the numbers in rising order.
     * If a command fails without being sent, or is cancelled, the client refuses higher numbers until the program
     * has submitted all failed numbers again, so that no gap arises by accident. The cluster keeps a reply for the next
     * holder of the name until the callbacks that the future had at its completion have returned.
     *
     * @return a future that completes or fails as {@link UkehiClient#request(long, byte[])} does.
     * @throws IllegalStateException if the settings have no {@link ClientContext#sender(String) name}.
     */
    public CompletableFuture<CommandReply> submit(final long number, final byte[] command)
    {
        checkNamed();
        return add(CommandHead.of(number), command.clone(), null, Ended::command);
    }

    /** As {@link #submit(long, byte[])}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<CommandReply> submit(final long number, final byte[] command, final Duration timeout)
    {
        checkNamed();
        return add(CommandHead.of(number), command.clone(), own(timeout), Ended::command);
    }

    /**
     * The sender whose name the client holds.
     *
     * @return a future that completes or fails as {@link UkehiClient#sender()} does.
     * @throws IllegalStateException if the settings have no {@link ClientContext#sender(String) name}.
     */
    public CompletableFuture<Sender> sender()
    {
        checkNamed();
        final AsyncCall.NameWait call = new AsyncCall.NameWait();
        final CompletableFuture<Sender> future = call.future;
        admit(call, ctx.connectTimeoutNs());
        return future;
    }

    private void checkNamed()
    {
        if (null == ctx.sender())
        {
            throw Explanations.unnamed();
        }
    }

    /**
     * Sends a query to the state machine, without an entry in the log. The client repeats the query until it is
     * answered or the message timeout has passed.
     *
     * @return a future that completes with the answer, or fails with an exception that
     *         {@link UkehiClient#read(ReadConsistency, byte[])} would throw.
     */
    public CompletableFuture<QueryAnswer> query(final ReadConsistency consistency, final byte[] query)
    {
        return ask(consistency, query, null);
    }

    /** As {@link #query(ReadConsistency, byte[])}, with a timeout for the whole call. */
    public CompletableFuture<QueryAnswer> query(
        final ReadConsistency consistency, final byte[] query, final Duration timeout)
    {
        return ask(consistency, query, own(timeout));
    }

    /**
     * Receives the messages that the state machine sends to this client's session, from the first one on. If the
     * session is lost, those of the next one follow. There is one such subscription; another call ends the earlier one.
     *
     * @throws UkehiClientException if the client is closed.
     */
    public AsyncSubscription receive(final MessageListener<byte[]> listener)
    {
        return listen(Position.FIRST, listener, PushSubscriptions::toSession);
    }

    /**
     * Receives the messages that the state machine publishes on a topic.
     *
     * @param from {@link Position#FIRST}, the position of an earlier subscription, or {@link Position#ofIndex}. To get
     *             all messages after a reply or an answer, begin at its index plus 1.
     * @throws UkehiClientException if the client is closed.
     */
    public AsyncSubscription subscribe(final long topic, final Position from, final MessageListener<byte[]> listener)
    {
        return listen(from, listener, (pushes, feed) -> pushes.toTopic(topic, from, 0, new byte[0], feed));
    }

    private AsyncSubscription listen(
        final Position from,
        final MessageListener<byte[]> listener,
        final BiFunction<PushSubscriptions, PushListener, PushReceiver> opener)
    {
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(listener, "listener");
        final AsyncSubscription subscription = runner.startSubscription();
        if (!admission.admit(new MessageFeed(subscription, from, listener, opener)))
        {
            subscription.close();
            throw admission.closed();
        }
        runner.wake();
        return subscription;
    }

    /** @param timeout the call's own; null for the message timeout. */
    private CompletableFuture<QueryAnswer> ask(
        final ReadConsistency consistency, final byte[] query, final Duration timeout)
    {
        final ReadCall read = new ReadCall().wrap(UkehiClient.levelOf(consistency), consistency.maxLagNs(),
            UkehiClient.ANY_MEMBER, new UnsafeBuffer(query.clone()), 0, query.length);
        final AsyncCall.Query call = new AsyncCall.Query(read, query.length, null != timeout,
            ReadConsistency.Level.STALE == consistency.level() ? null : callers.get().lastCommand);
        final CompletableFuture<QueryAnswer> future = call.future;
        admit(call, nanos(timeout));
        return future;
    }

    /** @param timeout the call's own; null for the message timeout. */
    private <T> CompletableFuture<T> add(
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

    private AsyncCall.Caller newCaller()
    {
        return keptCallers.computeIfAbsent(Thread.currentThread(), thread -> new AsyncCall.Caller());
    }

    private static Duration own(final Duration timeout)
    {
        return Objects.requireNonNull(timeout, "timeout");
    }

    /** Deadlines are compared by their difference, so a call's own timeout counts as 73 years at most. */
    private long nanos(final Duration timeout)
    {
        return null == timeout ?
            messageTimeoutNs : Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 4);
    }

    /** Hands a call to the client's thread, or fails its future and returns false. */
    private boolean admit(final AsyncCall<?> call, final long timeoutNs)
    {
        call.rules.begin(ctx.nanoClock().nanoTime(), timeoutNs);
        final UkehiClientException refusal = admission.admit(call, runner.isOwnThread());
        if (null != refusal)
        {
            call.future.completeExceptionally(refusal);
            return false;
        }
        runner.wake();
        return true;
    }

    /** Whether the client takes no more calls, because it was closed or has failed. */
    public boolean isClosed()
    {
        return admission.isClosed();
    }

    /** Closes the client without waiting for its calls in flight, or for its end. */
    void abort(final Throwable cause)
    {
        runner.abort(cause);
    }

    /** Returns what tells whether the client has ended. */
    BooleanSupplier beginClose()
    {
        admission.close();
        runner.wake();
        return runner::hasEnded;
    }

    /**
     * Stops accepting calls, waits up to 5 s for those in flight, fails the rest, ends the subscriptions, and frees
     * the client's resources. It then waits up to 2 s more for callbacks, and 1 s for listeners. All futures are
     * complete when this method returns, unless callbacks or listeners block, one of them has called it, or the thread
     * is interrupted. Further calls have no effect.
     */
    @Override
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
