package io.ukehi.bridge;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.ukehi.internal.statemachine.EngineServices;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SessionEnd;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Runs an unchanged {@link ClusteredService} of Aeron Cluster as the state machine of a node.
 * <pre>{@code
 * UkehiNode.launch(new NodeContext().stateMachine(new ServiceBridge(memberId, MyService::new)));
 * }</pre>
 * The service's clients come through a {@link ClusterGateway}, or use a {@code UkehiClient}. With a {@code
 * UkehiClient}, each command is a message to the service, the service's messages arrive by {@code receive}, and the
 * session begins with the first command. A command of the embedding program is a message without a session.
 * <p>
 * The node's thread calls the service. Only {@code onTakeSnapshot}, and {@code onStart} with a long snapshot, run on
 * another thread, never at the same time as another call. An exception of the service goes to the error handler, and
 * the next message follows. An {@link Error}, an {@code AgentTerminationException} and a failed start stop the node.
 * <p>
 * Each member runs the service's timers, its closing of sessions and its messages to itself independently. So these
 * must not depend on the role or a local clock; messages to clients may. Members take snapshots at different entries,
 * so {@code onTakeSnapshot} must neither change the state nor send.
 */
public final class ServiceBridge implements StateMachine
{
    /** The bridge's own messages to a gateway must fit. */
    private static final int MIN_MESSAGE_LENGTH = 256 * 1024;

    private final ServiceHost host;
    private final BridgeState state;
    private final SessionRouter sessions;
    private boolean hasSnapshots = true;
    /** Null unless a snapshot is being loaded. */
    private SnapshotFeeder feeder;

    /** Creates a bridge with Aeron's default settings. */
    public ServiceBridge(final int memberId, final Supplier<? extends ClusteredService> factory)
    {
        this(memberId, factory, new ClusteredServiceContainer.Context());
    }

    /**
     * Creates a bridge with the settings of a service's container.
     *
     * @param memberId the id of the node. Aeron counts from 0, so the service sees one less.
     * @param factory  creates a new service at each call. A running member replaces its service when it gets a snapshot
     *                 from the leader, and calls {@code onTerminate} of the old one.
     * @param context  the settings, of which the service gets a copy. The bridge uses their error handler, termination
     *                 hook, version and version validator, the term buffer length and MTU of their snapshot channel,
     *                 and their Aeron client. Without a client, the bridge uses the media driver in the context's
     *                 directory, or starts its own.
     */
    public ServiceBridge(
        final int memberId,
        final Supplier<? extends ClusteredService> factory,
        final ClusteredServiceContainer.Context context)
    {
        if (memberId < 1)
        {
            throw new IllegalArgumentException("the ids of Ukehi's members begin with 1: " + memberId);
        }
        state = new BridgeState();
        host = new ServiceHost(memberId - 1, Objects.requireNonNull(factory, "factory"), context.clone(), state);
        sessions = new SessionRouter(host, state);
    }

    /**
     * Sets the unit of the service's times, as its {@code ClusterClock} had it. It must be the same on all members. The
     * default is milliseconds. A snapshot or an import keeps its own unit.
     */
    public ServiceBridge timeUnit(final TimeUnit unit)
    {
        if (unit.compareTo(TimeUnit.MILLISECONDS) > 0)
        {
            throw new IllegalArgumentException("a service counts milliseconds, microseconds or nanoseconds: " + unit);
        }
        state.timeUnit = unit;
        return this;
    }

    /**
     * Sets the longest message to a client in bytes. It must be the same on all members, at least 256 KiB and below 4
     * MiB. The default is 1,000 KiB.
     */
    public ServiceBridge maxMessageLength(final int length)
    {
        if (length < MIN_MESSAGE_LENGTH || length > Pushes.MAX_LENGTH - AeronCluster.SESSION_HEADER_LENGTH)
        {
            throw new IllegalArgumentException("the longest message has from 256 KiB to below 4 MiB: " + length);
        }
        host.maxMessageLength = length;
        return this;
    }

    /**
     * Makes the bridge never ask the service for a snapshot. The node then keeps its whole log, and replays it at each
     * start.
     */
    public ServiceBridge withoutSnapshots()
    {
        hasSnapshots = false;
        return this;
    }

    /**
     * Adds the service's messages to clients to the digest. The simulator and the test kit then find a service that is
     * not deterministic, or whose snapshot leaves something out. The service must send the same bytes on all members,
     * also as a follower. Either all members of a cluster use this from their first start on, or none does.
     */
    public ServiceBridge compareMessages()
    {
        host.isComparingMessages = true;
        return this;
    }

    @Override
    public int maxReplyLength()
    {
        return AeronCluster.SESSION_HEADER_LENGTH + host.maxMessageLength;
    }

    @Override
    public int rulesVersion()
    {
        return host.context().appVersion();
    }

    @Override
    public void onStart(final Services services)
    {
        if (services instanceof final EngineServices engine)
        {
            engine.allowUnequalMessages();
        }
        host.open(services);
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        host.onEntry(header.clusterTimeNs());
        sessions.onCommand(header, buffer, offset, length, reply);
        sessions.afterEvents();
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        host.onEntry(header.clusterTimeNs());
        if (ServiceHost.OWN_TIMER == timerId)
        {
            host.deliverOwnMessages();
            sessions.onOwnTimer();
        }
        else
        {
            host.onTimer(timerId);
        }
        sessions.afterEvents();
    }

    @Override
    public void onSessionClosed(final long sessionId, final long clusterTimeNs, final SessionEnd reason)
    {
        host.onEntry(clusterTimeNs);
        sessions.onEngineSessionClosed(sessionId, reason);
        sessions.afterEvents();
    }

    @Override
    public void onNewTerm(final CommandHeader header)
    {
        // The list goes first, so that no message that only the leader sends changes the numbers of its messages.
        sessions.listSessions();
        host.onNewTerm(header);
        sessions.onNewTerm();
        sessions.afterEvents();
    }

    @Override
    public void onRoleChange(final Role role, final long term)
    {
        host.onRole(Role.LEADER == role, term);
    }

    @Override
    public int doBackgroundWork(final long nowNs)
    {
        return host.doBackgroundWork(nowNs);
    }

    @Override
    public SnapshotTask onTakeSnapshot()
    {
        return hasSnapshots ? new SnapshotTaker(host, state) : null;
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        dropService();
        state.clear();
        feeder = new SnapshotFeeder(host, state);
        return feeder;
    }

    @Override
    public long stateDigest()
    {
        return state.digest();
    }

    @Override
    public void onStop()
    {
        try (host)
        {
            dropService();
        }
    }

    private void dropService()
    {
        CloseHelper.close(feeder);
        feeder = null;
        host.terminate();
    }
}
