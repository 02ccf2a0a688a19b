package io.ukehi.internal.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberChecks;
import io.ukehi.client.MemberLag;
import io.ukehi.client.MemberQuorum;
import io.ukehi.client.MemberSnapshots;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.MemberVersions;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.SecondsConverter;
import io.ukehi.internal.raft.Rehearsal;
import io.ukehi.internal.report.VersionText;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ukehi status}: asks each member for its status, whether it leads or not. */
@Command(
    name = "status",
    description = {
        "Prints the status of each member and the last check that it has passed, in each group if there are " +
            "several. Exit code 1 if there is no leader, a member does not answer or its certificate has expired, a " +
            "voter has long been cut off or has lost its data, a listed node was never added or has been removed, " +
            "a member says over HTTP that it is too small for the cluster's limits (not with --wait), " +
            "the members' states differ, a member waits at a failed entry, or members belong to different clusters, " +
            "or to another one than ukehi.client.cluster.identity names.",
        "If the command reaches the leader's HTTP port, it also prints the limits with their causes, and how many " +
            "new keys a second the cluster can take without reaching their limit.",
        "With --output json, the fields of each member include upToDateVoters, spareVoters and cutOffId (0 except " +
            "at the leader); rulesVersion (-1 if unknown), lowestRulesVersion and highestRulesVersion; " +
            "rulesVersionHeld (0 or 1); checkedIndex, differentIndex and undecidedIndex; lagEntries and " +
            "catchUpSeconds (-1 while the member does not come closer). A member with security that answers HTTP " +
            "also has certificateEnd and isCertificateRefused. Remarks go to standard error."})
final class StatusCommand extends ClusterCommand
{
    private static final double MIB = 1 << 20;
    /** From this part of its limit on, a store is nearly full. */
    private static final int NEARLY_FULL_PERCENT = 90;
    private static final String ROW = "%6s  %-13s %8s %10s %10s %10s %10s %10s  %-16s %9s %6s %7s%n";
    private static final long POLL_MS = 200;

    @Option(
        names = "--wait",
        paramLabel = "SECONDS",
        converter = SecondsConverter.class,
        description = "First waits for up to this time until all voters are up to date, so that you can stop one. " +
            "Exit code 1 if they are not.")
    private Integer waitSeconds;

    /** For each group, what its leader had committed when the wait first found one. */
    private final Map<Integer, Long> awaitedIndexes = new HashMap<>();

    @Override
    public Integer call() throws InterruptedException
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(null == waitSeconds ? 0 : waitSeconds);
        final List<StatusSource.Group> groups = awaitGood(deadlineNs);
        for (final StatusSource.Group group : groups)
        {
            print(group, groups.size() > 1, output);
        }
        if (null != waitSeconds && !isGood(groups))
        {
            System.err.println("ukehi: after " + waitSeconds + " s, not all members are there and up to date. If " +
                "those above look well, name all members with -e");
        }
        return isGood(groups) ? 0 : 1;
    }

    private List<StatusSource.Group> awaitGood(final long deadlineNs) throws InterruptedException
    {
        while (true)
        {
            // Only a member can say how many groups there are, so a source that has found none is used once.
            try (StatusSource source = new StatusSource(cluster))
            {
                final boolean isLasting = source.hasFoundMember();
                do
                {
                    final List<StatusSource.Group> groups = source.read();
                    if (isLasting && isGood(groups) || System.nanoTime() - deadlineNs >= 0)
                    {
                        return groups;
                    }
                    Thread.sleep(POLL_MS);
                }
                while (isLasting);
            }
        }
    }

    /** A rolling restart that lowers a limit waits between members that are too small until it has ended. */
    private boolean isGood(final List<StatusSource.Group> groups)
    {
        return groups.stream().allMatch(group -> !group.isForeign() && !group.isAnyLockedOut() &&
            group.outsiders().isEmpty() && isHealthy(group.status()) && (null != waitSeconds ? isWhole(group) :
            group.answers().stream().allMatch(answer -> null == answer.tooSmall())));
    }

    private static boolean isHealthy(final ClusterStatus status)
    {
        return status.leaderId() > 0 && status.silent().isEmpty() && status.clusters().size() < 2 &&
            0 == leaderOf(status).quorum().cutOffId() && status.members().stream().allMatch(member ->
            0 == member.checks().differentIndex() && 0 == member.checks().undecidedIndex() &&
            !member.quorum().isReplaced());
    }

    /** The leader knows the logs. The members themselves know their states. */
    private boolean isWhole(final StatusSource.Group group)
    {
        final MemberStatus leader = leaderOf(group.status());
        final long index = awaitedIndexes.computeIfAbsent(group.id(), id -> leader.commitIndex());
        return leader.quorum().upToDate() == leader.quorum().voters() && group.status().members().stream().allMatch(
            member -> member.leaderId() == leader.nodeId() && 0 == member.doubtfulTo() &&
            !member.quorum().isWaiting() && member.appliedIndex() >= index && 0 == member.lag().entries()) &&
            group.answers().stream().noneMatch(HttpStatus.Answer::isDiskFull);
    }

    private static MemberStatus leaderOf(final ClusterStatus status)
    {
        return status.members().stream().filter(member -> member.nodeId() == status.leaderId()).findFirst()
            .orElse(null);
    }

    static void print(final StatusSource.Group group, final boolean isOneOfSeveral, final Output output)
    {
        final ClusterStatus status = group.status();
        if (output.isJson())
        {
            final List<Object> pairs = new ArrayList<>(isOneOfSeveral ? List.of("groupId", group.id()) : List.of());
            pairs.addAll(List.of(
                "leaderId", status.leaderId(),
                "members", status.members().stream().map(member -> object(member, group.answers())).toList(),
                "silent", status.silent()));
            output.printObject(pairs.toArray());
        }
        else
        {
            System.out.print(isOneOfSeveral ? "group " + group.id() + "\n" : "");
            print(status, group.refusals().keySet());
        }
        final PrintStream remarks = output.isJson() ? System.err : System.out;
        group.refusals().values().forEach(remarks::println);
        group.notes().forEach(remarks::println);
        group.outsiders().forEach(id -> remarks.printf("%6d  runs, but is no member of the cluster: add it with " +
            "\"ukehi members add\", or stop it and leave it out of the endpoints%n", id));
        if (group.isForeign())
        {
            remarks.println(ClientContext.CLUSTER_IDENTITY_PROP_NAME + " names another cluster, " + group.allowed() +
                ". Correct the endpoints, or the setting if the cluster was restored.");
        }
    }

    private static Map<String, Object> object(final MemberStatus member, final List<HttpStatus.Answer> answers)
    {
        final Map<String, Object> object = HttpStatus.object(member);
        for (final HttpStatus.Answer answer : answers)
        {
            if (answer.status().nodeId() == member.nodeId() && null != answer.certificateEnd())
            {
                object.put("certificateEnd", answer.certificateEnd());
                object.put("isCertificateRefused", answer.isCertificateRefused());
            }
            if (answer.status().nodeId() == member.nodeId())
            {
                object.put("clockOffsetSeconds", answer.clockOffsetSeconds());
                object.computeIfAbsent("limits", name -> answer.limits().isEmpty() ? null : answer.limits());
                object.put("missingDiskBytes", answer.missingDiskBytes());
                object.computeIfAbsent("tooSmall", name -> answer.tooSmall());
            }
            if (answer.status().nodeId() == member.nodeId() && null != answer.archive())
            {
                object.putAll(answer.archive().object());
            }
        }
        return object;
    }

    static void print(final ClusterStatus status)
    {
        print(status, Set.of());
    }

    /** @param refusingIds members without a status for which the caller prints the reason. */
    private static void print(final ClusterStatus status, final Set<Integer> refusingIds)
    {
        System.out.printf(ROW, "member", "role", "term", "last", "durable", "commit", "applied", "snapshot",
            "state digest",
            "elections", "errors", "clients");
        for (final MemberStatus member : status.members())
        {
            System.out.printf(ROW, member.nodeId(), HttpStatus.roleOf(member), member.term(),
                member.lastIndex(), member.durableIndex(), member.commitIndex(), member.appliedIndex(),
                member.snapshots().index(),
                String.format("%016x", member.stateDigest()), member.electionCount(), member.errorCount(),
                member.sessionCount());
        }
        printClusters(status.clusters());
        printVoters(leaderOf(status));
        status.members().stream().filter(member -> member.stateSize() >= 0)
            .max(Comparator.comparingLong(MemberStatus::appliedIndex)).ifPresent(StatusCommand::printStore);
        printVersions(status.members());
        printChecks(status.members());
        final boolean hasBegun = status.members().stream().anyMatch(member -> 0 != member.lastIndex());
        for (final MemberStatus member : status.members())
        {
            if (!hasBegun && 0 != member.doubtfulTo())
            {
                System.out.printf("%6d  has no data: a new cluster begins when all its members run. If this member " +
                    "should have data, check its data directory%n", member.nodeId());
            }
            else if (member.quorum().isReplaced())
            {
                System.out.printf("%6d  has lost the log with which it became a member, and will not vote: remove " +
                    "it and add it again, with \"ukehi members\"%n", member.nodeId());
            }
            else if (0 != member.doubtfulTo())
            {
                System.out.printf("%6d  may have lost acknowledged entries %s: it does not vote or count in a " +
                    "majority until it has caught up with a leader%n", member.nodeId(),
                    MemberStatus.UNBOUNDED == member.doubtfulTo() ? "without a bound" : "up to " + member.doubtfulTo());
            }
        }
        if (hasBegun && (status.leaderId() <= 0 || !status.silent().isEmpty()) &&
            status.members().stream().anyMatch(member -> 0 != member.doubtfulTo()))
        {
            System.out.println("Start all members: another one may have those entries. If the members without " +
                "doubt cannot become a majority, see \"ukehi recover-quorum --help\".");
        }
        status.members().forEach(StatusCommand::printSnapshots);
        status.members().forEach(StatusCommand::printLag);
        status.silent().stream().filter(id -> !refusingIds.contains(id))
            .forEach(id -> System.out.printf("%6d  does not answer%n", id));
    }

    private static void printVoters(final MemberStatus leader)
    {
        final MemberQuorum quorum = null == leader ? MemberQuorum.NONE : leader.quorum();
        if (quorum.voters() > 0)
        {
            System.out.printf("voters up to date: %d of %d, so the cluster can lose %s%n",
                quorum.upToDate(), quorum.voters(), 0 == quorum.spare() ? "none" : quorum.spare());
        }
        if (0 != quorum.cutOffId())
        {
            System.out.printf("%6d  is not heard by the leader: start it, or open the peer ports%n", quorum.cutOffId());
        }
    }

    private static void printClusters(final SortedMap<Long, List<Integer>> clusters)
    {
        clusters.forEach((identity, members) -> System.out.printf("cluster %016x%s%s%n", identity,
            Rehearsal.is(identity) ? ", a rehearsal, which writes no archive" : "",
            1 == clusters.size() ? "" : ": member " + members.stream().map(String::valueOf).collect(
            Collectors.joining(", "))));
        if (clusters.size() > 1)
        {
            System.out.println("These members belong to different clusters: data directories were swapped, or a " +
                "second cluster has begun on the same addresses.");
        }
    }

    private static void printStore(final MemberStatus member)
    {
        final long percent = (long)(100.0 * member.stateSize() / Math.max(1, member.stateLimit()));
        System.out.println(String.format(Locale.ROOT, "store %.1f MiB", member.stateSize() / MIB) +
            (member.stateLimit() < 0 ? "" : " of " + Math.round(member.stateLimit() / MIB) + " MiB (" + percent +
            " %)" + (percent < NEARLY_FULL_PERCENT ? "" :
            ": it refuses writes when it is full. Delete keys, or raise the limit")));
    }

    /** Members get lines of their own only while their programs differ. */
    private static void printVersions(final List<MemberStatus> members)
    {
        final MemberVersions newest = members.stream()
            .max(Comparator.comparingLong(MemberStatus::commitIndex)).map(MemberStatus::versions).orElse(null);
        if (null == newest)
        {
            return;
        }
        final String inForce = VersionText.inForce(newest.inForce(), newest.isHeld());
        if (members.stream().allMatch(member -> programOf(member.versions()).equals(programOf(newest))))
        {
            System.out.println(inForce + "; each member above " + programOf(newest));
            return;
        }
        System.out.println(inForce);
        members.forEach(member -> System.out.printf("%6d  %s%n", member.nodeId(), programOf(member.versions())));
    }

    private static void printChecks(final List<MemberStatus> members)
    {
        if (members.stream().anyMatch(member -> member.checks().checkedIndex() > 0))
        {
            System.out.println("last passed check: " + members.stream().map(member -> "member " + member.nodeId() +
                (member.checks().checkedIndex() > 0 ? " at " + member.checks().checkedIndex() : " none"))
                .collect(Collectors.joining(", ")));
        }
        else if (!members.isEmpty())
        {
            System.out.println("no passed check yet");
        }
        for (final MemberStatus member : members)
        {
            final MemberChecks checks = member.checks();
            if (0 != checks.differentIndex())
            {
                System.out.printf("%6d  has a state that differs from another member's at index %d, and no majority " +
                    "is known to have it: read its log%n", member.nodeId(), checks.differentIndex());
            }
            else if (0 != checks.differenceCount())
            {
                System.out.printf("%6d  has found different states earlier: its log says where%n", member.nodeId());
            }
            if (0 != checks.undecidedIndex())
            {
                System.out.printf("%6d  waits until a majority has decided about the failed entry %d: read its log%n",
                    member.nodeId(), checks.undecidedIndex());
            }
        }
    }

    private static String programOf(final MemberVersions versions)
    {
        return "runs " + VersionText.range(versions.lowest(), versions.highest());
    }

    private static void printSnapshots(final MemberStatus member)
    {
        final MemberSnapshots snapshots = member.snapshots();
        printTask(member, "loads a snapshot, %d %% done", snapshots.loadedPercent());
        printTask(member, "takes a snapshot, %d KiB written", Math.floorDiv(snapshots.takenBytes(), 1024));
        printTask(member, "sends a snapshot, %d %% done", snapshots.sentPercent());
        printTask(member, "receives a snapshot, %d %% done", snapshots.receivedPercent());
    }

    private static void printLag(final MemberStatus member)
    {
        final MemberLag lag = member.lag();
        if (lag.entries() > 0)
        {
            final boolean isAtSnapshot =
                Math.max(member.snapshots().loadedPercent(), member.snapshots().receivedPercent()) >= 0;
            System.out.printf("%6d  is %d entries behind, and %s%n", member.nodeId(), lag.entries(),
                lag.seconds() < 0 ? "has not come closer in the last second" :
                "needs about " + lag.seconds() + " s " + (isAtSnapshot ? "for the snapshot" : "to catch up"));
        }
    }

    private static void printTask(final MemberStatus member, final String task, final long progress)
    {
        if (MemberSnapshots.NONE != progress)
        {
            System.out.printf("%6d  " + task + "%n", member.nodeId(), progress);
        }
    }
}
