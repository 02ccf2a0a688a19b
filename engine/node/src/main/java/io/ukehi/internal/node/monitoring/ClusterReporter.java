package io.ukehi.internal.node.monitoring;

import io.ukehi.internal.http.ClusterTimeText;
import io.ukehi.internal.raft.ClusterListener;
import io.ukehi.internal.raft.ClusterMemory;
import io.ukehi.internal.raft.Configuration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Reports mistakes with members and clusters to the error handler, each with its remedy. */
public final class ClusterReporter implements ClusterListener
{
    private final int memberId;
    private final LongSupplier identity;
    private final Consumer<String> report;
    private final Consumer<String> warning;
    private final Consumer<String> info;

    /**
     * @param identity supplies the identity of this member's cluster, or 0 if there is none.
     * @param report   receives the text of each problem.
     * @param warning  receives a text that needs no action, for the log.
     * @param info     receives a text about no problem, for the log.
     */
    public ClusterReporter(
        final int memberId, final LongSupplier identity, final Consumer<String> report, final Consumer<String> warning,
        final Consumer<String> info)
    {
        this.memberId = memberId;
        this.identity = identity;
        this.report = report;
        this.warning = warning;
        this.info = info;
    }

    private static String members(final int[] ids)
    {
        return (1 == ids.length ? "member " : "members ") +
            Arrays.stream(ids).mapToObj(Integer::toString).collect(Collectors.joining(", "));
    }

    private static String cluster(final long identity)
    {
        return ClusterMemory.WITHOUT_IDENTITY == identity || 0 == identity ?
            "a cluster" : String.format("cluster %016x", identity);
    }

    /** The settings name this member alone, which is dangerous if its cluster has other members by now. */
    public void onLoneSettings(final Configuration members)
    {
        if (members.members().length > 1 && members.isMember(memberId))
        {
            report.accept("the settings of member " + memberId + " name only itself, but its cluster has grown. On " +
                "an empty disk it could begin a second cluster. Write into its settings: ukehi.members=" +
                Arrays.stream(members.members()).mapToObj(id -> id + "=" + members.endpoint(id))
                .collect(Collectors.joining(",")));
        }
    }

    @Override
    public void onAwaited(final int[] silentIds, final int[] differentIds)
    {
        if (differentIds.length > 0)
        {
            report.accept("member " + memberId + " is new and begins no cluster: the settings of " +
                members(differentIds) + " name other members. Give all new members the same ukehi.members");
        }
        else if (silentIds.length > 0)
        {
            report.accept("member " + memberId + " is new and waits for " + members(silentIds) +
                ", which may belong to a cluster already. If this member should have data, check its data " +
                "directory. A new cluster begins when all members of ukehi.members have started");
        }
    }

    @Override
    public void onOnlyCopies(final boolean isByClock)
    {
        // A move to new disks looks the same, so this alone is no error.
        warning.accept("member " + memberId + " is one of a majority whose data directories are copies, so commands " +
            "after the time of the copies may be lost. The cluster goes on as after a restore, and tells the " +
            "readers that have seen such commands");
        if (!isByClock)
        {
            report.accept("the clocks do not fit the terms in the copied data of member " + memberId + ", so set " +
                "them. Its next fencing tokens and unique ids may have been given before");
        }
    }

    @Override
    public void onClusterFound(final int fromId, final long foundIdentity, final String address)
    {
        report.accept("member " + memberId + " is new, and member " + fromId + " at " + address + " belongs to " +
            cluster(foundIdentity) + " already. Member " + memberId + " starts no other cluster, and waits to be " +
            "added to that one: see \"ukehi members add\"");
    }

    @Override
    public void onForeignCluster(final int fromId, final long foreignIdentity, final String address)
    {
        report.accept("member " + fromId + (address.isEmpty() ? "" : " at " + address) + " belongs to " +
            cluster(foreignIdentity) + ", and member " + memberId + " to " + cluster(identity.getAsLong()) +
            ", so they ignore each other. Either data directories were swapped (ukehi.data.dir" +
            "), or a second cluster runs at the addresses of the first (ukehi.members)");
    }

    @Override
    public void onClaimed(final int claimedId, final String address, final String otherAddress)
    {
        report.accept("two nodes run as member " + claimedId + ", at " + address + " and at " + otherAddress +
            ". The first one stays, the other must stop. Each member needs its own id and data directory");
    }

    @Override
    public void onOlderCopy(final int fromId)
    {
        report.accept("the data directory of member " + memberId + " is an older copy of itself: member " + fromId +
            " has seen a newer one. Acknowledged entries may be missing here, so the member does not vote or count " +
            "in a majority until a leader has sent them");
    }

    @Override
    public void onVotersAwaited(final int[] ids, final long timeoutNs)
    {
        report.accept("member " + memberId + " does not vote yet: it waits for " +
            (0 == ids.length ? "a leader" : members(ids)) + ", which may have entries that it has acknowledged and " +
            "lost. " + (timeoutNs > 0 ? "It trusts its data directory " +
            TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s after its start at the latest (ukehi.witness.timeout)" :
            "Its data directory is new, a copy or recovered with --voters, or ukehi.witness.required is set. Start " +
            "all members. If one is lost or stays doubtful itself, remove that setting and see " +
            "\"ukehi recover-quorum\"; after --voters, repeat that without the lost member"));
    }

    @Override
    public void onForked(final int forkedId, final long index)
    {
        report.accept("the log of member " + forkedId + " differs from the leader's since entry " + index +
            ", which member " + forkedId + " knows to be committed. It does not count. Keep a copy of its data " +
            "directory, and replace the member: see \"ukehi members replace\"");
    }

    @Override
    public void onClockDifference(final int otherId, final long differenceNs)
    {
        final double seconds = Math.abs(differenceNs) / (double)TimeUnit.SECONDS.toNanos(1);
        report.accept(String.format(Locale.ROOT,
            "the clock of member %d is %.1f s %s that of member %d. Elections, sessions and " +
            "locks do not depend on it, but correct it", otherId, seconds,
            differenceNs > 0 ? "ahead of" : "behind", memberId));
    }

    @Override
    public void onClusterTimeOffset(final long offsetNs)
    {
        report.accept(ClusterTimeText.describe(offsetNs / (double)TimeUnit.SECONDS.toNanos(1)));
    }

    @Override
    public void onCommandLengthDifference(final int otherId, final int maxLength, final int ownLength)
    {
        report.accept("member " + otherId + " takes commands of up to " + maxLength + " bytes, and member " + memberId +
            " of up to " + ownLength + ". Every leader refuses commands above the smallest limit until all members " +
            "have the same ukehi.max.command.length");
    }

    @Override
    public void onTooSmall(final int smallId, final String lack)
    {
        (smallId == memberId ? report : warning).accept("member " + smallId + " " + lack);
    }

    @Override
    public void onLimit(final String text, final boolean isLow)
    {
        (isLow ? warning : info).accept("the group " + text);
    }
}
