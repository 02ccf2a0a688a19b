package io.ukehi.bridge;

import io.aeron.cluster.ConsensusModule;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.settings.Settings;
import org.agrona.concurrent.AgentRunner;

/**
 * Serves unchanged clients of Aeron Cluster, in any language, for a cluster that runs a {@link ServiceBridge}. To them
 * it is a leader that stays when Ukehi's leader changes: their messages wait for a moment, and none is lost. Neither
 * are the service's, unless it sends them only as leader. Those under way are then lost, and the client is not told.
 * <p>
 * The sessions are part of the cluster's state. A restarted gateway takes them over, or another one with the same
 * {@code clusterMembers} does. Clients then hear of a new leader, and messages under way are lost, as in Aeron.
 * <p>
 * It has one thread, and its own media driver unless one runs in the context's directory.
 */
public final class ClusterGateway implements AutoCloseable
{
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
     * @param ingress settings of the consensus module that the gateway replaces. It uses {@code ingressChannel}, {@code
     *                ingressStreamId}, {@code isIpcIngressAllowed}, {@code egressChannel}, {@code clusterMemberId}, the
     *                ingress endpoints in {@code clusterMembers}, {@code sessionTimeoutNs}, {@code
     *                maxConcurrentSessions}, {@code authenticatorSupplier}, {@code errorHandler}, and {@code aeron} or
     *                {@code aeronDirectoryName}. An authenticator sees a provisional session id, not the service's.
     * @param cluster settings of its client of Ukehi, except the message timeout. With security it needs the role
     *         {@code admin}.
     * @throws IllegalArgumentException if a setting is wrong.
     * @throws IllegalStateException    if it cannot listen at its endpoint.
     */
    public static ClusterGateway launch(final ConsensusModule.Context ingress, final ClientContext cluster)
    {
        Settings.checkJvm();
        final GatewayParts parts = new GatewayParts(ingress, cluster);
        final GatewayAgent agent = new GatewayAgent(parts);
        final AgentRunner runner = new AgentRunner(parts.idleStrategy, parts.errors, null, agent);
        AgentRunner.startOnThread(runner);
        return new ClusterGateway(agent, runner);
    }

    /** Whether the gateway reaches a leader that knows it, so that clients can connect. Any thread. */
    public boolean isAttached()
    {
        return agent.isUsable && null == agent.failure;
    }

    /** Clients that are connected. Any thread. */
    public int sessionCount()
    {
        return agent.sessionCount;
    }

    /** The error that has stopped the gateway; null while it runs, and after an orderly end. Any thread. */
    public Throwable failure()
    {
        return agent.failure;
    }

    /** Stops the gateway. Its sessions wait 20 seconds for another one. Idempotent. */
    @Override
    public void close()
    {
        runner.close();
    }
}
