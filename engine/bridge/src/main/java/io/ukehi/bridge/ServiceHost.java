package io.ukehi.bridge;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionMessageHeaderEncoder;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.SemanticVersion;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the service, and calls it as Aeron's container does. The node's thread owns it, except while it is
 * {@link #isLent lent} to the thread of a snapshot.
 */
final class ServiceHost implements AutoCloseable
{
    private static final int FRAME = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int HEADER = AeronCluster.SESSION_HEADER_LENGTH;
    /** The beginning of that header, which is the same for all messages. */
    private static final long HEADER_WORD = new SessionMessageHeaderEncoder()
        .wrapAndApplyHeader(new UnsafeBuffer(new byte[HEADER]), 0, new MessageHeaderEncoder()).buffer().getLong(0);

    /** The bridge warns after each so many bytes of log without a snapshot. */
    private static final long LONG_LOG_LENGTH = 4L << 30;

    boolean isComparingMessages;
    int maxMessageLength = 1000 * 1024;
    /** Whether the service takes or loads a snapshot. Nothing else calls it meanwhile. */
    boolean isLent;
    Services services;
    /** Null if the node has none. */
    String scratchDirectoryName;
    final ServiceCluster cluster;
    final ServiceTimers timers;
    final ServiceErrors errors;
    private final Supplier<? extends ClusteredService> factory;
    private final ClusteredServiceContainer.Context context;
    private final BridgeState state;
    private final BridgeDriver driver;
    private final Outgoing outgoing;
    private final LogMessage message = new LogMessage();
    private final ExpandableArrayBuffer egress = new ExpandableArrayBuffer();
    private final Runnable claimsFinisher;
    private long warningPosition = LONG_LOG_LENGTH;
    /** Null before its start. */
    private ClusteredService service;
    private boolean hasBackgroundWork;
    private boolean isInBackground;
    private Cluster.Role role = Cluster.Role.FOLLOWER;
    /** The term in which the node leads; -1 if it does not. */
    private long leadingTerm = -1;
    /** Whether the service handles an event of the log, and so may send messages and set timers. */
    private boolean isInEvent;
    private boolean isSkipping;

    ServiceHost(
        final int memberId,
        final Supplier<? extends ClusteredService> factory,
        final ClusteredServiceContainer.Context context,
        final BridgeState state)
    {
        this.factory = factory;
        this.context = context;
        this.state = state;
        outgoing = new Outgoing(state);
        claimsFinisher = outgoing::finish;
        driver = new BridgeDriver(context);
        errors = new ServiceErrors(context, driver);
        timers = new ServiceTimers(state, errors);
        cluster = new ServiceCluster(this, memberId, context, state, driver);
    }

    void open(final Services ofEngine)
    {
        services = ofEngine;
        timers.services = ofEngine;
        driver.aeron();
    }

    /** Makes and starts a service, with a snapshot or null. */
    void start(final Image snapshot)
    {
        if (null != snapshot && 0 != state.appVersion &&
            !AeronInternals.isVersionCompatible(context, context.appVersion(), state.appVersion))
        {
            throw new ClusterException("the service has version " + SemanticVersion.toString(context.appVersion()) +
                ", which does not fit the snapshot's " + SemanticVersion.toString(state.appVersion) +
                ": set appVersion in the bridge's context as you did in Aeron Cluster");
        }
        final ClusteredService made = Objects.requireNonNull(factory.get(), "the factory of services returned null");
        StartedServices.add(made);
        onSnapshot();
        context.clusteredService(made);
        role = Cluster.Role.FOLLOWER;
        try
        {
            made.onStart(cluster, snapshot);
        }
        catch (final NullPointerException ex)
        {
            LangUtil.rethrowUnchecked(ServiceErrors.explained(ex));
        }
        hasBackgroundWork = Stream.of(made.getClass().getMethods()).anyMatch(method ->
            "doBackgroundWork".equals(method.getName()) && ClusteredService.class != method.getDeclaringClass());
        service = made;
    }

    /**
     * The service, which starts now if there was no snapshot. As in Aeron it leads only from the first entry of its own
     * term on, when it has seen all older ones.
     */
    ClusteredService service()
    {
        if (null == service)
        {
            start(null);
        }
        final Cluster.Role wanted = isLeading() ? Cluster.Role.LEADER : Cluster.Role.FOLLOWER;
        if (wanted != role)
        {
            role = wanted;
            guarded(() -> service.onRoleChange(wanted));
        }
        return service;
    }

    boolean hasService()
    {
        return null != service;
    }

    /** The role that the service was last told. */
    Cluster.Role role()
    {
        return role;
    }

    /** Whether this node leads in the term of the present entry. */
    boolean isLeading()
    {
        return leadingTerm == state.term;
    }

    /** The service has written or loaded a snapshot. */
    void onSnapshot()
    {
        warningPosition = state.position + LONG_LOG_LENGTH;
    }

    void onRole(final boolean isLeader, final long term)
    {
        leadingTerm = isLeader ? term : -1;
        if (null != service && !isLent)
        {
            service();
        }
    }

    int doBackgroundWork(final long nowNs)
    {
        if (isLent)
        {
            return StateMachine.NO_BACKGROUND_WORK;
        }
        driver.check();
        service();
        return hasBackgroundWork ? callBackgroundWork(nowNs) : StateMachine.NO_BACKGROUND_WORK;
    }

    /** As in Aeron, a service that idles gets its background work, which may not use the present event. */
    void onIdle()
    {
        if (null != service && hasBackgroundWork && !isInBackground)
        {
            final boolean wasInEvent = isInEvent;
            isInEvent = false;
            callBackgroundWork(System.nanoTime());
            isInEvent = wasInEvent;
        }
    }

    private int callBackgroundWork(final long nowNs)
    {
        isInBackground = true;
        try
        {
            return Math.max(0, service.doBackgroundWork(nowNs));
        }
        catch (final Exception ex)
        {
            onError(ex);
            return 0;
        }
        finally
        {
            isInBackground = false;
        }
    }

    void terminate()
    {
        final ClusteredService ending = service;
        service = null;
        if (null != ending)
        {
            guarded(() -> ending.onTerminate(cluster));
        }
    }

    /** Begins the events of an entry. */
    void onEntry(final long clusterTimeNs)
    {
        service();
        state.timeNs = clusterTimeNs;
        if (state.position >= warningPosition)
        {
            warningPosition += LONG_LOG_LENGTH;
            errors.warn("the log has grown by " + (LONG_LOG_LENGTH >> 30) + " GiB without a snapshot, and will " +
                "fill the disk: run \"ukehi snapshot\" from time to time, or set ukehi.snapshot.entries");
        }
    }

    /** Does the bridge's part of a call that an operator has passed over. The service gets none of its events. */
    void skip(final Runnable call)
    {
        isSkipping = true;
        try
        {
            call.run();
        }
        finally
        {
            isSkipping = false;
        }
    }

    void onNewTerm(final CommandHeader entry)
    {
        // The service starts before the term that it may lead.
        service();
        state.term = entry.term();
        state.pieceLength = 0;
        state.appVersion = Math.max(state.appVersion, entry.rulesVersion());
        onEntry(entry.clusterTimeNs());
        timers.onNewTerm();
        final long base = state.position;
        event(() -> service.onNewLeadershipTermEvent(state.term, state.position, state.time(), base, Aeron.NULL_VALUE,
            Aeron.NULL_VALUE, state.timeUnit, state.appVersion));
    }

    void onSessionOpen(final BridgeSession session)
    {
        event(() -> service.onSessionOpen(session, state.time()));
    }

    void onSessionClose(final BridgeSession session, final CloseReason reason)
    {
        event(() -> service.onSessionClose(session, state.time(), reason));
    }

    /** Without a lambda, because timers may be as frequent as messages. */
    void onTimer(final long timerId)
    {
        if (isSkipping)
        {
            return;
        }
        beginEvent(0);
        try
        {
            service.onTimerEvent(timerId, state.time());
        }
        catch (final Exception ex)
        {
            onError(ex);
        }
        endEvent();
    }

    /** @param session null for a message of the service itself, or of the embedding program. */
    void onMessage(final BridgeSession session, final DirectBuffer buffer, final int offset, final int length)
    {
        if (isSkipping)
        {
            return;
        }
        final UnsafeBuffer frame = message.put(buffer, offset, length, state.position);
        putSessionHeader(frame, FRAME, null == session ? Aeron.NULL_VALUE : session.id());
        beginEvent(length);
        try
        {
            service.onSessionMessage(session, state.time(), frame, FRAME + HEADER, length, message.header);
        }
        catch (final Exception ex)
        {
            onError(ex);
        }
        endEvent();
    }

    /** Delivers the messages that the service has sent to itself before this entry, while no leader decides. */
    void deliverOwnMessages()
    {
        for (int left = state.ownMessages.count(); left > 0; left--)
        {
            state.ownMessages.takeOldest();
            onMessage(null, state.ownMessages.last, OwnMessages.STAMP_LENGTH, state.ownMessages.lastLength);
        }
        timers.scheduleOwnMessages();
    }

    private void putSessionHeader(final MutableDirectBuffer buffer, final int offset, final long sessionId)
    {
        final int at = offset + MessageHeaderEncoder.ENCODED_LENGTH;
        buffer.putLong(offset, HEADER_WORD);
        buffer.putLong(at + SessionMessageHeaderEncoder.leadershipTermIdEncodingOffset(), state.term, LITTLE_ENDIAN);
        buffer.putLong(at + SessionMessageHeaderEncoder.clusterSessionIdEncodingOffset(), sessionId, LITTLE_ENDIAN);
        buffer.putLong(at + SessionMessageHeaderEncoder.timestampEncodingOffset(), state.time(), LITTLE_ENDIAN);
    }

    private void event(final Runnable call)
    {
        if (isSkipping)
        {
            return;
        }
        beginEvent(0);
        guarded(call);
        endEvent();
    }

    private void beginEvent(final int length)
    {
        state.position += BitUtil.align(FRAME + HEADER + length, FrameDescriptor.FRAME_ALIGNMENT);
        isInEvent = true;
    }

    private void endEvent()
    {
        isInEvent = false;
        while (!outgoing.isEmpty())
        {
            guarded(claimsFinisher);
        }
    }

    private void guarded(final Runnable call)
    {
        try
        {
            call.run();
        }
        catch (final Exception ex)
        {
            onError(ex);
        }
    }

    /** Reports an exception of the service, or stops the node if the service asks for that. */
    void onError(final Throwable error)
    {
        isInEvent &= !ServiceErrors.isFatal(error);
        errors.onError(error);
    }

    void checkInEvent()
    {
        if (!isInEvent)
        {
            throw new ClusterException("a service may send messages, set timers and close sessions only while it " +
                "handles a message, a timer, a session's beginning or end, or a new term: move this call there, for " +
                "example into onNewLeadershipTermEvent");
        }
    }

    Outgoing outgoing()
    {
        checkInEvent();
        return outgoing;
    }

    /** Sends a message to a client. One without an owner does not get it, as in Aeron while no member leads. */
    void push(final BridgeSession session, final DirectBuffer buffer, final int offset, final int length)
    {
        // The engine's limit may differ between members, and the service must get the same exceptions on all.
        if (length > maxMessageLength)
        {
            throw new IllegalArgumentException("a message of " + length + " bytes is longer than " + maxMessageLength +
                ": raise ServiceBridge.maxMessageLength");
        }
        if (isComparingMessages)
        {
            state.traffic = XxHash64.hash(buffer, offset, length, state.traffic + session.id());
        }
        if (!session.isOpen)
        {
            return;
        }
        if (session.isOfGateway())
        {
            putSessionHeader(egress, 0, session.id());
            Memory.copy(buffer, offset, egress, HEADER, length);
            services.push(session.owner, egress, 0, HEADER + length);
        }
        else
        {
            services.push(session.owner, buffer, offset, length);
        }
    }

    @Override
    public void close()
    {
        driver.close();
    }
}
