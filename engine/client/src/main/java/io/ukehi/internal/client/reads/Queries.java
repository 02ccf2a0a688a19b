package io.ukehi.internal.client.reads;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.internal.aeron.stream.Envelope;
import io.ukehi.internal.client.ClientCounts;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.Listeners;
import io.ukehi.internal.client.ResultCodes;
import io.ukehi.internal.client.leader.LeaderLink;
import io.ukehi.internal.client.leader.MemberClusters;
import io.ukehi.internal.client.link.ClientTransport;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.link.RequestPublisher;
import io.ukehi.internal.client.link.ResponseAdapter;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

import java.util.Objects;

/**
 * The queries in flight. A query may go to any member that this client is connected to, because only those can answer
 * it. Owned by the thread that uses the client; allocates nothing in the steady state.
 */
public final class Queries
{
    private static final QueryCode[] CODES =
        ResponseAdapter.byValue(QueryCode.values(), QueryCode::value, QueryCode.NULL_VAL);

    private final Members members;
    private final RequestPublisher requests;
    private final LeaderLink leader;
    private final MemberClusters clusters;
    private final Listeners listeners;
    private final NanoClock clock;
    private final ClientCounts counts;
    private final long timeoutNs;
    private final OutstandingQueries outstanding;
    private long lastCorrelationId;
    private Member nextMember;
    private int maxSentLength;

    public Queries(
        final ClientSettings settings,
        final ClientTransport transport,
        final LeaderLink leader,
        final MemberClusters clusters,
        final Listeners listeners,
        final ClientCounts counts)
    {
        this.leader = leader;
        this.clusters = clusters;
        this.listeners = listeners;
        this.counts = counts;
        members = transport.members();
        requests = transport.requests();
        nextMember = transport.firstMember();
        clock = settings.nanoClock();
        timeoutNs = settings.messageTimeoutNs();
        outstanding = new OutstandingQueries(settings.maxOutstanding());
    }

    /** Sends a query to the leader or a member; as {@code UkehiClient.offerQuery}. */
    public long offer(
        final Consistency consistency,
        final long maxLagNs,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final boolean isForLeader = Consistency.LINEARIZABLE == consistency || Consistency.LEASE == consistency;
        if (isForLeader && !leader.isFound())
        {
            return leader.whyNoLeader();
        }
        final Member member = isForLeader ? leader.member() : choose(memberId);
        final long nowNs = clock.nanoTime();
        final long refusal = refusalOf(member, length, nowNs);
        if (refusal >= 0)
        {
            // If the copy failed later, a part of the message would already be in the stream.
            Objects.checkFromIndexSize(offset, length, buffer.capacity());
        }
        final long result = refusal < 0 ?
            refusal : requests.query(member, lastCorrelationId + 1, consistency, maxLagNs, buffer, offset, length);
        if (result < 0)
        {
            nextMember = isForLeader ? nextMember : members.after(member);
            return result;
        }
        outstanding.add(++lastCorrelationId, nowNs + timeoutNs);
        return lastCorrelationId;
    }

    /** The given member, or else one that can be reached: the leader only if there is no other. */
    private Member choose(final int memberId)
    {
        if (Members.ANY != memberId)
        {
            final Member member = members.withId(memberId);
            if (null == member)
            {
                throw new IllegalArgumentException("there is no member " + memberId);
            }
            return member;
        }
        Member member = nextMember;
        for (int i = 0; i < members.count(); i++, member = members.after(member))
        {
            if (member != leader.member() && member.isExpected && member.isConnected() && !clusters.isForeign(member))
            {
                return member;
            }
        }
        return leader.isFound() ? leader.member() : nextMember;
    }

    /** Why a query cannot be sent to a member now; 0 if it can. */
    private long refusalOf(final Member member, final int length, final long nowNs)
    {
        if (outstanding.isFull())
        {
            return ResultCodes.BACK_PRESSURED;
        }
        if (!leader.isOpen(member, nowNs) || 0 == member.maxMessageLength())
        {
            return ResultCodes.NOT_CONNECTED;
        }
        // To send what the member would not even assemble would only hold up the connection.
        maxSentLength = Math.min(Math.max(Envelope.MAX_QUERY_LENGTH, member.maxCommandLength),
            member.maxMessageLength() - RequestPublisher.QUERY_OFFSET);
        return length > maxSentLength ? ResultCodes.MESSAGE_TOO_LARGE : 0;
    }

    /** The longest query that could be sent to the member that was chosen last. The member's own limit may be lower. */
    public int maxSentLength()
    {
        return maxSentLength;
    }

    /** A member has answered. */
    public void onReply(final QueryReplyDecoder reply, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!outstanding.remove(reply.correlationId()))
        {
            counts.late++;
            return;
        }
        final QueryCode code = CODES[reply.codeRaw()];
        listeners.onQuery(reply.correlationId(), code, reply.nodeId(), reply.index(), buffer, offset, length);
        final Member from = members.withId(reply.nodeId());
        if (QueryCode.REJECTED_NOT_LEADER == code && null != from && from == leader.member())
        {
            leader.search(members.withId(reply.leaderId()), clock.nanoTime());
        }
        // A member that has applied nothing, as after the loss of its disk, does answer, but its answer is worth no
        // more than a refusal.
        final boolean isKnowing = QueryCode.ANSWERED == code && reply.index() > 0;
        if (!isKnowing && QueryCode.NULL_VAL != code && null != from)
        {
            nextMember = members.after(from);
        }
    }

    /** Ends queries that have expired. */
    public int doWork(final long nowNs)
    {
        int workCount = 0;
        for (long id; OutstandingQueries.NONE != (id = outstanding.removeExpired(nowNs)); workCount++)
        {
            listeners.onUnanswered(id);
        }
        return workCount;
    }

    /** Ends all queries, because their answers cannot come any more. Those that a listener offers meanwhile stay. */
    public int abandon()
    {
        final int count = outstanding.size();
        int workCount = 0;
        for (long id; workCount < count && OutstandingQueries.NONE != (id = outstanding.removeOldest()); workCount++)
        {
            listeners.onUnanswered(id);
        }
        return workCount;
    }

    /** Gives up a query without calling a listener. The next one goes to another member. */
    public void forget(final long correlationId)
    {
        if (outstanding.remove(correlationId))
        {
            nextMember = members.after(nextMember);
        }
    }
}
