package io.ukehi.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberSnapshots;
import io.ukehi.client.MemberStatus;
import io.ukehi.internal.options.ClusterCommand;
import io.ukehi.internal.options.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code ukehi status}: asks each member for its status, whether it leads or not. */
@Command(
    name = "status",
    description = "Prints the status of each member, in each group if there are several. Exit code 1 if there is no " +
        "leader, a member does not answer, or members belong to different clusters.",
    mixinStandardHelpOptions = true)
final class StatusCommand extends ClusterCommand
{
    private static final int NO_GROUP = -1;
    private static final String ROW = "%6s  %-13s %8s %10s %10s %10s %10s %10s  %-16s %9s %6s %7s%n";

    @Override
    public Integer call()
    {
        int code = 0;
        final List<ClientContext> contexts = cluster.contexts();
        for (final ClientContext context : contexts)
        {
            final ClusterStatus status;
            final List<Integer> fullDisks;
            try (StatusSource source = new StatusSource(
                context, Math.min(cluster.timeoutNs(), TimeUnit.SECONDS.toNanos(2))))
            {
                status = source.read();
                fullDisks = source.fullDisks;
            }
            if (contexts.size() > 1 && !output.isJson())
            {
                System.out.println("group " + context.groupId());
            }
            print(status, contexts.size() > 1 ? context.groupId() : NO_GROUP, output);
            fullDisks.forEach(id -> (output.isJson() ? System.err : System.out).printf(
                "%6d  has a full disk: make room for its data directory%n", id));
            code |= status.leaderId() > 0 && status.silent().isEmpty() && status.clusters().size() < 2 ? 0 : 1;
        }
        return code;
    }

    static void print(final ClusterStatus status, final Output output)
    {
        print(status, NO_GROUP, output);
    }

    /** @param groupId {@link #NO_GROUP} if there is only one. */
    private static void print(final ClusterStatus status, final int groupId, final Output output)
    {
        if (output.isJson())
        {
            final List<Object> pairs = new ArrayList<>(List.of(
                "leaderId", status.leaderId(), "members", status.members().stream().map(HttpStatus::object).toList(),
                "silent", status.silent()));
            if (NO_GROUP != groupId)
            {
                pairs.addAll(0, List.of("groupId", groupId));
            }
            output.printObject(pairs.toArray());
        }
        else
        {
            print(status);
        }
    }

    static void print(final ClusterStatus status)
    {
        System.out.printf(ROW, "member", "role", "term", "last", "durable", "commit", "applied", "snapshot",
            "state digest",
            "elections", "errors", "clients");
        for (final MemberStatus member : status.members())
        {
            System.out.printf(ROW, member.nodeId(), member.role().name().toLowerCase(Locale.ROOT), member.term(),
                member.lastIndex(), member.durableIndex(), member.commitIndex(), member.appliedIndex(),
                member.snapshots().index(),
                String.format("%016x", member.stateDigest()), member.electionCount(), member.errorCount(),
                member.sessionCount());
        }
        printClusters(status.clusters());
        for (final MemberStatus member : status.members())
        {
            if (0 != member.doubtfulTo())
            {
                System.out.printf("%6d  may have lost acknowledged entries %s: it does not vote or count in a " +
                    "majority until it has caught up with a leader%n", member.nodeId(),
                    MemberStatus.UNBOUNDED == member.doubtfulTo() ? "without a bound" : "up to " + member.doubtfulTo());
            }
        }
        if ((status.leaderId() <= 0 || !status.silent().isEmpty()) &&
            status.members().stream().anyMatch(member -> 0 != member.doubtfulTo()))
        {
            System.out.println("Start all members: another one may have those entries. If the members without " +
                "doubt cannot become a majority, see \"ukehi recover-quorum --help\".");
        }
        status.members().forEach(StatusCommand::printSnapshots);
        for (final int silent : status.silent())
        {
            System.out.printf("%6d  does not answer%n", silent);
        }
    }

    private static void printClusters(final SortedMap<Long, List<Integer>> clusters)
    {
        clusters.forEach((identity, members) -> System.out.printf("cluster %016x%s%n", identity,
            1 == clusters.size() ? "" : ": member " + members.stream().map(String::valueOf).collect(
            Collectors.joining(", "))));
        if (clusters.size() > 1)
        {
            System.out.println("These members belong to different clusters: data directories were swapped, or a " +
                "second cluster has begun on the same addresses.");
        }
    }

    private static void printSnapshots(final MemberStatus member)
    {
        final MemberSnapshots snapshots = member.snapshots();
        if (snapshots.loadedPercent() != MemberSnapshots.NONE)
        {
            System.out.printf("%6d  loads a snapshot, %d %% done%n",
                member.nodeId(), snapshots.loadedPercent());
        }
        if (snapshots.takenBytes() != MemberSnapshots.NONE)
        {
            System.out.printf("%6d  takes a snapshot, %d KiB written%n",
                member.nodeId(), snapshots.takenBytes() / 1024);
        }
        if (snapshots.sentPercent() != MemberSnapshots.NONE)
        {
            System.out.printf("%6d  sends a snapshot, %d %% done%n",
                member.nodeId(), snapshots.sentPercent());
        }
        if (snapshots.receivedPercent() != MemberSnapshots.NONE)
        {
            System.out.printf("%6d  receives a snapshot, %d %% done%n",
                member.nodeId(), snapshots.receivedPercent());
        }
    }
}
