package io.ukehi.internal.consensus;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.Configuration;
import java.util.Arrays;
import org.agrona.collections.IntHashSet;

/**
 * Tracks the configuration in force, and computes its majorities. A configuration is in force while its entry is in the
 * log, committed or not. If the entry is removed, the one before is in force again (thesis 4.1).
 * <p>
 * Peers are all other members, learners too, by position; positions change with the configuration. This class allocates
 * only when the configuration changes.
 */
final class Membership
{
    private static final int FEW = 4;

    /** No member's id, and no turn. */
    static final int NOBODY = -1;

    private final int nodeId;
    /**
     * The base, and the configurations in the log after it, oldest first. There are more than two only until the next
     * one is committed.
     */
    private Configuration[] configurations = new Configuration[FEW];
    private long[] indexes = new long[FEW];
    private int count;
    private Configuration current;
    private int[] peers;
    /** The members of all configurations that this run has had in force. */
    private final IntHashSet everMembers = new IntHashSet();
    private final long logId;
    private boolean isVoter;
    private boolean isReplaced;
    private long voterMask;
    private long oldVoterMask;
    private long[] scratch;

    /**
     * @param nodeId    own member id.
     * @param logId     of the own log; {@link Configuration#NO_LOG} if logs are not distinguished.
     * @param base      configuration before the first one in the log.
     * @param baseIndex last index that it includes; 0 for the one with which the node starts.
     */
    Membership(final int nodeId, final long logId, final Configuration base, final long baseIndex)
    {
        this.nodeId = nodeId;
        this.logId = logId;
        configurations[0] = base;
        indexes[0] = baseIndex;
        count = 1;
        apply();
    }

    /** An entry with a configuration is in the log. */
    void onAppended(final long index, final Configuration configuration)
    {
        Invariant.check(index > index(), "configurations follow one another", index, index());
        if (count == configurations.length)
        {
            configurations = Arrays.copyOf(configurations, 2 * count);
            indexes = Arrays.copyOf(indexes, 2 * count);
        }
        configurations[count] = configuration;
        indexes[count++] = index;
        apply();
    }

    /** Entries were removed from the log. Returns whether another configuration is in force now. */
    boolean onTruncated(final long fromIndex)
    {
        final int before = count;
        while (indexes[count - 1] >= fromIndex)
        {
            Invariant.check(count > 1, "what the node was started with stays", fromIndex);
            count--;
        }
        if (before == count)
        {
            return false;
        }
        CoverageMark.CONFIGURATION_TAKEN_BACK.hit();
        Arrays.fill(configurations, count, before, null);
        apply();
        return true;
    }

    /** A committed configuration is never removed, so older ones are no longer needed. */
    void onCommitted(final long commitIndex)
    {
        int newest = count - 1;
        while (newest > 0 && indexes[newest] > commitIndex)
        {
            newest--;
        }
        if (newest > 0)
        {
            System.arraycopy(configurations, newest, configurations, 0, count - newest);
            System.arraycopy(indexes, newest, indexes, 0, count - newest);
            Arrays.fill(configurations, count - newest, count, null);
            count -= newest;
        }
    }

    /** A snapshot replaces everything up to an index, and its configuration is in force. */
    void reset(final long index, final Configuration configuration)
    {
        Arrays.fill(configurations, null);
        configurations[0] = configuration;
        indexes[0] = index;
        count = 1;
        apply();
    }

    private void apply()
    {
        current = configurations[count - 1];
        final long known = current.logId(nodeId);
        isReplaced = Configuration.NO_LOG != logId && Configuration.NO_LOG != known && known != logId;
        isVoter = current.isVoter(nodeId) && !isReplaced;
        final int[] members = current.members();
        peers = new int[members.length - (current.isMember(nodeId) ? 1 : 0)];
        int position = 0;
        voterMask = 0;
        oldVoterMask = 0;
        for (final int id : members)
        {
            everMembers.add(id);
            if (id != nodeId)
            {
                voterMask |= maskOf(current.voters(), id) << position;
                oldVoterMask |= maskOf(current.oldVoters(), id) << position;
                peers[position++] = id;
            }
        }
        scratch = new long[Configuration.MAX_VOTERS];
    }

    private static long maskOf(final int[] set, final int id)
    {
        return Arrays.binarySearch(set, id) >= 0 ? 1 : 0;
    }

    boolean hasBeenMember(final int id)
    {
        return everMembers.contains(id);
    }

    /** The configuration in force. */
    Configuration current()
    {
        return current;
    }

    /** Index of the entry in force, 0 if the log has none. */
    long index()
    {
        return indexes[count - 1];
    }

    /** The configuration that was in force at an index. */
    Configuration at(final long index)
    {
        int i = count - 1;
        while (i > 0 && indexes[i] > index)
        {
            i--;
        }
        return configurations[i];
    }

    /**
     * Whether {@link #at} is certain. Older configurations are forgotten after a newer one is committed, and a new
     * member does not know those before the first one in its log.
     */
    boolean isKnownAt(final long index)
    {
        return indexes[0] <= index && at(index).voters().length > 0;
    }

    /** The committed identity of the cluster, 0 if it has none. */
    long committedIdentity()
    {
        return configurations[0].identity();
    }

    /** The newest configuration that is known to be committed. */
    Configuration committed()
    {
        return configurations[0];
    }

    /** Digest of the ids of the present voters. */
    long digest()
    {
        return 1L << Integer.SIZE | Integer.toUnsignedLong(Arrays.hashCode(current.voters()));
    }

    /** Whether this node votes and no other voter has a lower id. */
    boolean isFirstVoter()
    {
        return isVoter && current.voters()[0] == nodeId;
    }

    /** Member id of the voter whose turn it is; {@link #NOBODY} without a turn. */
    int voterOf(final int turn)
    {
        final int[] voters = current.voters();
        return turn < 0 || 0 == voters.length ? NOBODY : voters[turn % voters.length];
    }

    int peerCount()
    {
        return peers.length;
    }

    /** Member id of a peer, by its position. */
    int peer(final int position)
    {
        return peers[position];
    }

    /** Position of a peer, -1 if the id is not a peer's. */
    int positionOf(final int peerId)
    {
        return Math.max(-1, Arrays.binarySearch(peers, peerId));
    }

    /** Whether a peer votes, by its position. */
    boolean isVoter(final int position)
    {
        return 0 != ((voterMask | oldVoterMask) >> position & 1);
    }

    /** Whether the configuration names another log for this node than its own. */
    boolean isSelfReplaced()
    {
        return isReplaced;
    }

    /** Whether this node itself votes. */
    boolean isSelfVoter()
    {
        return isVoter;
    }

    /**
     * Whether this node may stand for election: as a voter, or as one that an uncommitted configuration removes. The
     * latter is still needed (thesis 4.2.2). The old voters may need its vote, but it cannot vote for logs without that
     * configuration.
     */
    boolean maySelfStand(final long commitIndex)
    {
        return isVoter || (!isReplaced && index() > commitIndex && count > 1 &&
            configurations[count - 2].isVoter(nodeId));
    }

    /** Whether this node alone is a majority. */
    boolean isAlone()
    {
        return isVoter && 0 == (voterMask | oldVoterMask);
    }

    /**
     * Whether the members that agreed are a majority, of both sets if there are two.
     *
     * @param yes a bit for each peer, by its position; those of learners do not count.
     * @param own whether this node says yes; does not count unless it votes.
     */
    boolean isMajority(final long yes, final boolean own)
    {
        return isMajorityOf(current.voters(), voterMask, yes, own) &&
            (!current.isJoint() || isMajorityOf(current.oldVoters(), oldVoterMask, yes, own));
    }

    private boolean isMajorityOf(final int[] set, final long mask, final long yes, final boolean own)
    {
        final int count = Long.bitCount(yes & mask) + (int)(own ? maskOf(set, nodeId) : 0);
        return count >= Quorum.size(set.length);
    }

    /**
     * The highest value that a majority has reached, of both sets if there are two.
     *
     * @param values for each peer, by its position.
     * @param own    value of this node; does not count unless it votes.
     * @return the value; {@link Long#MIN_VALUE} if there are no voters.
     */
    long reached(final long[] values, final long own)
    {
        final long reached = reachedBy(current.voters(), voterMask, values, own);
        return current.isJoint() ?
            Math.min(reached, reachedBy(current.oldVoters(), oldVoterMask, values, own)) : reached;
    }

    private long reachedBy(final int[] set, final long mask, final long[] values, final long own)
    {
        int voters = 0;
        if (1 == maskOf(set, nodeId))
        {
            scratch[voters++] = own;
        }
        for (int i = 0; i < peers.length; i++)
        {
            if (0 != (mask >> i & 1))
            {
                scratch[voters++] = values[i];
            }
        }
        Invariant.check(voters == set.length, "every voter has one value", voters, set.length);
        return 0 == voters ? Long.MIN_VALUE : Quorum.reached(scratch, voters);
    }
}
