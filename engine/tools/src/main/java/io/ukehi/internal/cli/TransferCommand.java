package io.ukehi.internal.cli;

import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.raft.AdminOutcome;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ukehi transfer MEMBER}: hands leadership over. */
@Command(
    name = "transfer",
    description = {
        "Hands leadership to a member and waits until it leads. Exit code 1 if it does not.",
        "A transfer to the present leader succeeds."})
final class TransferCommand extends ClusterCommand
{
    @Parameters(index = "0", paramLabel = "MEMBER", description = "The id of the member.")
    private int target;

    @Override
    public Integer call()
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.context()))
        {
            // This waits for a leader.
            client.members(cluster.timeout());
            final int before = client.leaderId();
            final AdminOutcome code = client.transferLeadership(target, cluster.timeout());
            switch (code)
            {
                case STARTED:
                    output.print(before == target ? "member " + target + " leads already, in term " +
                        client.term() : "member " + target + " leads in term " + client.term() + ", after member " +
                        before, "leaderId", target, "term", client.term(), "formerLeaderId", before);
                    return 0;

                case NO_SUCH_MEMBER:
                    throw new IllegalStateException("member " + target + " is no voter of this cluster");

                case BUSY:
                    throw new IllegalStateException("another transfer is in progress: try again");

                default:
                    throw new IllegalStateException(AdminRefusal.explain(code, client.lastAdminText()));
            }
        }
    }
}
