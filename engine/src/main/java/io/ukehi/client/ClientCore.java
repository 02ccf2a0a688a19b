package io.ukehi.client;

import io.ukehi.codecs.client.AdminReplyDecoder;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.MembersDecoder;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.codecs.client.StatusReplyDecoder;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.internal.client.ClientTransport;
import io.ukehi.internal.client.LeaderFinder;
import io.ukehi.internal.client.PushSubscriptions;
import io.ukehi.internal.client.RequestEncoder;
import io.ukehi.internal.client.ResponseAdapter;
import io.ukehi.internal.client.ResponseHandler;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * The implementation of {@link UkehiClient}, which documents the methods. It combines the connection to the leader, the
 * session, the queries, and the connections to the members.
 * <p>
 * One thread. All work happens in {@link #offer} and {@link #poll}. A poll first reads the messages and then checks the
 * timeouts, so that it never gives up a command whose reply has arrived.
 */
final class ClientCore implements ResponseHandler
{
    private final NanoClock clock;
    private final ClientStats stats = new ClientStats();
    final Listeners listeners = new Listeners();
    private final RequestEncoder encoder;
    private final ResponseAdapter adapter;
    final ClientTransport transport;
    final MemberAnswers answers;
    private final MemberClusters clusters;
    private final LeaderLink leader;
    final Session session;
    private final Queries queries;
    final AdminRequests admin;
    final PushSubscriptions pushes;
    /** Names the client at the nodes. Changes with the session, so that late messages of an earlier one are ignored. */
    private long clientId = newClientId();
    private int maxCommandLength = Integer.MAX_VALUE - RequestEncoder.COMMAND_OVERHEAD;
    private boolean isClosed;
    private boolean isCloseAsked;

    /** Whether the client needs a session, which costs the cluster entries in its log. */
    private boolean isSessionWanted;

    /**
     * @param ctx             concluded.
     * @param isSessionWanted whether a session is opened at once, or only when a command is offered.
     */
    ClientCore(final ClientContext ctx, final boolean isSessionWanted)
    {
        this.isSessionWanted = isSessionWanted;
        clock = ctx.nanoClock();
        encoder = new RequestEncoder(ctx.clusterId(), ctx.groupId(), clientId);
        adapter = new ResponseAdapter(ctx.clusterId(), ctx.groupId(), clientId, stats.dropped, this);
        final long nowNs = clock.nanoTime();
        transport = new ClientTransport(ctx.linkSettings(), adapter, nowNs);
        answers = new MemberAnswers(transport);
        clusters = new MemberClusters(ctx, transport, member -> 0 != askStatus(member));
        // Clients begin with different members, so that they do not flood one of them.
        final int firstMember = (int)(clientId % transport.memberCount());
        leader = new LeaderLink(ctx, transport, encoder, answers, stats, firstMember, nowNs);
        session = new Session(ctx, encoder, leader, stats);
        queries = new Queries(ctx, transport, encoder, stats, leader, firstMember);
        admin = new AdminRequests(transport, encoder, leader);
        pushes = new PushSubscriptions(leader::sendSubscribe, ctx.keepAliveTimeoutNs(), listeners::keep);
        leader.search(LeaderFinder.NONE, nowNs);
    }

    private static long newClientId()
    {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isClosed)
        {
            return UkehiClient.CLOSED;
        }
        if (length > maxCommandLength)
        {
            return UkehiClient.MESSAGE_TOO_LARGE;
        }
        isSessionWanted = true;
        session.beforeOffer();
        return isConnected() ? session.offer(buffer, offset, length) : absence();
    }

    private boolean isConnected()
    {
        return leader.isFound() && (session.isOpen() || !isSessionWanted);
    }

    /** Why no command can be sent to a leader. */
    private long absence()
    {
        if (clusters.isSplit())
        {
            return UkehiClient.TWO_CLUSTERS;
        }
        if (leader.isFound())
        {
            return session.isRefused() ? UkehiClient.SESSION_LIMIT : UkehiClient.NOT_CONNECTED;
        }
        return leader.absence();
    }

    /** As {@link UkehiClient#offerQuery}. */
    long offerQuery(
        final Consistency consistency,
        final long maxLagNs,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (isClosed)
        {
            return UkehiClient.CLOSED;
        }
        if (clusters.isSplit())
        {
            return UkehiClient.TWO_CLUSTERS;
        }
        if (!clusters.isSettled())
        {
            return UkehiClient.NOT_CONNECTED;
        }
        // Sends older commands first.
        flush();
        return queries.offer(consistency, maxLagNs, memberId, buffer, offset, length);
    }

    void forgetQuery(final long correlationId)
    {
        queries.forget(correlationId);
    }

    int poll(final ReplyListener replyListener)
    {
        return poll(replyListener, null);
    }

    int poll(final ReplyListener replyListener, final QueryListener queryListener)
    {
        final int work = pollKeepingFailures(replyListener, queryListener);
        listeners.rethrow();
        return work;
    }

    /** What listeners throw waits for {@link Listeners#rethrow()}. */
    int pollKeepingFailures(final ReplyListener replyListener, final QueryListener queryListener)
    {
        listeners.begin(replyListener, queryListener);
        int work = 0;
        try
        {
            if (!isClosed && !transport.isClosed())
            {
                session.checkSilence();
                work = flush() + transport.poll();
                work += doWork(clock.nanoTime());
            }
            else
            {
                isClosed = true;
                work = queries.abandon(listeners) + session.lose(listeners);
            }
        }
        finally
        {
            listeners.end();
        }
        if (isCloseAsked)
        {
            close();
        }
        return work;
    }

    /** Sends what was offered; returns how many commands. */
    int flush()
    {
        return !isClosed && isConnected() && session.isDue() ? session.flush(clock.nanoTime()) : 0;
    }

    /** If a listener calls this, it takes effect at the end of the poll. */
    void close()
    {
        if (listeners.isPolling())
        {
            isCloseAsked = true;
            return;
        }
        isCloseAsked = false;
        if (!isClosed && !transport.isClosed())
        {
            flush();
            sayGoodbye();
        }
        isClosed = true;
        transport.close();
    }

    /**
     * Sends a status request to a member.
     *
     * @return correlation id of the request, or 0 if it cannot be sent now.
     */
    long askStatus(final int index)
    {
        final String channel = transport.member(index).isConnected() ? transport.responseChannel(index) : null;
        if (null == channel)
        {
            return 0;
        }
        final long correlationId = answers.nextStatusId();
        final int length = encoder.statusRequest(correlationId, transport.responseStreamId(), channel);
        return transport.member(index).offer(encoder.buffer(), 0, length) > 0 ? correlationId : 0;
    }

    /** Gives up a command without calling a listener; false if it has ended already. */
    boolean forget(final long correlationId)
    {
        return session.contains(correlationId) && listeners.forget(correlationId);
    }

    int outstandingCount()
    {
        return session.size() - listeners.forgottenCount();
    }

    UkehiClient.State state()
    {
        if (isClosed)
        {
            return UkehiClient.State.CLOSED;
        }
        return isConnected() ? UkehiClient.State.CONNECTED : UkehiClient.State.CONNECTING;
    }

    int leaderId()
    {
        return !isClosed && isConnected() ? leader.connection().memberId() : -1;
    }

    long term()
    {
        return leader.term();
    }

    int maxCommandLength()
    {
        return maxCommandLength;
    }

    ClientStats stats()
    {
        return stats;
    }

    private int doWork(final long nowNs)
    {
        int work = 0;
        if (transport.renew(!leader.isFound(), nowNs))
        {
            // Commands wait for the leader to be found again; queries may have gone down with the driver.
            stats.driversLost++;
            leader.search(LeaderFinder.NONE, nowNs);
            leader.onForgotten(nowNs);
            work += queries.abandon(listeners);
        }
        work += transport.doWork(nowNs);
        for (Integer image = transport.pollLostImage(); null != image; image = transport.pollLostImage())
        {
            leader.onImageGone(image, nowNs);
        }
        work += clusters.doWork(nowNs);
        work += clusters.isSplit() ? 0 : leader.doWork(nowNs);
        work += queries.doWork(nowNs, listeners);
        // Until all members have answered, the leader may be a stray member of another cluster.
        final boolean isLed = leader.isFound() && clusters.isSettled();
        final long identity = isLed ? clusters.identityOf(leader.member()) : 0;
        session.onIdentity(identity);
        pushes.identity(identity);
        work += pushes.doWork(isLed ? stats.connects : 0, session.id(), nowNs);
        if (session.isOver(nowNs))
        {
            sayGoodbye();
            work += loseSession(nowNs);
        }
        final boolean isSessionDue = isSessionWanted && leader.isFound() && clusters.isSettled();
        return work + (isSessionDue ? session.doWork(nowNs) : 0);
    }

    /**
     * A member has sent the identity of its cluster.
     *
     * @return false if members belong to different clusters: then this client follows no leader.
     */
    private boolean isOneCluster(final int from, final long identity)
    {
        final boolean wasSplit = clusters.isSplit();
        clusters.onTold(from, identity);
        onClusters(wasSplit);
        return !clusters.isSplit();
    }

    private void onClusters(final boolean wasSplit)
    {
        if (clusters.isSplit() != wasSplit)
        {
            leader.search(LeaderFinder.NONE, clock.nanoTime());
            queries.abandon(listeners);
        }
    }

    /** Which endpoints belong to which cluster, for people; null if only one cluster is known. */
    String twoClusters()
    {
        return clusters.isSplit() ? clusters.describe() : null;
    }

    /** The session has ended. Unanswered commands end as unknown, and the next session gets a new id. */
    private int loseSession(final long nowNs)
    {
        stats.sessionsLost++;
        clientId = newClientId();
        encoder.clientId(clientId);
        adapter.clientId(clientId);
        leader.search(leader.member(), nowNs);
        // Later replies to the old id are dropped.
        leader.onForgotten(nowNs);
        return queries.abandon(listeners) + session.lose(listeners);
    }

    private void sayGoodbye()
    {
        final int length = encoder.close();
        for (int i = 0; i < transport.memberCount(); i++)
        {
            if (answers.hasBeenAsked(i))
            {
                transport.member(i).offer(encoder.buffer(), 0, length);
            }
        }
    }

    @Override
    public void onConnectReply(final ConnectReplyDecoder reply, final int aeronSessionId)
    {
        final short rawCode = reply.codeRaw();
        if (rawCode > ConnectCode.NOT_BEGUN.value() || reply.maxCommandLength() < 0)
        {
            stats.dropped.malformed++;
            return;
        }
        final int from = transport.indexOf(reply.nodeId());
        if (LeaderFinder.NONE == from)
        {
            stats.dropped.foreign++;
            return;
        }
        final ConnectCode code = ConnectCode.get(rawCode);
        answers.onConnectReply(from, code);
        if (!isOneCluster(from, reply.identity()))
        {
            return;
        }
        final long nowNs = clock.nanoTime();
        if (leader.onConnectReply(reply, from, code, aeronSessionId, nowNs))
        {
            onTermOfLeader(nowNs);
        }
    }

    private void onTermOfLeader(final long nowNs)
    {
        session.onTermOfLeader(nowNs);
        final int messageLength = leader.connection().maxMessageLength();
        maxCommandLength = Math.min(
            leader.maxCommandLength(), Math.max(0, messageLength - RequestEncoder.COMMAND_OVERHEAD));
    }

    @Override
    public void onReplies(final int aeronSessionId)
    {
        leader.onHeard(aeronSessionId);
    }

    @Override
    public void onReply(
        final ReplyRecordDecoder reply,
        final int leaderId,
        final int aeronSessionId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (!session.onReply(reply, leaderId, aeronSessionId, buffer, offset, length, listeners))
        {
            loseSession(clock.nanoTime());
        }
    }

    @Override
    public void onQueryReply(
        final QueryReplyDecoder reply,
        final int aeronSessionId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        leader.onHeard(aeronSessionId);
        queries.onReply(reply, buffer, offset, length, listeners);
    }

    @Override
    public void onStreamData(
        final StreamDataDecoder data, final int aeronSessionId, final DirectBuffer buffer, final int offset,
        final int length)
    {
        leader.onHeard(aeronSessionId);
        pushes.onStreamData(data, buffer, offset, length, clock.nanoTime());
    }

    @Override
    public void onAdminReply(final AdminReplyDecoder reply)
    {
        admin.onReply(reply);
    }

    @Override
    public void onMembers(final MembersDecoder members)
    {
        if (transport.onMembers(members.index(), members.endpoints(), clock.nanoTime()))
        {
            answers.onMembers();
            leader.onMembers();
        }
        final boolean wasSplit = clusters.isSplit();
        clusters.onMembers();
        onClusters(wasSplit);
    }

    @Override
    public void onSessionOpened(final SessionOpenedDecoder opened, final int aeronSessionId)
    {
        leader.onHeard(aeronSessionId);
        if (leader.isFrom(aeronSessionId) && !session.isOpen() && !session.onOpened(opened))
        {
            leader.search(LeaderFinder.NONE, clock.nanoTime());
        }
    }

    @Override
    public void onRedirect(final RedirectDecoder redirect, final int aeronSessionId)
    {
        final long nowNs = clock.nanoTime();
        final int likely = transport.indexOf(redirect.leaderId());
        final int from = leader.memberOf(aeronSessionId);
        if (LeaderFinder.NONE != from && !isOneCluster(from, redirect.identity()))
        {
            return;
        }
        if (leader.onRedirect(aeronSessionId, likely, redirect.term(), nowNs))
        {
            onTermOfLeader(nowNs);
        }
    }

    @Override
    public void onKeepAlive(final int aeronSessionId)
    {
        leader.onHeard(aeronSessionId);
    }

    @Override
    public void onClose(final int aeronSessionId)
    {
        leader.onImageGone(aeronSessionId, clock.nanoTime());
    }

    @Override
    public void onStatusReply(final StatusReplyDecoder reply)
    {
        final int from = transport.indexOf(reply.nodeId());
        if (LeaderFinder.NONE == from)
        {
            stats.dropped.foreign++;
            return;
        }
        answers.onStatusReply(from, reply);
        isOneCluster(from, reply.identity());
    }
}
