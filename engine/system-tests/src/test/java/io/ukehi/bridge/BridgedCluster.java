package io.ukehi.bridge;

import static io.ukehi.BusyHost.ignoringDelays;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.AdminRequestType;
import io.aeron.cluster.codecs.AdminResponseCode;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Members with a {@link ScriptedService}, gateways, and clients of Aeron Cluster, all in this process. */
final class BridgedCluster implements AutoCloseable
{
    final List<Throwable> errors = new CopyOnWriteArrayList<>();
    final AtomicInteger terminationCount = new AtomicInteger();
    final String members;
    /** Of two gateways. */
    final int[] ingressPorts = FreePorts.pick(2);
    final List<Client> clients = new ArrayList<>();
    final MediaDriver driver;
    final Aeron aeron;
    final UkehiNode[] nodes;
    final ScriptedService[] services;
    UnaryOperator<ServiceBridge> options = bridge -> bridge;
    private final Path directory;
    private final String endpoints;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    final class Client implements EgressListener
    {
        final List<String> received = new ArrayList<>();
        final AeronCluster cluster;
        boolean isPolled = true;
        private long keepAliveNs = System.nanoTime();

        Client(final AeronCluster.Context context)
        {
            cluster = AeronCluster.connect(context.egressListener(this));
            opened.push(cluster);
            clients.add(this);
        }

        void send(final String message)
        {
            await(() -> cluster.offer(ScriptedService.ascii(message), 0, message.length()) > 0);
        }

        private void poll()
        {
            while (isPolled && !cluster.isClosed() && cluster.pollEgress() > 0)
            {
                Thread.onSpinWait();
            }
            if (isPolled && !cluster.isClosed() && System.nanoTime() - keepAliveNs > 100_000_000)
            {
                keepAliveNs = System.nanoTime();
                cluster.sendKeepAlive();
            }
        }

        @Override
        public void onMessage(
            final long id, final long time, final DirectBuffer in, final int at, final int length, final Header header)
        {
            received.add(in.getStringWithoutLengthAscii(at, Math.min(length, 20)));
        }

        @Override
        public void onSessionEvent(
            final long correlationId,
            final long id,
            final long term,
            final int leaderId,
            final EventCode code,
            final String detail)
        {
            received.add(code + " " + detail);
        }

        @Override
        public void onNewLeader(final long id, final long term, final int leaderId, final String ingress)
        {
            received.add("new leader " + leaderId);
        }

        @Override
        public void onAdminResponse(
            final long id,
            final long correlationId,
            final AdminRequestType type,
            final AdminResponseCode code,
            final String message,
            final DirectBuffer payload,
            final int offset,
            final int length)
        {
            received.add(type + " " + code);
        }
    }

    BridgedCluster(final Path directory, final int size)
    {
        this.directory = directory;
        final int[] ports = FreePorts.pick(2 * size);
        members = IntStream.rangeClosed(1, size)
            .mapToObj(id -> id + "=localhost:" + ports[2 * id - 2] + ":" + ports[2 * id - 1])
            .collect(Collectors.joining(","));
        endpoints = members.replaceAll(":[0-9]+:", ":");
        nodes = new UkehiNode[size + 1];
        services = new ScriptedService[size + 1];
        driver = closedLater(MediaDriver.launch(new MediaDriver.Context().threadingMode(ThreadingMode.SHARED)
            .aeronDirectoryName(directory.resolve("driver").toString()).termBufferSparseFile(true)
            .publicationTermBufferLength(1024 * 1024).ipcTermBufferLength(1024 * 1024).dirDeleteOnShutdown(true)));
        aeron = closedLater(Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
            .errorHandler(errors::add).subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)));
    }

    <T extends AutoCloseable> T closedLater(final T resource)
    {
        opened.push(resource);
        return resource;
    }

    NodeContext context(final int id)
    {
        return new NodeContext().memberId(id).members(members).dataDirectory(directory.resolve("node-" + id))
            .segmentLength(2 * 1024 * 1024).electionTimeout(Duration.ofMillis(500), Duration.ofMillis(800))
            .errorHandler(ignoringDelays(errors::add)).stateMachine(options.apply(new ServiceBridge(id, () ->
            {
                services[id] = new ScriptedService();
                return services[id];
            }, new ClusteredServiceContainer.Context().aeron(aeron).errorHandler(errors::add)
                .terminationHook(terminationCount::incrementAndGet))));
    }

    void start(final UnaryOperator<NodeContext> settings)
    {
        IntStream.range(1, nodes.length).forEach(id -> start(id, settings));
    }

    void start(final int id, final UnaryOperator<NodeContext> settings)
    {
        nodes[id] = closedLater(UkehiNode.launch(settings.apply(context(id))));
    }

    int awaitLeader()
    {
        final IntSupplier leader = () -> IntStream.range(1, nodes.length)
            .filter(id -> nodes[id].isLeader() && null != services[id] && Cluster.Role.LEADER == services[id].role)
            .findAny().orElse(0);
        await(() -> leader.getAsInt() > 0);
        return leader.getAsInt();
    }

    ConsensusModule.Context gatewayContext(final int id)
    {
        return new ConsensusModule.Context().errorHandler(errors::add).clusterMemberId(id).clusterMembers(
            "0" + (",localhost:" + ingressPorts[0]).repeat(5) + "|1" + (",localhost:" + ingressPorts[1]).repeat(5));
    }

    ClientContext clientContext()
    {
        return new ClientContext().endpoints(endpoints);
    }

    ClusterGateway gateway(final ConsensusModule.Context context)
    {
        return gateway(context, ClusterGateway.LeaderChanges.TOLD);
    }

    ClusterGateway gateway(final ConsensusModule.Context context, final ClusterGateway.LeaderChanges changes)
    {
        final ClusterGateway gateway = closedLater(ClusterGateway.launch(context, clientContext(), changes));
        await(gateway::isAttached);
        return gateway;
    }

    AeronCluster.Context toGateway()
    {
        return new AeronCluster.Context().aeron(aeron).ingressChannel("aeron:udp").messageTimeoutNs(15_000_000_000L)
            .ingressEndpoints("0=localhost:" + ingressPorts[0]).egressChannel("aeron:udp?endpoint=localhost:0");
    }

    Client connect(final AeronCluster.Context context)
    {
        return new Client(context);
    }

    /** Polls the clients meanwhile. */
    void await(final BooleanSupplier condition)
    {
        try
        {
            Await.await(() ->
            {
                clients.forEach(Client::poll);
                return condition.getAsBoolean();
            });
        }
        catch (final AssertionError ex)
        {
            errors.forEach(ex::addSuppressed);
            throw ex;
        }
    }

    boolean hasError(final String part)
    {
        return errors.stream().anyMatch(error -> String.valueOf(error.getMessage()).contains(part));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(opened);
    }
}
