package io.ukehi.benchmarks.survey;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.ukehi.benchmarks.cluster.BridgedSystem;
import io.ukehi.benchmarks.cluster.Drivers;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import java.io.IOException;
import org.agrona.CloseHelper;

/** An echo service of Aeron Cluster on Ukehi's members. Such a service has no reads, and answers by messages. */
final class BridgeRows
{
    private static final String UDP = "aeron:udp?term-length=8m";

    private BridgeRows()
    {
    }

    static void measure(final Rows rows) throws IOException
    {
        try (Members members = new Members(rows, BridgedSystem::echo))
        {
            rows.load("service/udp", EchoRows.REMOTE_COMMAND, Shape.COMMANDS,
                () -> ClientLoad.ofMessages(rows.inputs, UkehiClient.connect(members.udp())));
            rows.load("service/gateway", EchoRows.REMOTE_COMMAND, Shape.COMMANDS,
                () -> new GatewayLoad(rows.inputs, members));
        }
    }

    /** Aeron Cluster's own client, whose thread runs its media driver, and yields while it waits. */
    private static final class GatewayLoad extends Load
    {
        private ClusterGateway gateway;
        private MediaDriver driver;
        private Aeron aeron;
        private AeronCluster cluster;
        /** Aeron passes the exception of a listener to its error handler. */
        private volatile Throwable failure;

        GatewayLoad(final Inputs inputs, final Members members)
        {
            super(inputs);
            final String endpoint = "localhost:" + FreePorts.pick();
            try
            {
                gateway = ClusterGateway.launch(
                    new ConsensusModule.Context().ingressChannel(UDP + "|endpoint=" + endpoint), members.udp());
                driver = Drivers.launchInvoked();
                aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                    .useConductorAgentInvoker(true).driverAgentInvoker(driver.sharedAgentInvoker())
                    .errorHandler(error -> failure = error));
                cluster = AeronCluster.connect(new AeronCluster.Context()
                    .aeron(aeron).agentInvoker(driver.sharedAgentInvoker())
                    .ingressChannel(UDP).ingressEndpoints("0=" + endpoint).egressChannel(UDP + "|endpoint=localhost:0")
                    .egressListener((id, time, buffer, offset, size, header) ->
                    check(endedCount++, buffer, offset, size)));
            }
            catch (final RuntimeException ex)
            {
                close();
                throw ex;
            }
        }

        @Override
        protected long offer()
        {
            return cluster.offer(inputs.text, offset(), length);
        }

        @Override
        void receive()
        {
            int work = driver.sharedAgentInvoker().invoke() + aeron.conductorAgentInvoker().invoke();
            // A poll takes ten fragments at most.
            for (int fragments = cluster.pollEgress(); fragments > 0; fragments = cluster.pollEgress())
            {
                work += fragments;
            }
            if (0 == work)
            {
                Thread.yield();
            }
            if (null != failure)
            {
                throw new IllegalStateException(failure.getMessage(), failure);
            }
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(cluster, aeron, driver, gateway);
        }
    }
}
