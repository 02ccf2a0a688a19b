package io.ukehi.internal.cli;

import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.raft.AdminOutcome;
import picocli.CommandLine.Command;

/** {@code ukehi stepdown}: makes the leader give up leadership. */
@Command(
    name = "stepdown",
    description = "Makes the leader give up leadership, and waits until there is a leader again.")
final class StepDownCommand extends ClusterCommand
{
    @Override
    public Integer call()
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.context()))
        {
            // This waits for a leader.
            client.members(cluster.timeout());
            final int before = client.leaderId();
            final AdminOutcome code = client.stepDown(cluster.timeout());
            if (AdminOutcome.STARTED != code)
            {
                throw new IllegalStateException(AdminRefusal.explain(code, client.lastAdminText()));
            }
            output.print("member " + before + " has stepped down; member " + client.leaderId() + " leads in term " +
                client.term(), "leaderId", client.leaderId(), "term", client.term(), "formerLeaderId", before);
            return 0;
        }
    }
}
