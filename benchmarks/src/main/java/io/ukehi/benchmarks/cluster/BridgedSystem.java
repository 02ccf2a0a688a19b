package io.ukehi.benchmarks.cluster;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.bridge.ServiceBridge;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.internal.cli.load.LoadClient;
import io.ukehi.internal.client.link.Member;
import io.ukehi.node.UkehiNode;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * The echo service of {@link AeronClusterSystem} on members of Ukehi. The client is Ukehi's, or that of Aeron Cluster
 * with a gateway in its process, which it reaches by UDP.
 */
public final class BridgedSystem implements EchoSystem
{
    static final String DIRECT = "ukehi-bridged";
    static final String GATEWAY = "ukehi-gateway";

    private static final int INGRESS_PORT = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final UkehiSystem ukehi;

    BridgedSystem(final String title)
    {
        ukehi = new UkehiSystem(title, Threading.NODE_THREAD, true);
    }

    @Override
    public String title()
    {
        return ukehi.title();
    }

    @Override
    public boolean takesDiskModel()
    {
        return true;
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        return UkehiNode.launch(ukehi.memberContext(settings, memberId).stateMachine(echo(memberId)))::close;
    }

    /** The state machine of a member. */
    public static ServiceBridge echo(final int memberId)
    {
        // The echo's snapshot is one number, and the benchmarks touch all term buffers in advance.
        final ClusteredServiceContainer.Context service = new ClusteredServiceContainer.Context()
            .snapshotChannel("aeron:ipc?term-length=64k");
        return new ServiceBridge(memberId, AeronClusterSystem.EchoService::new, service);
    }

    /**
     * Like Aeron Cluster, the bridge takes a snapshot only on request. A log that only grows takes new memory for each
     * of its pages, which the other side does not, because its old log is deleted at the same moments.
     */
    @Override
    public void deleteOldLog(final ClusterSettings settings)
    {
        try (UkehiClient operator = UkehiClient.connect(LoadClient.configure(adminContext(settings))))
        {
            // A member that refuses keeps its log this time.
            final long[] indexes = new long[1 + settings.nodes()];
            for (int id = 1; id <= settings.nodes(); id++)
            {
                final long index = operator.status(id, TIMEOUT).appliedIndex();
                indexes[id] = AdminOutcome.STARTED == operator.takeSnapshot(id, TIMEOUT) ? index : 0;
            }
            // The snapshots would otherwise fall into the turn.
            final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            for (int id = 1; id <= settings.nodes(); id++)
            {
                while (operator.status(id, TIMEOUT).snapshots().index() < indexes[id] &&
                    System.nanoTime() - deadlineNs < 0)
                {
                    LockSupport.parkNanos(POLL_NS);
                }
            }
        }
    }

    private ClientContext adminContext(final ClusterSettings settings)
    {
        return UkehiSystem.clientContext(settings)
            .securityDirectoryName(ukehi.certificate(settings, "admin", Role.ADMIN));
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        if (ukehi.is(DIRECT))
        {
            return ukehi.connect(settings);
        }
        if (settings.isIpcClient())
        {
            throw new IllegalArgumentException(GATEWAY + " is only measured with UDP: leave out --ipc");
        }
        final String endpoint = "localhost:" + settings.port(1, INGRESS_PORT);
        final ClusterGateway gateway = ClusterGateway.launch(
            new ConsensusModule.Context().ingressChannel("aeron:udp?term-length=8m|endpoint=" + endpoint),
            adminContext(settings));
        try
        {
            return new Client(() -> adminContext(settings), gateway, new AeronClusterSystem.Client(
                new Drivers.Connection(settings, 0, false),
                new AeronCluster.Context().idleStrategy(settings.newIdleStrategy())
                .ingressChannel("aeron:udp?term-length=8m").ingressEndpoints("0=" + endpoint)
                .egressChannel("aeron:udp?term-length=8m|endpoint=localhost:0")));
        }
        catch (final RuntimeException ex)
        {
            gateway.close();
            throw ex;
        }
    }

    private record Client(Supplier<ClientContext> context, ClusterGateway gateway, EchoClient client)
        implements EchoClient
    {
        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            return client.offer(buffer, offset, length);
        }

        @Override
        public int poll(final EchoListener listener)
        {
            return client.poll(listener);
        }

        @Override
        public long term()
        {
            return client.term();
        }

        /** The client takes the gateway for the leader, so this asks the members. */
        @Override
        public int leaderId()
        {
            try (UkehiClient asking = UkehiClient.connect(context.get()))
            {
                return asking.leaderId();
            }
        }

        @Override
        public void close()
        {
            CloseHelper.quietCloseAll(client, gateway);
        }
    }
}
