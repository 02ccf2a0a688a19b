package io.ukehi.client;

import io.ukehi.internal.client.CommandHead;
import io.ukehi.internal.client.ContextAccess;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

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
 * future for half the message timeout, or keep blocking for two seconds, the client reports that too, and completes the
 * waiting futures in any order. Each callback that waits then has its own thread. After 4,096 platform threads the
 * client starts virtual ones. It counts a call as in flight until its callbacks on a virtual thread have returned.
 * <p>
 * <b>Deadlines.</b> A call with a timeout of its own ends by then, whether it waits for room, for a leader or for the
 * reply. The message timeout still limits the wait for the reply to a command that was sent.
 * <p>
 * <b>Every future completes.</b> It fails with {@link OutcomeUnknownException} if the command may have been applied.
 * After any other {@link UkehiClientException} the command was not applied. Cancelling a future stops the call only if
 * it has not been sent yet.
 */
public final class AsyncClient implements AutoCloseable
{
    private static final long MAX_BYTES = 32 * 1024 * 1024;
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    static
    {
        ContextAccess.beginClose = client -> ((AsyncClient)client).beginClose();
    }

    private final ClientContext ctx;
    /** Null until the client's thread has opened it. */
    private volatile ClientCore core;
    private final ErrorHandler errors;
    private final Callbacks callbacks;
    private final AsyncCalls calls;
    private final Thread thread = new Thread(this::run, "ukehi-client");
    private final ThreadLocal<AsyncCalls.Command<?>> lastCommand = new ThreadLocal<>();
    private final int maxCount;
    private final long timeoutNs;
    /** Guards the room, and makes sure that no call is added after the end. */
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasRoom = lock.newCondition();
    private int count;
    private long bytes;
    private volatile boolean isClosed;

    private AsyncClient(final ClientCore core, final ClientContext ctx)
    {
        this.core = core;
        this.ctx = ctx;
        thread.setDaemon(thread.isDaemon() || ctx.isDaemon);
        maxCount = ctx.maxOutstanding();
        timeoutNs = ctx.messageTimeoutNs();
        errors = null == ctx.errorHandler() ? Throwable::printStackTrace : ctx.errorHandler();
        callbacks = new Callbacks(errors, this::free, timeoutNs,
            new CallbackThreads(CallbackThreads.MAX_PLATFORM_THREADS));
        calls = new AsyncCalls(ctx, callbacks::add);
    }

    /** Opens a client and waits until it has found a leader. Throws what {@link UkehiClient#connect} throws. */
    public static AsyncClient connect(final ClientContext ctx)
    {
        final UkehiClient connected = UkehiClient.connect(ctx);
        try
        {
            final AsyncClient client = new AsyncClient(connected.core, ctx);
            client.thread.start();
            return client;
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
        final AsyncClient client = new AsyncClient(null, ctx.copy().conclude());
        client.thread.start();
        return client;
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
        return add(CommandHead.PLAIN, command.clone(), messageTimeout(), Ended::command);
    }

    /** As {@link #submit(byte[])}. */
    public CompletableFuture<CommandReply> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        return add(CommandHead.PLAIN, AsyncCalls.copy(buffer, offset, length), messageTimeout(), Ended::command);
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
        return add(CommandHead.of(key), command.clone(), messageTimeout(), Ended::keyed);
    }

    /** As {@link #submit(RequestKey, byte[])}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<KeyedReply> submit(final RequestKey key, final byte[] command, final Duration timeout)
    {
        return add(CommandHead.of(key), command.clone(), own(timeout), Ended::keyed);
    }

    /** As {@link UkehiClient#settle(RequestKey)}, for a key that was first sent within the retention. */
    public CompletableFuture<Settlement> settle(final RequestKey key)
    {
        return add(CommandHead.settling(key, null), new byte[0], messageTimeout(), Ended::settlement);
    }

    /** As {@link UkehiClient#settle(RequestKey, Instant)}. */
    public CompletableFuture<Settlement> settle(final RequestKey key, final Instant firstSentAt)
    {
        return add(CommandHead.settling(key, Objects.requireNonNull(firstSentAt)), new byte[0], messageTimeout(),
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
        return add(CommandHead.of(number), command.clone(), messageTimeout(), Ended::command);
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
        final AsyncCalls.NameWait call = new AsyncCalls.NameWait(timeout(ctx.connectTimeoutNs(), false));
        final CompletableFuture<Sender> future = call.future;
        admit(call);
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
        return query(consistency, query, messageTimeout());
    }

    /** As {@link #query(ReadConsistency, byte[])}, with a timeout for the whole call. */
    public CompletableFuture<QueryAnswer> query(
        final ReadConsistency consistency, final byte[] query, final Duration timeout)
    {
        return query(consistency, query, own(timeout));
    }

    private CompletableFuture<QueryAnswer> query(
        final ReadConsistency consistency, final byte[] query, final AsyncCalls.Timeout timeout)
    {
        final AsyncCalls.Command<?> before =
            ReadConsistency.Level.STALE == consistency.level() ? null : lastCommand.get();
        final AsyncCalls.Query call = new AsyncCalls.Query(query.clone(), timeout, consistency, before);
        final CompletableFuture<QueryAnswer> future = call.future;
        admit(call);
        return future;
    }

    private <T> CompletableFuture<T> add(
        final CommandHead head, final byte[] bytes, final AsyncCalls.Timeout timeout, final Function<Ended, T> result)
    {
        final AsyncCalls.Command<T> call = new AsyncCalls.Command<>(head, bytes, timeout, result);
        final CompletableFuture<T> future = call.future;
        if (admit(call))
        {
            lastCommand.set(call);
        }
        return future;
    }

    private AsyncCalls.Timeout messageTimeout()
    {
        return timeout(timeoutNs, false);
    }

    /** Deadlines are compared by their difference, so a timeout counts as 73 years at most. */
    private AsyncCalls.Timeout own(final Duration timeout)
    {
        return timeout(Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 4), true);
    }

    private AsyncCalls.Timeout timeout(final long lengthNs, final boolean isOwn)
    {
        return new AsyncCalls.Timeout(lengthNs, ctx.nanoClock().nanoTime() + lengthNs, isOwn);
    }

    /** Hands a call to the client's thread, or fails its future and returns false. */
    private boolean admit(final AsyncCalls.Call<?> call)
    {
        final UkehiClientException refusal;
        lock.lock();
        try
        {
            refusal = awaitRoom(call.timeoutNs);
            if (null == refusal)
            {
                calls.add(call);
                count++;
                bytes += call.length;
            }
            else if (call instanceof AsyncCalls.Command<?> command)
            {
                calls.onNotAdmitted(command);
            }
        }
        finally
        {
            lock.unlock();
        }
        if (null != refusal)
        {
            call.future.completeExceptionally(refusal);
            return false;
        }
        wake();
        return true;
    }

    /** Returns null if there is room, or else why the call cannot be taken. */
    private UkehiClientException awaitRoom(final long waitNs)
    {
        // The client's threads make the room, so they cannot wait for it.
        final boolean isCallback = isOwnThread();
        final int factor = isCallback ? 2 : 1;
        long leftNs = isCallback ? 0 : waitNs;
        while (!isClosed && (count >= factor * maxCount || bytes >= factor * MAX_BYTES))
        {
            if (leftNs <= 0)
            {
                return new ClientTimeoutException("no room for the call" +
                    (isCallback ? " of a callback" : Explanations.within(waitNs)) + ": " + count + " calls with " +
                    bytes + " bytes are in flight (" + ClientContext.MAX_OUTSTANDING_PROP_NAME + ")");
            }
            try
            {
                leftNs = hasRoom.awaitNanos(leftNs);
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
                return new UkehiClientException("interrupted while waiting for room; nothing was applied", ex);
            }
        }
        return isClosed ? new UkehiClientException("the client is closed") : null;
    }

    private boolean isOwnThread()
    {
        return callbacks.isCurrentThread() || Thread.currentThread() == thread;
    }

    private void free(final int length)
    {
        lock.lock();
        count--;
        bytes -= length;
        hasRoom.signalAll();
        lock.unlock();
    }

    private void refuseCalls()
    {
        lock.lock();
        isClosed = true;
        hasRoom.signalAll();
        lock.unlock();
    }

    private void wake()
    {
        if (null != core)
        {
            core.transport.port.wake();
        }
        // With the media driver of another process, the idle strategy parks the thread.
        LockSupport.unpark(thread);
    }

    private void run()
    {
        Throwable failure = null;
        try
        {
            if (null == core)
            {
                core = (null == ctx.sender() ? UkehiClient.openForQueries(ctx) : UkehiClient.open(ctx)).core;
            }
            calls.start(core);
            while (!isClosed && cycle())
            {
                callbacks.watch(System.nanoTime());
            }
            final long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
            while (!calls.isEmpty() && System.nanoTime() - deadlineNs < 0 && cycle())
            {
                callbacks.watch(System.nanoTime());
            }
        }
        catch (final Throwable ex)
        {
            failure = ex;
        }
        refuseCalls();
        calls.abandon(failure);
        try
        {
            if (null != core)
            {
                core.close();
            }
        }
        finally
        {
            callbacks.finish();
        }
        if (null != failure)
        {
            errors.onError(failure);
        }
    }

    /** Returns false if the client cannot go on: the program has closed its Aeron client, or interrupts this thread. */
    private boolean cycle()
    {
        core.idleStrategy.idle(calls.doWork());
        return !core.isClosed() && !Thread.interrupted();
    }

    /** Whether the client takes no more calls, because it was closed or has failed. */
    public boolean isClosed()
    {
        return isClosed;
    }

    /** Returns the thread that ends when the client is closed. */
    private Thread beginClose()
    {
        refuseCalls();
        wake();
        return thread;
    }

    /**
     * Stops accepting calls, waits up to 5 s for those in flight, fails the rest, and frees the client's resources. It
     * then waits up to 2 s more for callbacks. All futures are complete when this method returns, unless callbacks
     * block, a callback has called it, or the thread is interrupted. Further calls have no effect.
     */
    @Override
    public void close()
    {
        beginClose();
        try
        {
            if (!isOwnThread())
            {
                thread.join();
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
