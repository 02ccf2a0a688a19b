package io.ukehi.internal.cli;

import io.ukehi.client.MemberSnapshots;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.raft.AdminOutcome;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ukehi snapshot MEMBER...}: makes members take snapshots, and waits until these are durable. */
@Command(
    name = "snapshot",
    description = "Makes members take a snapshot of their state, one after the other, and waits until each " +
        "is durable. Exit code 1 if one makes no progress within the timeout.")
final class SnapshotCommand extends ClusterCommand
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    @Parameters(arity = "1..*", paramLabel = "MEMBER", description = "Members by id.")
    private int[] members;

    @Override
    public Integer call()
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.context()))
        {
            for (final int member : members)
            {
                take(client, member);
            }
        }
        return 0;
    }

    private void take(final UkehiClient client, final int member)
    {
        final long wantedIndex = client.status(member, cluster.timeout()).appliedIndex();
        final AdminOutcome code = client.takeSnapshot(member, cluster.timeout());
        if (AdminOutcome.STARTED != code)
        {
            throw new IllegalStateException(
                "member " + member + " takes no snapshot: " + AdminRefusal.explain(code, client.lastAdminText()));
        }
        final Progress progress = new Progress(cluster.timeoutNs());
        MemberStatus status = client.status(member, cluster.timeout());
        while (status.snapshots().index() < wantedIndex)
        {
            final long takenBytes = status.snapshots().takenBytes();
            progress.onState("member " + member + (MemberSnapshots.NONE == takenBytes ?
                " has not begun its snapshot" : " has written " + takenBytes / 1024 + " KiB of its snapshot"));
            if (progress.hasStalled())
            {
                throw new IllegalStateException(progress.state() + ", and gets no further: see its log. Its newest " +
                    "snapshot is at index " + status.snapshots().index() + ", and it had applied " + wantedIndex);
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            status = client.status(member, cluster.timeout());
        }
        output.print("member " + member + " has a snapshot at index " + status.snapshots().index(),
            "memberId", member, "snapshotIndex", status.snapshots().index());
    }
}
