package io.ukehi.bridge;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.AdminRequestDecoder;
import io.aeron.cluster.codecs.ChallengeResponseDecoder;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionCloseRequestDecoder;
import io.aeron.cluster.codecs.SessionConnectRequestDecoder;
import io.aeron.cluster.codecs.SessionKeepAliveDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.ukehi.bridge.GatewaySession.State;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.SemanticVersion;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The duty cycle of a gateway. It takes the messages of Aeron Cluster's clients, leads each session from its request to
 * its end, and passes on what the bridge says. A message that the cluster cannot take stays in its image, so the
 * client's {@code offer} meets back pressure. The path of a message allocates nothing.
 * <p>
 * A client gets {@code onNewLeader} only after its waiting messages have run. Aeron Cluster drops them all, so that a
 * client can send again what is unanswered. The gateway keeps that order, and loses only a few messages. But a client
 * that never pauses hears of the leader 250 ms later, and its older messages may follow the service's
 * {@code onNewLeadershipTermEvent}. The event always costs the messages that cross it, so the gateway sends none after
 * a planned change in which the old leader has sent all answers.
 */
final class GatewayAgent implements Agent, ClusterLink.Listener
{
    private static final int FRAGMENT_LIMIT = 256;

    /** A client that has waited so long for the cluster is sent to another gateway. */
    private static final long REDIRECT_NS = TimeUnit.SECONDS.toNanos(2);

    /** A client that sends without a pause hears of a new leader so much later. */
    private static final long DRAIN_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Connections beyond the limit of sessions, to tell clients that they are refused. */
    private static final int SPARE_CONNECTIONS = 64;

    /** For any thread. */
    volatile int sessionCount;
    volatile boolean isUsable;
    volatile Throwable failure;
    private final GatewayParts parts;
    private final ClusterLink link;
    private final int memberId;
    private final long timeoutNs;
    private final boolean isTellingLeaders;
    private final ArrayList<GatewaySession> sessions = new ArrayList<>();
    private final Long2ObjectHashMap<GatewaySession> byId = new Long2ObjectHashMap<>();
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(this::onIngress);
    private final UnsafeBuffer in = new UnsafeBuffer(new byte[0]);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionMessageHeaderDecoder message = new SessionMessageHeaderDecoder();
    private final SessionKeepAliveDecoder keepAlive = new SessionKeepAliveDecoder();
    /** When an image was last held up, by its id. Keep-alives wait in it too, also those of other sessions. */
    private final Long2LongHashMap heldUpNs = new Long2LongHashMap(Long.MAX_VALUE);
    private long lastProvisionalId = GatewayProtocol.TAKEN_OVER;
    private int redirectId;
    private boolean isWaitingForClient;
    /** When the last list of sessions came. */
    private long listedNs;
    private long nowNs;
    /** The channels take turns in being read first, because under overload the first one gets all the room. */
    private int firstIngress;
    /** Of the message that is being read. */
    private int imageId;

    GatewayAgent(final GatewayParts parts, final boolean isTellingLeaders)
    {
        this.isTellingLeaders = isTellingLeaders;
        this.parts = parts;
        link = new ClusterLink(parts.client, parts.identity(), this);
        memberId = parts.settings.clusterMemberId();
        timeoutNs = parts.settings.sessionTimeoutNs();
    }

    @Override
    public int doWork()
    {
        try
        {
            return doCycle();
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
            parts.errors.onError(thrown);
            throw new AgentTerminationException();
        }
    }

    private int doCycle()
    {
        nowNs = System.nanoTime();
        int workCount = parts.invoke();
        final int first = firstIngress;
        for (int i = 0; i < parts.ingress.size(); i++)
        {
            final int place = (first + i) % parts.ingress.size();
            final int count = parts.ingress.get(place).controlledPoll(assembler, FRAGMENT_LIMIT);
            firstIngress = count > 0 ? place + 1 : firstIngress;
            workCount += count;
        }
        // The members then hold the service back, as Aeron's back pressure does.
        workCount += isWaitingForClient ? parts.client.flush() : link.poll();
        isWaitingForClient = false;
        parts.afterPoll();
        if (null != link.problem() || parts.aeron.isClosed())
        {
            throw new IllegalStateException("the gateway stops: " +
                Objects.requireNonNullElse(link.problem(), "its media driver is gone"));
        }
        int openCount = 0;
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final GatewaySession session = sessions.get(i);
            workCount += session.flush(nowNs) + advance(session);
            isWaitingForClient |= session.isCatchingUp(nowNs);
            openCount += State.OPEN == session.state ? 1 : 0;
        }
        sessionCount = openCount;
        isUsable = link.isUsable();
        for (Integer image = parts.lostImages.poll(); null != image; image = parts.lostImages.poll())
        {
            onImageLost(image);
        }
        return workCount;
    }

    /** The client is gone, or a part of its messages is. */
    private void onImageLost(final int lostId)
    {
        assembler.freeSessionBuffer(lostId);
        heldUpNs.remove(lostId);
        sessions.stream().filter(session -> State.OPEN == session.state && lostId == session.imageId)
            .forEach(session -> close(session, CloseReason.TIMEOUT, null));
    }

    private Action onIngress(final DirectBuffer buffer, final int offset, final int length, final Header frame)
    {
        in.wrap(buffer, offset, length);
        imageId = frame.sessionId();
        try
        {
            if (MessageHeaderDecoder.SCHEMA_ID != header.wrap(in, 0).schemaId())
            {
                throw new IllegalArgumentException("schema " + header.schemaId() + " is not that of Aeron Cluster");
            }
            switch (header.templateId())
            {
                case SessionMessageHeaderDecoder.TEMPLATE_ID ->
                {
                    return onClientMessage() ? Action.CONTINUE : Action.ABORT;
                }
                case SessionKeepAliveDecoder.TEMPLATE_ID -> heard(
                    keepAlive.wrapAndApplyHeader(in, 0, header).clusterSessionId(), keepAlive.leadershipTermId());
                case SessionConnectRequestDecoder.TEMPLATE_ID -> onConnect();
                case ChallengeResponseDecoder.TEMPLATE_ID -> onChallengeResponse();
                case SessionCloseRequestDecoder.TEMPLATE_ID -> onCloseRequest();
                case AdminRequestDecoder.TEMPLATE_ID -> onAdminRequest();
                default -> throw new IllegalArgumentException("template " + header.templateId() + " is unknown");
            }
        }
        catch (final RuntimeException ex)
        {
            parts.errors.onError(new IllegalArgumentException("a client's message is dropped: " + ex.getMessage(), ex));
        }
        return Action.CONTINUE;
    }

    /** The open session that has sent a message; null if there is none. */
    private GatewaySession heard(final long id, final long term)
    {
        final GatewaySession session = find(id, term);
        if (null != session)
        {
            session.activeNs = nowNs;
        }
        return session;
    }

    private GatewaySession find(final long id, final long term)
    {
        final GatewaySession session = byId.get(id);
        if (null == session || State.OPEN != session.state || term != session.term)
        {
            return null;
        }
        session.imageId = imageId;
        return session;
    }

    /** Returns false if the message has to wait. */
    private boolean onClientMessage()
    {
        in.checkLimit(AeronCluster.SESSION_HEADER_LENGTH);
        final GatewaySession session = find(
            message.wrapAndApplyHeader(in, 0, header).clusterSessionId(), message.leadershipTermId());
        if (null == session)
        {
            return true;
        }
        session.hasSent = true;
        if (in.capacity() > parts.client.maxCommandLength())
        {
            drop(session, "a message of " + in.capacity() + " bytes is longer than ukehi.max.command.length");
            return true;
        }
        if (session.isSlow() || session.isFenced || !link.offer(in, 0, in.capacity()))
        {
            heldUpNs.put(imageId, nowNs);
            session.activeNs = session.isSlow() ? session.activeNs : nowNs;
            return false;
        }
        session.activeNs = nowNs;
        return true;
    }

    private void onConnect()
    {
        final SessionConnectRequestDecoder request = new SessionConnectRequestDecoder();
        GatewayProtocol.checked(request.wrapAndApplyHeader(in, 0, header).responseChannelLength());
        final String channel = request.responseChannel();
        final byte[] credentials = new byte[GatewayProtocol.checked(request.encodedCredentialsLength())];
        request.getEncodedCredentials(credentials, 0, credentials.length);
        if (sessions.size() - SPARE_CONNECTIONS >= parts.settings.maxConcurrentSessions())
        {
            throw new IllegalStateException("too many clients connect at the same time");
        }
        final GatewaySession session = add(--lastProvisionalId, request.responseStreamId(), channel);
        session.correlationId = request.correlationId();
        session.imageId = imageId;
        if (AeronCluster.Configuration.PROTOCOL_MAJOR_VERSION != SemanticVersion.major(request.version()))
        {
            session.end(EventCode.ERROR, memberId,
                "the gateway does not speak version " + SemanticVersion.toString(request.version()));
        }
        else
        {
            authenticate(session, nowMs -> parts.authenticator.onConnectRequest(session.id, credentials, nowMs));
        }
    }

    private GatewaySession add(final long id, final int streamId, final String channel)
    {
        final GatewaySession session = new GatewaySession(parts, id, streamId, channel, nowNs);
        sessions.add(session);
        byId.put(id, session);
        return session;
    }

    /** @param call of the authenticator, which gets the epoch time in milliseconds. */
    private void authenticate(final GatewaySession session, final LongConsumer call)
    {
        try
        {
            call.accept(System.currentTimeMillis());
        }
        catch (final RuntimeException ex)
        {
            parts.errors.onError(ex);
            session.reject();
        }
    }

    private void onChallengeResponse()
    {
        final ChallengeResponseDecoder response = new ChallengeResponseDecoder().wrapAndApplyHeader(in, 0, header);
        final GatewaySession session = byId.get(response.clusterSessionId());
        final byte[] credentials = new byte[GatewayProtocol.checked(response.encodedCredentialsLength())];
        response.getEncodedCredentials(credentials, 0, credentials.length);
        if (null != session && State.CHALLENGED == session.state)
        {
            session.correlationId = response.correlationId();
            session.activeNs = nowNs;
            authenticate(session, nowMs -> parts.authenticator.onChallengeResponse(session.id, credentials, nowMs));
        }
    }

    private void onCloseRequest()
    {
        final SessionCloseRequestDecoder request = new SessionCloseRequestDecoder().wrapAndApplyHeader(in, 0, header);
        final GatewaySession session = find(request.clusterSessionId(), request.leadershipTermId());
        if (null != session)
        {
            close(session, CloseReason.CLIENT_ACTION, null);
        }
    }

    private void onAdminRequest()
    {
        final AdminRequestDecoder request = new AdminRequestDecoder().wrapAndApplyHeader(in, 0, header);
        final GatewaySession session = heard(request.clusterSessionId(), request.leadershipTermId());
        if (null != session)
        {
            session.refuse(request);
        }
    }

    /** Takes a session's next step. Returns work done. */
    private int advance(final GatewaySession session)
    {
        final State before = session.state;
        final boolean isSilent = nowNs - session.activeNs > timeoutNs;
        if (State.ENDED == before)
        {
            return finish(session, isSilent);
        }
        if (State.CLOSING == before)
        {
            final boolean isAsking = !session.isCloseAsked && link.close(session.id, session.closeReason);
            session.isCloseAsked |= isAsking;
            return isAsking ? 1 : 0;
        }
        if (null != session.problem)
        {
            drop(session, session.problem);
        }
        else if (isSilent && !isHeldUp(session))
        {
            close(session, CloseReason.TIMEOUT, null);
        }
        else if (State.AUTHENTICATED == before)
        {
            open(session);
        }
        else if ((State.CONNECTING == before || State.CHALLENGED == before) && session.isConnected())
        {
            authenticate(session, State.CONNECTING == before ?
                nowMs -> parts.authenticator.onConnectedSession(session, nowMs) :
                nowMs -> parts.authenticator.onChallengedSession(session, nowMs));
        }
        return before == session.state ? 0 : 1;
    }

    private boolean isHeldUp(final GatewaySession session)
    {
        final long sinceNs = heldUpNs.get(session.imageId);
        return State.OPEN == session.state && !session.isSlow() &&
            heldUpNs.missingValue() != sinceNs && nowNs - sinceNs <= timeoutNs;
    }

    private void open(final GatewaySession session)
    {
        final int limit = parts.settings.maxConcurrentSessions();
        if (!link.isUsable())
        {
            if (parts.members.size() > 1 && nowNs - session.activeNs > REDIRECT_NS)
            {
                session.end(EventCode.REDIRECT, nextGateway(), parts.endpoints);
            }
        }
        else if (admittedCount() >= limit)
        {
            close(session, null, "the gateway has " + limit + " sessions: raise aeron.cluster.max.sessions");
        }
        else if (link.open(session.id, session.streamId, session.channel, session.principal))
        {
            session.state = State.OPENING;
        }
    }

    private int admittedCount()
    {
        int count = 0;
        for (int i = 0; i < sessions.size(); i++)
        {
            count += State.OPEN == sessions.get(i).state || State.OPENING == sessions.get(i).state ? 1 : 0;
        }
        return count;
    }

    /** The others take turns, because one of them may be down. */
    private int nextGateway()
    {
        do
        {
            redirectId = Objects.requireNonNullElse(parts.members.higherKey(redirectId), parts.members.firstKey());
        }
        while (memberId == redirectId);
        return redirectId;
    }

    private void drop(final GatewaySession session, final String problem)
    {
        parts.errors.onError(new IllegalStateException("the client at " + session.channel + " is closed: " + problem));
        close(session, CloseReason.TIMEOUT, problem);
    }

    private void close(final GatewaySession session, final CloseReason reason, final String detail)
    {
        if (State.OPEN == session.state)
        {
            session.state = State.CLOSING;
            session.closeReason = reason;
            session.closeDetail = detail;
        }
        else
        {
            // A client that is still connecting would keep waiting after the event CLOSED.
            session.end(EventCode.ERROR, memberId, null == detail ? "the gateway got no session in time" : detail);
        }
    }

    /** Forgets an ended session when the client has had its time to read. */
    private int finish(final GatewaySession session, final boolean isSilent)
    {
        if (!session.isFlushed() && !isSilent)
        {
            return 0;
        }
        session.release();
        sessions.remove(session);
        byId.remove(session.id, session);
        return 1;
    }

    @Override
    public void onListBegin()
    {
        for (final GatewaySession session : sessions)
        {
            session.isConfirmed = false;
            session.isFenced = false;
        }
    }

    @Override
    public void onListEnd(final boolean isAfterGreeting)
    {
        for (final GatewaySession session : sessions)
        {
            if (State.OPENING == session.state && isAfterGreeting)
            {
                close(session, null, "the gateway has lost the cluster for a while: connect again");
            }
            else if (!session.isConfirmed && isInCluster(session) && isAfterGreeting && !session.hasGap)
            {
                session.endSilently();
            }
            else if (!session.isConfirmed && isInCluster(session))
            {
                onClosed(session.id, CloseReason.SERVICE_ACTION);
            }
        }
        if (sessions.stream().anyMatch(GatewaySession::isChangingTerm))
        {
            listedNs = nowNs;
            link.settle();
        }
    }

    private static boolean isInCluster(final GatewaySession session)
    {
        return null != session && (State.OPEN == session.state || State.CLOSING == session.state);
    }

    @Override
    public void onOpened(final SessionOpenEventDecoder event, final long index)
    {
        final long id = event.clusterSessionId();
        final boolean isTakenOver = GatewayProtocol.TAKEN_OVER == event.correlationId();
        GatewaySession session = byId.get(isTakenOver || GatewayProtocol.LISTED == event.correlationId() ?
            id : event.correlationId());
        if (isTakenOver && isInCluster(session) && CloseReason.TIMEOUT == session.closeReason &&
            null == session.closeDetail)
        {
            // It was silent here because it was with another gateway.
            session.endSilently();
        }
        if (null == session || State.ENDED == session.state)
        {
            session = add(id, event.responseStreamId(), event.responseChannel());
            session.state = State.OPEN;
            if (!isTakenOver)
            {
                // Its client has given up.
                close(session, CloseReason.TIMEOUT, null);
            }
        }
        session.isConfirmed = true;
        if (State.OPENING == session.state)
        {
            byId.remove(session.id);
            session.id = id;
            byId.put(id, session);
            session.begin(index, nowNs);
            session.sendEvent(EventCode.OK, memberId, "");
        }
        else if (isTakenOver && State.OPEN == session.state && session.term > 0 && index > session.term)
        {
            // Further greetings may be in flight, and the client should hear of them all in one event.
            session.nextTerm = index;
            session.isFenced = true;
            session.activeNs = nowNs;
            link.settle();
        }
        else if (isTakenOver && State.OPEN == session.state)
        {
            // The session is new at this gateway, or a restore has taken the log back.
            session.tellOfLeader(index, nowNs);
        }
        else if (GatewayProtocol.LISTED == event.correlationId() && State.OPEN == session.state)
        {
            final boolean isNews = isTellingLeaders && !link.isCompleteBefore(index);
            session.nextTerm = isNews ? Math.max(index, session.nextTerm) : session.nextTerm;
        }
        else if (isTakenOver)
        {
            // The request to close it may be lost.
            session.isCloseAsked = false;
        }
    }

    /**
     * A client hears of a new leader in two steps. First its messages that have waited for a leader go on, until a
     * round trip passes without one. Then the gateway holds further ones back until the last has run, because a client
     * sends again what is unanswered when it hears the news.
     */
    @Override
    public void onSettled()
    {
        for (final GatewaySession session : sessions)
        {
            if (session.isChangingTerm() && session.isFenced)
            {
                session.tellOfLeader(session.nextTerm, nowNs);
            }
            else if (session.isChangingTerm())
            {
                session.isFenced = !session.hasSent || nowNs - listedNs > DRAIN_NS;
                session.hasSent = false;
                link.settle();
            }
        }
    }

    @Override
    public void onMessage(final long sessionId, final DirectBuffer buffer, final int offset, final int length)
    {
        final GatewaySession session = byId.get(sessionId);
        if (isInCluster(session))
        {
            session.onMessage(buffer, offset, length);
        }
    }

    @Override
    public void onClosed(final long sessionId, final CloseReason reason)
    {
        final GatewaySession session = byId.get(sessionId);
        if (isInCluster(session))
        {
            session.end(EventCode.CLOSED, memberId, Objects.requireNonNullElse(session.closeDetail, reason.name()));
        }
    }

    @Override
    public void onMissed(final boolean isAtNewLeader)
    {
        if (isAtNewLeader && isTellingLeaders)
        {
            // The link takes its sessions over again, and so the clients hear of the new leader.
            sessions.stream().filter(GatewayAgent::isInCluster).forEach(session -> session.hasGap = true);
            return;
        }
        sessions.stream().filter(GatewayAgent::isInCluster).forEach(session -> session.problem =
            "the service has sent more messages at once than the members keep: raise ukehi.push.retention");
    }

    @Override
    public void onClose()
    {
        isUsable = false;
        sessionCount = 0;
        if (!parts.aeron.isClosed())
        {
            sessions.forEach(GatewaySession::release);
        }
        parts.close();
    }

    @Override
    public String roleName()
    {
        return "ukehi-gateway";
    }
}
