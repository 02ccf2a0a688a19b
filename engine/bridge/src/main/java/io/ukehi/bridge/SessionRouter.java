package io.ukehi.bridge;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionCloseEventDecoder;
import io.aeron.cluster.codecs.SessionKeepAliveDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.SessionEnd;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Turns Ukehi's commands and sessions into those of the service. It speaks the {@link GatewayProtocol}, and moves the
 * sessions of a lost gateway to another one. Its decisions depend only on log entries, so all members make the same
 * ones.
 * <p>
 * The sessions of a gateway's clients are replicated so that another gateway can take them over. They share one session
 * of Ukehi, so that their commands travel in batches. The members therefore trust what a gateway says about its
 * clients.
 */
final class SessionRouter
{
    /** By default an {@code AeronCluster} waits so long for a new leader. */
    private static final long ORPHAN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    /** By then such a client has given up by itself. */
    private static final long UNTOLD_NS = TimeUnit.MINUTES.toNanos(1);

    private static final int HEADER = AeronCluster.SESSION_HEADER_LENGTH;
    private static final byte[] NO_BYTES = new byte[0];

    /** Sessions that have ended because all members have started. Only this member's messages depend on them. */
    private final List<BridgeSession> untold = new ArrayList<>();
    private final ServiceHost host;
    private final BridgeState state;
    private final GatewayProtocol out = new GatewayProtocol();
    private final UnsafeBuffer command = new UnsafeBuffer(NO_BYTES);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionMessageHeaderDecoder message = new SessionMessageHeaderDecoder();
    private final SessionOpenEventDecoder open = new SessionOpenEventDecoder();
    private final SessionCloseEventDecoder close = new SessionCloseEventDecoder();
    private final SessionKeepAliveDecoder echo = new SessionKeepAliveDecoder();

    SessionRouter(final ServiceHost host, final BridgeState state)
    {
        this.host = host;
        this.state = state;
    }

    void onCommand(
        final CommandHeader entry, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final long owner = entry.sessionId();
        BridgeSession session = state.sessionOfClient(owner);
        if (owner > 0 && null == session)
        {
            final BridgeState.Gateway greeter = GatewayProtocol.greeter(buffer, offset, length);
            if (null != greeter)
            {
                onGreeting(entry, greeter, reply);
                return;
            }
            if (state.isGateway(owner))
            {
                command.wrap(buffer, offset, length);
                onGatewayCommand(owner);
                return;
            }
            session = add(owner, 0, BridgeSession.NO_GATEWAY, "",
                null == entry.client() ? NO_BYTES : entry.client().name().getBytes(StandardCharsets.UTF_8));
            host.onSessionOpen(session);
            if (session.isClosing && !state.isDecided)
            {
                // The service refuses this client. Where the leader decides, only its service may have done that.
                return;
            }
        }
        host.onMessage(session, buffer, offset, length);
    }

    /**
     * A gateway asks only once for the end of a session, whose client is gone. Any other command can be left out: a
     * client that gets no session gives up, and the service must not get messages of one that it has not seen open.
     */
    void onCommandSkipped(final long owner, final DirectBuffer buffer, final int offset, final int length)
    {
        command.wrap(buffer, offset, length);
        if (state.isGateway(owner) && length >= MessageHeaderDecoder.ENCODED_LENGTH &&
            SessionCloseEventDecoder.TEMPLATE_ID == header.wrap(command, 0).templateId())
        {
            onGatewayCommand(owner);
        }
    }

    private BridgeSession add(
        final long owner, final int streamId, final String group, final String channel, final byte[] principal)
    {
        final BridgeSession session = new BridgeSession(
            host, state.nextSessionId++, streamId, group, channel, principal);
        session.owner = owner;
        state.add(session);
        return session;
    }

    private void onGreeting(final CommandHeader entry, final BridgeState.Gateway gateway, final Reply reply)
    {
        // The service believes what a gateway says about its clients.
        if (null != entry.client() && !entry.client().role().includes(ClientIdentity.Role.ADMIN))
        {
            reply.put(GatewayProtocol.NOT_ADMIN.getBytes(StandardCharsets.US_ASCII));
            return;
        }
        reply.put(GatewayProtocol.MAGIC);
        final long owner = entry.sessionId();
        for (final long before : List.copyOf(state.gateways.keySet()))
        {
            if (before == owner || gateway.equals(state.gateways.get(before)))
            {
                detach(before);
                if (before != owner)
                {
                    host.services.close(before);
                }
            }
        }
        state.addGateway(owner, gateway);
        adopt(owner, gateway);
        push(owner, out.echo(GatewayProtocol.ATTACHED));
        untold.removeIf(session -> session.deadlineNs < state.timeNs || tellEnd(session, owner, gateway));
    }

    /** The gateway of such a session was gone at its end, and its client would wait for its own long timeout. */
    private boolean tellEnd(final BridgeSession session, final long owner, final BridgeState.Gateway gateway)
    {
        if (!session.fits(gateway.group()))
        {
            return false;
        }
        push(owner, out.open(
            GatewayProtocol.TAKEN_OVER, session.id(), session.responseStreamId(), session.responseChannel(), NO_BYTES));
        push(owner, out.close(session.id(), CloseReason.TIMEOUT));
        return true;
    }

    private void detach(final long owner)
    {
        state.removeGateway(owner);
        for (final BridgeSession session : state.sessions)
        {
            if (owner == session.owner)
            {
                session.owner = BridgeSession.ORPHAN;
                session.deadlineNs = state.timeNs + ORPHAN_TIMEOUT_NS;
            }
        }
    }

    private void adopt(final long owner, final BridgeState.Gateway gateway)
    {
        for (final BridgeSession session : state.sessions)
        {
            if (BridgeSession.ORPHAN == session.owner && session.fits(gateway.group()))
            {
                session.owner = owner;
                session.group = gateway.group();
                session.deadlineNs = 0;
                tellOpen(session, GatewayProtocol.TAKEN_OVER);
            }
        }
    }

    private void tellOpen(final BridgeSession session, final long correlationId)
    {
        push(session.owner, out.open(
            correlationId, session.id(), session.responseStreamId(), session.responseChannel(), NO_BYTES));
    }

    private void push(final long owner, final int length)
    {
        host.services.push(owner, out.buffer, 0, length);
    }

    /** Any client can claim to be a gateway. What it sends must not stop the members. */
    private void onGatewayCommand(final long owner)
    {
        try
        {
            switch (header.wrap(command, 0).templateId())
            {
                case SessionMessageHeaderDecoder.TEMPLATE_ID -> onMessage(owner);
                case SessionOpenEventDecoder.TEMPLATE_ID -> onOpen(owner);
                case SessionCloseEventDecoder.TEMPLATE_ID -> onClose(owner);
                case SessionKeepAliveDecoder.TEMPLATE_ID -> onEcho(owner);
                default -> throw new IllegalArgumentException("template " + header.templateId());
            }
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException ex)
        {
            host.onError(new ClusterException("a gateway has sent a command that is not valid: " + ex.getMessage()));
        }
    }

    private void onEcho(final long owner)
    {
        push(owner, out.echo(echo.wrapAndApplyHeader(command, 0, header).clusterSessionId()));
    }

    private void onMessage(final long owner)
    {
        final long id = message.wrapAndApplyHeader(command, 0, header).clusterSessionId();
        command.checkLimit(HEADER);
        final BridgeSession session = state.session(id);
        if (null != session && owner == session.owner)
        {
            host.onMessage(session, command, HEADER, command.capacity() - HEADER);
        }
    }

    private void onOpen(final long owner)
    {
        open.wrapAndApplyHeader(command, 0, header);
        GatewayProtocol.checked(open.responseChannelLength());
        final String channel = open.responseChannel();
        final byte[] principal = new byte[GatewayProtocol.checked(open.encodedPrincipalLength())];
        open.getEncodedPrincipal(principal, 0, principal.length);
        final BridgeSession session = add(
            owner, open.responseStreamId(), state.gateways.get(owner).group(), channel, principal);
        tellOpen(session, open.correlationId());
        host.onSessionOpen(session);
    }

    private void onClose(final long owner)
    {
        final BridgeSession session = state.session(close.wrapAndApplyHeader(command, 0, header).clusterSessionId());
        if (null != session && owner == session.owner)
        {
            end(session, close.closeReason());
        }
    }

    /** Ends a session, unless it is null or has ended. */
    void end(final BridgeSession session, final CloseReason reason)
    {
        if (null == session || !session.isOpen)
        {
            return;
        }
        state.remove(session);
        if (session.isOfGateway())
        {
            push(session.owner, out.close(session.id(), reason));
        }
        else
        {
            host.services.close(session.owner);
        }
        host.onSessionClose(session, reason);
    }

    /** As {@link #end}, for a session from before the start of all members. */
    void endOutlived(final BridgeSession session)
    {
        end(session, CloseReason.TIMEOUT);
        if (null != session && session.isOfGateway())
        {
            if (!untold.isEmpty() && untold.getLast().deadlineNs < state.timeNs)
            {
                untold.clear();
            }
            session.deadlineNs = state.timeNs + UNTOLD_NS;
            untold.add(session);
        }
    }

    void onEngineSessionClosed(final long owner, final SessionEnd reason)
    {
        final BridgeSession session = state.sessionOfClient(owner);
        if (null != session)
        {
            end(session, SessionEnd.EXPIRED == reason ? CloseReason.TIMEOUT : CloseReason.CLIENT_ACTION);
        }
        else if (state.isGateway(owner))
        {
            detach(owner);
            state.gateways.forEach(this::adopt);
            watchOrphans();
        }
    }

    void listSessions()
    {
        for (final long owner : state.gateways.keySet())
        {
            push(owner, out.echo(GatewayProtocol.LIST_BEGIN));
            state.sessions.stream().filter(session -> owner == session.owner)
                .forEach(session -> tellOpen(session, GatewayProtocol.LISTED));
            push(owner, out.echo(GatewayProtocol.LIST_END));
        }
    }

    void onNewTerm()
    {
        // No gateway could come while there was no leader.
        state.sessions.stream().filter(session -> BridgeSession.ORPHAN == session.owner)
            .forEach(session -> session.deadlineNs = state.timeNs + ORPHAN_TIMEOUT_NS);
        watchOrphans();
    }

    void endOrphans()
    {
        for (int i = 0; i < state.sessions.size(); i++)
        {
            final BridgeSession session = state.sessions.get(i);
            if (BridgeSession.ORPHAN == session.owner && session.deadlineNs <= state.timeNs)
            {
                end(session, CloseReason.TIMEOUT);
                i--;
            }
        }
    }

    /** The service's own messages use the same timer. It comes earlier for them, and this is called again then. */
    void watchOrphans()
    {
        long earliestNs = Long.MAX_VALUE;
        for (int i = 0; i < state.sessions.size() && 0 == state.ownMessages.count(); i++)
        {
            final BridgeSession session = state.sessions.get(i);
            earliestNs = BridgeSession.ORPHAN == session.owner ? Math.min(earliestNs, session.deadlineNs) : earliestNs;
        }
        if (Long.MAX_VALUE != earliestNs)
        {
            host.services.schedule(ServiceTimers.OWN_TIMER, earliestNs);
        }
    }

    /**
     * Ends the sessions that the service has closed, unless the leader decides on that. It waits until now, because the
     * service may be going through them.
     */
    void afterEvents()
    {
        while (!state.isDecided && !state.isImport && !state.closing.isEmpty())
        {
            end(state.closing.removeFirst(), CloseReason.SERVICE_ACTION);
        }
    }
}
