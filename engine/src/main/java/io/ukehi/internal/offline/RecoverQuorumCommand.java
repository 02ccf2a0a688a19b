package io.ukehi.internal.offline;

import io.ukehi.internal.records.ClusterFile;
import io.ukehi.internal.records.DoubtFile;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import java.io.IOException;
import java.util.concurrent.Callable;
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
        "only those members had acknowledged are lost.",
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

    @Override
    public Integer call() throws IOException
    {
        try (FileStorage storage = member.open())
        {
            final WalReport report = WalReader.inspect(storage);
            if (isAlone)
            {
                return goOnAlone(storage, report);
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

    private int goOnAlone(final FileStorage storage, final WalReport report) throws IOException
    {
        WalText.state(report, System.out);
        WalText.faults(report, System.out);
        QuorumRecovery.snapshotAhead(member.directory(), report).ifPresent(System.out::println);
        System.out.println();
        System.out.println("This member's log ends with entry " + report.lastIndex() + ". Later or other entries that" +
            " only the lost members had acknowledged are lost. Never start those members again: they could go on" +
            " among themselves, and clients would see two clusters.");
        if (!member.isLossAgreedTo())
        {
            return 1;
        }
        final QuorumRecovery.Result result = QuorumRecovery.recover(member.directory(), storage, report.identity());
        System.out.println("The members were " + result.before() + ". From its next start on member " +
            report.identity().memberId() + " is the only one, by entry " + result.index() + " of term " +
            result.term() + ".");
        member.output().print("Others join with ukehi.joining=true and ukehi.cluster.incarnation=" +
            result.incarnation() + ", on empty data directories; then: ukehi members add", "isChanged", true,
            "incarnation", result.incarnation(), "index", result.index(), "term", result.term());
        return 0;
    }

    private void explain(final WalReport report)
    {
        WalText.state(report, System.out);
        WalText.faults(report, System.out);
        QuorumRecovery.snapshotAhead(member.directory(), report).ifPresent(System.out::println);
        final long doubtfulTo = report.doubt().doubtfulTo();
        // A copy that waits for witnesses has no record of a doubt.
        final boolean isUnbounded = DoubtFile.UNBOUNDED == doubtfulTo || 0 == doubtfulTo;
        System.out.println();
        System.out.println("This member may have acknowledged entries " +
            (isUnbounded ? "behind " + report.lastIndex() + ", nobody knows how many," :
            "from " + (report.lastIndex() + 1) + " to " + doubtfulTo) +
            " that it does not have. If no remaining member has them, they are lost, although clients were told that " +
            "they are durable.");
        System.out.println("Start all other members first: if a majority is not in doubt, this member repairs " +
            "itself. Otherwise use this command on as few members as make a majority: those whose last entry has the " +
            "highest term and, of these, the highest index.");
    }
}
