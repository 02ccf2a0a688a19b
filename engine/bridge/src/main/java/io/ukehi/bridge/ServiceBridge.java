package io.ukehi.bridge;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.assertion.SingleStart;
import io.ukehi.internal.statemachine.NewProcessException;
import io.ukehi.internal.statemachine.NodeLoad;
import io.ukehi.internal.statemachine.Pushes;
import io.ukehi.raft.Role;
import io.ukehi.statemachine.Callback;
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
 * The node's thread makes all calls of the service. An exception of the service goes to the error handler, and the next
 * message follows. An {@link Error}, an {@code AgentTerminationException} and a failed start stop the node. A node that
 * stops by itself runs the context's termination hook.
 * <p>
 * As in Aeron Cluster, the leader decides on timers, on the closing of sessions and on the service's messages to
 * itself; all sessions end when all members start again; and members take a snapshot only when an operator or a
 * setting asks for one. Members take snapshots at different entries, so {@code onTakeSnapshot} must neither change the
 * state nor send.
 * <p>
 * <b>These things differ from Aeron Cluster:</b>
 * <ul>
 *   <li>A member that is too far behind for the leader's log stores the leader's snapshot, and stops with a failure.
 *   Its next process loads that snapshot, so run it under a supervisor, or see {@link #replaceServiceInProcess()}.</li>
 *   <li>At the limit of timers the error handler gets a warning, and further timers may exhaust the heap. The bridge
 *   does not refuse the timer, because the service would retry for ever, and its timers may differ between members.
 *   With {@link #decideOnEveryMember()}, {@code scheduleTimer} throws instead, on every member alike.</li>
 *   <li>The service's messages to itself wait on the heap. The members stop when it is full, or at 1 GiB of them.</li>
 *   <li>While a member writes or loads a snapshot of more than 16 MiB, the bridge keeps it in a temporary file in the
 *   data directory. That file has no name, so only {@code df} shows it.</li>
 *   <li>{@code Header.context()} is null, and {@code onNewLeadershipTermEvent} gets -1 as {@code leaderMemberId}. The
 *   context's {@code threadFactory} and {@code idleStrategySupplier} have no effect on the node's thread.</li>
 * </ul>
 * <p>
 * A state machine that wraps the bridge must pass on the node's own {@link Services}. With other services, the bridge
 * {@link Services#report reports} at each start what it has to do without.
 */
public final class ServiceBridge implements StateMachine
{
    /** The bridge's own messages to a gateway must fit. */
    private static final int MIN_MESSAGE_LENGTH = 256 * 1024;

    private final ServiceHost host;
    private final BridgeState state;
    private final SessionRouter sessions;
    private final LeaderDecisions decisions;
    private final SingleStart starts = new SingleStart();
    private boolean hasSnapshots = true;
    private boolean hasSnapshotThread;
    private boolean isReplacingInProcess;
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
     * @param factory  creates the service. An object that was started before stops the node.
     * @param context  the settings, of which the service gets a copy. The bridge uses their error handler, termination
     *                 hook, version and version validator, the term buffer length and MTU of their snapshot channel,
     *                 and their Aeron client. Without a client, the bridge starts its own media driver, unless one runs
     *                 in a directory that the context or {@code aeron.dir} names.
     */
    public ServiceBridge(
        final int memberId,
        final Supplier<? extends ClusteredService> factory,
        final ClusteredServiceContainer.Context context)
    {
        AeronVersions.checkWithCluster();
        if (memberId < 1)
        {
            throw new IllegalArgumentException("the ids of Ukehi's members begin with 1: " + memberId);
        }
        if (0 != context.serviceId())
        {
            throw new IllegalArgumentException("the context has the serviceId " + context.serviceId() + ", but a " +
                "cluster of Ukehi runs one service: combine the services in one, or give each its own cluster");
        }
        state = new BridgeState();
        host = new ServiceHost(memberId - 1, Objects.requireNonNull(factory, "factory"), context.clone(), state);
        sessions = new SessionRouter(host, state);
        decisions = new LeaderDecisions(host, state, sessions);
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
     * also as a follower. Either all members of a cluster use this from their first start on, or none does. Real
     * members compare their digests at each check, so a build that sends other bytes stops in its replay.
     */
    public ServiceBridge compareMessages()
    {
        host.isComparingMessages = true;
        return this;
    }

    /**
     * Lets sessions outlive an import and a restart of all members. The service then gets no {@code onSessionOpen} for
     * the sessions of a snapshot, so it must find them in {@code onStart}, by {@code Cluster.clientSessions()}.
     * A running client keeps its session if a gateway is up within its {@code newLeaderTimeoutNs}, and within 20 s
     * after the first election. It gets {@code onNewLeader}, and what it has sent meanwhile may be lost.
     * <p>
     * By default the sessions end even if the gateway and its clients have stayed up, because services keep logins and
     * subscriptions outside their snapshots. A client whose session seemed to go on would wait in silence, and a new
     * {@code onSessionOpen} would not make it repeat its login. The bridge assumes a restart of all members if the new
     * leader has followed no other leader since its start. A gateway that starts within a minute tells running clients
     * that they are closed.
     */
    public ServiceBridge keepSessions()
    {
        decisions.isKeepingSessions = true;
        return this;
    }

    /**
     * Makes each member run the service's timers, its closing of sessions and its messages to itself on its own. A
     * cancelled timer then never fires, and no message follows the closing of its session. But these calls must not
     * depend on the role or on a local clock. This includes {@link #keepSessions()}. All members must use it from their
     * first start on, because a cluster cannot return to it.
     */
    public ServiceBridge decideOnEveryMember()
    {
        decisions.isWanted = false;
        return this;
    }

    /**
     * Calls {@code onTakeSnapshot} on a thread of its own, so that the node goes on with its heartbeats and its log
     * during a long snapshot. No other call of the service runs at the same time.
     */
    public ServiceBridge snapshotOnOwnThread()
    {
        hasSnapshotThread = true;
        return this;
    }

    /**
     * Lets a running member load the leader's snapshot, instead of stopping for a restart. It calls {@code onTerminate}
     * of its service, and starts a new one from the factory. It sends nothing while it waits for that {@code onStart}.
     * <p>
     * Choose this only if the service has no state in static fields, or in objects that its instances share. The new
     * service would add the snapshot to that state, and nothing would notice it. The test kit and the simulator always
     * replace the service in this way.
     */
    public ServiceBridge replaceServiceInProcess()
    {
        isReplacingInProcess = true;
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
        return host.cluster.context().appVersion();
    }

    @Override
    public void onStart(final Services services)
    {
        starts.start();
        decisions.open(services);
        host.open(services);
    }

    @Override
    public void onCommand(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        host.onEntry(header.clusterTimeNs());
        onUse();
        sessions.onCommand(header, buffer, offset, length, reply);
        sessions.afterEvents();
    }

    private void onUse()
    {
        decisions.onUse();
        state.isImport = false;
        sessions.afterEvents();
    }

    @Override
    public void onTimer(final CommandHeader header, final long timerId)
    {
        host.onEntry(header.clusterTimeNs());
        onUse();
        if (ServiceTimers.OWN_TIMER == timerId)
        {
            host.deliverOwnMessages();
            sessions.endOrphans();
            sessions.watchOrphans();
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
        decisions.onNewTerm(header.index());
        sessions.afterEvents();
    }

    /**
     * Only the service misses the event. The bridge's own sessions, timer and term follow the log as always.
     * <p>
     * A leader's decision cannot be skipped. Decisions carry the service's timers, its messages to itself, the closings
     * that it asks for, and those after a restart of all members or the loss of a gateway. With
     * {@code decideOnEveryMember()}, the service's pending messages to itself are one call, so it misses them all.
     */
    @Override
    public void onSkipped(final CommandHeader header, final Callback callback, final long id)
    {
        host.skip(() ->
        {
            switch (callback)
            {
                case TIMER -> onTimer(header, id);
                case NEW_TERM -> onNewTerm(header);
                // Only the service would see the reason.
                case SESSION_CLOSED -> onSessionClosed(id, header.clusterTimeNs(), SessionEnd.CLOSED_BY_CLIENT);
                case COMMAND, SESSION_OPENED, RULES_VERSION_RAISED ->
                {
                    // A command needs its bytes, so it goes to the decisions. The bridge has no use for the others.
                }
            }
        });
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
        return hasSnapshots ? new SnapshotTaker(host, state, hasSnapshotThread) : null;
    }

    @Override
    public SnapshotLoader onLoadSnapshot()
    {
        if (host.hasService() && !isReplacingInProcess && NodeLoad.isOfNode())
        {
            throw new NewProcessException("the member has stored the leader's snapshot, and stops so that a new " +
                "process loads it. Start the program again: nothing is lost. A second service in this process would " +
                "add the snapshot to what the first one has left in static fields or shared objects. If the service " +
                "has no such state, ServiceBridge.replaceServiceInProcess() saves the restart");
        }
        dropService();
        state.clear();
        decisions.onUse();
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
        if (!starts.stop())
        {
            return;
        }
        try (host)
        {
            dropService();
        }
        finally
        {
            if (decisions.hasMemberFailed())
            {
                host.errors.runTerminationHook();
            }
        }
    }

    private void dropService()
    {
        CloseHelper.close(feeder);
        feeder = null;
        host.terminate();
    }
}
