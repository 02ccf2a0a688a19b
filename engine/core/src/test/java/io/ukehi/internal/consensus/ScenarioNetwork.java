package io.ukehi.internal.consensus;

import static io.ukehi.internal.consensus.Scenario.number;
import static io.ukehi.internal.consensus.Scenario.require;
import static io.ukehi.internal.consensus.Scenario.time;

import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.PeerMessage;
import io.ukehi.internal.raft.VoteKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The lines of a {@link Scenario} about the network. */
final class ScenarioNetwork
{
    private static final long MS = 1_000_000;

    private final SimulatedCluster cluster;

    ScenarioNetwork(final SimulatedCluster cluster)
    {
        this.cluster = cluster;
    }

    void perform(final String[] words)
    {
        final SimulatedNetwork network = cluster.network();
        switch (words[0])
        {
            case "partition" -> partition(words);
            case "heal" -> network.joinAll();
            case "cut" -> links(words[1]).forEach(link -> network.cut(link[0], link[1], true));
            case "join" -> links(words[1]).forEach(link -> network.cut(link[0], link[1], false));
            case "drop" -> links(words[1]).forEach(link -> network.drop(link[0], link[1], kind(words[2])));
            case "pass" -> links(words[1]).forEach(link -> network.pass(link[0], link[1]));
            case "hold" -> links(words[1]).forEach(link -> network.hold(link[0], link[1], kind(words[2])));
            case "release" -> links(words[1]).forEach(link -> require(
                network.release(link[0], link[1], words.length > 2) > 0, () -> "nothing waits"));
            case "replay" -> links(words[1]).forEach(link -> require(
                network.replay(link[0], link[1], kind(words[2])) > 0, () -> "nothing was sent"));
            case "lose-messages" -> network.lossRate(number(words[1]) / 100.0);
            case "repeat-messages" -> network.duplicateRate(number(words[1]) / 100.0);
            case "delay-messages" ->
            {
                final String[] bounds = words[1].split("-");
                network.delayNs(number(bounds[0]) * MS, time(bounds[1]));
            }
            default -> throw new IllegalArgumentException("no such line: " + words[0]);
        }
    }

    private void partition(final String[] words)
    {
        final Map<Integer, Integer> sides = new HashMap<>();
        int side = 0;
        for (int i = 1; i < words.length; i++)
        {
            if ("|".equals(words[i]))
            {
                side++;
            }
            else
            {
                sides.put(number(words[i]), side);
            }
        }
        require(sides.size() == cluster.nodes().size(), () -> "every node is on a side");
        sides.forEach((from, a) -> sides.forEach((to, b) -> cluster.network().cut(from, to, !a.equals(b))));
    }

    /** {@code 1->2} is one link, {@code 1-2} are two. */
    private List<int[]> links(final String text)
    {
        final boolean isOneWay = text.contains("->");
        final String[] ends = text.split(isOneWay ? "->" : "-");
        final List<int[]> links = new ArrayList<>();
        for (final int from : ids(ends[0]))
        {
            for (final int to : ids(ends[1]))
            {
                if (from != to)
                {
                    links.add(new int[]{from, to});
                    if (!isOneWay)
                    {
                        links.add(new int[]{to, from});
                    }
                }
            }
        }
        return links;
    }

    private int[] ids(final String text)
    {
        return "*".equals(text) ? cluster.ids() : new int[]{number(text)};
    }

    private static Predicate<PeerMessage> kind(final String text)
    {
        return switch (text)
        {
            case "any" -> message -> true;
            case "pre-vote" -> message ->
                message instanceof final PeerMessage.VoteRequest request && VoteKind.PRE_VOTE == request.kind() ||
                message instanceof final PeerMessage.VoteReply reply && VoteKind.PRE_VOTE == reply.kind();
            case "vote" -> message ->
                message instanceof final PeerMessage.VoteRequest request && VoteKind.PRE_VOTE != request.kind() ||
                message instanceof final PeerMessage.VoteReply reply && VoteKind.PRE_VOTE != reply.kind();
            case "append" -> PeerMessage.Append.class::isInstance;
            case "ack" -> PeerMessage.Ack.class::isInstance;
            case "accepted" -> message ->
                message instanceof final PeerMessage.Ack ack && AckKind.ACCEPTED == ack.kind();
            case "rejected" -> message ->
                message instanceof final PeerMessage.Ack ack && AckKind.REJECTED == ack.kind();
            case "heartbeat" -> PeerMessage.Heartbeat.class::isInstance;
            case "timeout-now" -> PeerMessage.TimeoutNow.class::isInstance;
            case "repair" -> message ->
                message instanceof PeerMessage.RepairRequest || message instanceof PeerMessage.RepairReply;
            default -> throw new IllegalArgumentException("no such kind of message: " + text);
        };
    }
}
