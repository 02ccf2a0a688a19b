package io.ukehi.bridge;

import io.aeron.cluster.ConsensusModule;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.aeron.version.AeronVersions;
import java.util.Objects;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Serves unchanged clients of Aeron Cluster, in any language, for a cluster that runs a {@link ServiceBridge}. To these
 * clients the gateway is the leader. When Ukehi's leader changes, their messages wait for a moment, and they hear of a
 * new leader at the same place: see {@link LeaderChanges}.
 * <p>
 * The sessions are part of the cluster's state. A restarted gateway takes them over, or another one with the same
 * {@code clusterMembers} does. Clients then hear of a new leader, and messages in flight are lost, as in Aeron Cluster.
 * A client's {@code leadershipTermId} is an index of the log, so it differs from the service's term and from that of
 * other clients.
 * <p>
 * <b>Slow clients.</b> The gateway buffers their messages, and the leader applies no further entry while the gateway is
 * half of {@code ukehi.push.retention} behind. So a gateway that stops reading delays all clients for up to 5 s. The
 * gateway closes a client's session when the client is 32 MiB behind and reads less than 1 MiB in 2 s, or has read
 * nothing for the session timeout.
 * <p>
 * <b>A planned change of the leader.</b> At {@code ukehi transfer} and at a clean stop, the leader first sends the
 * gateway all answers. If that takes more than half of the longest election timeout, or if the service's messages to
 * itself are pending, the change counts as a failure, as {@code ukehi stepdown} does.
 * <p>
 * <b>A failure of the leader.</b> The gateway passes on a client's waiting messages until it finds a pause in them, or
 * for about 250 ms, and their answers come before {@code onNewLeader}. It drops the client's later messages until the
 * client has read that event. So a message that was sent before the event has reached the service already, or never
 * will. If the leader is killed just after another member has restarted, clients wait longer: the members accept a
 * restarted member only after its old process has been silent for 2.5 s, because that process might still run.
 * <p>
 * A gateway has one thread. It starts its own media driver, unless one runs in a directory that the context or
 * {@code aeron.dir} names, or its clients come by IPC.
 */
public final class ClusterGateway implements AutoCloseable
{
    /** What clients learn when the leader of Ukehi changes. */
    public enum LeaderChanges
    {
        /**
         * They get {@code onNewLeader}, and messages in flight may be lost, as in Aeron Cluster. They learn nothing of
         * a planned change that has lost no message. The default.
         */
        TOLD,
        /**
         * They learn nothing, and no message is lost in either direction. The service must send its messages on all
         * members: what it sends only as leader is lost in silence.
         * If the gateway is more than {@code ukehi.push.retention} behind at the change, it closes its sessions.
         */
        HIDDEN
    }

    private final GatewayAgent agent;
    private final AgentRunner runner;

    private ClusterGateway(final GatewayAgent agent, final AgentRunner runner)
    {
        this.agent = agent;
        this.runner = runner;
    }

    /**
     * Starts a gateway, without waiting for the cluster.
     *
     * @param ingress the settings of the consensus module that the gateway replaces. The gateway uses
     *                {@code ingressChannel}, {@code ingressStreamId}, {@code isIpcIngressAllowed},
     *                {@code egressChannel}, {@code clusterMemberId}, the ingress endpoints in {@code clusterMembers},
     *                {@code sessionTimeoutNs}, {@code maxConcurrentSessions}, {@code authenticatorSupplier},
     *                {@code errorHandler}, and {@code aeron} or {@code aeronDirectoryName}. An authenticator sees a
     *                provisional session id, not the service's.
     * @param cluster the settings of the gateway's Ukehi client. The gateway overrides the message timeout. With
     *                security, this client needs the role {@code admin}.
     * @throws IllegalArgumentException if a setting is wrong, or if other hosts can reach the ingress: see
     *                                  {@link #launchWithoutSecurity}.
     * @throws IllegalStateException    if the gateway cannot listen at its endpoint.
     */
    public static ClusterGateway launch(final ConsensusModule.Context ingress, final ClientContext cluster)
    {
        return launch(ingress, cluster, LeaderChanges.TOLD);
    }

    /** As {@link #launch(ConsensusModule.Context, ClientContext)}, with a choice of what clients learn. */
    public static ClusterGateway launch(
        final ConsensusModule.Context ingress, final ClientContext cluster, final LeaderChanges changes)
    {
        return launch(ingress, cluster, changes, false);
    }

    /**
     * As {@link #launch(ConsensusModule.Context, ClientContext, LeaderChanges)}, but the ingress may be at another
     * address than loopback. Aeron Cluster's protocol has no encryption, so each host that reaches the ingress can use
     * the service, unless an authenticator refuses it. The gateway's own client keeps the security of its settings.
     */
    public static ClusterGateway launchWithoutSecurity(
        final ConsensusModule.Context ingress, final ClientContext cluster, final LeaderChanges changes)
    {
        return launch(ingress, cluster, changes, true);
    }

    private static ClusterGateway launch(
        final ConsensusModule.Context ingress,
        final ClientContext cluster,
        final LeaderChanges changes,
        final boolean mayBeExposed)
    {
        Objects.requireNonNull(changes, "changes");
        AeronVersions.checkWithCluster();
        final GatewayParts parts = new GatewayParts(ingress, cluster, mayBeExposed);
        final GatewayAgent agent = new GatewayAgent(parts, LeaderChanges.TOLD == changes);
        final AgentRunner runner = new AgentRunner(parts.idleStrategy, error ->
        {
            // The agent has reported why it ends. Agrona before 2.6 cannot mark that in the exception.
            if (!(error instanceof AgentTerminationException))
            {
                parts.errors.onError(error);
            }
        }, null, agent);
        AgentRunner.startOnThread(runner);
        return new ClusterGateway(agent, runner);
    }

    /** Whether the gateway reaches a leader that knows it, so that clients can connect. Any thread may call this. */
    public boolean isAttached()
    {
        return agent.isUsable && null == agent.failure;
    }

    /** The number of connected clients. Any thread may call this. */
    public int sessionCount()
    {
        return agent.sessionCount;
    }

    /**
     * The error that has stopped the gateway; null while it runs, and after it was closed cleanly. Any thread may call
     * this.
     */
    public Throwable failure()
    {
        return agent.failure;
    }

    /**
     * Stops the gateway. Its sessions wait 20 seconds for another gateway to take them over. This method is idempotent.
     */
    @Override
    public void close()
    {
        runner.close();
    }
}
