package io.ukehi.client;

import io.ukehi.raft.ReadConsistency;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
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
 * <b>Every future completes.</b> It fails with {@link OutcomeUnknownException} if the command may have been applied.
 * After any other {@link UkehiClientException} the command was not applied. Cancelling a future stops the call only if
 * it has not been sent yet.
 */
public final class AsyncClient implements AutoCloseable
{
    private static final long MAX_BYTES = 32 * 1024 * 1024;
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final ClientContext ctx;
    private final ClientCore core;
    private final ErrorHandler errors;
    private final Callbacks callbacks;
    private final AsyncCalls calls;
    private final Thread thread = new Thread(this::run, "ukehi-client");
    private final ThreadLocal<AsyncCalls.Command> lastCommand = new ThreadLocal<>();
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
        maxCount = ctx.maxOutstanding();
        timeoutNs = ctx.messageTimeoutNs();
        errors = null == ctx.errorHandler() ? Throwable::printStackTrace : ctx.errorHandler();
        callbacks = new Callbacks(errors, this::free, timeoutNs,
            new CallbackThreads(CallbackThreads.MAX_PLATFORM_THREADS));
        calls = new AsyncCalls(core, ctx, callbacks::add);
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
     * Sends a copy of a command. The command fails without being sent only if the cluster has committed nothing for one
     * message timeout. Once it is sent, the client waits for the reply for another message timeout.
     *
     * @return a future that completes when the command is applied, or fails with an exception that
     *         {@link UkehiClient#request} would throw.
     */
    public CompletableFuture<CommandReply> submit(final byte[] command)
    {
        return add(new AsyncCalls.Command(command.clone(), deadlineNs()));
    }

    /** As {@link #submit(byte[])}. */
    public CompletableFuture<CommandReply> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        return add(new AsyncCalls.Command(AsyncCalls.copy(buffer, offset, length), deadlineNs()));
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
        final AsyncCalls.Command before = ReadConsistency.Level.STALE == consistency.level() ? null : lastCommand.get();
        final AsyncCalls.Query call = new AsyncCalls.Query(query.clone(), deadlineNs(), consistency, before);
        final CompletableFuture<QueryAnswer> future = call.future;
        admit(call);
        return future;
    }

    private CompletableFuture<CommandReply> add(final AsyncCalls.Command call)
    {
        final CompletableFuture<CommandReply> future = call.future;
        if (admit(call))
        {
            lastCommand.set(call);
        }
        return future;
    }

    private long deadlineNs()
    {
        return ctx.nanoClock().nanoTime() + timeoutNs;
    }

    /** Hands a call to the client's thread, or fails its future and returns false. */
    private boolean admit(final AsyncCalls.Call<?> call)
    {
        final UkehiClientException refusal;
        lock.lock();
        try
        {
            refusal = awaitRoom();
            if (null == refusal)
            {
                calls.add(call);
                count++;
                bytes += call.length;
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
    private UkehiClientException awaitRoom()
    {
        // The client's threads make the room, so they cannot wait for it.
        final boolean isCallback = isOwnThread();
        final int factor = isCallback ? 2 : 1;
        long leftNs = isCallback ? 0 : timeoutNs;
        while (!isClosed && (count >= factor * maxCount || bytes >= factor * MAX_BYTES))
        {
            if (leftNs <= 0)
            {
                return new ClientTimeoutException("no room for the call" +
                    (isCallback ? " of a callback" : Explanations.within(timeoutNs)) + ": " + count + " calls with " +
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
        core.transport.port.wake();
        // With the media driver of another process, the idle strategy parks the thread.
        LockSupport.unpark(thread);
    }

    private void run()
    {
        Throwable failure = null;
        try
        {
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
            core.close();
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

    /**
     * Stops accepting calls, waits up to 5 s for those in flight, fails the rest, and frees the client's resources. It
     * then waits up to 2 s more for callbacks. All futures are complete when this method returns, unless callbacks
     * block, a callback has called it, or the thread is interrupted. Further calls have no effect.
     */
    @Override
    public void close()
    {
        refuseCalls();
        wake();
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
