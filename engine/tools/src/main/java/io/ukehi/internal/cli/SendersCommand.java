package io.ukehi.internal.cli;

import io.ukehi.client.AdminAnswer;
import io.ukehi.client.ClientContext;
import io.ukehi.client.SenderStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.raft.AdminOutcome;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ukehi senders [--remove NAME]}. */
@Command(name = "senders", description = "Lists the names of senders, or removes one.")
final class SendersCommand extends ClusterCommand
{
    @Option(
        names = "--remove",
        paramLabel = "NAME",
        description = "Removes a name that has no session, with its last number. A sender that returns then begins " +
            "at 0, and may send its commands a second time.")
    private String removed;

    @Override
    public Integer call()
    {
        if (null != removed)
        {
            return remove();
        }
        final List<ClientContext> groups = cluster.contexts();
        for (final ClientContext group : groups)
        {
            try (UkehiClient client = UkehiClient.openForQueries(group))
            {
                print(client.senders(cluster.timeout()), group.groupId(), groups.size() > 1);
            }
        }
        return 0;
    }

    private int remove()
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.context()))
        {
            final AdminAnswer answer = client.removeSender(removed.strip());
            if (AdminOutcome.DONE != answer.outcome())
            {
                throw new IllegalStateException(answer.text());
            }
        }
        output.print("removed", "isRemoved", true);
        return 0;
    }

    private void print(final List<SenderStatus> senders, final int groupId, final boolean areThereGroups)
    {
        if (output.isJson())
        {
            senders.forEach(sender -> output.printObject(
                "groupId", groupId, "name", sender.name(), "lastApplied", sender.lastApplied(),
                "isInUse", sender.isInUse(), "idleSeconds", sender.idle().toSeconds(),
                "keptBytes", sender.keptBytes(), "holder", sender.holder()));
            return;
        }
        System.out.print(areThereGroups ? "group " + groupId + "\n" : "");
        if (senders.isEmpty())
        {
            System.out.println("there are no senders");
            return;
        }
        final int width = Math.max(4, senders.stream().mapToInt(sender -> sender.name().length()).max().orElseThrow());
        final String row = "%-" + width + "s  %19s  %10s  %10s  %s%n";
        System.out.printf(row, "name", "last applied", "unused for", "kept bytes", "holder");
        senders.forEach(sender -> System.out.printf(row, sender.name(), sender.lastApplied(),
            sender.isInUse() ? "in use" : text(sender.idle()), sender.keptBytes(), sender.holder()));
    }

    private static String text(final Duration idle)
    {
        return idle.toDays() >= 2 ? idle.toDays() + " d" : idle.toHours() >= 2 ? idle.toHours() + " h" :
            idle.toMinutes() >= 2 ? idle.toMinutes() + " min" : idle.toSeconds() + " s";
    }
}
