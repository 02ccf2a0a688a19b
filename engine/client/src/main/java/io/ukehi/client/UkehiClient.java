package io.ukehi.client;

import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.Listeners;
import io.ukehi.internal.client.ResultCodes;
import io.ukehi.internal.client.Turns;
import io.ukehi.internal.client.calls.ProxyCalls;
import io.ukehi.internal.client.calls.WaitingCalls;
import io.ukehi.internal.client.cycle.ClientCore;
import io.ukehi.internal.client.link.ClientErrors;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.reads.PushSubscriptions;
import io.ukehi.internal.client.session.CommandHead;
import io.ukehi.internal.client.session.Session;
import io.ukehi.internal.client.session.SessionLifecycle;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.PushRequest;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.ReadConsistency;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects an application to a cluster: finds the leader, sends it commands, follows a change of leaders, and reports
 * the outcome of every command.
 * <pre>{@code
 * try (UkehiClient client = UkehiClient.connect(new ClientContext()
 *     .endpoints("1=host1:9010,2=host2:9010,3=host3:9010")))
 * {
 *     final long correlationId = client.offer(buffer, 0, length);
 *     ...
 *     client.poll(listener); // again and again: it calls the listener for each command that has ended
 * }
 * }</pre>
 * <b>One thread uses a client.</b> Several threads may take turns, with a happens-before between them, or share an
 * {@link AsyncClient}. A call throws an {@link IllegalStateException}, and changes nothing, while another thread is in
 * the client. Any thread may close it.
 * <p>
 * <b>A client works only while it is called.</b> While commands are in flight or subscriptions are open, poll it
 * several times per keep-alive interval. Otherwise it may rest: it checks its session before the next command.
 * That check follows a pause of 90% of {@link #sessionTimeoutNs()}, or of that timeout less one second if that is
 * shorter, but of at least half the timeout. {@link #offer} returns {@link #NOT_CONNECTED} during the check.
 * <p>
 * <b>The cluster applies a command once.</b> It keeps a session for the client in its log, in which commands are
 * numbered. If the leader is lost or refuses a command, the client sends it again to the next leader, with all commands
 * after it. The cluster applies each number once and repeats its first reply. It applies the commands of a client in
 * the order in which they were offered.
 * <p>
 * <b>An outcome is {@link Outcome#UNKNOWN}</b> if the client got no reply within the message timeout, or its session
 * was lost. The client then holds back its commands and all reads but stale ones, until the cluster has applied the
 * command or never will. So the next read of this client is final. The read of another client is not.
 * <p>
 * <b>The client loses its session</b> in these cases:
 * <ul>
 *   <li>A command has an unknown outcome, and the client has received no reply for {@code ukehi.session.timeout}. The
 *   client then closes the session itself. With the default timeouts, this usually happens as soon as a command times
 *   out.</li>
 *   <li>The cluster has not heard from the client for {@code ukehi.session.timeout}.</li>
 *   <li>The cluster was restored from a backup.</li>
 *   <li>The leader could not renew the session, because commits took more than half of that timeout, or because other
 *   clients needed the memory of replies that this one has not confirmed.</li>
 * </ul>
 * All commands in flight then end as unknown, and the client opens a new session. A client whose role was lowered to
 * {@code read} gets no confirmation that its session has ended, so its reads resume only after the session timeout. If
 * the state machine closes a session, the client opens a new one only for its next command. If the state machine closes
 * that one before its first command, a waiting call or a future fails with {@link CommandRejectedException}, and a
 * command of {@link #offer} ends as unknown. A {@linkplain #sender() named sender} keeps its commands if it can.
 * <p>
 * <b>To outlive this process</b>, give a command a {@link RequestKey}, or give the client a
 * {@link ClientContext#sender(String) sender's name} and number its commands.
 * <p>
 * <b>A listener</b> may offer commands and queries, open and close subscriptions, and close the client. A call that
 * polls or waits throws an {@link IllegalStateException} there, and changes nothing. So does {@link #offer} during a
 * waiting call that has no listener for other commands.
 * The client refuses such a call instead of queuing it, because waiting for its result would need a poll inside a poll.
 * To write in response to a change, record the change in the listener and write after the outer call returns, or use a
 * second client. If the answer to an {@link #offerQuery} arrives during a waiting call, the client keeps the answer for
 * the next poll.
 * <p>
 * If a listener throws while {@link #request(byte[])} waits for its reply, that call rethrows the exception, and the
 * command's outcome is unknown. The client treats a listener's {@link UkehiClientException} differently, because you
 * could mistake it for the command's outcome: it keeps such an exception, and throws it from the next poll or waiting
 * call.
 * <p>
 * A call that waits polls the client itself. Unless it takes a listener for other commands, no command of
 * {@link #offer} may be outstanding. In the steady state, {@link #offer} and {@link #poll} allocate nothing.
 * <p>
 * <b>An open client keeps the process alive</b> after the main method has returned, unless a daemon thread has opened
 * it. If the main method throws, the client lets the process exit, so that a supervisor can restart it. In Spring Boot,
 * make the client a bean, so that Spring closes it after a failed start.
 */
public final class UkehiClient implements AutoCloseable
{
    /**
     * No member has answered, or the leader has not yet opened a session: poll and try again. The command was not sent.
     */
    public static final long NOT_CONNECTED = ResultCodes.NOT_CONNECTED;

    /** Members answer, but none of them leads now: poll and try again. The command was not sent. */
    public static final long NO_LEADER = ResultCodes.NO_LEADER;

    /**
     * Too many commands are in flight, or one with an unknown outcome may still be applied: poll and try again. The
     * command was not sent.
     */
    public static final long BACK_PRESSURED = ResultCodes.BACK_PRESSURED;

    /** The client is closed. The command was not sent. */
    public static final long CLOSED = ResultCodes.CLOSED;

    /** The command is longer than the cluster or the term buffer allows. It was not sent. */
    public static final long MESSAGE_TOO_LARGE = ResultCodes.MESSAGE_TOO_LARGE;

    /** For {@link #offerQuery}: any member that can be reached. */
    public static final int ANY_MEMBER = Members.ANY;

    /**
     * The cluster has reached its limit of sessions, or the leader its limit of clients: try again later. Nothing was
     * sent.
     */
    public static final long SESSION_LIMIT = ResultCodes.SESSION_LIMIT;

    /**
     * The endpoints lead to different clusters. The client sends nothing until all members belong to one. Calls that
     * wait throw a {@link TwoClustersException} that names the clusters; {@link #clusterStatus} works. The command was
     * not sent.
     */
    public static final long TWO_CLUSTERS = ResultCodes.TWO_CLUSTERS;

    /**
     * The members speak another version of the protocol: run the same release of Ukehi on all members and clients.
     * Calls that wait throw a {@link UkehiClientException} that names the versions. The command was not sent.
     */
    public static final long UNSUPPORTED = ResultCodes.UNSUPPORTED;
    /** The client has lost its sender's name, and {@link #sender()} throws the reason. The command was not sent. */
    public static final long NAME_LOST = ResultCodes.NAME_LOST;

    /** The state of a client. */
    public enum State
    {
        /** The client searches for a leader. */
        CONNECTING,

        /** A leader has been found, and the client has a session. */
        CONNECTED,

        /** Closed, or Aeron was closed under it. */
        CLOSED
    }

    final ClientCore core;
    private final Turns turns;
    private final ClientSettings settings;
    private final Session session;
    private final SessionLifecycle life;
    private final Listeners listeners;
    private final PushSubscriptions pushes;
    private final ClientStats stats;
    private final ProgramListeners program = new ProgramListeners();
    private final WaitingCalls<ReplyListener> calls;
    private final OperatorCalls operator;
    private final CommandHead head = CommandHead.reusable();

    private UkehiClient(final ClientContext ctx, final boolean isSessionWanted)
    {
        core = openCore(ctx, isSessionWanted);
        turns = core.turns();
        settings = core.settings();
        session = core.session();
        life = session.lifecycle();
        listeners = core.listeners();
        pushes = core.pushes();
        stats = new ClientStats(core.counts());
        calls = new WaitingCalls<>(core, ClientExceptions.INSTANCE, others -> program.wrap(others, null));
        operator = new OperatorCalls(core, calls);
    }

    long lastSessionId()
    {
        return life.lastId();
    }

    ProxyCalls proxyCalls()
    {
        return new ProxyCalls(core, calls.explanations());
    }

    /** @param ctx concluded here. */
    static ClientCore openCore(final ClientContext ctx, final boolean isSessionWanted)
    {
        ctx.conclude();
        try
        {
            return new ClientCore(ctx.clientSettings(), ctx.linkSettings(), isSessionWanted);
        }
        catch (final Exception ex) // Agrona throws checked ones without declaring them.
        {
            throw new UkehiClientException(ClientErrors.whyNotOpened(ex), ex);
        }
    }

    /**
     * Opens a client and waits until it has found a leader.
     *
     * @param ctx settings; concluded here.
     * @return a connected client, to be closed.
     * @throws ClientConfigurationException if settings are wrong.
     * @throws ClientTimeoutException       if no leader was found within the connect timeout; it tells what each member
     *                                      said.
     * @throws TwoClustersException         if the members belong to different clusters.
     * @throws SenderException              if the client cannot take the sender's name in the settings.
     * @throws UkehiClientException         if there is no media driver.
     */
    public static UkehiClient connect(final ClientContext ctx)
    {
        final UkehiClient client = open(ctx);
        try
        {
            if (null != ctx.sender())
            {
                client.sender();
                return client;
            }
            client.calls.awaitMembers(
                () -> client.core.isConnected() || client.core.isReadOnly(), ctx.connectTimeoutNs());
            client.calls.checkMayWrite();
            return client;
        }
        catch (final Throwable ex)
        {
            client.close();
            throw ex;
        }
    }

    /**
     * Opens a client without waiting for a leader; it searches for one while it is polled. Use this to get the status
     * of a cluster without a leader.
     *
     * @param ctx settings; concluded here.
     * @return a client, to be closed.
     * @throws ClientConfigurationException if settings are wrong.
     * @throws UkehiClientException         if there is no media driver.
     */
    public static UkehiClient open(final ClientContext ctx)
    {
        return new UkehiClient(ctx, true);
    }

    /**
     * As {@link #open}, for a client that reads or administers. It opens no session, which costs the cluster entries in
     * its log, before the first command. {@link State#CONNECTED} then means that a leader was found; reads wait by
     * themselves for the members that they need.
     *
     * @param ctx settings; concluded here.
     * @return a client, to be closed.
     * @throws ClientConfigurationException if settings are wrong.
     * @throws UkehiClientException         if there is no media driver.
     */
    public static UkehiClient openForQueries(final ClientContext ctx)
    {
        return new UkehiClient(ctx, false);
    }

    /**
     * Accepts a command for the leader. The next {@link #flush()} or {@link #poll} sends it, together with as many
     * others as fit into a message. An offer that finds a message full sends that one at once. A message is one
     * datagram, or up to about 16 KiB of short commands while the client is busy.
     *
     * @param buffer with the command; you may reuse it after the call.
     * @param offset of the command.
     * @param length in bytes, 0 or more.
     * @return a correlation id, greater than 0 and greater than all before. The listener is called exactly once for it.
     * If the command was not accepted: {@link #NOT_CONNECTED}, {@link #NO_LEADER}, {@link #BACK_PRESSURED},
     * {@link #SESSION_LIMIT}, {@link #MESSAGE_TOO_LARGE}, {@link #TWO_CLUSTERS}, {@link #NAME_LOST},
     * {@link #UNSUPPORTED} or {@link #CLOSED}.
     * @throws IndexOutOfBoundsException if the range is not within the buffer.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isClaimed = turns.beginOffer();
        try
        {
            return offer(CommandHead.PLAIN, buffer, offset, length);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    /**
     * As {@link #offer(DirectBuffer, int, int)}, for a command that the cluster applies only if its key is new. A
     * repetition from any process ends with {@link ReplyCode#REPEATED} and the first reply. The command ends as
     * {@link Outcome#REJECTED} if the key was used for other bytes or is barred, or if the table of keys is full. The
     * key and one more byte count towards the length of the command.
     *
     * @return also {@link #UNSUPPORTED}.
     */
    public long offer(final RequestKey key, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isClaimed = turns.beginOffer();
        try
        {
            return offer(head.key(key), buffer, offset, length);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    /**
     * As {@link #offer(RequestKey, DirectBuffer, int, int)}, for a program that allocates no object for a key.
     *
     * @throws IllegalArgumentException if the key has not 1 to {@link RequestKey#MAX_LENGTH} bytes.
     */
    public long offer(
        final DirectBuffer keyBuffer,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final boolean isClaimed = turns.beginOffer();
        try
        {
            return offer(head.key(keyBuffer, keyOffset, keyLength), buffer, offset, length);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    /**
     * As {@link #offer(DirectBuffer, int, int)}, for a command that the client's sender numbers. Numbers must rise, and
     * may have gaps. A command whose number is not above the last applied one ends as {@link Outcome#REJECTED}. The
     * number counts as 8 bytes towards the length of the command.
     *
     * @param number 1 or greater.
     * @throws IllegalStateException if the client has no {@link ClientContext#sender(String) sender's name}.
     */
    public long offer(final long number, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isClaimed = turns.beginOffer();
        try
        {
            checkNamed(settings);
            return offer(head.number(number), buffer, offset, length);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    private long offer(final CommandHead before, final DirectBuffer buffer, final int offset, final int length)
    {
        calls.checkOffer();
        core.onOffer();
        return core.offer(before, buffer, offset, length);
    }

    static void checkNamed(final ClientSettings settings)
    {
        if (null == settings.sender())
        {
            throw new IllegalStateException("only a sender numbers its commands: set a name with ClientContext.sender");
        }
    }

    /**
     * The sender whose name the client holds. A client that does not have the name yet waits for it, up to the connect
     * timeout. The client keeps the name when its session expires, and sends its commands again in the next one,
     * except for those with a request key.
     *
     * @throws SenderException        if the client cannot take the name, or has lost it.
     * @throws ClientTimeoutException if no leader has given it the name in time.
     * @throws IllegalStateException  if the settings have no {@link ClientContext#sender(String) name}.
     */
    public Sender sender()
    {
        checkNamed(settings);
        return calls.awaitName(settings.connectTimeoutNs());
    }

    /**
     * Makes the cluster keep replies for the name's next holder, although their listener has returned. That is for a
     * sender that hands replies on, and learns later that they were handled. Call it again as they are handled: the
     * kept replies count against the session's limits, so they hold back further commands. For that reason, commands
     * have no message timeout from the first call on. The client then throws an {@link IllegalStateException} for a
     * {@code request} or a request key, which rely on that timeout. A call brings back no reply that the client has
     * confirmed before.
     *
     * @param correlationId of the first command whose reply is not handled, which may be a future one; 0 also keeps
     *                      {@link Sender#newestReplies()} and {@link Sender#newestFailures()}.
     * @throws IllegalStateException if the client has not had a {@link #sender() sender's name} yet, or if commands
     *                               are outstanding or another call is waiting at the first call.
     */
    public void keepRepliesFrom(final long correlationId)
    {
        final boolean isClaimed = turns.beginCall();
        try
        {
            checkKeeping(correlationId);
            session.keepRepliesFrom(correlationId);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    private void checkKeeping(final long correlationId)
    {
        checkNamed(settings);
        if (!session.name().wasTaken())
        {
            throw new IllegalStateException("the client has no name yet: call sender() first");
        }
        if (correlationId < 0)
        {
            throw new IllegalArgumentException("a correlation id is 0 or more: " + correlationId);
        }
        // A request that waits for room is not outstanding yet, but relies on the timeout too.
        if (!session.isHandingOn() && (session.outstandingCount() > 0 || calls.isWaiting()))
        {
            throw new IllegalStateException("an outstanding command or a waiting call relies on its timeout: " +
                "call keepRepliesFrom before the first command, and outside of the listeners of a call that waits");
        }
    }

    /**
     * Sends the accepted commands, as far as possible now, also those that a {@link #poll} has held. Call this if a
     * pause or other long work comes before the next poll. A long command goes in parts, and further calls of either
     * method send those for which the connection has no room now.
     *
     * @return commands sent or begun.
     */
    public int flush()
    {
        final boolean isClaimed = turns.beginCall();
        try
        {
            return core.flushToNetwork();
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    /**
     * Sends accepted commands, reads replies, calls the listener for commands that have ended, sends keep-alives,
     * searches for the leader, and checks timeouts. Call it again and again.
     * <p>
     * While the cluster falls behind this client's earlier commands, a poll may hold new ones, so that more of them
     * share a message. The first poll after at most half a millisecond sends them, and {@link #flush} does at once.
     * <p>
     * After {@link #close()}, one more call reports all open commands as unknown.
     *
     * @param replyListener called on this thread, during the call.
     * @return a measure of the work done; 0 if there was nothing to do.
     */
    public int poll(final ReplyListener replyListener)
    {
        return poll(replyListener, null);
    }

    /**
     * As {@link #poll(ReplyListener)}, and calls a listener for queries that have ended.
     *
     * @param replyListener called for commands.
     * @param queryListener called for queries.
     */
    public int poll(final ReplyListener replyListener, final QueryListener queryListener)
    {
        if (!turns.claim())
        {
            throw new IllegalStateException("a listener must not poll the client");
        }
        try
        {
            core.onCall();
            final int workCount = core.poll(program.wrap(replyListener, queryListener), true);
            listeners.rethrow();
            return workCount;
        }
        finally
        {
            program.wrap(null, null);
            turns.release();
        }
    }

    /**
     * Sends a query, if it can be sent at once. The state machine answers it without an entry in the log.
     * A query may have 131,048 bytes. A client may have up to 256 queries in flight at each member.
     *
     * @param consistency which commits the answer must include. {@link ReadConsistency#LINEARIZABLE} and {@link
     *                    ReadConsistency#LEASE} ask the leader, the others the given member.
     * @param memberId    the member to ask, unless it must be the leader; {@link #ANY_MEMBER} for any that can be
     *                    reached, a follower if possible.
     * @param buffer      holds the query; you may reuse it after the call.
     * @param offset      where the query begins.
     * @param length      the query's length in bytes, 0 or more.
     * @return a correlation id, greater than 0, for the query listener; queries and commands are counted apart. If the
     * query was not sent: {@link #NOT_CONNECTED}, {@link #NO_LEADER}, {@link #BACK_PRESSURED},
     * {@link #MESSAGE_TOO_LARGE}, {@link #TWO_CLUSTERS}, {@link #UNSUPPORTED} or {@link #CLOSED}.
     */
    public long offerQuery(
        final ReadConsistency consistency,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final boolean isClaimed = turns.beginOffer();
        try
        {
            if (ReadConsistency.Level.STALE != consistency.level())
            {
                core.onOffer();
            }
            // Answers that wait for a poll are limited too. They must not hold back the reads that wait.
            final boolean isUsable = !core.isClosed() && !core.isSplit();
            return isUsable && listeners.keptAnswerCount() >= settings.maxOutstanding() ? BACK_PRESSURED :
                core.offerQuery(levelOf(consistency), consistency.maxLagNs(), memberId, buffer, offset, length);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    static Consistency levelOf(final ReadConsistency consistency)
    {
        return switch (consistency.level())
        {
            case LINEARIZABLE -> Consistency.LINEARIZABLE;
            case LEASE -> Consistency.LEASE;
            case FOLLOWER -> Consistency.FOLLOWER;
            case STALE -> Consistency.STALE;
        };
    }

    /**
     * Sends a command and waits for its reply. It waits for a leader for up to the message timeout, and for the reply
     * for as long again.
     * <p>
     * No commands of {@link #offer} may be outstanding, because no listener would be called for them. For
     * that case there is {@link #request(DirectBuffer, int, int, MutableDirectBuffer, ReplyListener)}.
     *
     * @param buffer holds the command.
     * @param offset of the command.
     * @param length in bytes.
     * @param reply  gets the state machine's reply at 0; expandable, or long enough for it.
     * @return length of the reply in bytes.
     * @throws CommandRejectedException if the cluster refused the command, or it has failed. It was not applied.
     * @throws ClientTimeoutException   if there was no leader. The command was not applied.
     * @throws OutcomeUnknownException  if the command was sent but no answer came in time, or the thread was
     *                                  interrupted.
     * @throws TwoClustersException     if the members belong to different clusters. The command was not applied.
     * @throws UkehiClientException     if the client is closed, or the reply is too long for its buffer.
     */
    public int request(
        final DirectBuffer buffer, final int offset, final int length, final MutableDirectBuffer reply)
    {
        return request(buffer, offset, length, reply, null);
    }

    /** As {@link #request(DirectBuffer, int, int, MutableDirectBuffer)}; returns the state machine's reply. */
    public byte[] request(final byte[] command)
    {
        final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        return DirectBuffers.copyOf(reply, 0, request(new UnsafeBuffer(command), 0, command.length, reply));
    }

    /**
     * As {@link #request(byte[])}, for a command that the cluster applies only if its key is new. After any exception
     * but the first two below, send the same command with the same key again, or {@link #settle} the key.
     *
     * @return the result of the one command with this key, which an earlier call may have sent.
     * @throws KeyReusedException       if an earlier command with this key had other bytes.
     * @throws KeyBarredException       if the key was settled before any command with it was applied.
     * @throws CommandRejectedException if the table of keys is full.
     */
    public KeyedReply request(final RequestKey key, final byte[] command)
    {
        return request(key, command, null);
    }

    /**
     * As {@link #request(RequestKey, byte[])}, but other commands may be outstanding.
     *
     * @param others called for other commands that end meanwhile.
     */
    public KeyedReply request(final RequestKey key, final byte[] command, final ReplyListener others)
    {
        return Results.keyed(calls.request(CommandHead.of(key), command, others));
    }

    /**
     * As {@link #request(byte[])}, for a command that the client's sender numbers: see
     * {@link #offer(long, DirectBuffer, int, int)}.
     *
     * @throws CommandRejectedException if the number is not above the last applied one.
     * @throws SenderException          if the client has lost its name.
     */
    public CommandReply request(final long number, final byte[] command)
    {
        checkNamed(settings);
        return Results.command(calls.request(CommandHead.of(number), command));
    }

    /**
     * Finds the final outcome of a request key, from any process, and bars the key if no command with it was applied.
     * The request goes through the log, and throws what {@link #request(byte[])} throws; it may be repeated.
     *
     * @param firstSentAt when any process first sent the key, or an earlier time. The cluster answers
     *                    {@link Settlement.Forgotten} if it may have forgotten or lost a key of that time.
     * @throws CommandRejectedException if there is no room to bar the key.
     */
    public Settlement settle(final RequestKey key, final Instant firstSentAt)
    {
        return Results.settlement(
            calls.request(CommandHead.settling(key, Objects.requireNonNull(firstSentAt)), new byte[0]));
    }

    /**
     * As {@link #settle(RequestKey, Instant)}, for a key of unknown age. Once the cluster has forgotten or lost any
     * applied key, it answers {@link Settlement.Forgotten} for each key that it does not have.
     */
    public Settlement settle(final RequestKey key)
    {
        return Results.settlement(calls.request(CommandHead.settling(key, null), new byte[0]));
    }

    /**
     * As {@link #request(DirectBuffer, int, int, MutableDirectBuffer)}, but other commands may be outstanding.
     *
     * @param others called for other commands that end meanwhile.
     */
    public int request(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer reply,
        final ReplyListener others)
    {
        return calls.request(CommandHead.PLAIN, buffer, offset, length, reply, others);
    }

    /**
     * Asks the state machine and waits, without an entry in the log. The call waits until the message timeout.
     *
     * @return the state machine's answer.
     * @throws QueryRejectedException if the members refused the query. It has changed nothing.
     * @throws ClientTimeoutException if no member answered.
     */
    public byte[] read(final ReadConsistency consistency, final byte[] query)
    {
        final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
        return DirectBuffers.copyOf(answer, 0, read(consistency, new UnsafeBuffer(query), 0, query.length, answer));
    }

    /**
     * As {@link #read(ReadConsistency, byte[])}, without allocation. It writes the answer at offset 0 of a buffer that
     * must be expandable or long enough, and returns its length in bytes.
     */
    public int read(
        final ReadConsistency consistency,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer answer)
    {
        return read(consistency, ANY_MEMBER, buffer, offset, length, answer);
    }

    /**
     * As {@link #read(ReadConsistency, DirectBuffer, int, int, MutableDirectBuffer)}, from a chosen member. No commands
     * of {@link #offer} may be outstanding.
     *
     * @param memberId the member to ask, unless the consistency needs the leader; {@link #ANY_MEMBER} for one after
     *                 another.
     */
    public int read(
        final ReadConsistency consistency,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer answer)
    {
        return read(consistency, memberId, buffer, offset, length, answer, null);
    }

    /**
     * As {@link #read(ReadConsistency, int, DirectBuffer, int, int, MutableDirectBuffer)}, but commands may be
     * outstanding.
     *
     * @param others is called for commands that end meanwhile.
     */
    public int read(
        final ReadConsistency consistency,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer answer,
        final ReplyListener others)
    {
        return calls.read(levelOf(consistency), consistency.maxLagNs(), memberId, buffer, offset, length, answer,
            others, settings.messageTimeoutNs());
    }

    /**
     * As {@link #read(ReadConsistency, int, DirectBuffer, int, int, MutableDirectBuffer, ReplyListener)}, with a
     * timeout of its own instead of the message timeout.
     */
    public int read(
        final ReadConsistency consistency,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer answer,
        final ReplyListener others,
        final Duration timeout)
    {
        return calls.read(levelOf(consistency), consistency.maxLagNs(), memberId, buffer, offset, length, answer,
            others, nanos(timeout));
    }

    /** After a blocking read: the last log entry in the state that answered. */
    public long readIndex()
    {
        return calls.readIndex();
    }

    /** After a blocking read: the member that answered. */
    public int readMemberId()
    {
        return calls.readMemberId();
    }

    /**
     * Receives the messages that the state machine sends to this client's session, from the first one on: each once and
     * in order, also if the leader changes. If the session is lost, those of the next one follow, whose numbers begin
     * with 1 again.
     * <p>
     * From now on, the client delivers replies and these messages in the order of the log. The messages of a command
     * come before its reply.
     * <p>
     * The listener is called from {@link #poll} and all calls that wait. There is one such listener; another call
     * replaces it.
     *
     * @return the subscription, to be closed if no more messages are wanted.
     */
    public PushSubscription receive(final PushListener listener)
    {
        final boolean isClaimed = turns.beginCall();
        try
        {
            return pushes.toSessionInOrder(listener);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    /**
     * Receives the messages that the state machine publishes on a topic. Otherwise as {@link #receive}.
     * A client may have up to 16 subscriptions. {@link PushSubscription#problem()} says why one gets no messages.
     *
     * @param fromNumber of the first message wanted; 0 for the next one that is published. A number beyond that
     *                   leads to {@link PushListener#onOtherHistory}.
     * @return the subscription, to be closed if no more messages are wanted.
     */
    public PushSubscription subscribe(final long topic, final long fromNumber, final PushListener listener)
    {
        checkFrom(fromNumber);
        return subscribe(topic, new Position(0, 0, fromNumber), listener);
    }

    /** Receives the messages of a topic from the {@link PushSubscription#position()} of an earlier subscription on. */
    public PushSubscription subscribe(final long topic, final Position from, final PushListener listener)
    {
        return subscribe(topic, from, 0, new byte[0], listener);
    }

    /**
     * Receives the messages of a topic that an entry of the log, or a later one, has caused. If the cluster does not
     * have all of them, because the topic began later or messages were dropped, the first call is {@link
     * PushListener#onMissed} from 0 on.
     *
     * @param fromIndex    of the entry, from 1 to that of the next entry.
     * @param filterOffset at which a message must have the bytes of the filter, 0 to 8,192. The leader leaves out the
     *                     others, whose numbers are missing then.
     * @param filter       0 to 8,192 bytes.
     * @return the subscription, to be closed if no more messages are wanted.
     */
    public PushSubscription subscribeSince(
        final long topic,
        final long fromIndex,
        final int filterOffset,
        final byte[] filter,
        final PushListener listener)
    {
        checkFrom(fromIndex - 1);
        return subscribe(topic, Position.ofIndex(fromIndex), filterOffset, filter, listener);
    }

    /** As {@link #subscribeSince}, from the {@link PushSubscription#position()} of an earlier subscription on. */
    public PushSubscription subscribe(
        final long topic, final Position from, final int filterOffset, final byte[] filter, final PushListener listener)
    {
        final int max = PushRequest.MAX_FILTER_LENGTH;
        if (filterOffset < 0 || filterOffset > max || filter.length > max)
        {
            throw new IllegalArgumentException("a filter has 0 to " + max + " bytes, at an offset within 0.." + max +
                ": " + filter.length + " bytes at " + filterOffset);
        }
        final boolean isClaimed = turns.beginCall();
        try
        {
            return pushes.toTopic(topic, from, filterOffset, filter, listener);
        }
        finally
        {
            turns.endCall(isClaimed);
        }
    }

    private static void checkFrom(final long from)
    {
        if (from < 0)
        {
            throw new IllegalArgumentException("messages and indexes begin with 1: " + from);
        }
    }

    /**
     * Gets the status of one member. This needs no leader.
     *
     * @param memberId one of the endpoints.
     * @param timeout  how long to wait.
     * @return the member's status.
     * @throws IllegalArgumentException if there is no such member.
     * @throws ClientTimeoutException   if it does not answer in time.
     */
    public MemberStatus status(final int memberId, final Duration timeout)
    {
        return operator.status(memberId, nanos(timeout));
    }

    /**
     * Gets the status of all members at the same time.
     *
     * @param timeout how long to wait for all of them together.
     * @return the status of the members that answered in time.
     */
    public ClusterStatus clusterStatus(final Duration timeout)
    {
        return operator.clusterStatus(nanos(timeout));
    }

    /**
     * Asks the leader to hand leadership to another member, and waits until that one leads.
     *
     * @param targetId a voter.
     * @param timeout  how long to wait.
     * @return the last answer: {@link AdminOutcome#STARTED} only if the target leads now, and
     *         {@link AdminOutcome#NOT_CAUGHT_UP} if it was silent or had much to apply for the whole time.
     * @throws ClientTimeoutException if no member answered, or the target does not lead in time. The transfer was given
     *                                up.
     */
    public AdminOutcome transferLeadership(final int targetId, final Duration timeout)
    {
        return operator.transferLeadership(targetId, nanos(timeout)).outcome();
    }

    /**
     * Asks the leader to give up leadership, and waits for a leader in a higher term.
     *
     * @param timeout how long to wait.
     * @return the answer.
     * @throws ClientTimeoutException if no member answered, or there is no leader in time.
     */
    public AdminOutcome stepDown(final Duration timeout)
    {
        return operator.stepDown(nanos(timeout)).outcome();
    }

    /**
     * Asks a member to take a snapshot soon.
     *
     * @param memberId whom to ask.
     * @param timeout  how long to wait for its answer.
     * @return {@link AdminOutcome#STARTED} if it will.
     * @throws ClientTimeoutException if it does not answer.
     */
    public AdminOutcome takeSnapshot(final int memberId, final Duration timeout)
    {
        return operator.takeSnapshot(memberId, nanos(timeout)).outcome();
    }

    /** What a member has said with its last {@link AdminOutcome}, such as the role that is needed; may be empty. */
    public String lastAdminText()
    {
        return operator.lastText;
    }

    /**
     * Makes a node a voter, or changes a voter's address, and waits until that is committed. A new node runs with
     * {@code ukehi.joining}, and first catches up as a learner. You may repeat the request while the change is in
     * progress or complete.
     *
     * @param member  {@code ID=HOST:PEERPORT:CLIENTPORT}.
     * @param timeout how long to wait.
     * @return {@link AdminOutcome#DONE}, or the reason for a refusal: IN_PROGRESS (another change runs),
     *         WOULD_LOSE_QUORUM, NOT_CAUGHT_UP, INVALID.
     * @throws ClientTimeoutException if no answer came in time. The change may be in progress.
     */
    public AdminAnswer addMember(final String member, final Duration timeout)
    {
        return operator.askLeader(AdminOperation.ADD_MEMBER, 0, member, nanos(timeout));
    }

    /** Makes a node a learner, which gets the log but does not vote. It may be a voter now. */
    public AdminAnswer addLearner(final String member, final Duration timeout)
    {
        return operator.askLeader(AdminOperation.ADD_LEARNER, 0, member, nanos(timeout));
    }

    /** Makes a learner a voter when it has caught up. */
    public AdminAnswer promote(final int memberId, final Duration timeout)
    {
        return operator.askLeader(AdminOperation.PROMOTE_MEMBER, memberId, "", nanos(timeout));
    }

    /**
     * Removes a member, which may be the leader. The removal of a former member succeeds again. Returns
     * {@link AdminOutcome#NO_SUCH_MEMBER} if the leader remembers no member with this id. It remembers the last fifteen
     * members that it has heard.
     */
    public AdminAnswer removeMember(final int memberId, final Duration timeout)
    {
        return operator.askLeader(AdminOperation.REMOVE_MEMBER, memberId, "", nanos(timeout));
    }

    /** Replaces a member by a node, in one change, when the node has caught up. */
    public AdminAnswer replaceMember(final int memberId, final String member, final Duration timeout)
    {
        return operator.askLeader(AdminOperation.REPLACE_MEMBER, memberId, member, nanos(timeout));
    }

    /**
     * The members, as the leader reports them.
     *
     * @param timeout how long to wait.
     * @throws ClientTimeoutException if no leader answers.
     */
    public List<ClusterMember> members(final Duration timeout)
    {
        return ClusterMember.parse(operator.askLeader(AdminOperation.LIST_MEMBERS, 0, "", nanos(timeout)).text());
    }

    /**
     * Holds the state machine version that is in force, so that it does not rise when all members run a newer program.
     * Members can then go back to the earlier program. Call it before the last member gets the new one. The hold lasts
     * until {@link #releaseRulesVersion}, also through restarts and restores.
     *
     * @return {@link AdminOutcome#DONE} when the hold is committed; IN_PROGRESS while the members change.
     * @throws ClientTimeoutException if no answer came in time. You may repeat the request.
     * @see MemberStatus#versions()
     */
    public AdminAnswer holdRulesVersion(final Duration timeout)
    {
        return operator.askLeader(AdminOperation.HOLD_RULES_VERSION, 0, "", nanos(timeout));
    }

    /**
     * Raises the state machine version. That cannot be undone. A hold stays, at the new version.
     *
     * @param version the new version, or -1 for the highest one that all members know.
     * @return as {@link #holdRulesVersion}; INVALID if a member is absent or does not know the version, or if a higher
     *         version is in force.
     */
    public AdminAnswer raiseRulesVersion(final int version, final Duration timeout)
    {
        return operator.askLeader(AdminOperation.RAISE_RULES_VERSION, version, "", nanos(timeout));
    }

    /** Ends the hold of {@link #holdRulesVersion}. The version rises as soon as all members know a higher one. */
    public AdminAnswer releaseRulesVersion(final Duration timeout)
    {
        return operator.askLeader(AdminOperation.RELEASE_RULES_VERSION, 0, "", nanos(timeout));
    }

    /**
     * The names of senders, in their order, as the leader reports them.
     *
     * @throws ClientTimeoutException if no leader answers in time.
     */
    public List<SenderStatus> senders(final Duration timeout)
    {
        return operator.senders(nanos(timeout));
    }

    /**
     * Removes a sender's name with its last number and its replies, so that the next holder begins at 0. The request
     * goes through the log, and throws what {@link #request(byte[])} throws.
     *
     * @return {@link AdminOutcome#DONE}; {@link AdminOutcome#NO_SUCH_MEMBER} if there is no such name;
     *         {@link AdminOutcome#BUSY} while its holder has a session; {@link AdminOutcome#INVALID} if this client
     *         lacks the role admin.
     * @throws IllegalArgumentException if no sender can have that name.
     */
    public AdminAnswer removeSender(final String name)
    {
        final AdminAnswer answer = Results.removal(calls.request(CommandHead.removing(name), new byte[0]), name);
        return AdminOutcome.NO_SUCH_MEMBER == answer.outcome() && isStillListed(name) ? Results.NOT_ADMIN : answer;
    }

    /** The leader takes the name out of a removal if the client has lost the role admin during its session. */
    private boolean isStillListed(final String name)
    {
        try
        {
            return core.isSecured() &&
                operator.senders(settings.messageTimeoutNs()).stream().anyMatch(sender -> name.equals(sender.name()));
        }
        catch (final ClientTimeoutException ignore)
        {
            // Nothing was removed, and only the reason is unknown.
            return false;
        }
    }

    /**
     * Number of groups in each member of the cluster. Waits until any member has answered; that needs no leader.
     *
     * @return 1 or more.
     * @throws ClientTimeoutException if no member has answered in time.
     */
    public int groupCount(final Duration timeout)
    {
        calls.awaitMembers(() -> core.groupCount() >= 0, nanos(timeout));
        return core.groupCount();
    }

    /**
     * The idle strategy of the calls that wait, which a program that polls in a loop should use too. Without work, the
     * thread sleeps until a driver that clients start has received something, for 5 ms at most. With another driver,
     * or a strategy in the settings, it is that of {@link ClientContext#idleStrategy()}. Another thread may close the
     * client meanwhile.
     */
    public IdleStrategy idleStrategy()
    {
        return core.guardedIdleStrategy();
    }

    /** Id of the leader to which the client is connected, or -1. */
    public int leaderId()
    {
        return core.leaderId();
    }

    /** Highest term that a member has sent; 0 if none has. */
    public long term()
    {
        return core.leader().term();
    }

    /** Any thread may ask whether this is {@link State#CLOSED}. That holds before the cluster frees any lock. */
    public State state()
    {
        return core.isClosed() ? State.CLOSED : core.isConnected() ? State.CONNECTED : State.CONNECTING;
    }

    /**
     * The session in the cluster, greater than 0 and greater than all before; 0 while there is none. Any thread may
     * call this. The client sets the id to 0 first and closes the session afterwards, so a program can see that it is
     * losing what the session holds.
     */
    public long sessionId()
    {
        return life.ownedId();
    }

    /** The clock of the client's timeouts. */
    public NanoClock nanoClock()
    {
        return settings.nanoClock();
    }

    /**
     * The cluster ends the session when it has not heard the client for so many nanoseconds. It is 10 s, the default,
     * before the first session.
     */
    public long sessionTimeoutNs()
    {
        return life.timeoutNs();
    }

    /** Commands that were sent and have not ended. */
    public int outstandingCount()
    {
        return session.outstandingCount();
    }

    /** Longest command in bytes that the leader accepts. Without a leader it is the value of the last one. */
    public int maxCommandLength()
    {
        return core.maxCommandLength();
    }

    /** The client's counts. */
    public ClientStats stats()
    {
        return stats;
    }

    /**
     * Ends the session and frees the client's resources. One more {@link #poll} reports outstanding commands as
     * unknown. If a listener or another thread calls this during a poll, it takes effect at the end of that poll. It
     * waits up to half a second if the stream to the leader is full; after that the session ends by its timeout.
     * Idempotent.
     */
    @Override
    public void close()
    {
        turns.close(core::close, core::askToClose);
    }

    /** A duration beyond 292 years becomes the longest one that fits. */
    private static long nanos(final Duration timeout)
    {
        return TimeUnit.NANOSECONDS.convert(timeout);
    }
}
