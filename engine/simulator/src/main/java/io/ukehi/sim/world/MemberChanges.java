package io.ukehi.sim.world;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.ReconfigurationOutcome;
import io.ukehi.sim.FaultKind;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.Rule;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Changes the members of a simulated cluster, as operators do. Each node, also the leader, may become a voter, a
 * learner or no member, several at once, or all voters are replaced. Sometimes a node is added that does not exist.
 */
final class MemberChanges
{
    /** Nobody answers to this id. */
    private static final int NOBODY = 60;
    private static final int MAX_VOTERS = 5;

    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    private final Configuration first;
    /** By the indexes of their entries. */
    private final TreeMap<Long, Configuration> committed = new TreeMap<>();
    /** By node: the members checked last, and what they were compared with. */
    private final Configuration[] checked;
    private final Configuration[] checkedAgainst;
    /** By node: the index of the snapshot checked last. */
    private final long[] checkedSnapshots;

    MemberChanges(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
        this.checked = new Configuration[settings.size];
        this.checkedAgainst = new Configuration[settings.size];
        this.checkedSnapshots = new long[settings.size];
        this.first = Configuration.of(IntStream.rangeClosed(1, settings.members).toArray(), new int[0], Map.of());
    }

    /** A leader is asked for a change; nothing happens if it takes none. */
    void ask(final SimNode leader)
    {
        final Configuration before = leader.raft().configuration();
        final Configuration target = random.nextInt(3) > 0 ? oneOther(before) : anyOther(before);
        if (null == target)
        {
            return;
        }
        // Learners first, as everybody should; or at once, as Raft itself allows.
        final boolean isPrepared = random.nextInt(4) > 0 || target.isMember(NOBODY) || !isMajoritySure(target);
        final Raft raft = leader.raft();
        final boolean isOwnCommitted = leader.log().termAt(raft.commitIndex()) == raft.term();
        if ((isPrepared ? raft.reconfigure(target) : raft.changeConfiguration(target)) < 0)
        {
            return;
        }
        Rule.check(isOwnCommitted || target.equals(before),
            "members change once an entry of the leader's term is committed", leader.id(), raft.commitIndex());
        world.hit(FaultKind.MEMBERS_CHANGED);
        if (!target.isVoter(leader.id()))
        {
            world.hit(FaultKind.LEADER_REMOVED);
        }
        if (target.isMember(NOBODY))
        {
            world.hit(FaultKind.NEWCOMER_ABSENT);
        }
        if (isDisjoint(before, target))
        {
            world.hit(FaultKind.ALL_REPLACED);
        }
    }

    /** Keys and names wait for all members, so an operator removes one that never runs, as the client advises. */
    void removeAbsentIfKeysWait()
    {
        final SimNode leader = world.leader();
        final Configuration current = null == leader ? null : leader.raft().configuration();
        if (null != current && current.isMember(NOBODY) && !current.keys().areSet())
        {
            leader.raft().reconfigure(current.minus(NOBODY));
        }
    }

    /** Whether most voters know what they have: others neither vote nor count before they have caught up. */
    private boolean isMajoritySure(final Configuration target)
    {
        int count = 0;
        for (final int id : target.voters())
        {
            count += world.node(id).isDoubtful() ? 0 : 1;
        }
        return count > target.voters().length / 2;
    }

    /** One member more, less or in another part. */
    private Configuration oneOther(final Configuration before)
    {
        final SimNode leader = world.leader();
        final boolean isLeader = null != leader && 0 == random.nextInt(4);
        final int id = isLeader ? leader.id() : 1 + random.nextInt(settings.size);
        final int voters = before.voters().length;
        if (before.isMember(NOBODY))
        {
            return before.minus(NOBODY);
        }
        if (0 == random.nextInt(12))
        {
            return before.plusVoter(NOBODY, "");
        }
        if (before.isVoter(id))
        {
            return voters < 2 ? null : 0 == random.nextInt(4) ? before.plusLearner(id, "") : before.minus(id);
        }
        return voters < MAX_VOTERS && random.nextInt(4) > 0 ? before.plusVoter(id, "") :
            before.isMember(id) ? before.minus(id) : before.plusLearner(id, "");
    }

    /** Any voters and learners, or all those that are no voters now. */
    private Configuration anyOther(final Configuration before)
    {
        final boolean isReplacement = random.nextBoolean();
        final int[] voters = new int[settings.size];
        final int[] learners = new int[settings.size];
        int voterCount = 0;
        int learnerCount = 0;
        for (int id = 1; id <= settings.size; id++)
        {
            final boolean isVoter = isReplacement ? !before.isVoter(id) : random.nextBoolean();
            if (isVoter && voterCount < MAX_VOTERS)
            {
                voters[voterCount++] = id;
            }
            else if (!isReplacement && 0 == random.nextInt(4))
            {
                learners[learnerCount++] = id;
            }
        }
        return 0 == voterCount ? null : Configuration.of(
            Arrays.copyOf(voters, voterCount), Arrays.copyOf(learners, learnerCount), Map.of());
    }

    private static boolean isDisjoint(final Configuration before, final Configuration after)
    {
        for (final int id : after.voters())
        {
            if (before.isVoter(id))
            {
                return false;
            }
        }
        return true;
    }

    /** The first of these configurations are committed: those up to an index. */
    void onCommitted(final List<Configuration> configurations, final List<Long> indexes, final long commitIndex)
    {
        for (int i = 0; i < indexes.size() && indexes.get(i) <= commitIndex; i++)
        {
            committed.put(indexes.get(i), configurations.get(i));
        }
    }

    /** What the members have agreed on in the committed entries up to an index. */
    Configuration agreedAt(final long index)
    {
        final Map.Entry<Long, Configuration> entry = committed.floorEntry(index);
        return null == entry ? Configuration.NONE : entry.getValue();
    }

    /** Checks that a node's members are those in its log, or in the snapshot before it (thesis 4.1). */
    void check(final SimNode node)
    {
        if (!node.isUp() || !settings.isChanging)
        {
            return;
        }
        final Configuration members = node.raft().configuration();
        final Configuration inLog = node.newestInLog();
        final Configuration told = null == inLog ? before(node, node.log().firstIndex()) : inLog;
        final int slot = node.id() - 1;
        if (members != checked[slot] || told != checkedAgainst[slot])
        {
            checked[slot] = members;
            checkedAgainst[slot] = told;
            Rule.check(null == told || members.equals(told),
                "the members are those of the newest configuration in the log", node.id(), node.log().lastIndex());
        }
        checkSnapshot(node);
    }

    /** A node that starts from a snapshot, or receives one, learns the members only from it. */
    private void checkSnapshot(final SimNode node)
    {
        final long index = node.snapshotIndex();
        if (index > 0 && index != checkedSnapshots[node.id() - 1])
        {
            checkedSnapshots[node.id() - 1] = index;
            Rule.check(node.snapshotMembers().equals(before(node, index + 1)),
                "a snapshot tells of the members at its last entry", node.id(), index);
        }
    }

    /** Who the members were before an index, all before it being committed; null if the node has never been told. */
    Configuration before(final SimNode node, final long index)
    {
        final Map.Entry<Long, Configuration> newest = committed.floorEntry(index - 1);
        if (null != newest)
        {
            return newest.getValue();
        }
        return index > 1 || node.id() <= settings.members ? first : null;
    }

    /** A configuration is in force at a node. */
    void onInForce(final SimNode node, final Configuration configuration, final long index)
    {
        Rule.check(!configuration.isVoter(NOBODY), "who never catches up does not vote", node.id(), index);
        if (configuration.isJoint() && node.isLeader())
        {
            world.faults().sequences().onJoint(node, configuration);
        }
    }

    /** Compares only voters and learners. */
    private static boolean isSame(final Configuration one, final Configuration other)
    {
        return !one.isJoint() && Arrays.equals(one.voters(), other.voters()) &&
            Arrays.equals(one.learners(), other.learners());
    }

    /** A change has ended. */
    void onEnded(final SimNode leader, final Configuration target, final ReconfigurationOutcome outcome)
    {
        Rule.check(ReconfigurationOutcome.DONE != outcome || isSame(leader.raft().configuration(), target),
            "a change that is done leads to its target", leader.id(), leader.raft().configurationIndex());
    }
}
