package io.ukehi.tap;

import io.ukehi.client.ClientContext;
import io.ukehi.codecs.client.AdminReplyDecoder;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ConnectReplyDecoder;
import io.ukehi.codecs.client.MembersDecoder;
import io.ukehi.codecs.client.QueryReplyDecoder;
import io.ukehi.codecs.client.RedirectDecoder;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.SessionOpenedDecoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.StatusReplyDecoder;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.internal.client.ClientEndpoint;
import io.ukehi.internal.client.ClientTransport;
import io.ukehi.internal.client.LinkCounts;
import io.ukehi.internal.client.LinkSettings;
import io.ukehi.internal.client.MemberConnection;
import io.ukehi.internal.client.RequestEncoder;
import io.ukehi.internal.client.ResponseAdapter;
import io.ukehi.internal.client.ResponseHandler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * A subscriber's connection to one member of its list. If that member is silent, refuses, or cannot be reached, the
 * next one has its turn. In the first round it passes over the leader and members that replay their log, because the
 * others have time. Owned by the thread that uses the subscriber; times in nanoseconds.
 */
final class MemberLink implements ResponseHandler, LogReceiver.Link, AutoCloseable
{
    /** Factor for the interval in which a member is asked, and for the time after which it counts as silent. */
    private static final int PATIENCE = 5;

    /** Factor for the time after which a member without a leader is left. It may be cut off, or no longer a member. */
    private static final int LEADERLESS_PATIENCE = 5;

    private static final long STRAY_NS = TimeUnit.MINUTES.toNanos(1);

    /** First version of the messages that has subscriptions. */
    private static final int SUBSCRIBE_SINCE = 3;

    private final NanoClock clock;
    private final RequestEncoder encoder;
    private final ClientTransport transport;
    private final LogReceiver owner;
    private final long connectNs;
    private final String[] answers;
    private int member;
    private boolean isAsked;
    private boolean isConnected;
    private int image;
    private long sinceNs;
    private boolean isLeaderKnown;
    /** Since when the member has known no leader. */
    private long leaderlessNs;
    /** Members tried since data was received. */
    private int triedCount;
    /** What each member has named last. */
    private final long[] identities;
    /** When the subscriber was opened, or last connected to a member with a leader. */
    private long servedNs;
    private boolean isClosed;

    MemberLink(final ClientContext ctx, final LogReceiver owner)
    {
        this.owner = owner;
        clock = ctx.nanoClock();
        connectNs = PATIENCE * (ctx.keepAliveIntervalNs() + ctx.keepAliveTimeoutNs()) / 2;
        final long clientId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        encoder = new RequestEncoder(ctx.clusterId(), ctx.groupId(), clientId);
        final ResponseAdapter adapter = new ResponseAdapter(
            ctx.clusterId(), ctx.groupId(), clientId, new LinkCounts(), this);
        sinceNs = clock.nanoTime();
        transport = new ClientTransport(settingsOf(ctx), adapter, sinceNs);
        answers = new String[transport.memberCount()];
        identities = new long[transport.memberCount()];
        servedNs = sinceNs;
        Arrays.fill(answers, "not asked yet");
        member = (int)(clientId % transport.memberCount());
    }

    private static LinkSettings settingsOf(final ClientContext ctx)
    {
        // With the default, the thread sleeps until an own driver has something.
        final boolean hasIdleStrategy = !(ctx.idleStrategy() instanceof BackoffIdleStrategy);
        final int streamGroup = 1 == ctx.groups() ? 0 : ctx.groupId();
        return new LinkSettings(
            ctx.aeron(), ctx.embeddedDriver(), ctx.useDriverInvoker(), ctx.aeronDirectoryName(), ctx.errorHandler(),
            ctx.idleStrategy(), hasIdleStrategy,
            ClientEndpoint.parse(ctx.endpoints(), streamGroup, new ArrayList<>()), streamGroup, ctx.responseChannel(),
            ctx.responseStreamId(), ctx.termLength(), ctx.fragmentLimit());
    }

    IdleStrategy idleStrategy()
    {
        return transport.idleStrategy();
    }

    /** Whether each other member has had its turn twice since data was received, or refused for good reasons. */
    @Override
    public boolean isLastToTry()
    {
        return triedCount >= 2 * (transport.memberCount() - 1);
    }

    /** Id of the connected member, or -1. */
    int memberId()
    {
        return isConnected ? transport.member(member).memberId() : -1;
    }

    @Override
    public void onProgress()
    {
        triedCount = 0;
    }

    /** What each member has said last, for people. */
    String describe()
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < answers.length; i++)
        {
            text.append("\n  member ").append(transport.member(i).memberId()).append(": ").append(answers[i]);
        }
        return text.toString();
    }

    /** Reads messages, and maintains the connection. Returns work done. */
    int poll()
    {
        if (transport.isClosed())
        {
            isClosed = true;
            return 0;
        }
        int workCount = transport.poll();
        final long nowNs = clock.nanoTime();
        servedNs = isConnected && isLeaderKnown ? nowNs : servedNs;
        if (transport.renew(!isConnected, nowNs))
        {
            disconnect(nowNs);
        }
        workCount += transport.doWork(nowNs);
        for (Integer gone = transport.pollLostImage(); null != gone; gone = transport.pollLostImage())
        {
            if (isConnected && gone == image)
            {
                leave("it has closed the connection", nowNs);
            }
        }
        if (isConnected && !isLeaderKnown && transport.memberCount() > 1 &&
            nowNs - leaderlessNs > LEADERLESS_PATIENCE * connectNs)
        {
            leave("knows no leader", nowNs);
        }
        return isConnected ? workCount : workCount + connect(nowNs);
    }

    private int connect(final long nowNs)
    {
        if (!isAsked && sendConnect())
        {
            isAsked = true;
            sinceNs = nowNs;
            return 1;
        }
        if (nowNs - sinceNs >= connectNs)
        {
            leave(isAsked ? "no answer" : transport.member(member).disconnectedReason(), nowNs);
        }
        return 0;
    }

    private boolean sendConnect()
    {
        final MemberConnection to = transport.member(member);
        final String channel = to.isConnected() ? transport.responseChannel(member) : null;
        return null != channel &&
            to.offer(encoder.buffer(), 0, encoder.connect(1, transport.responseStreamId(), channel, 0)) > 0;
    }

    @Override
    public void leave(final String reason, final long nowNs)
    {
        answers[member] = reason;
        if (isAsked)
        {
            transport.member(member).offer(encoder.buffer(), 0, encoder.close());
        }
        member = (member + 1) % transport.memberCount();
        triedCount++;
        disconnect(nowNs);
    }

    private void disconnect(final long nowNs)
    {
        final boolean wasConnected = isConnected;
        isConnected = false;
        isAsked = false;
        sinceNs = nowNs;
        if (wasConnected)
        {
            owner.onDisconnected();
        }
    }

    @Override
    public boolean send(
        final long subscriptionId,
        final SourceKind source,
        final long position,
        final long credit,
        final DirectBuffer bytes)
    {
        final int length = encoder.subscribe(subscriptionId, source, position, credit, bytes, 0, bytes.capacity());
        return transport.member(member).offer(encoder.buffer(), 0, length) > 0;
    }

    @Override
    public void onConnectReply(final ConnectReplyDecoder reply, final int aeronSessionId)
    {
        final long nowNs = clock.nanoTime();
        if (!isAsked || isConnected || reply.nodeId() != transport.member(member).memberId())
        {
            return;
        }
        identities[member] = reply.identity();
        final String refusal = refusalOf(reply);
        if (null != refusal)
        {
            leave(refusal, nowNs);
            return;
        }
        answers[member] = "connected";
        isConnected = true;
        image = aeronSessionId;
        onLeader(reply.leaderId(), nowNs);
        owner.onConnected(this, reply.identity());
    }

    private void onLeader(final int leaderId, final long nowNs)
    {
        isLeaderKnown = leaderId > 0;
        leaderlessNs = nowNs;
    }

    private boolean isOfHistory(final long identity)
    {
        return 0 == owner.history() || identity == owner.history();
    }

    /**
     * Whether another cluster has replaced the subscriber's. A minority of the list may have strayed, while the others
     * restart. It counts only after a long time, because a restored cluster may also have fewer members.
     */
    private boolean isSuccessor(final ConnectReplyDecoder reply)
    {
        final long count = Arrays.stream(identities).filter(identity -> identity == reply.identity()).count();
        return 0 != reply.identity() && reply.leaderId() > 0 &&
            (2 * count > identities.length || isLastToTry() && clock.nanoTime() - servedNs > STRAY_NS);
    }

    /** Why a member is passed over; null if it is not. */
    private String refusalOf(final ConnectReplyDecoder reply)
    {
        if (reply.actingVersion() < SUBSCRIBE_SINCE)
        {
            return "runs a version without subscriptions";
        }
        if (!isOfHistory(reply.identity()) && !isSuccessor(reply))
        {
            return 0 == reply.identity() ? "belongs to no cluster yet" : "belongs to another cluster";
        }
        final boolean isFirstRound = triedCount < transport.memberCount() - 1;
        final short code = reply.codeRaw();
        return switch (code > ConnectCode.NOT_BEGUN.value() ? ConnectCode.NULL_VAL : ConnectCode.get(code))
        {
            case OK -> isFirstRound ? "leads" : null;
            case REDIRECT -> isFirstRound && reply.leaderId() <= 0 ? "knows no leader" : null;
            case RECOVERING -> isFirstRound ? "still makes its state from its log" : null;
            case SESSION_LIMIT -> "has as many clients as it may (ukehi.session.limit)";
            case NOT_BEGUN -> "belongs to no cluster yet";
            default -> "answered " + code;
        };
    }

    @Override
    public void onStreamData(
        final StreamDataDecoder data,
        final int aeronSessionId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (isConnected && aeronSessionId == image)
        {
            final StreamCode code = data.codeRaw() <= StreamCode.UNKNOWN.value() ? data.code() : StreamCode.UNSUPPORTED;
            owner.receiverOf(data.subscriptionId()).onStreamData(
                data.subscriptionId(), data.sentBefore(), data.position(), data.remaining(), code, buffer, offset,
                length, clock.nanoTime());
        }
    }

    @Override
    public void onClose(final int aeronSessionId)
    {
        if (isConnected && aeronSessionId == image)
        {
            leave("it has closed the connection", clock.nanoTime());
        }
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
    }

    @Override
    public void onQueryReply(
        final QueryReplyDecoder reply,
        final int aeronSessionId,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
    }

    @Override
    public void onAdminReply(final AdminReplyDecoder reply)
    {
    }

    /** The subscriber stays with the members in its list, which may be there for this purpose. */
    @Override
    public void onMembers(final MembersDecoder members)
    {
    }

    @Override
    public void onRedirect(final RedirectDecoder redirect, final int aeronSessionId)
    {
        if (isConnected && aeronSessionId == image)
        {
            onLeader(redirect.leaderId(), clock.nanoTime());
            if (isOfHistory(redirect.identity()))
            {
                owner.onConnected(this, redirect.identity());
            }
            else
            {
                leave("belongs to another cluster", clock.nanoTime());
            }
        }
    }

    @Override
    public void onSessionOpened(final SessionOpenedDecoder opened, final int aeronSessionId)
    {
    }

    @Override
    public void onKeepAlive(final int aeronSessionId)
    {
    }

    @Override
    public void onStatusReply(final StatusReplyDecoder reply)
    {
    }

    boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public void close()
    {
        if (!isClosed && isAsked)
        {
            transport.member(member).offer(encoder.buffer(), 0, encoder.close());
        }
        isClosed = true;
        transport.close();
    }
}
