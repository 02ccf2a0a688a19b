package io.ukehi.internal.client.link;

import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.client.ClientCounts;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.protocol.CommandLength;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;

/**
 * A client's connections to the members, through a {@link ClientPort}. It opens all of them again after the port was
 * renewed, or this machine has got another address. Owned by the thread that uses the client.
 */
public final class ClientTransport implements AutoCloseable
{
    /** Minimum interval between checks of this machine's address. */
    private static final long ADDRESS_CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientPort port;
    private final GuardedIdle idle;
    private final Members members;
    private final Member firstMember;
    private final RequestPublisher requests;
    private final ResponseHandler handler;
    private final ResponseAdapter adapter;
    private final MessageAssembler assembler;
    private final Member.Streams streams;
    private long addressCheckedNs;
    /** Whether a check of the address is due although a member is heard. */
    private boolean isAddressInDoubt;
    private boolean isLost;

    /** @throws RuntimeException if there is no media driver. */
    public ClientTransport(
        final LinkSettings ctx,
        final long clusterId,
        final int groupId,
        final ClientCounts dropped,
        final ResponseHandler handler,
        final long nowNs)
    {
        this.handler = handler;
        addressCheckedNs = nowNs;
        members = new Members(ctx.members(), ctx.streamGroup(), nowNs);
        requests = new RequestPublisher(this, clusterId, groupId);
        adapter = new ResponseAdapter(clusterId, groupId, 0, dropped, handler);
        final PortEvents events = new PortEvents();
        // A client trusts its members, and the longest message bounds what it needs for each of them.
        final BufferPool pool = new BufferPool(Long.MAX_VALUE);
        assembler = new MessageAssembler(events, events::hasImage, pool, CommandLength.MAX_MESSAGE, Long.MAX_VALUE);
        port = ctx.ports().open(ctx, assembler, events);
        idle = new GuardedIdle(port, ctx.idleStrategy());
        streams = new Member.Streams(port, pool, ctx.termLength());
        firstMember = members.all()[(int)(port.randomId() % members.count())];
        chooseClientId();
    }

    public ClientPort port()
    {
        return port;
    }

    /** As {@link ClientPort#idleStrategy()}, but another thread may close the client meanwhile. */
    public IdleStrategy guardedIdleStrategy()
    {
        return idle.strategy();
    }

    /** The first step of a close: waits until no thread uses the port through {@link #guardedIdleStrategy()}. */
    public void endIdling()
    {
        idle.end();
    }

    public Members members()
    {
        return members;
    }

    /** Clients begin with different members, so that they do not flood one of them. */
    public Member firstMember()
    {
        return firstMember;
    }

    public RequestPublisher requests()
    {
        return requests;
    }

    /** Gives the client another name at the nodes. Later messages to the old one are dropped. */
    public void chooseClientId()
    {
        final long clientId = port.randomId();
        requests.clientId(clientId);
        adapter.clientId(clientId);
    }

    /**
     * Lets the port do its work, and goes on with connections that are not open yet.
     *
     * @param isSilent whether no member is heard. Only then does this method check the port. Without silence, it
     *                 checks the address only after {@link #doubtAddress()}.
     */
    public int doWork(final boolean isSilent, final long nowNs)
    {
        port.doWork(isSilent, nowNs);
        assembler.doWork(nowNs);
        if (isLost)
        {
            return 0;
        }
        if ((isSilent || isAddressInDoubt) && nowNs - addressCheckedNs >= ADDRESS_CHECK_NS)
        {
            isAddressInDoubt = false;
            addressCheckedNs = nowNs;
            if (hasMoved())
            {
                reopen(nowNs);
            }
        }
        int work = 0;
        for (final Member member : members.all())
        {
            work += member.doWork(streams, nowNs);
        }
        if (work > 0)
        {
            port.onWork();
        }
        return work;
    }

    /**
     * Asks for one check of this machine's address. The leader may know the present address while other members have an
     * old one. A check allocates and calls the kernel, so a client with a leader makes none without a reason.
     */
    public void doubtAddress()
    {
        isAddressInDoubt = true;
    }

    /** Whether a member would have to answer at another address than the one that it was told. */
    private boolean hasMoved()
    {
        for (final Member member : members.all())
        {
            final String channel = null == member.responseChannel ? null : port.responseChannel(member.endpoint);
            if (null != channel && !channel.equals(member.responseChannel))
            {
                return true;
            }
        }
        return false;
    }

    private void reopen(final long nowNs)
    {
        for (final Member member : members.all())
        {
            member.reopen(nowNs);
        }
        handler.onReopened(nowNs);
    }

    /** The channel for a member to answer on; null while it is not connected, or the driver has not bound a port. */
    public String responseChannel(final Member member)
    {
        // Only the name of a connected member is known to resolve.
        if (!member.isConnected())
        {
            return null;
        }
        if (null == member.responseChannel)
        {
            member.responseChannel = port.responseChannel(member.endpoint);
            if (null != member.responseChannel && isAnyToldOtherThan(member.responseChannel))
            {
                doubtAddress();
            }
        }
        return member.responseChannel;
    }

    private boolean isAnyToldOtherThan(final String channel)
    {
        for (final Member member : members.all())
        {
            if (null != member.responseChannel && !channel.equals(member.responseChannel))
            {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close()
    {
        port.close();
    }

    private final class PortEvents implements ClientPort.Listener, MessageAssembler.Receiver
    {
        @Override
        public boolean onMessage(
            final int connection, final DirectBuffer buffer, final int offset, final int length, final boolean isAgain)
        {
            adapter.onMessage(connection, buffer, offset, length);
            return true;
        }

        @Override
        public void onUnfinished(final int connection, final DirectBuffer head)
        {
            handler.onHeard(connection);
        }

        private boolean hasImage(final int image)
        {
            return port.hasImage(image);
        }

        @Override
        public void onConnectionLost(final int connection)
        {
            handler.onClose(connection);
        }

        @Override
        public void onPortLost()
        {
            isLost = true;
            CloseHelper.quietCloseAll(members.all());
        }

        @Override
        public void onPortRenewed(final long nowNs)
        {
            isLost = false;
            assembler.clear();
            handler.onNewDriver();
            reopen(nowNs);
        }

        @Override
        public void onIpc(final int memberId, final boolean isReached, final long nowNs)
        {
            final Member member = members.withId(memberId);
            if (member.isOpen)
            {
                handler.onClose(member.image);
            }
            member.onIpc(isReached, nowNs);
        }
    }
}
