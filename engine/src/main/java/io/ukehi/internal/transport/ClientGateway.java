package io.ukehi.internal.transport;

import io.aeron.CommonContext;
import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.CommandRecordEncoder;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.Invariant;
import io.ukehi.internal.QueryFailure;
import io.ukehi.internal.aeron.Caller;
import io.ukehi.internal.aeron.DriverSecurity;
import io.ukehi.internal.aeron.DropReason;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.statemachine.ClientIdentity;
import io.ukehi.statemachine.ClientIdentity.Role;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node's side of the connections to clients, which it reaches through a {@link GatewayPort}.
 * <p>
 * All methods except the constructor belong to the duty-cycle thread, and none blocks. A slow client does not affect
 * others: its {@link ClientOutbox} holds back what it has no room for. A message for which the member has no room stays
 * in the client's stream. Commands and replies allocate nothing; connecting does.
 * <p>
 * {@link #poll} throws exceptions of a {@link ClientHandler} after the polling has ended in order; otherwise Aeron
 * would pass them to its error handler and continue. The message counts as handled.
 */
public final class ClientGateway implements AutoCloseable
{
    private static final int IDS_LENGTH =
        CommandRecordEncoder.BLOCK_LENGTH - CommandRecordEncoder.sessionIdEncodingOffset();
    private static final long MIN_PATIENCE_NS = 10_000_000_000L;
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final ClientGatewayConfig config;
    private final DropCounters drops;
    private final ClientMessageEncoder encoder;
    private final ClientConnections connections;
    private final ClientResponders responders;
    private final ClientAdapter adapter;
    private final GatewayPort port;
    private final ClosingOutlets closing = new ClosingOutlets();
    private final Arrivals remote;
    private final Arrivals local;
    private final ClientHandler notBegun = new NotBegunHandler(this);
    /** Null with security off. */
    private final DriverSecurity security;
    private ClientHandler handler;
    /** Of the present message; null with security off. */
    private Caller caller;
    /** False before the first cycle, when the time is unknown. */
    private boolean hasTime;
    private long leaderTerm;
    private int leaderId = ClientMessageEncoder.NO_LEADER;
    private ConnectCode connectCode = ConnectCode.RECOVERING;
    private int expectedMembers;
    private int maxCommandLength;

    /**
     * Serves the clients of a port.
     *
     * @param port     closed with this gateway.
     * @param config   settings.
     * @param drops    counts dropped messages.
     * @param security of the node's driver, which tells who has sent a message; null for none.
     */
    public ClientGateway(
        final GatewayPort port,
        final ClientGatewayConfig config,
        final DropCounters drops,
        final DriverSecurity security)
    {
        this.port = port;
        this.security = security;
        this.config = config;
        this.drops = drops;
        this.maxCommandLength = config.maxCommandLength;
        encoder = new ClientMessageEncoder(
            config.clusterId, config.groupId, config.nodeId, config.maxCommandLength);
        encoder.groupCount = config.groupCount;
        connections = new ClientConnections(port, config, encoder, closing, drops);
        responders = new ClientResponders(port, config, encoder, connections, closing, drops);
        adapter = new ClientAdapter(config.clusterId, config.groupId, drops);
        remote = new Arrivals();
        local = new Arrivals();
    }

    /**
     * Reads messages of clients. Reads nothing before the first {@link #doWork}, which tells the time.
     *
     * @param to            receives commands and queries. {@link #doWork} uses it, too, if an answer had to wait.
     * @param fragmentLimit most fragments to read.
     * @return fragments read.
     */
    public int poll(final ClientHandler to, final int fragmentLimit)
    {
        handler = to;
        return hasTime ? port.poll(remote, local, fragmentLimit) : 0;
    }

    /**
     * Sends waiting messages, opens publications to clients, and disconnects silent clients.
     *
     * @param nowNs monotonic time.
     * @return work done, 0 if none.
     */
    public int doWork(final long nowNs)
    {
        hasTime = true;
        return connections.doWork(nowNs, handler) + responders.doWork(nowNs) + closing.doWork(nowNs) +
            remote.assembler.doWork(nowNs) + local.assembler.doWork(nowNs) + port.doWork(remote, local);
    }

    /**
     * Replies to a command with the next {@link #doWork}, which sends all replies of a cycle in as few messages as
     * possible. If the connection is full, the gateway later fetches the reply by {@link ClientHandler#keptReply}.
     *
     * @param clientId      that sent the command.
     * @param correlationId of the command.
     * @param code          how it ended.
     * @param index         of the command in the log; 0 if it was rejected.
     * @param token         fencing token of the command; 0 if it was rejected.
     * @param buffer        with the state machine's reply; ignored if the length is 0.
     * @param offset        of the answer in bytes.
     * @param length        of the answer in bytes, no more than {@link ClientGatewayConfig#maxReplyLength}.
     * @return false if there is no such client.
     */
    public boolean reply(
        final long clientId,
        final long correlationId,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        checkLength(length);
        final ClientConnection client = connectionOf(clientId);
        if (null != client && (ReplyCode.COMMITTED == code || client.isNews(correlationId, code)))
        {
            client.outbox.reply(correlationId, code, index, token, buffer, offset, length);
            connections.markBusy(client);
        }
        return null != client;
    }

    /** Rejects a command, or tells a client without a command in question that its session has ended. */
    public void reject(final long clientId, final long correlationId, final ReplyCode code)
    {
        reply(clientId, correlationId, code, 0, 0, NOTHING, 0, 0);
    }

    private void checkLength(final int length)
    {
        Invariant.check(length >= 0 && length <= config.maxReplyLength,
            "a reply is no longer than the member has planned for", length, config.maxReplyLength);
    }

    /**
     * Whether a client's connection can take an answer of a length now. If it cannot, the caller passes the query to
     * {@link #hold}.
     */
    public boolean hasRoomForAnswer(final long clientId, final int length)
    {
        final ClientConnection client = connections.get(clientId);
        return null != client && client.outbox.hasRoomForAnswer(length);
    }

    /** Keeps a query that may be answered, until {@link ClientHandler#onRoomForAnswer}. */
    public void hold(
        final long clientId,
        final long correlationId,
        final Consistency consistency,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final ClientConnection client = connections.get(clientId);
        if (null != client)
        {
            client.outbox.hold(correlationId, consistency, buffer, offset, length);
            connections.markBusy(client);
        }
    }

    /**
     * Replies to a query. If there is no {@link #hasRoomForAnswer room} for an answer, the client must ask again.
     *
     * @param clientId      that sent the query.
     * @param correlationId of the query.
     * @param code          how it ended.
     * @param index         last entry in the state that answered; 0 if none did.
     * @param buffer        with the state machine's reply, or a {@link QueryFailure}; ignored if the length is 0.
     * @param offset        of the answer in bytes.
     * @param length        of the answer in bytes, no more than {@link ClientGatewayConfig#maxReplyLength}.
     */
    public void queryReply(
        final long clientId,
        final long correlationId,
        final QueryCode code,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        checkLength(QueryCode.FAILED == code && length <= QueryFailure.MAX_LENGTH ? 0 : length);
        final ClientConnection client = connections.get(clientId);
        if (null != client && QueryCode.FAILED == code && !client.knowsFailedQueries())
        {
            // An older client would ask member after member. This code ends its call at once.
            queryReply(clientId, correlationId, QueryCode.REJECTED_UNSUPPORTED, 0, NOTHING, 0, 0);
        }
        else if (null != client)
        {
            client.outbox.answer(correlationId, code, index, buffer, offset, length);
            connections.markBusy(client);
        }
    }

    /**
     * Answers a client's request for a session.
     *
     * @param clientId  of the client.
     * @param sessionId of the session; 0 if there is none.
     * @param window    commands that may be unanswered at a time.
     * @param code      why there is none, or {@link ConnectCode#OK}.
     * @param timeoutNs of the session; 0 if there is none.
     */
    public void sessionOpened(
        final long clientId, final long sessionId, final int window, final ConnectCode code, final long timeoutNs)
    {
        final ClientConnection client = connections.get(clientId);
        if (null != client)
        {
            client.outbox.sessionOpened(with -> with.sessionOpened(clientId, sessionId, window, code, timeoutNs));
            connections.markBusy(client);
        }
    }

    /**
     * Answers an operator's request.
     *
     * @param clientId     of the client.
     * @param correlationId of the request.
     * @param code          result of the request.
     * @param text          details in ASCII; shortened if it is too long.
     */
    public void adminReply(
        final long clientId, final long correlationId, final AdminCode code, final String text)
    {
        final ClientConnection client = connections.get(clientId);
        if (null != client)
        {
            client.outbox.adminReply(with -> with.adminReply(clientId, correlationId, code, text));
            connections.markBusy(client);
        }
    }

    /**
     * Sends a part of a stream, unless replies wait or the client does not keep up. So a slow subscriber costs
     * nothing. The other parameters are the fields of a StreamData.
     *
     * @param buffer with the source's bytes; ignored if the length is 0.
     * @return {@link Outlet#SENT}, {@link Outlet#LATER}, or {@link Outlet#LOST} if there
     *         is no such client.
     */
    public int stream(
        final long clientId,
        final long subscriptionId,
        final long sentBefore,
        final long position,
        final int remaining,
        final StreamCode code,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final ClientConnection client = connectionOf(clientId);
        if (null == client)
        {
            return Outlet.LOST;
        }
        if (!isFree(client))
        {
            return Outlet.LATER;
        }
        final int headLength = encoder.streamData(
            clientId, subscriptionId, sentBefore, position, remaining, code, buffer, offset, length);
        final int result = client.outbox.sender().offer(encoder.buffer(), headLength, buffer, offset, length, true);
        connections.markBusy(client);
        return result;
    }

    /** Whether {@link #stream} would send something now. Also true if there is no such client, which that tells. */
    public boolean hasRoomForStream(final long clientId)
    {
        final ClientConnection client = connections.get(clientId);
        return null == client || isFree(client);
    }

    private static boolean isFree(final ClientConnection client)
    {
        return !client.outbox.hasWork() && client.egress().isConnected();
    }

    /** Whether a client is connected. */
    public boolean isConnected(final long clientId)
    {
        return null != connections.get(clientId);
    }

    /**
     * Sends the list of members to every client.
     *
     * @param index     of the configuration in the log.
     * @param endpoints addresses for clients: {@code ID=HOST:PORT}, separated by commas.
     */
    public void onMembers(final long index, final String endpoints)
    {
        encoder.members(index, endpoints);
        connections.onMembers();
    }

    /** Whether a client is connected and has sent something within a quarter of the session timeout. */
    public boolean isPresent(final long clientId)
    {
        final ClientConnection client = connections.get(clientId);
        return null != client && client.isHeardLately();
    }

    /**
     * Sets the leader. Tells every client if it has changed; cheap if it has not.
     *
     * @param term         in which it leads.
     * @param id           of the leader, -1 if none is known.
     * @param isThisNode   whether this node leads and accepts commands.
     * @param isRecovering whether this node replays its log and takes no part yet.
     */
    public void onLeader(final long term, final int id, final boolean isThisNode, final boolean isRecovering)
    {
        final ConnectCode leading = isThisNode ? ConnectCode.OK : ConnectCode.REDIRECT;
        final ConnectCode code = isRecovering ? ConnectCode.RECOVERING : leading;
        if (term != leaderTerm || id != leaderId || code != connectCode)
        {
            leaderTerm = term;
            leaderId = id;
            connectCode = code;
            encoder.leader(term, id);
            connections.onLeader(code);
        }
    }

    /**
     * Sets the cluster of this node, and which clients it serves before a cluster has begun. Tells every client if that
     * has changed; cheap if it has not.
     * <p>
     * This prevents a false beginning. A member may have lost its disk and restart with a list of itself alone while
     * the members with the data are down. The first client's write would then begin a new cluster. But the client's
     * settings name the other members.
     *
     * @param clusterIdentity drawn when the cluster began; 0 if none has begun here.
     * @param membersToBegin  number of members that would begin a cluster here. A client that names more gets {@link
     *                        ConnectCode#NOT_BEGUN}, and its requests do not reach the node. 0, the default, serves all
     *                        clients.
     */
    public void onCluster(final long clusterIdentity, final int membersToBegin)
    {
        if (clusterIdentity != encoder.identity || membersToBegin != expectedMembers)
        {
            encoder.identity = clusterIdentity;
            expectedMembers = membersToBegin;
            connections.onCluster(membersToBegin);
        }
    }

    /** Sets how many members this node has heard from another cluster. Clients learn it when they connect. */
    public void foreignMembers(final int count)
    {
        encoder.foreignMembers = count;
    }

    /**
     * Sets the longest accepted command in bytes, at most that of {@link ClientGatewayConfig}. Tells every client if it
     * has changed; cheap if it has not.
     */
    public void maxCommandLength(final int length)
    {
        if (length != maxCommandLength)
        {
            maxCommandLength = length;
            encoder.maxCommandLength = length;
            connections.onCommandLength();
        }
    }

    /** Whether something waits until a client can take it. */
    public boolean isBusy()
    {
        return connections.isBusy();
    }

    /** Number of connected clients. */
    public int sessionCount()
    {
        return connections.count();
    }

    /** Connects of new clients answered with {@link ConnectCode#SESSION_LIMIT}, or not at all, since the start. */
    public long refusedCount()
    {
        return connections.refusedCount;
    }

    /** Connections ended in favour of newcomers, because the client had sent only Connect, since the start. */
    public long halfOpenCount()
    {
        return connections.halfOpenCount;
    }

    /** Connections ended because their client was silent, since the start. */
    public long timeoutCount()
    {
        return connections.timeoutCount;
    }

    /** Connections ended because their client read nothing for a session timeout, or no longer listened. */
    public long slowCount()
    {
        return connections.slowCount;
    }

    /** Tells the clients, and closes all publications and subscriptions. */
    @Override
    public void close()
    {
        connections.close();
        remote.assembler.clear();
        local.assembler.clear();
        CloseHelper.closeAll(responders, closing, port);
    }

    /**
     * Null if there is none. A member that lags may learn only after a Connect that the client id is another's. That
     * ends the connection before it gets anything of the session.
     */
    private ClientConnection connectionOf(final long clientId)
    {
        final ClientConnection client = connections.get(clientId);
        if (null != client && null != client.owner && !Caller.areSame(client.owner, handler.sessionOwner(clientId)))
        {
            drops.increment(DropReason.NOT_ALLOWED);
            connections.close(client);
            return null;
        }
        return client;
    }

    /** Whether the caller has the role for a request, and its client id is not another's. */
    private boolean isAllowed(final ClientRequest request)
    {
        final ClientConnection client = connectionOf(request.clientId);
        if (null == caller || !caller.mayActFor(handler.sessionOwner(request.clientId)) ||
            null != client && !caller.mayActFor(client.owner))
        {
            return false;
        }
        final Role needed = switch (request.type)
        {
            case CONNECT, STATUS, QUERY, SUBSCRIBE, KEEP_ALIVE, CLOSE -> Role.READ;
            case OPEN_SESSION, COMMAND, CONFIRM -> Role.WRITE;
            case ADMIN -> AdminOperation.LIST_MEMBERS == request.operation ? Role.READ : Role.ADMIN;
        };
        if (caller.may(needed))
        {
            return true;
        }
        security.onForbidden(caller.identity(), needed);
        if (ClientRequest.Type.ADMIN == request.type)
        {
            adminReply(request.clientId, request.correlationId, AdminCode.INVALID,
                "this needs the role admin, and the client has the role " + caller.identity().role() +
                ", by its certificate or the member's file roles");
        }
        return false;
    }

    /** Returns false if the same message must be offered again. */
    private boolean onMessage(final ClientRequest request)
    {
        final ClientConnection client = senderOf(request);
        if (null == client)
        {
            return true;
        }
        final ClientHandler to = connections.isHeldBack(client) ? notBegun : handler;
        final boolean isTaken = ClientRequest.Type.COMMAND == request.type ?
            onCommands(client, to, request) : onRequest(client, to, request);
        client.isKeptWaiting |= !isTaken;
        client.isHeld = !isTaken;
        return isTaken;
    }

    private boolean onCommands(final ClientConnection client, final ClientHandler to, final ClientRequest request)
    {
        while (!client.isClosed && adapter.nextCommand())
        {
            if (request.correlationId >= client.waitingSequence)
            {
                final ReplyCode code = request.length - IDS_LENGTH > maxCommandLength ?
                    ReplyCode.REJECTED_TOO_LARGE : to.onCommand(request);
                client.waitingSequence = ClientHandler.COMMAND_LATER == code ? request.correlationId : 0;
                if (ClientHandler.COMMAND_LATER == code)
                {
                    return false;
                }
                if (null == code)
                {
                    client.onTaken();
                }
                else
                {
                    reject(request.clientId, request.correlationId, code);
                }
            }
        }
        client.waitingSequence = 0;
        return true;
    }

    /** The connection of a request; null if it needs none and was handled here, or if it has none or is not allowed. */
    private ClientConnection senderOf(final ClientRequest request)
    {
        caller = port.caller();
        if (null != security && !isAllowed(request))
        {
            drops.increment(DropReason.NOT_ALLOWED);
            return null;
        }
        if (ClientRequest.Type.CONNECT == request.type || ClientRequest.Type.STATUS == request.type)
        {
            onStranger(request);
            return null;
        }
        final ClientConnection client = connections.get(request.clientId);
        if (null == client)
        {
            drops.increment(DropReason.UNKNOWN_SESSION);
            return null;
        }
        connections.onHeard(client);
        return client;
    }

    private boolean onRequest(final ClientConnection client, final ClientHandler to, final ClientRequest request)
    {
        switch (request.type)
        {
            case QUERY ->
            {
                return onQuery(client, to, request);
            }
            case CONFIRM ->
            {
                return to.onConfirm(request.clientId, request.sessionId, request.correlationId);
            }
            case ADMIN -> to.onAdmin(request);
            case SUBSCRIBE -> to.onSubscribe(request);
            case OPEN_SESSION ->
            {
                // While plain is allowed there may be older members, whose sessions would differ by the name.
                final ConnectCode code = to.onOpenSession(
                    request.clientId, null == caller || security.isPlainAllowed() ? null : caller.identity());
                if (ClientHandler.SESSION_LATER == code)
                {
                    return false;
                }
                if (null != code)
                {
                    sessionOpened(request.clientId, 0, 0, code, 0);
                }
            }
            case CLOSE ->
            {
                handler.onCloseSession(request.clientId);
                connections.remove(client);
            }
            default ->
            {
                client.outbox.owe(ClientOutbox.KEEP_ALIVE);
                connections.markBusy(client);
            }
        }
        return true;
    }

    private boolean onQuery(final ClientConnection client, final ClientHandler to, final ClientRequest query)
    {
        final QueryCode code = client.outbox.queryCount >= ClientGatewayConfig.QUERY_LIMIT ?
            QueryCode.REJECTED_BACK_PRESSURED : null == query.buffer ? QueryCode.REJECTED_TOO_LARGE : to.onQuery(query);
        if (QueryCode.REJECTED_BACK_PRESSURED == code)
        {
            return false;
        }
        client.onQuery(query.version);
        if (QueryCode.ANSWERED != code)
        {
            queryReply(query.clientId, query.correlationId, code, 0, NOTHING, 0, 0);
        }
        return true;
    }

    /** The channel on which only the caller can read answers; null if there is none. */
    private String forCaller(final String channel)
    {
        if (null == caller || null == channel)
        {
            return channel;
        }
        return channel.startsWith(CommonContext.IPC_CHANNEL) && Caller.LOCAL != caller && Caller.PLAIN != caller ?
            null : caller.answerChannel(channel);
    }

    /** Handles a message that names the channel for its answer, because its client may have no connection. */
    private void onStranger(final ClientRequest request)
    {
        final String channel = forCaller(ClientResponseChannel.accept(
            request.channel, request.streamId, config.ingressStreamId, config.terms.least()));
        final ClientIdentity identity = null == caller ? null : caller.identity();
        if (null == channel)
        {
            drops.increment(DropReason.REFUSED_CHANNEL);
        }
        else if (ClientRequest.Type.STATUS == request.type)
        {
            responders.onStatusRequest(handler, request.clientId, request.correlationId, channel, request.streamId);
        }
        else if (!connections.hasPlaceFor(request.clientId, identity) || !connections.connect(
            request, ClientResponseChannel.withTerms(channel, config.responseTermLength(request.takesParts)), identity))
        {
            connections.onRefused();
            responders.onSessionLimit(request.clientId, request.correlationId, channel, request.streamId);
        }
    }

    /** Passes fragments to the assembler, and its messages to this gateway. */
    private final class Arrivals implements GatewayPort.Receiver, MessageAssembler.Receiver
    {
        private final MessageAssembler assembler = new MessageAssembler(
            this, port::hasImage, config.requestPool, config.maxRequestLength(),
            Math.max(MIN_PATIENCE_NS, config.sessionTimeoutNs));

        @Override
        public boolean onFragment(
            final int image,
            final int flags,
            final int messageLength,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            return assembler.onFragment(image, flags, messageLength, buffer, offset, length);
        }

        @Override
        public void onImageLost(final int image)
        {
            // A connection outlives the stream by which its client sends.
            assembler.onImageLost(image, connection -> {});
        }

        @Override
        public boolean onMessage(
            final int connection, final DirectBuffer buffer, final int offset, final int length, final boolean isAgain)
        {
            final ClientRequest request = adapter.read(buffer, offset, length, isAgain);
            return null == request || ClientGateway.this.onMessage(request);
        }

        @Override
        public void onUnfinished(final int connection, final DirectBuffer head)
        {
            final ClientRequest request = adapter.readHead(head);
            final ClientConnection client = null == request ? null : senderOf(request);
            if (null != client)
            {
                client.isKeptWaiting = true;
            }
        }

        @Override
        public boolean onTooLong(final DirectBuffer head)
        {
            final ClientRequest request = adapter.readHead(head);
            if (null == request)
            {
                drops.increment(DropReason.MALFORMED);
                return true;
            }
            final ClientConnection client = senderOf(request);
            if (null != client && ClientRequest.Type.COMMAND == request.type)
            {
                reject(request.clientId, request.correlationId, ReplyCode.REJECTED_TOO_LARGE);
                return true;
            }
            return null == client || onQuery(client, handler, request.payload(null, 0, 0));
        }
    }
}
