package io.ukehi.internal.consensus;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.KeyTerms;

/**
 * Settings of the consensus algorithm. Times are in nanoseconds. {@code NodeContext} describes and checks an operator's
 * settings; {@link #conclude()} checks what a node finds or chooses itself.
 */
public final class RaftConfig
{
    /** Highest term that fits into a fencing token. */
    static final long MAX_TERM = FencingToken.MAX_PART;
    /** Most chunks of a snapshot that are sent without an answer. */
    static final int SNAPSHOT_WINDOW = 128;

    /** Own member id, 1 or greater. */
    public final int nodeId;
    /** The configuration before the first one of the log. Without voters the node waits until a leader adds it. */
    public Configuration configuration;
    /** Last entry that {@link #configuration} includes; 0 for the one from the settings. */
    public long configurationIndex;
    /** Index up to which the log is known to be committed at the start. */
    public long initialCommitIndex;
    /**
     * Id of this node's log, chosen at random when its data directory was made. If the configuration names another log
     * for this node, it neither votes, nor stands, nor acknowledges.
     */
    public long logId = Configuration.NO_LOG;
    /**
     * The run id: a number that no other start of this node has had; not 0. Every acknowledgement contains it, because
     * Aeron has no connections that would show a restart.
     */
    public long runId = 1;
    /** Identity of the cluster, chosen at random, should this node be its first leader; 0 for none. */
    public long newIdentity;
    /** Whether the cluster goes on without a lost majority, so that older entries have another identity. */
    public boolean isRecovered;

    /** Identity of the cluster from which a restore or a recovery has made the data directory; otherwise 0. */
    public long parentIdentity;
    /** Seed of the election timeouts: different on every node, or all of them stand for election together. */
    public long randomSeed;

    /** {@code HOST:PORT} at which members reach this node, in ASCII. */
    public String address = "";
    public int clientPort;
    /** Bytes of state for which this member has memory. */
    public long stateCapacity = Configuration.NO_STATE_LIMIT;
    /** Pending timers for which this member has memory, 1 or more. */
    public int timerCapacity = Configuration.NO_TIMER_LIMIT;
    /** Bytes of the sessions' kept replies for which this member has memory, 1 or more. */
    public long replyCapacity = Configuration.NO_REPLY_LIMIT;
    /** The request keys for which this member has memory, and how long it wants them to be kept. */
    public KeyTerms keys = KeyTerms.NONE;
    /** What sets each of these four capacities: see {@link SharedLimit#causeBits}. */
    public int limitCauses;
    /** Highest state machine version that this member supports. */
    public int rulesVersion;
    /** Lowest state machine version that this member runs, from 0 to {@link #rulesVersion}. */
    public int lowestRulesVersion;
    /** Longest command that this member accepts, in bytes; 0 if unknown. */
    public int maxCommandLength;

    /** Election timeouts are chosen at random from min (inclusive) to max (exclusive). */
    public long electionTimeoutMinNs = 150_000_000L;
    public long electionTimeoutMaxNs = 300_000_000L;
    public long heartbeatIntervalNs = 50_000_000L;
    /** Time between two introductions to each peer. */
    public long introductionIntervalNs = 1_000_000_000L;
    /** See {@link Bootstrap}. 0: a majority of new members may begin a cluster at once. */
    public long bootstrapTimeoutNs;
    /** See {@link OldCopyCheck}. 0: the node waits only when its directory is known to be a copy. */
    public long witnessTimeoutNs;
    public boolean isWitnessRequired;
    /** Whether a leader may answer reads by its lease (thesis 6.4.1), and voters wait accordingly. Alike on all. */
    public boolean isReadLease;
    /** A lease is this much shorter than the shortest election timeout; 0 for a fifth of that. */
    public long readLeaseMarginNs;

    /** A leader gives leadership to a voter of a higher priority that has caught up; 0 or more. */
    public int priority;
    /** Among equal priorities, the voter at this position leads, modulo their number. So groups' leaders differ. */
    public int turn = Membership.NOBODY;
    /** A voter that is silent for so long becomes a learner until it returns; 0 if never. */
    public long demotionTimeoutNs;
    public int minVoters = 3;
    /** A leader hands over if each entry takes longer than this to become durable, for a timeout; 0 if never. */
    public long slowDiskThresholdNs;
    public long slowDiskTimeoutNs = 5_000_000_000L;
    /** How long the state machine or a peer waits until other members have repaired a damaged entry. */
    public long repairTimeoutNs = 30_000_000_000L;

    /** Bytes of entries in one message; a single larger entry goes in a message of its own. */
    public int maxAppendBytes = 256 * 1024;
    /** Limits of what is sent to one peer and not acknowledged. */
    public int maxInflightBytes = 4 * 1024 * 1024;
    public int maxInflightMessages = 128;
    public long snapshotBytesPerSecond = 128 * 1024 * 1024;

    /** @param voters without endpoints; none for a node that joins, or whose {@link #configuration} is set later. */
    public RaftConfig(final int nodeId, final int... voters)
    {
        this.nodeId = nodeId;
        this.configuration = 0 == voters.length ? Configuration.NONE : Configuration.ofVoters(voters);
        this.randomSeed = nodeId;
    }

    /** Sets {@link #initialCommitIndex}. */
    public RaftConfig committedTo(final long index)
    {
        initialCommitIndex = index;
        return this;
    }

    /** Sets {@link #configuration} and its index. */
    public RaftConfig configuration(final Configuration base, final long index)
    {
        configuration = base;
        configurationIndex = index;
        return this;
    }

    long leaseMarginNs()
    {
        return 0 == readLeaseMarginNs ? electionTimeoutMinNs / 5 : readLeaseMarginNs;
    }

    /** Length of a lease. It begins when the heartbeats were sent that a majority has answered. */
    long readLeaseNs()
    {
        return electionTimeoutMinNs - leaseMarginNs();
    }

    /**
     * Time between two heartbeats while the cluster has nothing to do. Each one wakes every member. Two fit into the
     * shortest election timeout.
     */
    long restIntervalNs()
    {
        return Math.max(heartbeatIntervalNs, Math.min(heartbeatIntervalNs * 3 / 2, electionTimeoutMinNs / 2));
    }

    /** Checks who this node is, and where its log stands. */
    void conclude()
    {
        Invariant.check(nodeId > 0, "a member id is greater than 0", nodeId);
        Invariant.check(0 != runId, "a run id is not 0");
        Invariant.check(initialCommitIndex >= 0, "a commit index is not negative", initialCommitIndex);
    }
}
