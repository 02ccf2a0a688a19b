package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.fail;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.StatusReplyEncoder;
import io.ukehi.internal.aeron.TestDrivers;
import io.ukehi.internal.os.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;

/**
 * A frontend with probes around it, over a real media driver. Time for the frontend stands still unless a test moves
 * it; real time only bounds how long a test waits for what goes through the driver.
 */
final class ClientFrontendHarness implements AutoCloseable
{
    static final long CLUSTER_ID = 77;
    static final int GROUP_ID = 1;
    static final int NODE_ID = 2;
    static final long SESSION_TIMEOUT_NS = 8_000;
    static final int MAX_COMMAND_LENGTH = 100_000;
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    final DropCounters drops = new DropCounters();
    final Handler handler = new Handler();
    final Aeron nodeAeron;
    final Aeron clientAeron;
    final String ingressChannel = "aeron:udp?term-length=1m|endpoint=localhost:" + FreePorts.pick();
    ClientFrontend frontend;
    /** Whether the node has no cycles. */
    boolean isStill;
    long nowNs = Long.MAX_VALUE - SESSION_TIMEOUT_NS;

    final int ingressStreamId;
    final ClientFrontendConfig config;

    // What an earlier harness left unread in the driver's IPC streams must not reach this one.
    private static final int STREAMS_PER_HARNESS = 1_000;
    private static int lastStreamId;
    private final List<ClientProbe> probes = new ArrayList<>();
    private int nextStreamId;

    /** Writes down what it is asked, and answers as it is told. */
    static final class Handler extends KeepingHandler
    {
        final List<String> commands = new ArrayList<>();
        final List<String> queries = new ArrayList<>();
        QueryCode queryCode = QueryCode.ANSWERED;
        byte[] payload = {};
        /** Null if commands are accepted. */
        ReplyCode result;
        int laterCount;
        long laterFrom;
        RuntimeException thrown;
        long firstWithSession = Long.MAX_VALUE;

        @Override
        public boolean hasSession(final long clientId)
        {
            return clientId >= firstWithSession;
        }

        @Override
        public ReplyCode onCommand(final ClientRequest command)
        {
            if (null != thrown)
            {
                throw thrown;
            }
            if (laterCount > 0 && command.correlationId >= laterFrom)
            {
                laterCount--;
                return COMMAND_LATER;
            }
            commands.add(command.clientId + " " + command.correlationId);
            payload = new byte[command.length];
            command.buffer.getBytes(command.offset, payload);
            return result;
        }

        @Override
        public QueryCode onQuery(final ClientRequest query)
        {
            queries.add(query.clientId + " " + query.correlationId + " " + query.consistency + " " + query.maxLagNs +
                " " + query.length);
            return queryCode;
        }

        @Override
        public void onAdmin(final ClientRequest request)
        {
            queries.add(request.operation + " " + request.targetId + " " + request.member);
            frontend.adminReply(
                request.clientId, request.correlationId, AdminCode.BUSY, "busy with " + request.targetId);
        }

        @Override
        public void onStatus(final StatusReplyEncoder status)
        {
            status.role(NodeRole.LEADER).commitIndex(42).appliedIndex(41);
        }
    }

    static MediaDriver launchDriver()
    {
        return MediaDriver.launch(TestDrivers.context(SystemUtil.tmpDirName() + "ukehi-frontend-" + UUID.randomUUID())
            .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(200))
            .errorHandler(ignored -> {}));
    }

    ClientFrontendHarness(final MediaDriver driver)
    {
        this(driver, config());
    }

    ClientFrontendHarness(final MediaDriver driver, final ClientFrontendConfig config)
    {
        this.config = config;
        nodeAeron = connect(driver);
        clientAeron = connect(driver);
        lastStreamId += STREAMS_PER_HARNESS;
        ingressStreamId = lastStreamId;
        nextStreamId = ingressStreamId + ClientResponseChannel.RESERVED_IPC_STREAMS;
        config.ingressChannel = ingressChannel;
        config.ingressStreamId = ingressStreamId;
        frontend = new ClientFrontend(new AeronFrontendPort(nodeAeron, config, null), config, drops, null);
        handler.frontend = frontend;
    }

    static ClientFrontendConfig config()
    {
        final ClientFrontendConfig config = new ClientFrontendConfig(CLUSTER_ID, GROUP_ID, NODE_ID);
        config.sessionLimit = 3;
        config.sessionTimeoutNs = SESSION_TIMEOUT_NS;
        config.maxCommandLength = MAX_COMMAND_LENGTH;
        config.maxReplyLength = 20_000;
        return config;
    }

    private static Aeron connect(final MediaDriver driver)
    {
        return Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .errorHandler(ignored -> {}));
    }

    /** A client on the other way in each time it is asked for another one. */
    ClientProbe probe(final long clientId, final boolean isIpc)
    {
        return probe(clientId, isIpc ? "aeron:ipc?term-length=1m" : ingressChannel, isIpc);
    }

    ClientProbe probe(final long clientId, final String channel, final boolean isIpc)
    {
        final ClientProbe probe = new ClientProbe(
            clientAeron,
            clientId,
            new ClientMessages(CLUSTER_ID, GROUP_ID),
            channel,
            ingressStreamId + (isIpc ? NODE_ID : 0));
        probes.add(probe.listen(responseChannel(isIpc), nextStreamId++));
        await(probe::isConnected);
        return probe;
    }

    ClientProbe connected(final long clientId, final boolean isIpc)
    {
        final ClientProbe probe = probe(clientId, isIpc);
        probe.connect(0);
        await(() -> !probe.heard.isEmpty());
        probe.heard.clear();
        return probe;
    }

    int nextStreamId()
    {
        return nextStreamId++;
    }

    static String responseChannel(final boolean isIpc)
    {
        return isIpc ? "aeron:ipc" : "aeron:udp?endpoint=localhost:" + FreePorts.pick();
    }

    /** One duty cycle of the node. */
    void cycle()
    {
        if (isStill)
        {
            return;
        }
        frontend.poll(handler, 10);
        frontend.doWork(nowNs);
    }

    void await(final BooleanSupplier condition)
    {
        await(condition, null);
    }

    /** Cycles until it is so; all probes read but one. */
    void await(final BooleanSupplier condition, final ClientProbe deaf)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean())
        {
            cycle();
            for (final ClientProbe probe : probes)
            {
                if (probe != deaf)
                {
                    probe.poll();
                }
            }
            if (System.nanoTime() - deadlineNs > 0)
            {
                fail("waited too long");
            }
            Thread.yield();
        }
    }

    /** Moves time on, in steps that the frontend sees each of. */
    void elapse(final long durationNs)
    {
        final int steps = 32;
        for (int i = 0; i < steps; i++)
        {
            nowNs += durationNs / steps;
            cycle();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(probes);
        CloseHelper.closeAll(frontend, nodeAeron, clientAeron);
    }
}
