package io.ukehi.bridge;

import io.aeron.cluster.ConsensusModule;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.aeron.AeronVersions;
import org.agrona.concurrent.AgentRunner;

/**
 * Serves unchanged clients of Aeron Cluster, in any language, for a cluster that runs a {@link ServiceBridge}. To these
 * clients the gateway is a leader that stays in place when Ukehi's leader changes: their messages wait for a moment,
 * and none is lost. The service's messages are not lost either, unless the service sends them only as leader. In that
 * case the messages in flight are lost, and the client is not told.
 * <p>
 * The sessions are part of the cluster's state. A restarted gateway takes them over, or another one with the same
 * {@code clusterMembers} does. Clients then hear of a new leader, and messages in flight are lost, as in Aeron Cluster.
 * <p>
 * A gateway has one thread. It starts its own media driver, unless one runs in the context's directory.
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
     * @param ingress the settings of the consensus module that the gateway replaces. The gateway uses
     *                {@code ingressChannel}, {@code ingressStreamId}, {@code isIpcIngressAllowed},
     *                {@code egressChannel}, {@code clusterMemberId}, the ingress endpoints in {@code clusterMembers},
     *                {@code sessionTimeoutNs}, {@code maxConcurrentSessions}, {@code authenticatorSupplier},
     *                {@code errorHandler}, and {@code aeron} or {@code aeronDirectoryName}. An authenticator sees a
     *                provisional session id, not the service's.
     * @param cluster the settings of the gateway's Ukehi client. The gateway overrides the message timeout. With
     *                security, this client needs the role {@code admin}.
     * @throws IllegalArgumentException if a setting is wrong.
     * @throws IllegalStateException    if the gateway cannot listen at its endpoint.
     */
    public static ClusterGateway launch(final ConsensusModule.Context ingress, final ClientContext cluster)
    {
        AeronVersions.checkWithCluster();
        final GatewayParts parts = new GatewayParts(ingress, cluster);
        final GatewayAgent agent = new GatewayAgent(parts);
        final AgentRunner runner = new AgentRunner(parts.idleStrategy, parts.errors, null, agent);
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
