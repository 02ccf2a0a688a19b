package io.ukehi.internal.consensus;

import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.raft.Configuration;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Settings of the consensus rules. Fluent. Times are in nanoseconds. An operator's settings arrive checked;
 * {@link #conclude()} checks what a node finds or draws itself.
 */
public final class RaftConfig
{
    /** Most voters that a group may have. */
    public static final int MAX_MEMBERS = Configuration.MAX_VOTERS;

    /** Highest term that fits into a fencing token. */
    static final long MAX_TERM = FencingToken.MAX_PART;

    /** Most chunks of a snapshot that are sent without an answer. */
    static final int SNAPSHOT_WINDOW = 64;

    private int nodeId;
    Configuration configuration = Configuration.NONE;
    long configurationIndex;
    long logId = Configuration.NO_LOG;
    int priority;
    int turn = Membership.NOBODY;
    long demotionTimeoutNs;
    int minVoters = 3;
    long snapshotBytesPerSecond = 128 * 1024 * 1024;
    long electionTimeoutMinNs = 150_000_000L;
    long electionTimeoutMaxNs = 300_000_000L;
    long heartbeatIntervalNs = 50_000_000L;
    int maxAppendBytes = 256 * 1024;
    int maxInflightBytes = 4 * 1024 * 1024;
    int maxInflightMessages = 128;
    long randomSeed;
    long incarnation = 1;
    private long initialCommitIndex;
    long repairTimeoutNs = 30_000_000_000L;
    long slowDiskThresholdNs;
    long slowDiskTimeoutNs = 5_000_000_000L;
    long bootstrapTimeoutNs;
    long witnessTimeoutNs;
    boolean isWitnessRequired;
    long newIdentity;
    long introductionIntervalNs = 1_000_000_000L;
    UnsafeBuffer address = new UnsafeBuffer(new byte[0]);
    int clientPort;
    long stateCapacity = Configuration.NO_STATE_LIMIT;
    int rulesVersion;
    int maxCommandLength;
    boolean isReadLease;
    private long readLeaseMarginNs;

    /** Own member id, 1 or greater. */
    public RaftConfig nodeId(final int id)
    {
        nodeId = id;
        return this;
    }

    public int nodeId()
    {
        return nodeId;
    }

    /**
     * Sets the configuration before the first one of the log; by default the node waits until a leader adds it.
     *
     * @param newConfiguration not joint, or as a snapshot holds it.
     * @param index            up to which the log is contained in it: 0 for what the node is started with.
     */
    public RaftConfig configuration(final Configuration newConfiguration, final long index)
    {
        configuration = newConfiguration;
        configurationIndex = index;
        return this;
    }

    /** As above, with 1 to {@link #MAX_MEMBERS} voters that have no endpoints. */
    public RaftConfig members(final int... ids)
    {
        return configuration(Configuration.ofVoters(ids), 0);
    }

    /** Bytes of a snapshot sent to one peer in a second, at most; 1 or more. */
    public RaftConfig snapshotBytesPerSecond(final long bytes)
    {
        snapshotBytesPerSecond = bytes;
        return this;
    }

    /**
     * Id of this node's log, drawn when its data directory was made; 0, the default, if logs are not distinguished. If
     * the configuration names another log for this node, it neither votes, nor stands, nor acknowledges.
     */
    public RaftConfig logId(final long id)
    {
        logId = id;
        return this;
    }

    /**
     * How long a new member waits for configured members that are silent before a cluster begins without them: see
     * {@link Bootstrap}. 0, the default: a majority of new members may begin one at once.
     */
    public RaftConfig bootstrapTimeoutNs(final long timeoutNs)
    {
        bootstrapTimeoutNs = timeoutNs;
        return this;
    }

    /**
     * How a node that starts waits for silent voters: see {@link Witnesses}.
     *
     * @param timeoutNs  0, the default, if it waits only when its directory is known to be a copy.
     * @param isRequired whether it always waits without a limit.
     */
    public RaftConfig witnesses(final long timeoutNs, final boolean isRequired)
    {
        witnessTimeoutNs = timeoutNs;
        isWitnessRequired = isRequired;
        return this;
    }

    /** Identity of the cluster, drawn at random, should this node be its first leader; 0, the default, for none. */
    public RaftConfig newIdentity(final long identity)
    {
        newIdentity = identity;
        return this;
    }

    /** Time between two introductions to each peer ({@link Raft#introduce}). */
    public RaftConfig introductionIntervalNs(final long intervalNs)
    {
        introductionIntervalNs = intervalNs;
        return this;
    }

    /**
     * Where this node is reached, as it tells the others.
     *
     * @param hostAndPort for members, in ASCII.
     * @param portOfClients on the same host.
     */
    public RaftConfig address(final String hostAndPort, final int portOfClients)
    {
        address = new UnsafeBuffer(hostAndPort.getBytes(StandardCharsets.US_ASCII));
        clientPort = portOfClients;
        return this;
    }

    String addressText()
    {
        return address.getStringWithoutLengthAscii(0, address.capacity());
    }

    /** Bytes of state for which this member has memory; {@link Configuration#NO_STATE_LIMIT} by default. */
    public RaftConfig stateCapacity(final long bytes)
    {
        stateCapacity = bytes;
        return this;
    }

    /** Highest version of its rules that the state machine knows; 0 by default. */
    public RaftConfig rulesVersion(final int version)
    {
        rulesVersion = version;
        return this;
    }

    /** Longest command that this member accepts, in bytes; 0, the default, if unknown. */
    public RaftConfig maxCommandLength(final int bytes)
    {
        maxCommandLength = bytes;
        return this;
    }

    /** A leader gives leadership to a voter of a higher priority that has caught up; 0, the default, or more. */
    public RaftConfig priority(final int value)
    {
        priority = value;
        return this;
    }

    /**
     * Among voters of the same priority, leadership goes to the one at this position, counted from 0 and round and
     * round. So the groups of a cluster have different leaders. By default to none of them.
     */
    public RaftConfig turn(final int position)
    {
        turn = position;
        return this;
    }

    /**
     * A voter that is silent for this time becomes a learner until it returns, but a least number of voters remains.
     *
     * @param timeoutNs 0, the default, if voters stay voters.
     * @param least     1 or more.
     */
    public RaftConfig demotion(final long timeoutNs, final int least)
    {
        demotionTimeoutNs = timeoutNs;
        minVoters = least;
        return this;
    }

    /** Election timeouts are drawn from min (inclusive) to max (exclusive), once each time the timer is reset. */
    public RaftConfig electionTimeoutNs(final long minNs, final long maxNs)
    {
        electionTimeoutMinNs = minNs;
        electionTimeoutMaxNs = maxNs;
        return this;
    }

    /** Time between two heartbeats of a leader; less than the shortest election timeout. */
    public RaftConfig heartbeatIntervalNs(final long intervalNs)
    {
        heartbeatIntervalNs = intervalNs;
        return this;
    }

    /** Bytes of entries in one append message; a single larger entry goes in a message of its own. */
    public RaftConfig maxAppendBytes(final int bytes)
    {
        maxAppendBytes = bytes;
        return this;
    }

    /** Bytes of entries sent to one peer and not acknowledged. */
    public RaftConfig maxInflightBytes(final int bytes)
    {
        maxInflightBytes = bytes;
        return this;
    }

    /** Append messages sent to one peer and not acknowledged. */
    public RaftConfig maxInflightMessages(final int messages)
    {
        maxInflightMessages = messages;
        return this;
    }

    /** Seed of the election timeouts: different on every node, or all of them stand for election together. */
    public RaftConfig randomSeed(final long seed)
    {
        randomSeed = seed;
        return this;
    }

    /**
     * A number that no other start of this node has had; not 0. Every acknowledgement contains it, because Aeron has no
     * connections that would show a restart.
     */
    public RaftConfig incarnation(final long number)
    {
        incarnation = number;
        return this;
    }

    /** Index up to which the log is known to be committed at start. */
    public RaftConfig initialCommitIndex(final long index)
    {
        initialCommitIndex = index;
        return this;
    }

    public long initialCommitIndex()
    {
        return initialCommitIndex;
    }

    /**
     * Whether a leader may answer reads by its lease (thesis 6.4.1), and voters wait accordingly. It must be the same
     * on all members. It is safe only while the rates of two clocks differ by less than the margin allows.
     */
    public RaftConfig readLease(final boolean isOn)
    {
        isReadLease = isOn;
        return this;
    }

    /**
     * A lease is this much shorter than the shortest election timeout. 0, the default, means a fifth, with which the
     * rates of two clocks may differ by a fifth.
     */
    public RaftConfig readLeaseMarginNs(final long marginNs)
    {
        readLeaseMarginNs = marginNs;
        return this;
    }

    public long readLeaseMarginNs()
    {
        return 0 == readLeaseMarginNs ? electionTimeoutMinNs / 5 : readLeaseMarginNs;
    }

    /**
     * Time between two heartbeats while the cluster has nothing to do. Each one wakes every member. Two fit into the
     * shortest election timeout.
     */
    long restIntervalNs()
    {
        return Math.max(heartbeatIntervalNs, Math.min(heartbeatIntervalNs * 3 / 2, electionTimeoutMinNs / 2));
    }

    /** Length of a lease. It begins when the heartbeats were sent that a majority has answered. */
    long readLeaseNs()
    {
        return electionTimeoutMinNs - readLeaseMarginNs();
    }

    /** How long the state machine or a peer waits until other members have repaired a damaged entry. */
    public RaftConfig repairTimeoutNs(final long timeoutNs)
    {
        repairTimeoutNs = timeoutNs;
        return this;
    }

    /**
     * A leader hands over leadership if each entry takes longer than a threshold to become durable, for a given time.
     *
     * @param thresholdNs 0 if never.
     */
    public RaftConfig slowDiskNs(final long thresholdNs, final long timeoutNs)
    {
        slowDiskThresholdNs = thresholdNs;
        slowDiskTimeoutNs = timeoutNs;
        return this;
    }

    /**
     * Checks who this node is, and where its log stands.
     *
     * @return this.
     * @throws IllegalArgumentException naming the first that is wrong.
     */
    public RaftConfig conclude()
    {
        require(nodeId > 0, "nodeId must be greater than 0", nodeId);
        require(incarnation != 0, "incarnation must not be 0", incarnation);
        require(initialCommitIndex >= 0, "initialCommitIndex must not be negative", initialCommitIndex);
        return this;
    }

    private static void require(final boolean holds, final String rule, final long value)
    {
        if (!holds)
        {
            throw new IllegalArgumentException(rule + ": " + value);
        }
    }
}
