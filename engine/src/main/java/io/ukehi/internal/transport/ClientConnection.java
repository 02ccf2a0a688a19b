package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.Stage;
import io.ukehi.internal.aeron.Outlet;
import io.ukehi.statemachine.ClientIdentity;
import org.agrona.DirectBuffer;

/**
 * A client's connection to this node: its publication, its queued replies, and the time of its silence.
 * <p>
 * Replies are queued in order. Messages about the present state (ConnectReply, Redirect, KeepAlive) are flags instead,
 * and are encoded when they can be sent, so a client that reads late gets the state at that time. Belongs to the
 * duty-cycle thread.
 */
final class ClientConnection
{
    private static final int DUE_CONNECT_REPLY = 1;
    private static final int DUE_REDIRECT = 2;
    private static final int DUE_KEEP_ALIVE = 4;
    private static final int DUE_MEMBERS = 8;
    /** The generated enumerations do not say since which version they have a value. */
    private static final int FAILED_QUERY_VERSION = 6;

    final long clientId;
    final ClientReplyQueue queue;
    /** Monotonic time of its first message. */
    final long sinceNs;
    private final ReplyStages stages = Stage.isOn() ? new ReplyStages() : null;
    private Outlet egress;
    private long connectCorrelationId;
    private int due;
    private int silentTicks;
    boolean isEstablished;
    /** Who has connected; null without security. */
    ClientIdentity owner;
    private int queryCount;
    private int queryVersion;
    /** Number of members whose endpoints the client was given; 0 if it does not say. */
    int endpointCount;
    /** Position in the list of all connections. */
    int listIndex;
    /** Whether it is in the list of connections with waiting messages. */
    boolean isBusy;
    boolean isClosed;

    ClientConnection(
        final long clientId, final Outlet egress, final ClientReplyQueue queue, final long sinceNs)
    {
        this.clientId = clientId;
        this.egress = egress;
        this.queue = queue;
        this.sinceNs = sinceNs;
    }

    Outlet egress()
    {
        return egress;
    }

    /** The client has a new response channel; queued replies go there. */
    void egress(final Outlet newEgress)
    {
        egress.close();
        egress = newEgress;
    }

    void onConnect(final long correlationId, final int clientsEndpointCount)
    {
        connectCorrelationId = correlationId;
        endpointCount = clientsEndpointCount;
        due |= DUE_CONNECT_REPLY;
        silentTicks = 0;
    }

    void onMembers()
    {
        due |= DUE_MEMBERS;
    }

    /** Only a ConnectReply has the length. A client takes no leader from a repeated one, so a Redirect follows. */
    void onCommandLength()
    {
        due |= DUE_CONNECT_REPLY | DUE_REDIRECT;
    }

    void onLeader()
    {
        // The pending answer to a Connect contains the same.
        due |= 0 == (due & DUE_CONNECT_REPLY) ? DUE_REDIRECT : 0;
    }

    void onKeepAlive()
    {
        due |= DUE_KEEP_ALIVE;
    }

    /**
     * A message other than Connect has come. It counts only if the client listens, since otherwise it cannot have got
     * an answer.
     *
     * @return whether this message completes the connection.
     */
    boolean onHeard()
    {
        silentTicks = 0;
        if (isEstablished || !egress.isConnected())
        {
            return false;
        }
        isEstablished = true;
        return true;
    }

    /** Counts another waiting query, which came in a version of the schema. Returns their number. */
    int onQuery(final int version)
    {
        queryVersion = version;
        return ++queryCount;
    }

    /** Whether the client knows {@link QueryCode#FAILED}. */
    boolean knowsFailedQueries()
    {
        return queryVersion >= FAILED_QUERY_VERSION;
    }

    void onQueryEnded()
    {
        queryCount = Math.max(0, queryCount - 1);
    }

    /** Whether a message has come within the last two ticks, of the eight in a session timeout. */
    boolean isHeardLately()
    {
        return silentTicks <= 2;
    }

    /** Counts a tick without a message. Returns their number. */
    int onTick()
    {
        return ++silentTicks;
    }

    boolean hasWork()
    {
        return 0 != due || !queue.isEmpty();
    }

    /**
     * Adds a reply to a message that {@link #doWork} sends, or this method when it is full. Returns false if there is
     * no room.
     */
    boolean reply(
        final ClientMessageEncoder encoder,
        final long correlationId,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer payload,
        final int offset,
        final int length)
    {
        final int recordLength = ClientMessageEncoder.replyRecordLength(length);
        int at = queue.extend(recordLength, egress.maxPayloadLength());
        if (ClientReplyQueue.NONE == at)
        {
            sendQueued(encoder);
            at = queue.begin(ClientMessageEncoder.REPLY_HEAD_LENGTH + recordLength);
            if (ClientReplyQueue.NONE == at)
            {
                return false;
            }
            at += ClientMessageEncoder.REPLY_HEAD_LENGTH;
        }
        encoder.putReply(queue.buffer(), at, correlationId, code, index, token, payload, offset, length);
        if (recordLength > egress.maxPayloadLength() || queue.isOverdrawn())
        {
            // Nothing can join it, and other clients may need the memory in this cycle.
            sendQueued(encoder);
        }
        return !queue.isOverdrawn();
    }

    private void closeReply(final ClientMessageEncoder encoder)
    {
        if (queue.isOpen())
        {
            encoder.sealReply(queue.buffer(), queue.openOffset(), queue.openLength(), clientId);
            queue.closeOpen();
        }
    }

    /**
     * Sends or queues a message whose head is in the encoder. Returns false if there is no room, or the client no
     * longer listens.
     */
    boolean offer(
        final ClientMessageEncoder encoder,
        final int headLength,
        final DirectBuffer payload,
        final int offset,
        final int length)
    {
        if (queue.isEmpty())
        {
            final int result = egress.offer(encoder.buffer(), 0, headLength, payload, offset, length);
            if (Outlet.LATER != result)
            {
                return Outlet.SENT == result;
            }
        }
        closeReply(encoder);
        return queue.offer(encoder.buffer(), headLength, payload, offset, length);
    }

    /** Whether something can be sent that is never queued: nothing waits, and the client listens. */
    boolean isFree()
    {
        return !hasWork() && egress.isConnected();
    }

    /**
     * Sends waiting messages while the publication has room. Returns their number, or {@link Outlet#LOST}.
     */
    int doWork(final ClientMessageEncoder encoder, final ConnectCode connectCode)
    {
        int sent = sendQueued(encoder);
        // Before the client listens, the message is not encoded in every cycle.
        while (0 != due && queue.isEmpty() && egress.isConnected())
        {
            final int which = Integer.lowestOneBit(due);
            final int result = egress.offer(encoder.buffer(), 0, encode(which, encoder, connectCode));
            if (Outlet.SENT != result)
            {
                return Outlet.LOST == result ? result : sent;
            }
            due ^= which;
            sent++;
        }
        return egress.isLost() ? Outlet.LOST : sent;
    }

    private int sendQueued(final ClientMessageEncoder encoder)
    {
        closeReply(encoder);
        int sent = 0;
        while (!queue.isEmpty())
        {
            if (Stage.isOn())
            {
                stages.onSend(queue.buffer(), queue.headOffset(), queue.headLength());
            }
            final int result = egress.offer(queue.buffer(), queue.headOffset(), queue.headLength());
            if (Outlet.SENT != result)
            {
                return Outlet.LOST == result ? result : sent;
            }
            queue.removeHead();
            sent++;
        }
        return sent;
    }

    private int encode(final int which, final ClientMessageEncoder encoder, final ConnectCode connectCode)
    {
        return switch (which)
        {
            case DUE_CONNECT_REPLY -> encoder.connectReply(clientId, connectCorrelationId, connectCode);
            case DUE_REDIRECT -> encoder.redirect(clientId, connectCode);
            case DUE_MEMBERS -> encoder.members(clientId);
            default -> encoder.keepAlive(clientId);
        };
    }
}
