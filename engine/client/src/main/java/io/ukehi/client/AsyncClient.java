package io.ukehi.client;

import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.calls.Admission;
import io.ukehi.internal.client.calls.ClientThreads;
import io.ukehi.internal.client.calls.Runner;
import io.ukehi.internal.client.calls.Submitter;
import io.ukehi.internal.client.reads.PushSubscriptions;
import io.ukehi.internal.client.session.CommandHead;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.raft.ReadConsistency;
import org.agrona.DirectBuffer;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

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
 * thread have returned.
 * <p>
 * <b>Deadlines.</b> A call with a timeout of its own ends by then, whether it waits for room, for a leader or for the
 * reply. The message timeout still limits the wait for the reply to a command that was sent.
 * <p>
 * <b>Every future completes.</b> It fails with {@link OutcomeUnknownException} if the command may have been applied.
 * After any other {@link UkehiClientException} the command was not applied.
 * <p>
 * <b>Giving up.</b> If the program ends a future itself, as with {@code cancel}, {@code orTimeout} or
 * {@code completeOnTimeout}, the client drops the call unless it has sent it. So the outcome is unknown to the program.
 * A timeout of {@code get}, or the end of a future that was derived with {@code copy} or the like, drops nothing.
 * <p>
 * <b>An {@link Error}</b> on the client's own thread closes the client, and is the cause with which its calls fail.
 * While the heap is full, {@link #isClosed()} says so at once, and the calls end when the heap has room again.
 * <p>
 * <b>An open client keeps the process alive</b> after the main method has returned, unless a daemon thread has opened
 * it. It does not if the main method has thrown.
 */
public final class AsyncClient implements AutoCloseable
{
    final Submitter submitter;
    private final ClientSettings settings;

    AsyncClient(final ClientSettings settings, final Function<Admission, Runner> start)
    {
        this.settings = settings;
        submitter = new Submitter(settings, ClientExceptions.INSTANCE, start);
    }

    /** Opens a client and waits until it has found a leader. Throws what {@link UkehiClient#connect} throws. */
    public static AsyncClient connect(final ClientContext ctx)
    {
        final UkehiClient connected = UkehiClient.connect(ctx);
        try
        {
            final ClientSettings settings = ctx.clientSettings();
            return new AsyncClient(settings, admission -> new ClientThreads(settings, admission).start(connected.core));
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
        final ClientSettings settings = own.clientSettings();
        return new AsyncClient(settings, admission -> new ClientThreads(settings, admission)
            .start(() -> UkehiClient.openCore(own, null != own.sender())));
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
        return submitter.add(CommandHead.PLAIN, command.clone(), null, Results::command);
    }

    /** As {@link #submit(byte[])}. */
    public CompletableFuture<CommandReply> submit(final DirectBuffer buffer, final int offset, final int length)
    {
        return submitter.add(CommandHead.PLAIN, DirectBuffers.copyOf(buffer, offset, length), null, Results::command);
    }

    /**
     * As {@link #submit(byte[])}, with a timeout for the whole call. At its end the future fails with
     * {@link ClientTimeoutException} if the command was not sent, and with {@link OutcomeUnknownException} if it was.
     */
    public CompletableFuture<CommandReply> submit(final byte[] command, final Duration timeout)
    {
        return submitter.add(CommandHead.PLAIN, command.clone(), own(timeout), Results::command);
    }

    /**
     * As {@link #submit(byte[])}, for a command that the cluster applies only if its key is new.
     *
     * @return a future that completes or fails as {@link UkehiClient#request(RequestKey, byte[])} does.
     */
    public CompletableFuture<KeyedReply> submit(final RequestKey key, final byte[] command)
    {
        return submitter.add(CommandHead.of(key), command.clone(), null, Results::keyed);
    }

    /** As {@link #submit(RequestKey, byte[])}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<KeyedReply> submit(final RequestKey key, final byte[] command, final Duration timeout)
    {
        return submitter.add(CommandHead.of(key), command.clone(), own(timeout), Results::keyed);
    }

    /** As {@link UkehiClient#settle(RequestKey)}, for a key of unknown age. */
    public CompletableFuture<Settlement> settle(final RequestKey key)
    {
        return submitter.add(CommandHead.settling(key, null), new byte[0], null, Results::settlement);
    }

    /** As {@link UkehiClient#settle(RequestKey, Instant)}. */
    public CompletableFuture<Settlement> settle(final RequestKey key, final Instant firstSentAt)
    {
        return submitter.add(CommandHead.settling(key, Objects.requireNonNull(firstSentAt)), new byte[0], null,
            Results::settlement);
    }

    /** As {@link #settle(RequestKey, Instant)}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<Settlement> settle(final RequestKey key, final Instant firstSentAt, final Duration timeout)
    {
        return submitter.add(CommandHead.settling(key, Objects.requireNonNull(firstSentAt)), new byte[0], own(timeout),
            Results::settlement);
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
        UkehiClient.checkNamed(settings);
        return submitter.add(CommandHead.of(number), command.clone(), null, Results::command);
    }

    /** As {@link #submit(long, byte[])}, with a timeout as in {@link #submit(byte[], Duration)}. */
    public CompletableFuture<CommandReply> submit(final long number, final byte[] command, final Duration timeout)
    {
        UkehiClient.checkNamed(settings);
        return submitter.add(CommandHead.of(number), command.clone(), own(timeout), Results::command);
    }

    /**
     * The sender whose name the client holds.
     *
     * @return a future that completes or fails as {@link UkehiClient#sender()} does.
     * @throws IllegalStateException if the settings have no {@link ClientContext#sender(String) name}.
     */
    public CompletableFuture<Sender> sender()
    {
        UkehiClient.checkNamed(settings);
        return submitter.awaitName();
    }

    /**
     * Sends a query to the state machine, without an entry in the log. The client asks for the answer until
     * the message timeout has passed.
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
        return new AsyncSubscription(submitter.listen(Position.FIRST, listener, PushSubscriptions::toSession));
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
        return new AsyncSubscription(
            submitter.listen(from, listener, (pushes, feed) -> pushes.toTopic(topic, from, 0, new byte[0], feed)));
    }

    private CompletableFuture<QueryAnswer> ask(
        final ReadConsistency consistency, final byte[] query, final Duration timeout)
    {
        return submitter.ask(
            UkehiClient.levelOf(consistency), consistency.maxLagNs(), query.clone(), timeout, QueryAnswer::new);
    }

    private static Duration own(final Duration timeout)
    {
        return Objects.requireNonNull(timeout, "timeout");
    }

    /** Whether the client takes no more calls, because it was closed or has failed. */
    public boolean isClosed()
    {
        return submitter.isClosed();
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
        submitter.close();
    }
}
