package io.ukehi.benchmarks.survey;

import io.aeron.CommonContext;
import io.ukehi.benchmarks.cluster.LocalClusters;
import io.ukehi.client.ClientContext;
import io.ukehi.node.CommandListener;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Three members in this process. They have the default settings, except that member 1 is the preferred leader, because
 * the embedded and the IPC rows need it, and that its media driver has a known directory.
 */
final class Members implements AutoCloseable
{
    final String leaderDriver = CommonContext.generateRandomDirName();
    final UkehiNode leader;
    final String endpoints;
    /** Gets the outcomes of {@link UkehiNode#offer}. */
    volatile CommandListener listener;

    private final LocalClusters clusters;

    Members(final Rows rows, final IntFunction<StateMachine> machineOfMember) throws IOException
    {
        clusters = new LocalClusters(rows.directory);
        try
        {
            final List<UkehiNode> nodes = clusters.launch(3, context ->
            {
                context.stateMachine(machineOfMember.apply(context.memberId()));
                return 1 != context.memberId() ? context : context.leaderPriority(1).aeronDirectoryName(leaderDriver)
                    .commandListener((id, outcome, index, token, reply, offset, length) ->
                    listener.onCommand(id, outcome, index, token, reply, offset, length));
            });
            leader = nodes.getFirst();
            endpoints = LocalClusters.endpointsOf(nodes);
            rows.ledBy(leader);
        }
        catch (final IOException | RuntimeException ex)
        {
            clusters.close();
            throw ex;
        }
    }

    ClientContext udp()
    {
        return new ClientContext().endpoints(endpoints);
    }

    ClientContext ipc()
    {
        return new ClientContext().endpoints(ipcEndpoints()).aeronDirectoryName(leaderDriver);
    }

    String ipcEndpoints()
    {
        return endpoints.replaceFirst("^1=[^,]*", "1=ipc");
    }

    @Override
    public void close()
    {
        clusters.close();
    }
}
