package io.ukehi.bridge;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.AdminRequestDecoder;
import io.aeron.cluster.codecs.AdminResponseCode;
import io.aeron.cluster.codecs.AdminResponseEncoder;
import io.aeron.cluster.codecs.ChallengeEncoder;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.NewLeaderEventEncoder;
import io.aeron.cluster.codecs.SessionEventEncoder;
import io.aeron.exceptions.AeronException;
import io.aeron.security.SessionProxy;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.ExpandableRingBuffer;

/** A gateway's connection to one client: its publication, and the messages that wait for room in it. */
final class GatewaySession implements SessionProxy
{
    static final long NO_IMAGE = Long.MIN_VALUE;

    /** A client that has not read so many bytes loses its session. */
    private static final int MAX_BACKLOG_LENGTH = 32 * 1024 * 1024;

    /** From so many bytes on the gateway takes no messages of this client, which would cause more. */
    private static final int SLOW_LENGTH = 1024 * 1024;

    /** The gateway waits only for a client that reads {@link #SLOW_LENGTH} bytes within this time. */
    private static final long PACE_NS = TimeUnit.SECONDS.toNanos(2);

    enum State
    {
        /** The publication is not connected, or the authenticator has not decided. */
        CONNECTING,
        CHALLENGED,
        /** The cluster was not asked for a session yet. */
        AUTHENTICATED,
        OPENING,
        OPEN,
        /** The cluster has to confirm the end. The client may be with another gateway, and must not be told before. */
        CLOSING,
        /** The last messages go to the client. */
        ENDED
    }

    final int streamId;
    final String channel;
    State state = State.CONNECTING;
    /** Negative until the cluster has opened the session. */
    long id;
    /** Rises when a gateway takes the session over, or tells of a new leader. Messages with another are dropped. */
    long term;
    /** The term that the client gets with its next news of a leader. */
    long nextTerm;
    /** Whether the gateway holds the client's messages back until that news, which outdates them. */
    boolean isFenced;
    /** Whether a message of the client has come since the gateway last decided on that. */
    boolean hasSent;
    long correlationId;
    byte[] principal;
    /** When the client last sent or read something; or since when it connects, or has ended. */
    long activeNs;
    /** Aeron's session of its ingress; not known before its first message to this gateway. */
    long imageId = NO_IMAGE;
    /** Whether the cluster has named it in its last list. */
    boolean isConfirmed;
    CloseReason closeReason;
    /** For the client; null if the reason says all. */
    String closeDetail;
    boolean isCloseAsked;
    /** Whether messages to the client are lost, and it has not heard of the new leader yet. */
    boolean hasGap;
    /** Why the session cannot go on; null if it can. */
    String problem;
    private final GatewayParts parts;
    private final ExpandableRingBuffer backlog = new ExpandableRingBuffer(0, 2 * MAX_BACKLOG_LENGTH, false);
    private final ExpandableRingBuffer.MessageConsumer sender =
        (buffer, offset, length, next) -> publish(buffer, offset, length);
    private final ExpandableArrayBuffer event = new ExpandableArrayBuffer();
    /** The bytes of the backlog that the client has read since {@link #paceNs}. */
    private int paceLength;
    private long paceNs;
    private long registrationId;
    private ExclusivePublication publication;

    GatewaySession(final GatewayParts parts, final long id, final int streamId, final String channel, final long nowNs)
    {
        this.parts = parts;
        this.id = id;
        this.streamId = streamId;
        this.channel = channel;
        activeNs = nowNs;
        try
        {
            registrationId = parts.aeron.asyncAddExclusivePublication(parts.egressChannel(channel), streamId);
        }
        catch (final IllegalArgumentException | IllegalStateException | AeronException ex)
        {
            onUnreachable(ex);
        }
    }

    private void onUnreachable(final RuntimeException cause)
    {
        registrationId = Aeron.NULL_VALUE;
        problem = "its response channel " + channel + " cannot be opened: " + cause.getMessage();
    }

    /** The client may send from now on, with this term. */
    void begin(final long newTerm, final long nowNs)
    {
        state = State.OPEN;
        term = newTerm;
        nextTerm = newTerm;
        isFenced = false;
        activeNs = nowNs;
    }

    /** Whether there is a new leader of which the client is going to hear. */
    boolean isChangingTerm()
    {
        return State.OPEN == state && nextTerm > term;
    }

    /** Whether the client is far behind, but reads fast enough that the gateway waits for it. */
    boolean isCatchingUp(final long nowNs)
    {
        return backlog.size() >= MAX_BACKLOG_LENGTH / 2 && State.OPEN == state && nowNs - paceNs < PACE_NS;
    }

    boolean isConnected()
    {
        return null != publication && publication.isConnected();
    }

    boolean isSlow()
    {
        return backlog.size() >= SLOW_LENGTH;
    }

    boolean isFlushed()
    {
        return backlog.isEmpty();
    }

    /** Returns work done. */
    int flush(final long nowNs)
    {
        if (null == publication && Aeron.NULL_VALUE != registrationId)
        {
            try
            {
                publication = parts.aeron.getExclusivePublication(registrationId);
            }
            catch (final AeronException ex)
            {
                onUnreachable(ex);
            }
        }
        final boolean wasSlow = isSlow();
        final int readLength = null == publication ? 0 : backlog.consume(sender, Integer.MAX_VALUE);
        paceLength += readLength;
        if (!wasSlow || paceLength >= SLOW_LENGTH)
        {
            paceLength = 0;
            paceNs = nowNs;
        }
        if (0 == readLength)
        {
            return 0;
        }
        // The gateway does not read the keep-alives of a slow client.
        activeNs = wasSlow ? nowNs : activeNs;
        return 1;
    }

    /** Sends a message of the service. None follows one that was lost. */
    void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == problem && !hasGap)
        {
            send(buffer, offset, length);
        }
    }

    private void send(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!(backlog.isEmpty() && publish(buffer, offset, length)) &&
            (backlog.size() > MAX_BACKLOG_LENGTH || !backlog.append(buffer, offset, length)))
        {
            problem = "it is too slow, and has not read " + (MAX_BACKLOG_LENGTH >> 20) + " MiB of messages";
        }
    }

    private boolean publish(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null != publication && length > publication.maxMessageLength())
        {
            problem = "a message of " + length + " bytes is too long for the term-length of its response channel";
            return false;
        }
        return null != publication && publication.offer(buffer, offset, length) > 0;
    }

    void sendEvent(final EventCode code, final int leaderId, final String detail)
    {
        final int length = new SessionEventEncoder().wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
            .clusterSessionId(id).correlationId(correlationId).leadershipTermId(term).leaderMemberId(leaderId)
            .code(code).version(AeronCluster.Configuration.PROTOCOL_SEMANTIC_VERSION)
            .leaderHeartbeatTimeoutNs(ConsensusModule.Configuration.LEADER_HEARTBEAT_TIMEOUT_DEFAULT_NS)
            .detail(detail).limit();
        send(event, 0, length);
    }

    void tellOfLeader(final long newTerm, final long nowNs)
    {
        begin(newTerm, nowNs);
        // The client closes its publication, and makes another.
        imageId = NO_IMAGE;
        hasGap = false;
        send(event, 0, new NewLeaderEventEncoder().wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
            .leadershipTermId(term).clusterSessionId(id).leaderMemberId(parts.settings.clusterMemberId())
            .ingressEndpoints(parts.endpoints).limit());
    }

    void refuse(final AdminRequestDecoder request)
    {
        send(event, 0, new AdminResponseEncoder().wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
            .clusterSessionId(id).correlationId(request.correlationId()).requestType(request.requestType())
            .responseCode(AdminResponseCode.ERROR).message("use \"ukehi snapshot\"; the gateway does not administer")
            .putPayload(new byte[0], 0, 0).limit());
    }

    /** Sends the last event, after the messages that the client can still get. */
    void end(final EventCode code, final int leaderId, final String detail)
    {
        if (null != problem)
        {
            backlog.reset(0);
        }
        sendEvent(code, leaderId, detail);
        state = State.ENDED;
        activeNs = System.nanoTime();
    }

    /** The client is with another gateway, and must get no older messages from this one. */
    void endSilently()
    {
        backlog.reset(0);
        state = State.ENDED;
    }

    void release()
    {
        if (null == publication && Aeron.NULL_VALUE != registrationId)
        {
            parts.aeron.asyncRemovePublication(registrationId);
        }
        CloseHelper.quietClose(publication);
    }

    @Override
    public long sessionId()
    {
        return id;
    }

    @Override
    public boolean challenge(final byte[] encodedChallenge)
    {
        send(event, 0, new ChallengeEncoder().wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
            .correlationId(correlationId).clusterSessionId(id)
            .putEncodedChallenge(encodedChallenge, 0, encodedChallenge.length).limit());
        state = State.CHALLENGED;
        return true;
    }

    @Override
    public boolean authenticate(final byte[] encodedPrincipal)
    {
        principal = null == encodedPrincipal ? new byte[0] : encodedPrincipal;
        GatewayProtocol.checked(principal.length);
        state = State.AUTHENTICATED;
        return true;
    }

    @Override
    public void reject()
    {
        end(EventCode.AUTHENTICATION_REJECTED, parts.settings.clusterMemberId(), "the credentials were refused");
    }
}
