package io.ukehi.sim.world;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.Replica;
import io.ukehi.sim.environment.Rule;
import java.util.Arrays;

/**
 * Checks what a node does by itself: it applies in order, changes the members one step at a time, and gives up
 * leadership and a transfer of it in time.
 */
final class NodeRules
{
    private final SimNode node;
    private final SimSettings settings;
    /** When the node, as leader of a term, has heard each peer last, by the time in which it listened. */
    private final long[] heardNs;
    private long heardTerm;
    private Configuration heardOf;
    /** Since when, on its own clock, the node hands over the leadership of a term. */
    private long longestTimeoutNs;
    private long transferTerm;
    private long transferSinceNs;
    /** The latest configuration that the node has had as a leader, and in which term. */
    private long configurationIndex;
    private long configurationTerm;
    private long appliedIndex;
    private long committedIndex;
    private long installedIndex;

    NodeRules(final SimNode node, final SimSettings settings)
    {
        this.node = node;
        this.settings = settings;
        this.heardNs = new long[settings.size];
    }

    /** A run of the node begins. */
    void begin()
    {
        transferTerm = 0;
        appliedIndex = 0;
    }

    void onHeard(final int fromId, final long listenedNs)
    {
        if (heardTerm == node.raft().term() && node.isLeader())
        {
            heardNs[fromId - 1] = listenedNs;
        }
    }

    void check(final long listenedNs, final long nowNs)
    {
        checkQuorum(listenedNs);
        checkTransfer(nowNs);
        checkConfiguration();
    }

    /** Changes that overlap rarely lead to two leaders, so this checks the overlap itself (thesis 4.1). */
    private void checkConfiguration()
    {
        final Raft raft = node.raft();
        if (node.isLeader())
        {
            Rule.check(configurationTerm != raft.term() || configurationIndex == raft.configurationIndex() ||
                configurationIndex <= raft.commitIndex(),
                "members change only after the last change is committed", node.id(), configurationIndex);
            configurationTerm = raft.term();
            configurationIndex = raft.configurationIndex();
        }
    }

    /** A leader that has not heard a majority for as long as the longest election timeout is none (thesis 6.2). */
    private void checkQuorum(final long listenedNs)
    {
        if (!node.isLeader())
        {
            return;
        }
        final Configuration configuration = node.raft().configuration();
        if (heardTerm != node.raft().term() || heardOf != configuration)
        {
            heardTerm = node.raft().term();
            heardOf = configuration;
            Arrays.fill(heardNs, listenedNs);
        }
        Rule.check(hearsMajorityOf(configuration.voters(), listenedNs) &&
            (!configuration.isJoint() || hearsMajorityOf(configuration.oldVoters(), listenedNs)),
            "a leader that hears no majority steps down", node.id(), heardTerm);
    }

    /** A transfer that comes to nothing is given up after the longest election timeout (thesis 3.10). */
    private void checkTransfer(final long nowNs)
    {
        if (!node.raft().isTransferring())
        {
            transferTerm = 0;
        }
        else if (transferTerm != node.raft().term())
        {
            transferTerm = node.raft().term();
            transferSinceNs = nowNs;
        }
        // Another one may have begun in the cycle in which the first was given up.
        Rule.check(0 == transferTerm || nowNs - transferSinceNs <= 2 * timeoutNs(),
            "a transfer of leadership ends or is given up", node.id(), transferTerm);
    }

    /** The longest election timeout that the node has had. It follows the round trips, up to a limit. */
    private long timeoutNs()
    {
        longestTimeoutNs = Math.clamp(
            node.raft().longestTimeoutNs(), longestTimeoutNs, settings.electionMaxNs + 8 * settings.electionMinNs);
        return longestTimeoutNs;
    }

    private boolean hearsMajorityOf(final int[] voters, final long listenedNs)
    {
        int count = 0;
        for (final int voter : voters)
        {
            count += voter == node.id() || listenedNs - heardNs[voter - 1] <= timeoutNs() ? 1 : 0;
        }
        return count > voters.length / 2;
    }

    void beforeCycle(final Raft raft)
    {
        committedIndex = raft.commitIndex();
        installedIndex = raft.snapshots().installedIndex();
    }

    void checkApplied(final Replica replica)
    {
        final long installed = replica.raft().snapshots().installedIndex();
        Rule.check(installed == installedIndex || committedIndex < installed,
            "a snapshot is installed only if it is of more than is committed here", node.id(), committedIndex);
        final long applied = replica.appliedIndex();
        Rule.check(!replica.checks().isWrong() && !replica.checks().isDisputed() &&
            0 == replica.checks().stateDifferenceCount() + replica.checks().replyDifferenceCount(),
            "checks find no difference between equal builds", node.id(), applied);
        if (applied != appliedIndex)
        {
            Rule.check(applied > appliedIndex, "a state never goes back", node.id(), applied);
            appliedIndex = applied;
            Rule.check(
                applied <= replica.raft().commitIndex(), "applied never exceeds commit", node.id(), applied);
            if (!replica.isBetweenTimers() && !replica.decider().isBeginning())
            {
                node.world().checkState(node, applied, replica.stateDigest());
            }
        }
    }

    /** @param index up to which a start knows the log to be committed. */
    void checkRecovered(final long index)
    {
        final boolean isHeld = index >= node.log().firstIndex() && index <= node.log().lastIndex();
        Rule.check(index <= node.world().invariants().committedIndex() &&
            (!isHeld || node.digestAt(index) == node.world().invariants().committedDigestAt(index)),
            "what is recovered as committed was committed", node.id(), index);
    }
}
