package io.ukehi.internal.cli;

import io.ukehi.client.AdminAnswer;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.ClusterMember;
import io.ukehi.client.MemberSnapshots;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.internal.cli.common.ClusterCommand;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.offline.ReaddressCommand;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.raft.AdminOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ukehi members}: lists the members, and changes them. */
@Command(
    name = "members",
    description = "Prints the members that the leader knows. The subcommands change them while the cluster " +
        "runs, and wait until the change is committed. They show how a new voter catches up. Exit code 1 if " +
        "the change fails or times out; it may then still happen. The command waits for a starting node until the " +
        "timeout. While the leader hears a new voter, the command waits beyond the timeout, until the leader gives up.",
    subcommands = {
        MembersCommand.Add.class, MembersCommand.Remove.class, MembersCommand.Replace.class,
        MembersCommand.Promote.class, ReaddressCommand.class,
        CommandLine.HelpCommand.class})
final class MembersCommand extends ClusterCommand
{
    private static final String ROW = "%6s  %-8s %12s  %-8s %s%n";
    private static final String MEMBER =
        "ID=HOST:PEERPORT:CLIENTPORT. The node runs already, with ukehi.joining=true.";

    @Override
    public Integer call()
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.context()))
        {
            final List<ClusterMember> members = client.members(cluster.timeout());
            if (output.isJson())
            {
                output.printObject("members", members.stream().map(MembersCommand::object).toList());
                return 0;
            }
            System.out.printf(ROW, "member", "state", "durable", "contact", "endpoint");
            for (final ClusterMember member : members)
            {
                System.out.printf(ROW, member.id(), member.state(),
                    member.matchIndex() < 0 ? "?" : member.matchIndex(), member.contact(), member.endpoint());
            }
            return 0;
        }
    }

    private static Map<String, Object> object(final ClusterMember member)
    {
        return Output.object(
            "memberId", member.id(), "state", member.state(),
            "durableIndex", member.matchIndex() < 0 ? null : member.matchIndex(), "contact", member.contact(),
            "endpoint", member.endpoint());
    }

    private static int change(
        final ClusterOptions cluster,
        final Output output,
        final String done,
        final Function<UkehiClient, AdminAnswer> request)
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.context()))
        {
            final AdminAnswer answer = request.apply(client);
            if (answer.isSuccess())
            {
                output.print(done, "done", done);
                return 0;
            }
            throw new IllegalStateException(AdminRefusal.explain(answer.outcome(), answer.text()));
        }
    }

    /**
     * Repeats the request for a new voter as long as that voter makes progress. The leader goes on sending to it
     * between the requests. It soon gives up on a silent node, which may only be starting.
     *
     * @param request takes a timeout.
     */
    private static AdminAnswer catchUp(
        final UkehiClient client, final Duration timeout, final int id, final Function<Duration, AdminAnswer> request)
    {
        final Progress progress = new Progress(timeout.toNanos());
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        AdminAnswer silence = null;
        while (true)
        {
            try
            {
                final AdminAnswer answer =
                    request.apply(timeout.compareTo(Progress.INTERVAL) < 0 ? timeout : Progress.INTERVAL);
                if (!isSilent(answer) || System.nanoTime() - deadlineNs >= 0)
                {
                    return answer;
                }
                silence = answer;
            }
            catch (final ClientTimeoutException ex)
            {
                final boolean hasLeader = look(client, id, progress);
                if (progress.hasStalled() && hasLeader && null != silence)
                {
                    return silence;
                }
                if (progress.hasStalled())
                {
                    throw !hasLeader || progress.state().isEmpty() ? ex : new IllegalStateException(progress.state() +
                        ", and gets no further. It may still become a voter: see \"ukehi members\" and its log");
                }
            }
        }
    }

    /** Only the text tells this refusal from those that a repetition cannot change. */
    private static boolean isSilent(final AdminAnswer answer)
    {
        return AdminOutcome.NOT_CAUGHT_UP == answer.outcome() && answer.text().contains("was silent");
    }

    /** Finds out how far a new voter is. Returns whether a leader has answered. */
    private static boolean look(final UkehiClient client, final int id, final Progress progress)
    {
        try
        {
            for (final ClusterMember member : client.members(Progress.INTERVAL))
            {
                if (id == member.id() && "learner".equals(member.state()) && "heard".equals(member.contact()))
                {
                    // The leader sees smaller steps than a status shows, and gives up on a member that makes no
                    // progress.
                    progress.onAlive();
                    progress.onState("member " + id + " " + catchingUp(client, id));
                }
            }
            return true;
        }
        catch (final ClientTimeoutException | IllegalArgumentException ignore)
        {
            // The leader is gone. The next request finds its successor.
            return false;
        }
    }

    private static String catchingUp(final UkehiClient client, final int id)
    {
        final MemberStatus leader = client.status(client.leaderId(), Progress.INTERVAL);
        if (MemberSnapshots.NONE != leader.snapshots().sentPercent())
        {
            return "has " + leader.snapshots().sentPercent() + " % of a snapshot";
        }
        try
        {
            return "has " + client.status(id, Progress.INTERVAL).lastIndex() + " of " + leader.lastIndex() +
                " entries";
        }
        catch (final ClientTimeoutException ignore)
        {
            return "catches up, and does not answer this client";
        }
    }

    /** 0 for a malformed member, which the leader refuses. */
    private static int idOf(final String member)
    {
        return NodeAddress.parse(member, new ArrayList<>()).stream().mapToInt(NodeAddress::id).findFirst().orElse(0);
    }

    /** {@code ukehi members add MEMBER}. */
    @Command(
        name = "add",
        description = "Makes a node a voter when it has caught up, or changes a member's address.")
    static final class Add extends ClusterCommand
    {
        @Option(names = "--learner",
            description = "Makes the node a learner, which gets the log but does not vote. It may be a voter now.")
        private boolean isLearner;

        @Parameters(index = "0", paramLabel = "MEMBER", description = MEMBER)
        private String member;

        @Override
        public Integer call()
        {
            return change(cluster, output, member + (isLearner ? " learns" : " votes"), this::add);
        }

        private AdminAnswer add(final UkehiClient client)
        {
            final AdminAnswer answer = isLearner ? client.addLearner(member, cluster.timeout()) :
                catchUp(client, cluster.timeout(), idOf(member), turn -> client.addMember(member, turn));
            if (answer.isSuccess())
            {
                System.err.println("A member whose settings name only itself, without ukehi.joining, could begin a " +
                    "second cluster on an empty disk. Write into its settings: ukehi.members=" + list(client));
            }
            return answer;
        }

        private String list(final UkehiClient client)
        {
            try
            {
                return client.members(cluster.timeout()).stream().map(known -> known.id() + "=" + known.endpoint())
                    .collect(Collectors.joining(","));
            }
            catch (final UkehiClientException ex)
            {
                // The change is committed, so the command must not fail.
                return "(all that \"ukehi members\" prints)";
            }
        }
    }

    /** {@code ukehi members remove ID}. */
    @Command(
        name = "remove",
        description = "Removes a member, which may be the leader. You can then stop its node.")
    static final class Remove extends ClusterCommand
    {
        @Parameters(index = "0", paramLabel = "ID")
        private int id;

        @Override
        public Integer call()
        {
            return change(cluster, output, "member " + id + " is removed",
                client -> client.removeMember(id, cluster.timeout()));
        }
    }

    /** {@code ukehi members replace ID MEMBER}. */
    @Command(
        name = "replace",
        description = "Replaces a member by a node, in one change, when the node has caught up.")
    static final class Replace extends ClusterCommand
    {
        @Parameters(index = "0", paramLabel = "ID", description = "Member to be replaced.")
        private int id;

        @Parameters(index = "1", paramLabel = "MEMBER", description = MEMBER)
        private String member;

        @Override
        public Integer call()
        {
            return change(cluster, output, member + " has replaced member " + id, client ->
                catchUp(client, cluster.timeout(), idOf(member), turn -> client.replaceMember(id, member, turn)));
        }
    }

    /** {@code ukehi members promote ID}. */
    @Command(
        name = "promote",
        description = "Makes a learner a voter when it has caught up.")
    static final class Promote extends ClusterCommand
    {
        @Parameters(index = "0", paramLabel = "ID")
        private int id;

        @Override
        public Integer call()
        {
            return change(cluster, output, "member " + id + " votes",
                client -> catchUp(client, cluster.timeout(), id, turn -> client.promote(id, turn)));
        }
    }
}
