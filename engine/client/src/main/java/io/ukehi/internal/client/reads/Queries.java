package io.ukehi.internal.client.reads;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.internal.aeron.stream.Envelope;
import io.ukehi.internal.bounded.OfferLimit;
import io.ukehi.internal.client.ClientCounts;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.Listeners;
import io.ukehi.internal.client.ResultCodes;
import io.ukehi.internal.client.leader.LeaderLink;
import io.ukehi.internal.client.leader.MemberClusters;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.internal.client.link.ClientTransport;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.link.RequestPublisher;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.NanoClock;

/**
 * The queries in flight. A query may go to any member that this client is connected to, because only those can answer
 * it. The query of a call may be {@linkplain #repeat repeated} at further members, and the first answer ends it.
 * <p>
 * Owned by the thread that uses the client; allocates nothing in the steady state.
 */
public final class Queries
{
    /** How long a member is passed over after a refusal, which costs little, and after a silence, which costs much. */
    private static final long REFUSED_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long OUTRUN_NS = TimeUnit.SECONDS.toNanos(5);

    private final Members members;
    private final ClientPort port;
    private final RequestPublisher requests;
    private final LeaderLink leader;
    private final MemberClusters clusters;
    private final Listeners listeners;
    private final NanoClock clock;
    private final ClientCounts counts;
    private final long timeoutNs;
    private final OutstandingQueries outstanding;
    private final QueryHolders holders;
    /** The queries of calls, which have their own timeouts. */
    private final LongHashSet ofCalls = new LongHashSet();
    private final OfferLimit offerLimit = new OfferLimit(OfferLimit.ANY_BURST);
    private long polledNs;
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
        port = transport.port();
        requests = transport.requests();
        nextMember = transport.firstMember();
        clock = settings.nanoClock();
        timeoutNs = settings.messageTimeoutNs();
        outstanding = new OutstandingQueries(settings.maxOutstanding());
        holders = new QueryHolders(members, requests, leader);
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
        final boolean isForLeader = isForLeader(consistency);
        if (isForLeader && !leader.isFound())
        {
            return leader.whyNoLeader();
        }
        final Member member = isForLeader ? leader.member() : choose(memberId, OutstandingQueries.NONE);
        final long nowNs = clock.nanoTime();
        final boolean isFull = outstanding.isFull() || 0 == offerLimit.room(outstanding.size(), clock);
        final long refusal = isFull ? ResultCodes.BACK_PRESSURED : refusalOf(member, length, nowNs);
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
        holders.add(lastCorrelationId, member);
        return lastCorrelationId;
    }

    private static boolean isForLeader(final Consistency consistency)
    {
        return Consistency.LINEARIZABLE == consistency || Consistency.LEASE == consistency;
    }

    /** A call takes over a query that was just offered. It does not expire, and ends only with its last holder. */
    public void keepForCall(final long correlationId)
    {
        ofCalls.add(correlationId);
    }

    /** Whether the query of a call may still get an answer. */
    public boolean isOpen(final long correlationId)
    {
        return ofCalls.contains(correlationId);
    }

    public QueryHolders holders()
    {
        return holders;
    }

    /** Sends a call's query to a member that may answer it and does not have it yet. Returns whether there was one. */
    public boolean repeat(
        final long correlationId,
        final Consistency consistency,
        final long maxLagNs,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (clusters.isSplit() || !clusters.isSettled())
        {
            return false;
        }
        final Member member = isForLeader(consistency) ? leader.member() : choose(memberId, correlationId);
        if (null == member || holders.has(correlationId, member))
        {
            return false;
        }
        final boolean isSent = 0 == refusalOf(member, length, clock.nanoTime()) &&
            requests.query(member, correlationId, consistency, maxLagNs, buffer, offset, length) > 0;
        if (isSent)
        {
            holders.add(correlationId, member);
        }
        nextMember = isForLeader(consistency) ? nextMember : isSent ? member : members.after(member);
        return isSent;
    }

    /** The given member, or else one that can be reached: the leader only if no other can answer. */
    private Member choose(final int memberId, final long correlationId)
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
        Member fallback = null;
        Member member = nextMember;
        for (int i = 0; i < members.count(); i++, member = members.after(member))
        {
            if (member != leader.member() && member.isExpected && member.isConnected() && !clusters.isForeign(member) &&
                !member.hasOtherVersion())
            {
                if (!member.isPassedOver && !holders.has(correlationId, member))
                {
                    return member;
                }
                fallback = null == fallback || holders.has(correlationId, fallback) ? member : fallback;
            }
        }
        if (leader.isFound() && (null == fallback || !holders.has(correlationId, leader.member())))
        {
            return leader.member();
        }
        return null != fallback ? fallback : nextMember;
    }

    /** Why a query cannot be sent to a member now; 0 if it can. */
    private long refusalOf(final Member member, final int length, final long nowNs)
    {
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
        final long id = reply.correlationId();
        final QueryCode code = reply.code();
        final Member from = members.withId(reply.nodeId());
        if (QueryCode.ANSWERED == code)
        {
            onAnswered(id, from);
        }
        else if (from == leader.member())
        {
            endPassingOver(from);
        }
        else if (null != from && isOfMember(code))
        {
            passOver(from, REFUSED_NS);
        }
        if (!outstanding.contains(id) && !ofCalls.contains(id))
        {
            counts.late++;
            return;
        }

        holders.remove(id, from);
        if (QueryCode.ANSWERED == code || !ofCalls.contains(id) || null == from || 0 == holders.count(id))
        {
            end(id);
        }
        listeners.onQuery(id, code, reply.nodeId(), reply.index(), buffer, offset, length);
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

    /** Only late answers show an overload. A query without any may be lost, and must not hold back the next ones. */
    private void onAnswered(final long correlationId, final Member from)
    {
        offerLimit.onWaited(polledNs + timeoutNs - outstanding.deadlineNs(correlationId, polledNs));
        offerLimit.onEnded(1);
        if (null != from)
        {
            from.answeredQueryId = correlationId;
            from.answeredQueryNs = polledNs;
        }
        endPassingOver(from);
        for (final Member member : members.all())
        {
            // The leader is asked last.
            if (from == leader.member() && member != from && holders.has(correlationId, member))
            {
                passOver(member, OUTRUN_NS);
            }
        }
    }

    /** Whether another member may know better. An overload of the followers must not move on to the leader. */
    private static boolean isOfMember(final QueryCode refusal)
    {
        return QueryCode.REJECTED_NO_LEADER == refusal || QueryCode.REJECTED_RECOVERING == refusal ||
            QueryCode.REJECTED_TOO_STALE == refusal || QueryCode.REJECTED_STATES_DIFFER == refusal;
    }

    private void endPassingOver(final Member heard)
    {
        for (final Member member : members.all())
        {
            member.isPassedOver &= member != heard && polledNs - member.passedOverToNs < 0;
        }
    }

    /** Time alone does not end this, or a program that waits between its attempts would never reach the leader. */
    private void passOver(final Member member, final long lengthNs)
    {
        member.isPassedOver = true;
        member.passedOverToNs = polledNs + lengthNs;
    }

    private void end(final long correlationId)
    {
        outstanding.remove(correlationId);
        ofCalls.remove(correlationId);
        holders.cancel(correlationId);
    }

    /** Ends queries that have expired. */
    public int doWork(final long nowNs)
    {
        polledNs = nowNs;
        offerLimit.onPoll(nowNs);
        int workCount = 0;
        for (long id; OutstandingQueries.NONE != (id = outstanding.removeExpired(nowNs)); workCount++)
        {
            if (!ofCalls.contains(id))
            {
                endUnanswered(id);
            }
        }
        return workCount + holders.sendCancellations();
    }

    private void endUnanswered(final long correlationId)
    {
        end(correlationId);
        listeners.onUnanswered(correlationId);
    }

    /** Ends all queries, because their answers cannot come any more. Those that a listener offers meanwhile stay. */
    public int abandon()
    {
        final int count = outstanding.size();
        int workCount = 0;
        for (long id; workCount < count && OutstandingQueries.NONE != (id = outstanding.removeOldest()); workCount++)
        {
            endUnanswered(id);
        }
        // These have outlived the message timeout.
        for (; !ofCalls.isEmpty(); workCount++)
        {
            endUnanswered(ofCalls.iterator().nextValue());
        }
        return workCount;
    }

    /** Gives up a call's query without calling a listener. The next one goes to another member. */
    public void forget(final long correlationId)
    {
        if (ofCalls.contains(correlationId))
        {
            end(correlationId);
            // The program may not poll again for long.
            if (holders.sendCancellations() > 0)
            {
                port.send();
            }
            nextMember = members.after(nextMember);
        }
    }
}
