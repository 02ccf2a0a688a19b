package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.bounded.BufferPool;
import io.ukehi.internal.connection.GrowingOutlet;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.connection.StreamNeed;
import io.ukehi.statemachine.ClientIdentity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * All clients connected to this node. Belongs to the duty-cycle thread.
 * <p>
 * Silence is measured in ticks, {@link #TICKS} to a session timeout. A tick happens only in a duty cycle, so a node
 * that was paused does not disconnect clients whose messages are waiting to be read.
 */
final class ClientConnections implements AutoCloseable
{
    private static final int TICKS = 8;

    private static final int FIRST_CLIENTS_OF_NAME = 2;

    /** Number of publications that may be opened at once, above the number of clients, because clients come and go. */
    private static final int OPEN_SLACK = 64;

    /**
     * Time that a client has to send more than Connect before a newcomer may take its place: much longer than a round
     * trip with a new publication. At most a quarter of the session timeout. Together with the few places it limits
     * what a flood of Connects can open.
     */
    private static final long HALF_OPEN_TIME_NS = TimeUnit.SECONDS.toNanos(1);

    /** Further publications a second, so that a flood of new clients costs the connected ones little. */
    static final int OPENS_PER_SECOND = 50;

    private final FrontendPort port;
    private final ClientFrontendConfig config;
    private final ClientMessageEncoder encoder;
    private final DropCounters drops;
    private final OpenBudget budget;
    private final long tickNs;
    private final long halfOpenTimeNs;
    private final Long2ObjectHashMap<ClientConnection> byId = new Long2ObjectHashMap<>();
    /** The one asked for last, because commands and replies of a client come in runs; null if there is none. */
    private ClientConnection latest;
    private final ArrayList<ClientConnection> all;
    private final ArrayList<ClientConnection> busy;
    /** Clients in the order in which they came. Some may still be half-open; others are connected or have gone. */
    private final ArrayDeque<ClientConnection> newcomers;
    private final ClosingOutlets closing;
    private final BufferPool pool;
    private final ClientBacklog.QueryRoom queryRoom =
        new ClientBacklog.QueryRoom(ClientFrontendConfig.HELD_QUERIES_LENGTH);
    /** Whether the members are known, so that clients can be told. */
    private boolean hasMembers;
    private ConnectCode connectCode = ConnectCode.RECOVERING;
    private int expectedMembers;
    private long nextTickNs;
    private long streamsTickedNs;
    private boolean isTicking;
    /** Time of the last cycle. A pause of this node does not count as silence of a client. */
    private long nowNs;
    /** Number of half-open clients. */
    private int halfOpen;
    long timeoutCount;
    long slowCount;
    long refusedCount;
    long halfOpenCount;

    ClientConnections(
        final FrontendPort port,
        final ClientFrontendConfig config,
        final ClientMessageEncoder encoder,
        final ClosingOutlets closing,
        final DropCounters drops)
    {
        this.port = port;
        this.closing = closing;
        this.config = config;
        this.encoder = encoder;
        this.drops = drops;
        this.budget = new OpenBudget(config.sessionLimit + OPEN_SLACK, OPENS_PER_SECOND);
        this.pool = config.replyPool;
        this.tickNs = Math.max(1, config.sessionTimeoutNs / TICKS);
        this.halfOpenTimeNs = Math.min(HALF_OPEN_TIME_NS, config.sessionTimeoutNs / 4);
        this.all = new ArrayList<>(config.sessionLimit);
        this.busy = new ArrayList<>(config.sessionLimit);
        this.newcomers = new ArrayDeque<>(config.sessionLimit);
    }

    int count()
    {
        return all.size();
    }

    ClientConnection get(final long clientId)
    {
        if (null == latest || latest.clientId != clientId)
        {
            latest = byId.get(clientId);
        }
        return latest;
    }

    /**
     * As {@link #get}, but ends the connection and returns null if the client id is another owner's. A member that lags
     * may learn that only after a Connect, and the client must get nothing of the session.
     */
    ClientConnection ofOwner(final long clientId, final ClientHandler handler)
    {
        final ClientConnection client = get(clientId);
        if (null != client && null != client.owner && !Caller.areSame(client.owner, handler.sessionOwner(clientId)))
        {
            drops.increment(DropReason.NOT_ALLOWED);
            close(client);
            return null;
        }
        return client;
    }

    /** Sets the answer to a Connect, and tells connected clients. */
    void onLeader(final ConnectCode code)
    {
        connectCode = code;
        for (int i = 0; i < all.size(); i++)
        {
            all.get(i).onLeader();
            markBusy(all.get(i));
        }
    }

    /** As {@link ClientFrontend#onCluster}. Tells connected clients. */
    void onCluster(final int members)
    {
        expectedMembers = members;
        onLeader(connectCode);
    }

    /** Whether a client names more members than would begin a cluster here. */
    boolean isHeldBack(final ClientConnection connection)
    {
        return expectedMembers > 0 && connection.endpointCount > expectedMembers;
    }

    private ConnectCode codeFor(final ClientConnection connection)
    {
        return ConnectCode.OK == connectCode && isHeldBack(connection) ? ConnectCode.NOT_BEGUN : connectCode;
    }

    /** The members have changed; tells connected clients. */
    void onMembers()
    {
        hasMembers = true;
        for (int i = 0; i < all.size(); i++)
        {
            all.get(i).outbox.owe(ClientOutbox.MEMBERS);
            markBusy(all.get(i));
        }
    }

    /** The longest accepted command has changed, or whether keys and names are taken. */
    void onAcceptedCommands()
    {
        for (int i = 0; i < all.size(); i++)
        {
            // Only a ConnectReply says that. A client takes no leader from a repeated one, so a Redirect follows.
            all.get(i).outbox.owe(ClientOutbox.CONNECT_REPLY | ClientOutbox.REDIRECT);
            markBusy(all.get(i));
        }
    }

    /**
     * Whether a client is connected, or there is a place for it: a free one, or that of a client that was half-open for
     * too long.
     *
     * @param identity null without security.
     */
    boolean hasPlaceFor(final long clientId, final ClientIdentity identity)
    {
        return null != byId.get(clientId) || all.size() < placesFor(identity) || null != overdueHalfOpen();
    }

    /** Some places above the limit are for the first clients of each name, and the last ones for operators. */
    private int placesFor(final ClientIdentity identity)
    {
        return config.sessionLimit + switch (needOf(identity))
        {
            case OPERATOR -> ClientFrontendConfig.SPARE_PLACES;
            case NEWCOMER -> ClientFrontendConfig.SPARE_PLACES / 2;
            default -> 0;
        };
    }

    /** Something other than a Connect came from a client. */
    void onHeard(final ClientConnection connection)
    {
        if (connection.onHeard())
        {
            halfOpen--;
        }
    }

    /** Counts a client for which there is no place. */
    void onRefused()
    {
        refusedCount++;
    }

    /**
     * Connects a client for which there is a place. Ignores and counts the Connect if too many have come lately; the
     * client repeats it.
     *
     * @param channel  that {@link ClientResponseChannel} has accepted.
     * @param identity null without security.
     * @param isKnown  whether the client has a session. After a restart all such clients come at once, and their
     *                 sessions would expire in a queue for the few half-open places. No flood can guess their ids.
     * @return false if the member has no memory for a stream to the client.
     */
    boolean connect(
        final ClientRequest request, final String channel, final ClientIdentity identity, final boolean isKnown)
    {
        ClientConnection connection = byId.get(request.clientId);
        if (null == connection || connection.egress().isLost() || !connection.egress().isTo(channel, request.streamId))
        {
            if (null == connection && !isKnown && !canBeHalfOpen() || !budget.take())
            {
                drops.increment(DropReason.NO_ROOM_TO_ANSWER);
                refusedCount += null == connection ? 1 : 0;
                return true;
            }
            if (!config.room.take(config.terms.least(), needOf(identity)))
            {
                return false;
            }
            if (null == connection)
            {
                makePlace(identity, isKnown);
                connection = add(request.clientId, open(request, channel), isKnown);
            }
            else
            {
                closing.add(connection.egress());
                connection.outbox.moveTo(open(request, channel));
            }
        }
        connection.owner = identity;
        connection.onConnect(request.correlationId, request.endpointCount);
        connection.outbox.owe(hasMembers ? ClientOutbox.MEMBERS : 0);
        markBusy(connection);
        return true;
    }

    private StreamNeed needOf(final ClientIdentity identity)
    {
        if (null == identity)
        {
            return StreamNeed.CLIENT;
        }
        return identity.role().includes(ClientIdentity.Role.ADMIN) ? StreamNeed.OPERATOR :
            isNewcomer(identity) ? StreamNeed.NEWCOMER : StreamNeed.CLIENT;
    }

    private boolean isNewcomer(final ClientIdentity identity)
    {
        return all.stream().filter(other -> null != other.owner && Caller.areSame(identity, other.owner))
            .limit(FIRST_CLIENTS_OF_NAME).count() < FIRST_CLIENTS_OF_NAME;
    }

    private Outlet open(final ClientRequest request, final String channel)
    {
        final int streamId = request.streamId;
        return new GrowingOutlet(port.open(channel, streamId), termLength ->
            config.room.take(termLength, config.terms.least() == termLength ? StreamNeed.CLIENT : StreamNeed.GROWTH) ?
            port.open(ClientResponseChannel.withTerms(channel, termLength), streamId) : null, config.terms, nowNs);
    }

    private boolean canBeHalfOpen()
    {
        return halfOpen < config.halfOpenLimit || null != overdueHalfOpen();
    }

    private void makePlace(final ClientIdentity identity, final boolean isKnown)
    {
        if (all.size() >= placesFor(identity) || !isKnown && halfOpen >= config.halfOpenLimit)
        {
            final ClientConnection overdue = overdueHalfOpen();
            Invariant.check(null != overdue, "a client without a place is refused", all.size());
            halfOpenCount++;
            overdue.egress().abandon();
            remove(overdue);
        }
    }

    /** The client that has sent only Connect for the longest time, if that is too long; null if there is none. */
    private ClientConnection overdueHalfOpen()
    {
        ClientConnection oldest;
        while (null != (oldest = newcomers.peek()) && (oldest.isClosed || oldest.isEstablished))
        {
            newcomers.remove();
        }
        return null != oldest && nowNs - oldest.sinceNs >= halfOpenTimeNs ? oldest : null;
    }

    private ClientConnection add(final long clientId, final Outlet egress, final boolean isKnown)
    {
        final ClientConnection connection =
            new ClientConnection(clientId, new ClientOutbox(clientId, egress, encoder, pool, queryRoom), nowNs);
        connection.isEstablished = isKnown;
        halfOpen += isKnown ? 0 : 1;
        connection.listIndex = all.size();
        all.add(connection);
        byId.put(clientId, connection);
        newcomers.add(connection);
        return connection;
    }

    /** A connection may have something to send. */
    void markBusy(final ClientConnection connection)
    {
        if (!connection.isBusy)
        {
            connection.isBusy = true;
            busy.add(connection);
        }
    }

    /** Ends a connection, and tells the client if possible. */
    void close(final ClientConnection connection)
    {
        final Outlet egress = connection.egress();
        if (egress.isConnected())
        {
            egress.offer(encoder.buffer(), 0, encoder.close(connection.clientId));
        }
        remove(connection);
    }

    /** Ends a connection without a message. */
    void remove(final ClientConnection connection)
    {
        byId.remove(connection.clientId);
        latest = null;
        final ClientConnection last = all.remove(all.size() - 1);
        if (last != connection)
        {
            last.listIndex = connection.listIndex;
            all.set(connection.listIndex, last);
        }
        connection.isClosed = true;
        halfOpen -= connection.isEstablished ? 0 : 1;
        connection.outbox.close();
        closing.add(connection.egress());
    }

    int doWork(final long now, final ClientHandler handler)
    {
        nowNs = now;
        queryRoom.nowNs = now;
        budget.onCycle(now);
        return pool.doWork(now) + doStreams() + doBusy(handler) + doTick();
    }

    /** Lets streams grow and shrink. Shows clients that the member is alive, if their own KeepAlives have to wait. */
    private int doStreams()
    {
        if (Math.abs(nowNs - streamsTickedNs) < config.terms.tickNs())
        {
            return 0;
        }
        streamsTickedNs = nowNs;
        int workCount = 0;
        for (int i = 0; i < all.size(); i++)
        {
            final ClientConnection connection = all.get(i);
            if (connection.egress() instanceof final GrowingOutlet growing)
            {
                workCount += growing.doWork(nowNs);
            }
            if (connection.isKeptWaiting)
            {
                connection.isKeptWaiting = false;
                connection.outbox.owe(ClientOutbox.KEEP_ALIVE);
                markBusy(connection);
            }
        }
        return workCount;
    }

    /** Whether a connection has something to send that could not be sent yet. */
    boolean isBusy()
    {
        return !busy.isEmpty();
    }

    private int doBusy(final ClientHandler handler)
    {
        int workCount = 0;
        for (int i = busy.size() - 1; i >= 0; i--)
        {
            final ClientConnection connection = busy.get(i);
            if (!connection.isClosed)
            {
                workCount += connection.doWork(codeFor(connection), handler);
                if (!connection.isClosed && connection.egress().isLost())
                {
                    onDead(connection);
                    workCount++;
                }
            }
            if (connection.isClosed || !connection.outbox.hasWork())
            {
                connection.isBusy = false;
                ArrayListUtil.fastUnorderedRemove(busy, i);
            }
        }
        if (busy.size() > 1)
        {
            // The first client may use up the time for held queries, so the clients take turns.
            busy.addFirst(busy.removeLast());
        }
        return workCount;
    }

    private void onDead(final ClientConnection connection)
    {
        if (null != connection.egress().refusal())
        {
            drops.increment(DropReason.REFUSED_CHANNEL);
        }
        else
        {
            slowCount++;
        }
        remove(connection);
    }

    private int doTick()
    {
        if (!isTicking)
        {
            isTicking = true;
            nextTickNs = nowNs + tickNs;
        }
        if (nowNs - nextTickNs < 0)
        {
            return 0;
        }
        nextTickNs = nowNs + tickNs;
        newcomers.removeIf(newcomer -> newcomer.isClosed || newcomer.isEstablished);
        int workCount = 0;
        for (int i = all.size() - 1; i >= 0; i--)
        {
            final ClientConnection connection = all.get(i);
            connection.onTick();
            final boolean isSilent = connection.silentTicks() > TICKS;
            if (isSilent || connection.stalledTicks() > TICKS)
            {
                timeoutCount += isSilent ? 1 : 0;
                slowCount += isSilent ? 0 : 1;
                close(connection);
                workCount++;
            }
        }
        return workCount;
    }

    @Override
    public void close()
    {
        while (!all.isEmpty())
        {
            close(all.get(all.size() - 1));
        }
        busy.clear();
        newcomers.clear();
    }
}
