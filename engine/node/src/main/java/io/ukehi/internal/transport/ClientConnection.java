package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.connection.MessageSender;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.statemachine.ClientIdentity;

/** A client's connection to this node: its outbox, and how long it has been silent. Owned by the duty cycle. */
final class ClientConnection
{
    /** A block takes one turn, but each refused or repeated command takes its own, and may have only two bytes. */
    static final int TURNS_IN_POLL = 4096;

    final long clientId;
    final ClientOutbox outbox;
    /** Monotonic time of its first message. */
    final long sinceNs;

    boolean isEstablished;
    /** Who has connected; null without security. */
    ClientIdentity owner;
    /** Number of members whose endpoints the client was given; 0 if it has only guessed them. */
    int endpointCount;
    /** Position in the list of all connections. */
    int listIndex;
    /** Whether it is in the list of connections with waiting messages. */
    boolean isBusy;
    boolean isClosed;
    /** Whether the member has left a message of the client unread, or has not read all of it. */
    boolean isKeptWaiting;
    /** The command for which the member had no room; those before it in its message were taken. 0 for none. */
    long waitingSequence;
    private long turnsPoll;
    private int turnsLeft;
    /** The first kept reply that the client has asked for together with a sender's name. */
    long firstWanted = Long.MAX_VALUE;

    /** Whether the member has left the client's last message in its stream. */
    boolean isHeld;
    private long refusedSequence = -1;
    private int silentTicks;
    private int stalledTicks;
    private long tickOfferCount;
    private boolean wasFull;

    ClientConnection(final long clientId, final ClientOutbox outbox, final long sinceNs)
    {
        this.clientId = clientId;
        this.outbox = outbox;
        this.sinceNs = sinceNs;
    }

    Outlet egress()
    {
        return outbox.sender().outlet();
    }

    void onConnect(final long correlationId, final int clientsEndpointCount)
    {
        outbox.connectCorrelationId = correlationId;
        outbox.owe(ClientOutbox.CONNECT_REPLY);
        endpointCount = clientsEndpointCount;
        silentTicks = 0;
        refusedSequence = -1;
        waitingSequence = 0;
    }

    void onLeader()
    {
        outbox.onLeader();
    }

    /**
     * A message other than Connect has come. It counts only if the client listens, since otherwise it cannot have got
     * an answer.
     *
     * @return whether this message completes the connection.
     */
    boolean onHeard()
    {
        // A client that was killed may have left messages that wait, and are read again and again.
        silentTicks = isHeld && !egress().isConnected() ? silentTicks : 0;
        if (isEstablished || !egress().isConnected())
        {
            return false;
        }
        isEstablished = true;
        return true;
    }

    /**
     * Whether the client must be told that a command was not taken. After one refusal it sends all later commands
     * again, and each further refusal would make it begin anew.
     */
    boolean isNews(final long sequence, final ReplyCode code)
    {
        final boolean isForNow = ReplyCode.REJECTED_OUT_OF_ORDER == code || ReplyCode.REJECTED_BACK_PRESSURED == code;
        final boolean isNews = !isForNow || sequence != refusedSequence + 1;
        refusedSequence = isForNow ? sequence : -1;
        return isNews;
    }

    /** A command was taken, so the next refusal is news. */
    void onTaken()
    {
        refusedSequence = -1;
    }

    boolean hasRoomForQuery()
    {
        return outbox.queries.hasRoom();
    }

    /** Whether the client was heard within the last two ticks, of the eight in a session timeout. */
    boolean isHeardLately()
    {
        return silentTicks <= 2;
    }

    /** As {@link ClientOutbox#doWork}. */
    int doWork(final ConnectCode connectCode, final ClientHandler handler)
    {
        final int workCount = outbox.doWork(connectCode, handler);
        wasFull |= outbox.sender().isFull();
        return workCount;
    }

    /**
     * A client that receives much sends no KeepAlive. It shows that it is alive by making room in a full connection.
     */
    void onTick()
    {
        final MessageSender sender = outbox.sender();
        final boolean hasRead = sender.offerCount() != tickOfferCount;
        silentTicks = wasFull && hasRead && isEstablished ? 1 : silentTicks + 1;
        stalledTicks = wasFull && !hasRead && isEstablished ? stalledTicks + 1 : 0;
        tickOfferCount = sender.offerCount();
        wasFull = false;
    }

    /** Ticks since the client last showed that it is alive, by a message or by reading. */
    int silentTicks()
    {
        return silentTicks;
    }

    /** Ticks in which the client has read nothing of a full connection. */
    int stalledTicks()
    {
        return stalledTicks;
    }

    /** Whether the member handles more of this client's commands in the poll with this number. */
    boolean takeTurn(final long poll)
    {
        turnsLeft = poll == turnsPoll ? turnsLeft : TURNS_IN_POLL;
        turnsPoll = poll;
        return turnsLeft-- > 0;
    }
}
