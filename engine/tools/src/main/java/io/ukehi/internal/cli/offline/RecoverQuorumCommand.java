package io.ukehi.internal.cli.offline;

import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.Origin;
import io.ukehi.internal.storage.Seal;
import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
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
        "only those members had acknowledged are lost. With --voters, the learners of a second site take over.")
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

    @Option(
        names = "--name",
        paramLabel = "TEXT",
        description = "Needed with several voters: a name that no earlier recovery or drill has had, such as the " +
            "date and time. Give each of them the same, also when you repeat the command without a lost voter.")
    private String name = "";

    /** One group of the member, and the end of its log. */
    private record Group(Path directory, FileStorage storage, WalReport report, LogEnd found)
    {
        static Group of(final Path directory, final FileStorage storage)
        {
            final WalReport report = WalReader.inspect(storage);
            if (null == report.identity())
            {
                throw new IllegalStateException(
                    "the file \"" + IdentityFile.FILE_NAME + "\" in " + directory + " is missing or damaged");
            }
            return new Group(directory, storage, report, LogEnd.read(
                directory, storage, report.identity(), null == report.mark() ? 0 : report.mark().commitIndex()));
        }

        /** Whether the member waits for the other voters of a recovery. */
        boolean isRecovering()
        {
            return null != found.beforeRecovery();
        }

        LogEnd end()
        {
            return isRecovering() ? found.beforeRecovery() : found;
        }

        /** The time of the last committed entry; null if it has none. */
        String time()
        {
            final long timeNs = end().committed().timeNs();
            return 0 == timeNs ? null : Instant.EPOCH.plusNanos(timeNs).toString();
        }
    }

    @Override
    public Integer call() throws IOException
    {
        final int[] ids = voterIds();
        try (FileStorage storage = member.open())
        {
            final IdentityFile.Identity owner = IdentityFile.inspect(storage, new ArrayList<>());
            final int groupCount = null == owner ? 0 : -owner.groupId();
            if (isAlone || ids.length > 0)
            {
                return groupCount > 0 ?
                    takeOver(groupCount, ids) : takeOver(List.of(Group.of(member.directory, storage)), ids);
            }
            if (groupCount > 0)
            {
                throw new IllegalStateException(member.directory + " holds " + groupCount + " groups: name the " +
                    "directory of the doubtful one, such as " + member.directory.resolve("group-0"));
            }
            final WalReport report = WalReader.inspect(storage);
            if (0 == report.doubt().doubtfulTo() && !isCopy(storage))
            {
                member.output.print(
                    member.directory + ": the member is not in doubt; nothing to do", "isChanged", false);
                return 0;
            }
            refuseIfNew(storage, report);
            final Group group = null == owner ? null : Group.of(member.directory, storage);
            if (null != group && group.isRecovering())
            {
                // A voter that comes later could have the most complete log, and overturn what the others commit.
                throw new IllegalStateException("this member waits for all that --voters has named. If one is " +
                    "lost, repeat --voters without it on the others");
            }
            explain(report);
            if (!member.isLossAgreedTo())
            {
                return 1;
            }
            new QuorumRecovery(storage, Origin.of(member.directory), TermClock.SYSTEM)
                .acceptLoss(null == group ? null : group.end().members(), report.lastTerm());
            Files.deleteIfExists(member.directory.resolve(Seal.FILE_NAME));
            member.output.print("the member votes and counts again from its next start", "isChanged", true);
            return 0;
        }
    }

    /** Its vote would help to begin a second cluster beside the members that have the data. */
    private void refuseIfNew(final FileStorage storage, final WalReport report)
    {
        if (0 == report.lastIndex() && storage.exists(ClusterFile.FILE_NAME))
        {
            try (ClusterFile cluster = ClusterFile.open(storage))
            {
                if (0 == cluster.identity() && 0 == cluster.foundIdentity() &&
                    DoubtFile.Reason.NEW_DIRECTORY == report.doubt().reason())
                {
                    throw new IllegalStateException(member.directory + " has never belonged to a cluster, so there " +
                        "is nothing to recover. A new cluster begins when all its members run");
                }
            }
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
            cluster.onOrigin(Origin.of(member.directory));
            return cluster.isCopy() || new Seal(member.directory).isBroken();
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
        name = name.strip();
        if (ids.size() > 1 && name.isEmpty())
        {
            throw new IllegalArgumentException("several voters need the same --name, which no earlier recovery or " +
                "drill has had: for example the date and time");
        }
        return ids.stream().mapToInt(Integer::parseInt).sorted().toArray();
    }

    private int takeOver(final int groupCount, final int[] ids) throws IOException
    {
        final List<FileStorage> opened = new ArrayList<>();
        try
        {
            final List<Group> groups = new ArrayList<>();
            for (int id = 0; id < groupCount; id++)
            {
                final Path directory = member.directory.resolve("group-" + id);
                opened.add(FileStorage.open(directory));
                groups.add(Group.of(directory, opened.getLast()));
            }
            return takeOver(groups, ids);
        }
        finally
        {
            CloseHelper.closeAll(opened);
        }
    }

    /**
     * All groups get one incarnation, because a node has one setting for it.
     *
     * @param given ids of the new voters; none for this member alone.
     */
    private int takeOver(final List<Group> groups, final int[] given) throws IOException
    {
        final Group first = groups.getFirst();
        final int memberId = first.report.identity().memberId();
        final int[] ids = 0 == given.length ? new int[]{memberId} : given;
        final List<Group> open = groups.stream().filter(group -> !isDone(group, ids)).toList();
        open.forEach(group -> checkVoters(group, memberId, ids));
        final long incarnation = 1 == ids.length ? QuorumRecovery.randomIncarnation() :
            open.contains(first) ? incarnationOf(first, ids) : IdentityFile.incarnation(first.storage);
        if (open.isEmpty())
        {
            member.output.print("this recovery is done, with incarnation " + incarnation + "; nothing to do",
                "isChanged", false, "incarnation", incarnation);
            return 0;
        }
        open.forEach(RecoverQuorumCommand::describeLoss);
        System.out.println("Keep all other members stopped: they could go on among themselves, and clients would " +
            "see two clusters. Restart the clients that have known them." + (1 == ids.length ? "" : " The new voters " +
            "begin when all have had this command and have printed the same incarnation. The most complete of " +
            "their logs goes on. If one is lost before, repeat the command without it, with the same --name."));
        if (!member.isLossAgreedTo())
        {
            return 1;
        }
        for (final Group group : open)
        {
            final IdentityFile.Identity owner = group.report.identity();
            final QuorumRecovery.Result result =
                QuorumRecovery.recover(group.directory, group.storage, owner, incarnation, ids);
            member.output.print(group.directory + ": the members were " + result.before() + ". From the next " +
                "start on, the voters are " + Arrays.toString(ids) + ".", "isChanged", true,
                "incarnation", incarnation, "index", result.index(), "term", result.term(), "groupId", owner.groupId(),
                "lastIndex", group.end().index(), "lastTerm", group.end().term(),
                "missingFromIndex", group.end().committed().index() + 1, "missingFromTime", group.time());
        }
        System.out.println("Others join with ukehi.joining=true and ukehi.cluster.incarnation=" + incarnation +
            ", on empty data directories; then: ukehi members add");
        return 0;
    }

    /** Whether the voters have already begun after this very recovery. */
    private boolean isDone(final Group group, final int[] ids)
    {
        if (1 == ids.length || group.isRecovering() ||
            !QuorumRecovery.isOf(IdentityFile.incarnation(group.storage), name, ids))
        {
            return false;
        }
        if (null == group.found.members() || !Arrays.equals(ids, group.found.members().voters()))
        {
            throw new IllegalStateException(group.directory + " has already had a recovery named \"" + name +
                "\". If that is the present one, start the member. Otherwise choose another --name");
        }
        return true;
    }

    private void checkVoters(final Group group, final int memberId, final int[] ids)
    {
        QuorumRecovery.next(group.end().members(), memberId, ids);
        if (ids.length > 1 && 0 == group.end().members().identity() && !isRepeated(group, ids))
        {
            throw new StorageException("the cluster has no identity yet, by which several voters could find each " +
                "other: use --alone on one member");
        }
    }

    private long incarnationOf(final Group group, final int[] ids)
    {
        return isRepeated(group, ids) ?
            QuorumRecovery.incarnationAfter(IdentityFile.incarnation(group.storage), name, ids) :
            QuorumRecovery.incarnationOf(name, ids, group.end().members().identity());
    }

    /** Whether the directory has had a recovery with this name, whole or up to a crash, that this one continues. */
    private boolean isRepeated(final Group group, final int[] ids)
    {
        final long incarnation = IdentityFile.incarnation(group.storage);
        final Configuration named = group.found.members();
        return QuorumRecovery.isOf(
            QuorumRecovery.interimOf(incarnation, group.report.identity().memberId()), name, ids) ||
            QuorumRecovery.isOf(incarnation, name, named.voters()) &&
            (group.isRecovering() || Arrays.stream(ids).allMatch(named::isVoter));
    }

    private static void describeLoss(final Group group)
    {
        describe(group.directory, group.report);
        final LogEnd end = group.end();
        System.out.println("Commands may be missing from entry " + (end.committed().index() + 1) + " on, that is " +
            "after " + Objects.requireNonNullElse(group.time(), "an unknown time") + ". The log in " +
            group.directory + " ends with entry " + end.index() + " of term " + end.term() + ".");
    }

    private static void describe(final Path directory, final WalReport report)
    {
        WalText.state(report, System.out);
        WalText.faults(report, System.out);
        QuorumRecovery.snapshotAhead(directory, report).ifPresent(System.out::println);
        System.out.println();
    }

    private void explain(final WalReport report)
    {
        describe(member.directory, report);
        final long doubtfulTo = report.doubt().doubtfulTo();
        // A copy that waits for the other voters has no record of a doubt.
        final boolean isUnbounded = DoubtFile.UNBOUNDED == doubtfulTo || 0 == doubtfulTo;
        System.out.println("This member may have acknowledged entries " +
            (isUnbounded ? "after " + report.lastIndex() + ", nobody knows how many," :
            "from " + (report.lastIndex() + 1) + " to " + doubtfulTo) +
            " that it does not have. If no remaining member has them, they are lost, although clients were told that " +
            "they are durable.");
        System.out.println("Start all other members first: if a majority is not in doubt, this member repairs " +
            "itself. Otherwise use this command on as few members as make a majority: those whose last entry has the " +
            "highest term and, of these, the highest index.");
        System.out.println("Readers that have seen lost commands are told, and must build their read " +
            "models again. If a running member remembers the lost entries, this one is doubtful again after its " +
            "start. Then repeat the command.");
    }
}
