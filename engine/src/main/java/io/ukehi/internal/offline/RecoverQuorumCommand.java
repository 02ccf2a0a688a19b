package io.ukehi.internal.offline;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.records.ClusterFile;
import io.ukehi.internal.records.DoubtFile;
import io.ukehi.internal.records.IdentityFile;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ukehi recover-quorum DIR}: an operator accepts the entries that a member may have lost, if no leader can be
 * elected otherwise. Works on the data directory of a stopped node.
 */
@Command(
    name = "recover-quorum",
    description = "Lets a stopped member vote again although it may have lost acknowledged entries. Use it only if " +
        "half of the members or more are doubtful or lost for good, so that no leader can be elected. Entries that " +
        "only those members had acknowledged are lost. With --voters, the learners of a second site take over.",
    mixinStandardHelpOptions = true)
public final class RecoverQuorumCommand implements Callable<Integer>
{
    @Mixin
    private StoppedMember member;

    @Option(
        names = "--alone",
        description = "If the majority is lost for good: makes this member the only voter of a new incarnation of " +
            "the cluster, to which the lost members cannot return. Choose the member whose last entry has the " +
            "highest term and, of these, the highest index. Add the others again with empty data directories.")
    private boolean isAlone;

    @Option(
        names = "--voters",
        paramLabel = "ID",
        split = ",",
        description = "As --alone, for several members, which may be learners. Stop them, run the same command on " +
            "each, and start them. They wait for each other, and go on with the most complete of their logs.")
    private String[] voters;

    @Override
    public Integer call() throws IOException
    {
        final int[] ids = voterIds();
        try (FileStorage storage = member.open())
        {
            final WalReport report = WalReader.inspect(storage);
            if (isAlone || ids.length > 0)
            {
                return takeOver(storage, report, ids);
            }
            if (0 == report.doubt().doubtfulTo() && !isCopy(storage))
            {
                member.output().print(
                    member.directory() + ": the member is not in doubt; nothing to do", "isChanged", false);
                return 0;
            }
            explain(report);
            if (!member.isLossAgreedTo())
            {
                return 1;
            }
            try (DoubtFile doubt = DoubtFile.open(storage); ClusterFile cluster = ClusterFile.open(storage))
            {
                cluster.onOrigin(Origin.of(member.directory()));
                cluster.isCopy(false);
                doubt.clear();
            }
            member.output().print("the member votes and counts again from its next start", "isChanged", true);
            return 0;
        }
    }

    private boolean isCopy(final FileStorage storage)
    {
        if (!storage.exists(ClusterFile.FILE_NAME))
        {
            return false;
        }
        try (ClusterFile cluster = ClusterFile.open(storage))
        {
            cluster.onOrigin(Origin.of(member.directory()));
            return cluster.isCopy();
        }
    }

    private int[] voterIds()
    {
        if (null == voters)
        {
            return new int[0];
        }
        final List<String> ids = Stream.of(voters).map(String::strip).filter(id -> !id.isEmpty()).distinct().toList();
        if (isAlone || ids.isEmpty() || ids.size() > Configuration.MAX_VOTERS ||
            !ids.stream().allMatch(id -> id.matches("[1-9][0-9]{0,8}")))
        {
            throw new IllegalArgumentException("--voters takes 1 to " + Configuration.MAX_VOTERS +
                " member ids, such as 4,5,6, and does not go with --alone");
        }
        return ids.stream().mapToInt(Integer::parseInt).sorted().toArray();
    }

    /** @param ids of the new voters; none for this member alone. */
    private int takeOver(final FileStorage storage, final WalReport report, final int[] ids) throws IOException
    {
        if (null == report.identity())
        {
            throw new IllegalStateException("the file \"" + IdentityFile.FILE_NAME + "\" in " + member.directory() +
                " is damaged: use another member");
        }
        final long commitIndex = null == report.mark() ? 0 : report.mark().commitIndex();
        final LogEnd found = LogEnd.read(member.directory(), storage, report.identity());
        final LogEnd end =
            null == found.beforeRecovery() || commitIndex >= found.index() ? found : found.beforeRecovery();
        if (ids.length > 1 && null != end.members() && !end.members().isJoint() &&
            Arrays.equals(ids, end.members().voters()))
        {
            final long incarnation = IdentityFile.incarnation(storage);
            member.output().print("these are the voters already, of incarnation " + incarnation + "; nothing to do",
                "isChanged", false, "incarnation", incarnation);
            return 0;
        }
        final String newVoters =
            Arrays.toString(QuorumRecovery.next(end.members(), report.identity().memberId(), ids).voters());
        final long missingIndex = Math.min(commitIndex, end.index()) + 1;
        final String time = 0 == end.timeNs() ? "an unknown time" : Instant.EPOCH.plusNanos(end.timeNs()).toString();
        describe(report);
        System.out.println("This member's log ends with entry " + end.index() + " of term " + end.term() +
            ", written at " + time + ". Commands after that time may be missing. Entries before " + missingIndex +
            " are known to be committed." +
            (ids.length < 2 ? "" : " Of the new voters, the one with the highest term " +
            "and, of these, the highest index decides what is missing."));
        System.out.println("Keep all other members stopped: they could go on among themselves, and clients would " +
            "see two clusters.");
        if (!member.isLossAgreedTo())
        {
            return 1;
        }
        final QuorumRecovery.Result result =
            QuorumRecovery.recover(member.directory(), storage, report.identity(), ids);
        System.out.println("The members were " + result.before() + ". From this member's next start on, the voters " +
            "are " + newVoters + "." + (ids.length < 2 ? "" : " They begin when all of them have had this command."));
        member.output().print("Others join with ukehi.joining=true and ukehi.cluster.incarnation=" +
            result.incarnation() + ", on empty data directories; then: ukehi members add", "isChanged", true,
            "incarnation", result.incarnation(), "index", result.index(), "term", result.term(),
            "lastIndex", end.index(), "lastTerm", end.term(), "lastTime", 0 == end.timeNs() ? null : time,
            "missingFromIndex", missingIndex);
        return 0;
    }

    private void describe(final WalReport report)
    {
        WalText.state(report, System.out);
        WalText.faults(report, System.out);
        QuorumRecovery.snapshotAhead(member.directory(), report).ifPresent(System.out::println);
        System.out.println();
    }

    private void explain(final WalReport report)
    {
        describe(report);
        final long doubtfulTo = report.doubt().doubtfulTo();
        // A copy that waits for witnesses has no record of a doubt.
        final boolean isUnbounded = DoubtFile.UNBOUNDED == doubtfulTo || 0 == doubtfulTo;
        System.out.println("This member may have acknowledged entries " +
            (isUnbounded ? "behind " + report.lastIndex() + ", nobody knows how many," :
            "from " + (report.lastIndex() + 1) + " to " + doubtfulTo) +
            " that it does not have. If no remaining member has them, they are lost, although clients were told that " +
            "they are durable.");
        System.out.println("Start all other members first: if a majority is not in doubt, this member repairs " +
            "itself. Otherwise use this command on as few members as make a majority: those whose last entry has the " +
            "highest term and, of these, the highest index.");
        System.out.println("The cluster keeps its identity, so readers do not notice the loss: build their read " +
            "models again. If a running member remembers the lost entries, this one is doubtful again after its " +
            "start. Then repeat the command.");
    }
}
