package io.ukehi.tap;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.internal.client.ClientCounts;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.client.link.ClientTransport;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.client.link.Members;
import io.ukehi.internal.client.link.ResponseHandler;
import io.ukehi.internal.protocol.Histories;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * A subscriber's connection to one member of its list. If that member is silent, refuses, or cannot be reached, the
 * next one has its turn. In the first round it passes over the leader and members that replay their log, because the
 * other members are less busy. It uses only the members of its list, since the user may have set those aside for
 * subscribers. After a member has said that it stops, the subscriber does not wait for members that are out of reach.
 * Owned by the thread that uses the subscriber; times in nanoseconds.
 */
final class MemberLink implements ResponseHandler, LogReceiver.Link
{
    private static final ClientAccess<ClientContext, AsyncClient> ACCESS =
        ClientAccess.of(ClientContext.class, AsyncClient.class);

    /**
     * The time that a member gets to connect and answer, in multiples of the mean of keep-alive interval and timeout.
     */
    private static final int CONNECT_FACTOR = 5;

    /**
     * The subscriber leaves a member that knows no leader for this many connect timeouts. That member may be cut off,
     * or no longer a member.
     */
    private static final int LEADERLESS_FACTOR = 5;

    private static final long STRAY_NS = TimeUnit.MINUTES.toNanos(1);

    /** A member that is installing a snapshot has nothing to give for a moment. */
    private static final long EMPTY_NS = TimeUnit.SECONDS.toNanos(5);

    final ClientTransport transport;
    private final Members members;
    private final NanoClock clock;
    private final LogReceiver owner;
    private final ClusterIdentities named;
    private final long connectNs;
    /** Indexes of the members that have had nothing for the subscriber since it received data. */
    private final BitSet empty = new BitSet();
    private long emptySinceNs;
    /** The member whose turn it is. The subscriber is connected if that member is open. */
    private Member member;
    private boolean isAsked;
    private long sinceNs;
    private boolean isLeaderKnown;
    /** Since when the member has known no leader. */
    private long leaderlessNs;
    /** Members tried since data was received. */
    private int triedCount;
    /** When the subscriber was opened, or last connected to a member with a leader. */
    private long servedNs;
    /** The last member that has said that it stops or was removed, and when; null if none has. */
    private Member leaver;
    private long leftNs;

    MemberLink(final ClientContext ctx, final LogReceiver owner)
    {
        this.owner = owner;
        named = ClusterIdentities.parse(ctx.clusterIdentity());
        clock = ctx.nanoClock();
        connectNs = CONNECT_FACTOR * (ctx.keepAliveIntervalNs() + ctx.keepAliveTimeoutNs()) / 2;
        sinceNs = clock.nanoTime();
        servedNs = sinceNs;
        transport = new ClientTransport(
            ACCESS.linkSettings(ctx), ctx.clusterId(), ctx.groupId(), new ClientCounts(), this, sinceNs);
        members = transport.members();
        member = transport.firstMember();
    }

    /** Whether each other member has had its turn twice since data was received, or refused for good reasons. */
    @Override
    public boolean isLastToTry()
    {
        return triedCount >= 2 * (members.count() - 1);
    }

    /** Id of the connected member, or -1. */
    int memberId()
    {
        return member.isOpen ? member.answeredId : -1;
    }

    @Override
    public void onProgress()
    {
        triedCount = 0;
        empty.clear();
    }

    @Override
    public boolean onNothingThere()
    {
        final long nowNs = clock.nanoTime();
        emptySinceNs = empty.isEmpty() ? nowNs : emptySinceNs;
        empty.set(member.index);
        return empty.cardinality() == members.count() && nowNs - emptySinceNs >= EMPTY_NS;
    }

    /** Reads messages, and maintains the connection. Returns work done. */
    int poll()
    {
        int workCount = transport.port().poll();
        final long nowNs = clock.nanoTime();
        servedNs = member.isOpen && isLeaderKnown ? nowNs : servedNs;
        workCount += transport.doWork(!member.isOpen, nowNs);
        if (member.isOpen && !isLeaderKnown && members.count() > 1 &&
            nowNs - leaderlessNs > LEADERLESS_FACTOR * connectNs)
        {
            leave("knows no leader", nowNs);
        }
        return member.isOpen ? workCount : workCount + connect(nowNs);
    }

    private int connect(final long nowNs)
    {
        if (!isAsked && null != leaver && nowNs - leftNs < connectNs && !mayAnswer(member))
        {
            return skip(nowNs);
        }
        if (!isAsked && transport.requests().connect(member, 1))
        {
            isAsked = true;
            sinceNs = nowNs;
            return 1;
        }
        if (nowNs - sinceNs >= connectNs)
        {
            leave(isAsked ? "no answer" : member.disconnectedReason(), nowNs);
        }
        return 0;
    }

    /** The publication to a member that has just stopped still counts as connected for a while. */
    private boolean mayAnswer(final Member other)
    {
        return other != leaver && other.isConnected();
    }

    private int skip(final long nowNs)
    {
        for (final Member other : members.all())
        {
            if (mayAnswer(other))
            {
                leave(member == leaver ? member.remark : member.disconnectedReason(), nowNs);
                return 1;
            }
        }
        sinceNs = nowNs;
        return 0;
    }

    @Override
    public void onLeaving(final long nowNs)
    {
        leaver = member;
        leftNs = nowNs;
        triedCount = 0;
        leave("stops, or was removed", nowNs);
    }

    @Override
    public void leave(final String reason, final long nowNs)
    {
        member.remark = reason;
        disconnect(nowNs);
        member = members.after(member);
        triedCount++;
    }

    private void disconnect(final long nowNs)
    {
        if (isAsked)
        {
            transport.requests().close(member, false);
        }
        isAsked = false;
        member.isOpen = false;
        sinceNs = nowNs;
        owner.onDisconnected();
    }

    @Override
    public void onReopened(final long nowNs)
    {
        disconnect(nowNs);
    }

    @Override
    public boolean send(
        final long id,
        final SourceKind source,
        final long history,
        final long position,
        final long credit,
        final DirectBuffer bytes)
    {
        return transport.requests().subscribe(member, id, source, history, position, credit, bytes);
    }

    @Override
    public void onConnectReply(final ConnectReplyDecoder reply, final int image)
    {
        final long nowNs = clock.nanoTime();
        // Any member serves, also under a wrong id. Only without an identity does the id help to tell clusters apart.
        if (!isAsked || member.isOpen || reply.nodeId() != member.id && 0 == reply.identity() ||
            member != members.askedBy(reply.correlationId()))
        {
            return;
        }
        member.onOwnVersion();
        member.identity = reply.identity();
        member.answeredId = reply.nodeId();
        final String refusal = refusalOf(reply);
        if (null != refusal)
        {
            leave(refusal, nowNs);
            return;
        }
        member.remark = "connected";
        member.isOpen = true;
        member.image = image;
        onLeader(reply.leaderId(), nowNs);
        owner.onConnected(this, reply.history());
    }

    @Override
    public void onOtherVersion(final long correlationId, final int version)
    {
        if (isAsked && member == members.askedBy(correlationId))
        {
            member.onOtherVersion(version);
            // If no member is left, this one keeps its turn. Otherwise the subscriber would ask without a pause.
            if (!Arrays.stream(members.all()).allMatch(Member::hasOtherVersion))
            {
                leave("no answer", clock.nanoTime());
            }
        }
    }

    private void onLeader(final int leaderId, final long nowNs)
    {
        isLeaderKnown = leaderId > 0;
        leaderlessNs = nowNs;
    }

    private boolean isOfHistory(final long identity)
    {
        return 0 == owner.history() || Histories.isOf(owner.history(), identity);
    }

    /**
     * Whether another cluster has replaced the subscriber's. A minority of the list may have joined another cluster
     * while the others restart, so a minority counts only after a long time. It must count then, because a restored
     * cluster may have fewer members.
     */
    private boolean isSuccessor(final ConnectReplyDecoder reply)
    {
        final long count = Arrays.stream(members.all()).filter(other -> other.identity == reply.identity())
            .mapToInt(other -> other.answeredId).distinct().count();
        return 0 != reply.identity() && reply.leaderId() > 0 &&
            (2 * count > members.count() || isLastToTry() && clock.nanoTime() - servedNs > STRAY_NS);
    }

    /** Why a member is passed over; null if it is not. */
    private String refusalOf(final ConnectReplyDecoder reply)
    {
        if (!named.allows(reply.identity()) || !isOfHistory(reply.identity()) && !isSuccessor(reply))
        {
            return 0 == reply.identity() ? "belongs to no cluster yet" : named.allows(reply.identity()) ?
                "belongs to another cluster" : "belongs to cluster " + ClusterIdentities.text(reply.identity()) +
                ", and " + ClientContext.CLUSTER_IDENTITY_PROP_NAME + " names " + named;
        }
        final boolean isFirstRound = triedCount < members.count() - 1;
        return switch (reply.code())
        {
            case OK -> isFirstRound ? "leads" : null;
            case REDIRECT -> isFirstRound && reply.leaderId() <= 0 ? "knows no leader" : null;
            case RECOVERING -> isFirstRound ? "is still replaying its log" : null;
            case SESSION_LIMIT ->
                "has as many clients as it may (ukehi.session.limit): close unused clients, or raise that limit";
            case NOT_BEGUN -> "belongs to no cluster yet";
            default -> "answered " + reply.code();
        };
    }

    @Override
    public void onStreamData(
        final StreamDataDecoder data, final int image, final DirectBuffer buffer, final int offset, final int length)
    {
        if (member.hasSent(image))
        {
            owner.receiverOf(data.subscriptionId()).onStreamData(data, buffer, offset, length, clock.nanoTime());
        }
    }

    @Override
    public void onClose(final int image)
    {
        if (member.hasSent(image))
        {
            leave("it has closed the connection", clock.nanoTime());
        }
    }

    @Override
    public void onRedirect(final RedirectDecoder redirect, final int image)
    {
        if (member.hasSent(image))
        {
            onLeader(redirect.leaderId(), clock.nanoTime());
            if (isOfHistory(redirect.identity()))
            {
                owner.onConnected(this, redirect.history());
            }
            else
            {
                leave("belongs to another cluster", clock.nanoTime());
            }
        }
    }

    void close()
    {
        transport.endIdling();
        if (!transport.port().isClosed())
        {
            disconnect(clock.nanoTime());
        }
        transport.close();
    }
}
