package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionCloseEventDecoder;
import io.aeron.cluster.codecs.SessionKeepAliveDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.Outcome;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.calls.ProxyCalls;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.internal.client.reads.PushReceiver;
import io.ukehi.push.PushListener;
import org.agrona.DirectBuffer;

/**
 * A gateway's session in Ukehi. It greets the bridge whenever that session is new, and takes commands only after the
 * answer.
 * <p>
 * The members keep a limited amount of messages, and a bridge with other services than the engine's does not wait for
 * the gateway. So the link holds back the commands that cause messages: it asks for an echo after each
 * {@link #ECHO_LENGTH} bytes, and waits if too many echoes are missing. An echo arrives after the messages that the
 * commands before it have caused.
 */
final class ClusterLink implements PushListener
{
    private static final int ECHO_LENGTH = 256 * 1024;
    private static final int MAX_MISSING_ECHOES = 4;
    private static final long NO_ECHO = Long.MAX_VALUE;

    /** What the bridge says. */
    interface Listener
    {
        /** The bridge is going to name all sessions that this gateway has. */
        void onListBegin();

        /** @param isAfterGreeting whether the gateway was away, so that another one may have taken the rest over. */
        void onListEnd(boolean isAfterGreeting);

        /** All commands from before {@link #settle()} have run, and the messages that they caused have arrived. */
        void onSettled();

        /** @param index of the entry, which serves as the session's term. */
        void onOpened(SessionOpenEventDecoder event, long index);

        void onMessage(long sessionId, DirectBuffer buffer, int offset, int length);

        void onClosed(long sessionId, CloseReason reason);

        /**
         * The members have dropped messages before the gateway got them.
         *
         * @param isAtNewLeader whether the leader has changed since the last list. Followers wait for nobody.
         */
        void onMissed(boolean isAtNewLeader);
    }

    private final UkehiClient client;
    private final PushReceiver messages;
    private final Listener listener;
    private final DirectBuffer greeting;
    private final ReplyListener replies = this::onReply;
    private final GatewayProtocol out = new GatewayProtocol();
    private final GatewayProtocol echoes = new GatewayProtocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionMessageHeaderDecoder message = new SessionMessageHeaderDecoder();
    private final SessionOpenEventDecoder open = new SessionOpenEventDecoder();
    private final SessionCloseEventDecoder close = new SessionCloseEventDecoder();
    private final SessionKeepAliveDecoder echo = new SessionKeepAliveDecoder();
    private boolean isAttached;
    /** Whether the link must ask for an echo because of {@link #settle()}. */
    private boolean isSettlingDue;
    /** The number of that echo; {@link #NO_ECHO} unless the link waits for it. */
    private long settlingEcho = NO_ECHO;
    /** The leader's term when the last list of sessions came. */
    private long listedTerm;
    private long sessionId;
    /** Correlation id of the greeting; 0 if one is due. */
    private long greetingId;
    /** Index of the greeting's entry; 0 before its reply. */
    private long greetingIndex;
    /** Index of the entry that has sent the last list of sessions. */
    private long listIndex;
    private String refusal;
    private int unechoedLength;
    private long askedEchoes;
    private long receivedEchoes;

    ClusterLink(final UkehiClient client, final BridgeState.Gateway identity, final Listener listener)
    {
        this.client = client;
        this.listener = listener;
        greeting = GatewayProtocol.greeting(identity);
        // Only the messages concern the service's clients, so they need no order with the replies.
        messages = ClientAccess.of(ClientContext.class, AsyncClient.class).proxyCalls(client, ProxyCalls.class)
            .pushes().toSession(this);
    }

    /** Whether the cluster has a leader that this gateway reaches. */
    boolean isUsable()
    {
        return isAttached && UkehiClient.State.CONNECTED == client.state();
    }

    /**
     * Whether the change of leader before an entry was planned, and the earlier leader has sent all of its messages.
     * Commands are never lost, so clients need not hear of such a change.
     */
    boolean isCompleteBefore(final long index)
    {
        return index == messages.completeBefore();
    }

    /** Why the gateway cannot go on; null if it can. */
    String problem()
    {
        if (client.stats().sessionsShutOut() > 0)
        {
            return "another gateway with the same endpoints and member id has taken over: give each its own";
        }
        return UkehiClient.State.CLOSED == client.state() ? "its media driver is gone" : refusal;
    }

    int poll()
    {
        final int workCount = client.poll(replies);
        // The answer to a greeting comes before a later list, unless a change of the leader has hidden it.
        if (client.sessionId() != sessionId || !isAttached && 0 != greetingIndex && listIndex > greetingIndex)
        {
            sessionId = client.sessionId();
            detach();
        }
        if (0 == greetingId && 0 != sessionId)
        {
            greetingId = Math.max(0, client.offer(greeting, 0, greeting.capacity()));
            if (0 != greetingId)
            {
                listener.onListBegin();
                return 1;
            }
        }
        if (isAttached && isSettlingDue && askForEcho())
        {
            isSettlingDue = false;
            settlingEcho = askedEchoes;
            return workCount + 1;
        }
        return workCount;
    }

    private void detach()
    {
        isAttached = false;
        isSettlingDue = false;
        settlingEcho = NO_ECHO;
        greetingId = 0;
        greetingIndex = 0;
        listIndex = 0;
        receivedEchoes = askedEchoes;
    }

    private void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (correlationId == greetingId && ReplyCode.FAILED == code)
        {
            // An operator has passed over the greeting, so the bridge does not know this gateway yet.
            detach();
            return;
        }
        greetingIndex = correlationId == greetingId ? index : greetingIndex;
        if (correlationId == greetingId && Outcome.COMMITTED == outcome &&
            (GatewayProtocol.MAGIC.length != length || !GatewayProtocol.hasMagic(buffer, offset, length)))
        {
            final String text = buffer.getStringWithoutLengthAscii(offset, length);
            refusal = GatewayProtocol.NOT_ADMIN.equals(text) ? text :
                "the cluster does not run a ServiceBridge: check the endpoints";
        }
    }

    /** Each of these returns false if the link cannot take the command now. */
    boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!isAttached || unechoedLength >= ECHO_LENGTH && !askForEcho() || client.offer(buffer, offset, length) < 0)
        {
            return false;
        }
        unechoedLength += length;
        return true;
    }

    boolean open(final long correlationId, final int streamId, final String channel, final byte[] principal)
    {
        return offer(out.buffer, 0, out.open(correlationId, Aeron.NULL_VALUE, streamId, channel, principal));
    }

    boolean close(final long id, final CloseReason reason)
    {
        return offer(out.buffer, 0, out.close(id, reason));
    }

    /** Asks for {@link Listener#onSettled()}. A greeting or a new list of sessions cancels that. */
    void settle()
    {
        isSettlingDue = true;
    }

    private boolean askForEcho()
    {
        if (askedEchoes - receivedEchoes >= MAX_MISSING_ECHOES ||
            client.offer(echoes.buffer, 0, echoes.echo(askedEchoes + 1)) < 0)
        {
            return false;
        }
        askedEchoes++;
        unechoedLength = 0;
        return true;
    }

    @Override
    public void onMessage(
        final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        switch (header.wrap(buffer, offset).templateId())
        {
            case SessionMessageHeaderDecoder.TEMPLATE_ID -> listener.onMessage(
                message.wrapAndApplyHeader(buffer, offset, header).clusterSessionId(), buffer, offset, length);
            case SessionOpenEventDecoder.TEMPLATE_ID ->
                listener.onOpened(open.wrapAndApplyHeader(buffer, offset, header), index);
            case SessionCloseEventDecoder.TEMPLATE_ID -> listener.onClosed(
                close.wrapAndApplyHeader(buffer, offset, header).clusterSessionId(), close.closeReason());
            case SessionKeepAliveDecoder.TEMPLATE_ID ->
                onEcho(echo.wrapAndApplyHeader(buffer, offset, header).clusterSessionId(), index);
            default -> refusal = "the cluster sends messages that are not those of a ServiceBridge";
        }
    }

    private void onEcho(final long number, final long index)
    {
        listIndex = GatewayProtocol.LIST_END == number ? index : listIndex;
        receivedEchoes = Math.max(receivedEchoes, number);
        if (number >= settlingEcho)
        {
            settlingEcho = NO_ECHO;
            listener.onSettled();
        }
        else if (GatewayProtocol.ATTACHED == number && 0 != greetingId)
        {
            onListEnd(true);
            isAttached = true;
        }
        else if (GatewayProtocol.LIST_BEGIN == number && isAttached)
        {
            settlingEcho = NO_ECHO;
            isSettlingDue = false;
            listener.onListBegin();
        }
        else if (GatewayProtocol.LIST_END == number && isAttached)
        {
            receivedEchoes = askedEchoes;
            onListEnd(false);
        }
    }

    private void onListEnd(final boolean isAfterGreeting)
    {
        listedTerm = client.term();
        listener.onListEnd(isAfterGreeting);
    }

    /** The missed messages may have opened or closed sessions, so the link asks which ones it has. */
    @Override
    public void onMissed(final long fromNumber, final long toNumber)
    {
        detach();
        listener.onMissed(client.term() != listedTerm);
    }
}
