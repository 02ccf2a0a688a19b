package io.ukehi.node;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.aeron.CommonContext;
import io.ukehi.fencing.FencingToken;
import io.ukehi.internal.aeron.DriverSecurity;
import io.ukehi.internal.aeron.DriverSettings;
import io.ukehi.internal.aeron.GroupStreams;
import io.ukehi.internal.aeron.SharedMemory;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.events.ErrorPrinter;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.http.HttpToken;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.settings.Setting;
import io.ukehi.internal.settings.SettingList;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.settings.SettingsFile;
import io.ukehi.internal.shm.MemberDriver;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.internal.statemachine.Sessions;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageAccess;
import io.ukehi.internal.transport.AeronPeersContext;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.internal.transport.PeerEndpoint;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import io.ukehi.statemachine.StateMachine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.agrona.BitUtil;
import org.agrona.ErrorHandler;
import org.agrona.Strings;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Settings of a node. Fluent; {@link UkehiNode#launch} calls {@link #conclude()}, which checks them as a whole and
 * reports all errors at once.
 * <p>
 * Each setting has a setter, which says what it means, a getter, and a constant with the name of its property. A
 * setting that the program does not set comes from the system property, then from the environment variable with the
 * same name in capitals with underscores ({@code UKEHI_MEMBER_ID}), then from the file given to {@link #load(Path)},
 * then from the default. Times are in nanoseconds here and have a unit in properties ({@code 150ms}); sizes are in
 * bytes here and may have a unit there ({@code 64m}).
 * <p>
 * A first program needs only {@link #alone()} and {@link #stateMachine(StateMachine)}. A cluster needs
 * {@link #memberId(int)}, {@link #members(String)} and {@link #dataDirectory(Path)} instead of the first. A context
 * belongs to one node.
 */
public final class NodeContext
{
    /** What a duty cycle does when it has no work. */
    public enum Idle
    {
        /** Polls again at once. It has the shortest latency, and needs its own core. */
        BUSY_SPIN,

        /** Lets other threads run first. */
        YIELD,

        /** Spins, then yields, then sleeps for up to a tenth of a millisecond. */
        BACKOFF,

        /** Sleeps a millisecond. */
        SLEEP,

        /**
         * Sleeps until there is work: a datagram, a command of the embedding program, or a deadline. For a node that
         * runs its media driver itself ({@link DriverMode#INVOKER}); with another driver it does what BACKOFF does.
         */
        WAIT;

        /** Creates a strategy of this kind, for one thread. */
        public IdleStrategy newStrategy()
        {
            return switch (this)
            {
                case BUSY_SPIN -> new BusySpinIdleStrategy();
                case YIELD -> new YieldingIdleStrategy();
                case BACKOFF, WAIT -> new BackoffIdleStrategy(
                    20, 50, MICROSECONDS.toNanos(1), MICROSECONDS.toNanos(100));
                case SLEEP -> new SleepingMillisIdleStrategy(1);
            };
        }
    }

    static
    {
        StorageAccess.wrapper = (context, wrapper) -> ((NodeContext)context).storageWrapper = wrapper;
    }

    /** Each constant of a setting adds itself to this list. */
    static final SettingList ALL = new SettingList();

    static final int MAX_MEMBERS = 7;
    static final int MAX_GROUPS = GroupStreams.MAX_GROUPS;
    static final long MS = 1_000_000;
    static final long SECOND = 1_000 * MS;
    static final long HOUR = 3_600 * SECOND;

    public static final String MEMBER_ID_PROP_NAME = "ukehi.member.id";
    static final Setting<Long> MEMBER_ID = ALL.number(MEMBER_ID_PROP_NAME, 0, Long.MIN_VALUE, Long.MAX_VALUE);

    /** This member's id. */
    public NodeContext memberId(final int value)
    {
        return set(MEMBER_ID, value);
    }

    public int memberId()
    {
        return settings.intOf(MEMBER_ID);
    }

    public static final String MEMBERS_PROP_NAME = "ukehi.members";
    static final Setting<String> MEMBERS = ALL.text(MEMBERS_PROP_NAME, "");

    /**
     * The 1 to 7 members with which the cluster begins: {@code ID=HOST:PEERPORT:CLIENTPORT}, separated by commas. Both
     * ports are UDP. Afterwards the log says who the members are.
     */
    public NodeContext members(final String value)
    {
        return set(MEMBERS, value);
    }

    public String members()
    {
        return settings.get(MEMBERS);
    }

    /**
     * Makes this node member 1 of a cluster of one, at {@code localhost:9001:9101}, for a first program. Its log stays
     * in {@code ukehi-data/node-1} unless you set {@link #dataDirectory(Path)}, and the next start replays it.
     */
    public NodeContext alone()
    {
        return memberId(1).members("1=localhost:9001:9101");
    }

    public static final String LISTEN_HOST_PROP_NAME = "ukehi.listen.host";
    static final Setting<String> LISTEN_HOST = ALL.text(LISTEN_HOST_PROP_NAME, null);

    /** Where this member opens its ports, if not at its host in {@code ukehi.members}; {@code 0.0.0.0} for all. */
    public NodeContext listenHost(final String value)
    {
        return set(LISTEN_HOST, value);
    }

    public String listenHost()
    {
        return settings.get(LISTEN_HOST);
    }

    public static final String JOINING_PROP_NAME = "ukehi.joining";
    static final Setting<Boolean> JOINING = ALL.flag(JOINING_PROP_NAME, false);

    /**
     * This member waits until a leader adds it; {@code ukehi.members} has its own entry alone. Ignored once its log has
     * entries.
     */
    public NodeContext joining(final boolean value)
    {
        return set(JOINING, value);
    }

    public boolean joining()
    {
        return settings.get(JOINING);
    }

    public static final String BOOTSTRAP_TIMEOUT_PROP_NAME = "ukehi.bootstrap.timeout";
    static final Setting<Long> BOOTSTRAP_TIMEOUT = ALL.time(BOOTSTRAP_TIMEOUT_PROP_NAME, 30 * SECOND, 1, HOUR);

    /** How long a new member waits for silent members before a new cluster begins without them. */
    public NodeContext bootstrapTimeoutNs(final long value)
    {
        return set(BOOTSTRAP_TIMEOUT, value);
    }

    public long bootstrapTimeoutNs()
    {
        return settings.get(BOOTSTRAP_TIMEOUT);
    }

    public static final String WITNESS_TIMEOUT_PROP_NAME = "ukehi.witness.timeout";
    static final Setting<Long> WITNESS_TIMEOUT = ALL.time(WITNESS_TIMEOUT_PROP_NAME, 10 * SECOND, 0, HOUR);

    /** How long a member that starts waits for silent voters, which may know that its directory is an old image. */
    public NodeContext witnessTimeoutNs(final long value)
    {
        return set(WITNESS_TIMEOUT, value);
    }

    public long witnessTimeoutNs()
    {
        return settings.get(WITNESS_TIMEOUT);
    }

    public static final String WITNESS_REQUIRED_PROP_NAME = "ukehi.witness.required";
    static final Setting<Boolean> WITNESS_REQUIRED = ALL.flag(WITNESS_REQUIRED_PROP_NAME, false);

    /** After each start the member waits without a limit for all other voters, or for a leader that does without it. */
    public NodeContext witnessRequired(final boolean value)
    {
        return set(WITNESS_REQUIRED, value);
    }

    public boolean witnessRequired()
    {
        return settings.get(WITNESS_REQUIRED);
    }

    public static final String CLUSTER_ID_PROP_NAME = "ukehi.cluster.id";
    static final Setting<Long> CLUSTER_ID = ALL.number(CLUSTER_ID_PROP_NAME, 1, Long.MIN_VALUE, Long.MAX_VALUE);

    /** Separates clusters on one network. */
    public NodeContext clusterId(final long value)
    {
        return set(CLUSTER_ID, value);
    }

    public long clusterId()
    {
        return settings.get(CLUSTER_ID);
    }

    public static final String CLUSTER_INCARNATION_PROP_NAME = "ukehi.cluster.incarnation";
    static final Setting<Long> CLUSTER_INCARNATION = ALL.number(
        CLUSTER_INCARNATION_PROP_NAME, 0, Long.MIN_VALUE, Long.MAX_VALUE);

    /**
     * For a new member of a cluster that continued with one member: the number that {@code ukehi recover-quorum}
     * printed. Ignored once its log has entries.
     */
    public NodeContext clusterIncarnation(final long value)
    {
        return set(CLUSTER_INCARNATION, value);
    }

    public long clusterIncarnation()
    {
        return settings.get(CLUSTER_INCARNATION);
    }

    public static final String GROUP_ID_PROP_NAME = "ukehi.group.id";
    static final Setting<Long> GROUP_ID = ALL.number(GROUP_ID_PROP_NAME, 0, 0, Integer.MAX_VALUE);

    /** Raft group within the cluster. */
    public NodeContext groupId(final int value)
    {
        return set(GROUP_ID, value);
    }

    public int groupId()
    {
        return settings.intOf(GROUP_ID);
    }

    public static final String GROUPS_PROP_NAME = "ukehi.groups";
    static final Setting<Long> GROUPS = ALL.number(GROUPS_PROP_NAME, 1, 1, MAX_GROUPS);

    /** Groups in each member, for {@code UkehiGroups}. Fixed when the data directory is first used. */
    public NodeContext groups(final int value)
    {
        return set(GROUPS, value);
    }

    public int groups()
    {
        return settings.intOf(GROUPS);
    }

    /** Longest command and longest reply by default: the lengths that the key-value store needs. */
    public static final int MAX_LENGTH_DEFAULT = 1024 * 1024 - 1024;

    /** Longest header of a message with a command, a reply or entries. */
    static final int MESSAGE_OVERHEAD = 1024;
    static final int MAX_LENGTH = AeronPeersContext.MAX_MESSAGE_LENGTH - MESSAGE_OVERHEAD;

    public static final String ELECTION_TIMEOUT_MIN_PROP_NAME = "ukehi.election.timeout.min";
    static final Setting<Long> ELECTION_TIMEOUT_MIN = ALL.time(ELECTION_TIMEOUT_MIN_PROP_NAME, 150 * MS, 1, HOUR);

    /** Shortest election timeout. Each follower draws one between the shortest and the longest. */
    public NodeContext electionTimeoutMinNs(final long value)
    {
        return set(ELECTION_TIMEOUT_MIN, value);
    }

    public long electionTimeoutMinNs()
    {
        return settings.get(ELECTION_TIMEOUT_MIN);
    }

    public static final String ELECTION_TIMEOUT_MAX_PROP_NAME = "ukehi.election.timeout.max";
    static final Setting<Long> ELECTION_TIMEOUT_MAX = ALL.time(ELECTION_TIMEOUT_MAX_PROP_NAME, 300 * MS, 1, HOUR);

    /** Longest election timeout. A leader that has not heard a majority for so long steps down. */
    public NodeContext electionTimeoutMaxNs(final long value)
    {
        return set(ELECTION_TIMEOUT_MAX, value);
    }

    public long electionTimeoutMaxNs()
    {
        return settings.get(ELECTION_TIMEOUT_MAX);
    }

    /** Sets the shortest and the longest election timeout. */
    public NodeContext electionTimeout(final Duration min, final Duration max)
    {
        return electionTimeoutMinNs(NANOSECONDS.convert(min)).electionTimeoutMaxNs(NANOSECONDS.convert(max));
    }

    public static final String HEARTBEAT_INTERVAL_PROP_NAME = "ukehi.heartbeat.interval";
    static final Setting<Long> HEARTBEAT_INTERVAL = ALL.time(HEARTBEAT_INTERVAL_PROP_NAME, 50 * MS, 1, HOUR);

    /**
     * Time between a leader's heartbeats. An idle leader waits up to 1.5 times as long, but at most half of the
     * shortest election timeout.
     */
    public NodeContext heartbeatIntervalNs(final long value)
    {
        return set(HEARTBEAT_INTERVAL, value);
    }

    public long heartbeatIntervalNs()
    {
        return settings.get(HEARTBEAT_INTERVAL);
    }

    /** As {@link #heartbeatIntervalNs(long)}. */
    public NodeContext heartbeatInterval(final Duration value)
    {
        return heartbeatIntervalNs(NANOSECONDS.convert(value));
    }

    public static final String LEADER_PRIORITY_PROP_NAME = "ukehi.leader.priority";
    static final Setting<Long> LEADER_PRIORITY = ALL.number(LEADER_PRIORITY_PROP_NAME, 0, 0, 255);

    /** A leader hands leadership over to a voter of a higher priority that has caught up. */
    public NodeContext leaderPriority(final int value)
    {
        return set(LEADER_PRIORITY, value);
    }

    public int leaderPriority()
    {
        return settings.intOf(LEADER_PRIORITY);
    }

    public static final String DEMOTION_TIMEOUT_PROP_NAME = "ukehi.demotion.timeout";
    static final Setting<Long> DEMOTION_TIMEOUT = ALL.time(DEMOTION_TIMEOUT_PROP_NAME, 0, 0);

    /** A voter that is silent for so long becomes a learner until it returns. 0ns: never. */
    public NodeContext demotionTimeoutNs(final long value)
    {
        return set(DEMOTION_TIMEOUT, value);
    }

    public long demotionTimeoutNs()
    {
        return settings.get(DEMOTION_TIMEOUT);
    }

    public static final String DEMOTION_MIN_VOTERS_PROP_NAME = "ukehi.demotion.min.voters";
    static final Setting<Long> DEMOTION_MIN_VOTERS = ALL.number(
        DEMOTION_MIN_VOTERS_PROP_NAME, 3, 1, MAX_MEMBERS);

    /** Voters that always remain when silent ones become learners. */
    public NodeContext demotionMinVoters(final int value)
    {
        return set(DEMOTION_MIN_VOTERS, value);
    }

    public int demotionMinVoters()
    {
        return settings.intOf(DEMOTION_MIN_VOTERS);
    }

    public static final String READ_LEASE_PROP_NAME = "ukehi.read.lease";
    static final Setting<Boolean> READ_LEASE = ALL.flag(READ_LEASE_PROP_NAME, false);

    /**
     * The leader answers lease reads without asking the others. Correct only while clocks run alike. A suspended
     * machine notices it by its wall clock. Do not use leases where both clocks can stand still, as in a paused virtual
     * machine.
     */
    public NodeContext readLease(final boolean value)
    {
        return set(READ_LEASE, value);
    }

    public boolean readLease()
    {
        return settings.get(READ_LEASE);
    }

    public static final String READ_LEASE_MARGIN_PROP_NAME = "ukehi.read.lease.margin";
    static final Setting<Long> READ_LEASE_MARGIN = ALL.time(READ_LEASE_MARGIN_PROP_NAME, 30 * MS, 0);

    /**
     * A lease is this much shorter than the shortest election timeout. With 30 of 150 ms, the rates of two clocks may
     * differ by a fifth.
     */
    public NodeContext readLeaseMarginNs(final long value)
    {
        return set(READ_LEASE_MARGIN, value);
    }

    public long readLeaseMarginNs()
    {
        return settings.get(READ_LEASE_MARGIN);
    }

    public static final String MAX_COMMAND_LENGTH_PROP_NAME = "ukehi.max.command.length";
    static final Setting<Long> MAX_COMMAND_LENGTH = ALL.size(
        MAX_COMMAND_LENGTH_PROP_NAME, MAX_LENGTH_DEFAULT, 1, MAX_LENGTH);

    /** Longest command. A term of the streams between members is 8 times as long, at least 4 MiB, in shared memory. */
    public NodeContext maxCommandLength(final int value)
    {
        return set(MAX_COMMAND_LENGTH, value);
    }

    public int maxCommandLength()
    {
        return settings.intOf(MAX_COMMAND_LENGTH);
    }

    public static final String MAX_REPLY_LENGTH_PROP_NAME = "ukehi.max.reply.length";
    static final Setting<Long> MAX_REPLY_LENGTH = ALL.size(
        MAX_REPLY_LENGTH_PROP_NAME, MAX_LENGTH_DEFAULT, 0, MAX_LENGTH);

    /** Longest reply or message of the state machine, unless it needs more: the built-in store has 1023k. */
    public NodeContext maxReplyLength(final int value)
    {
        return set(MAX_REPLY_LENGTH, value);
    }

    public int maxReplyLength()
    {
        return settings.intOf(MAX_REPLY_LENGTH);
    }

    public static final String MAX_APPEND_LENGTH_PROP_NAME = "ukehi.max.append.length";
    static final Setting<Long> MAX_APPEND_LENGTH = ALL.size(MAX_APPEND_LENGTH_PROP_NAME, 256 * 1024, 1024, MAX_LENGTH);

    /** Entries in one message to a follower; a longer entry goes alone. */
    public NodeContext maxAppendLength(final int value)
    {
        return set(MAX_APPEND_LENGTH, value);
    }

    public int maxAppendLength()
    {
        return settings.intOf(MAX_APPEND_LENGTH);
    }

    public static final String MAX_INFLIGHT_LENGTH_PROP_NAME = "ukehi.max.inflight.length";
    static final Setting<Long> MAX_INFLIGHT_LENGTH = ALL.size(
        MAX_INFLIGHT_LENGTH_PROP_NAME, 4 * 1024 * 1024, 1024, Integer.MAX_VALUE);

    /** Bytes sent to one follower and not acknowledged; at least one message. */
    public NodeContext maxInflightLength(final int value)
    {
        return set(MAX_INFLIGHT_LENGTH, value);
    }

    public int maxInflightLength()
    {
        return settings.intOf(MAX_INFLIGHT_LENGTH);
    }

    public static final String MAX_INFLIGHT_MESSAGES_PROP_NAME = "ukehi.max.inflight.messages";
    static final Setting<Long> MAX_INFLIGHT_MESSAGES = ALL.number(MAX_INFLIGHT_MESSAGES_PROP_NAME, 128, 1, 64 * 1024);

    /** Messages sent to one follower and not acknowledged. */
    public NodeContext maxInflightMessages(final int value)
    {
        return set(MAX_INFLIGHT_MESSAGES, value);
    }

    public int maxInflightMessages()
    {
        return settings.intOf(MAX_INFLIGHT_MESSAGES);
    }

    public static final String PENDING_LIMIT_PROP_NAME = "ukehi.pending.limit";
    static final Setting<Long> PENDING_LIMIT = ALL.number(
        PENDING_LIMIT_PROP_NAME, ReplicaLimits.PENDING_LIMIT_DEFAULT, 1, 16 * 1024 * 1024);

    /**
     * Limit of unfinished commands, of all clients and the embedding program. Above half of it, the node accepts
     * commands only from clients that have few of their own.
     */
    public NodeContext pendingLimit(final int value)
    {
        return set(PENDING_LIMIT, value);
    }

    public int pendingLimit()
    {
        return settings.intOf(PENDING_LIMIT);
    }

    public static final String PENDING_LENGTH_PROP_NAME = "ukehi.pending.length";
    static final Setting<Long> PENDING_LENGTH = ALL.size(
        PENDING_LENGTH_PROP_NAME, ReplicaLimits.PENDING_LENGTH_DEFAULT, 1024, 1 << 30);

    /** Bytes of commands without an outcome. One command is always accepted. */
    public NodeContext pendingLength(final int value)
    {
        return set(PENDING_LENGTH, value);
    }

    public int pendingLength()
    {
        return settings.intOf(PENDING_LENGTH);
    }

    public static final String APPLY_LIMIT_PROP_NAME = "ukehi.apply.limit";
    static final Setting<Long> APPLY_LIMIT = ALL.number(
        APPLY_LIMIT_PROP_NAME, ReplicaLimits.APPLY_LIMIT_DEFAULT, 1, Integer.MAX_VALUE);

    /** Entries applied in one cycle, so that heartbeats are not delayed for long. */
    public NodeContext applyLimit(final int value)
    {
        return set(APPLY_LIMIT, value);
    }

    public int applyLimit()
    {
        return settings.intOf(APPLY_LIMIT);
    }

    public static final String COMMAND_QUEUE_LENGTH_PROP_NAME = "ukehi.command.queue.length";
    static final Setting<Long> COMMAND_QUEUE_LENGTH = ALL.size(
        COMMAND_QUEUE_LENGTH_PROP_NAME, 4 * 1024 * 1024, 64 * 1024, 1 << 29);

    /** Queue of the embedding program's commands; at least 8 times the longest command. */
    public NodeContext commandQueueLength(final int value)
    {
        return set(COMMAND_QUEUE_LENGTH, value);
    }

    public int commandQueueLength()
    {
        return settings.intOf(COMMAND_QUEUE_LENGTH);
    }

    public static final String TIMER_LIMIT_PROP_NAME = "ukehi.timer.limit";
    static final Setting<Long> TIMER_LIMIT = ALL.number(TIMER_LIMIT_PROP_NAME, 0, 0, NodeBudget.MAX_TIMER_LIMIT);

    /**
     * Pending timers for which this member has memory; 0 for as many as always fit into a quarter of the group's heap.
     * The members agree on the lowest value.
     */
    public NodeContext timerLimit(final int value)
    {
        return set(TIMER_LIMIT, value);
    }

    public int timerLimit()
    {
        return settings.intOf(TIMER_LIMIT);
    }

    public static final String PUSH_RETENTION_PROP_NAME = "ukehi.push.retention";
    static final Setting<Long> PUSH_RETENTION = ALL.size(
        PUSH_RETENTION_PROP_NAME, SessionLimits.DEFAULT.pushRetention(), 0, 1 << 30);

    /**
     * Memory for messages to clients, on each member. The leader's value applies to all. A change takes effect when the
     * next client connects. Upgrade all members before you set it.
     */
    public NodeContext pushRetention(final int value)
    {
        return set(PUSH_RETENTION, value);
    }

    public int pushRetention()
    {
        return settings.intOf(PUSH_RETENTION);
    }

    public static final String DATA_DIR_PROP_NAME = "ukehi.data.dir";
    static final Setting<String> DATA_DIR = ALL.text(DATA_DIR_PROP_NAME, null);

    /**
     * Directory on a local disk; {@code ukehi-data/node-ID} if not set. Created if necessary, locked while the node
     * runs.
     */
    public NodeContext dataDirectoryName(final String value)
    {
        return set(DATA_DIR, value);
    }

    public String dataDirectoryName()
    {
        return settings.get(DATA_DIR);
    }

    /** As {@link #dataDirectoryName(String)}. */
    public NodeContext dataDirectory(final Path directory)
    {
        return dataDirectoryName(directory.toString());
    }

    public static final String DURABILITY_PROP_NAME = "ukehi.durability";
    static final Setting<Durability> DURABILITY = ALL.choice(DURABILITY_PROP_NAME, Durability.BATCH);

    /**
     * When an entry counts as durable. ASYNC: the operating system has it; it survives the process but not the machine.
     * BATCH: forced to disk together with others, by a separate thread. EVERY: the node forces each batch before it
     * continues.
     */
    public NodeContext durability(final Durability value)
    {
        return set(DURABILITY, value);
    }

    public Durability durability()
    {
        return settings.get(DURABILITY);
    }

    public static final String FORCE_PAUSE_PROP_NAME = "ukehi.force.pause";
    static final Setting<Long> FSYNC_PAUSE = ALL.time(FORCE_PAUSE_PROP_NAME, 0, 0, 10 * MS);

    /**
     * With BATCH: least pause after a force of the log during which more entries came. Batches are then fewer and
     * larger, for members that share a disk. On a throttled disk a member finds a longer pause by itself.
     */
    public NodeContext forcePauseNs(final long value)
    {
        return set(FSYNC_PAUSE, value);
    }

    public long forcePauseNs()
    {
        return settings.get(FSYNC_PAUSE);
    }

    public static final String CORRUPTION_POLICY_PROP_NAME = "ukehi.corruption.policy";
    static final Setting<CorruptionPolicy> CORRUPTION_POLICY = ALL.choice(
        CORRUPTION_POLICY_PROP_NAME, CorruptionPolicy.TRUNCATE_TO_LAST_GOOD);

    /** What a start does with damaged data. */
    public NodeContext corruptionPolicy(final CorruptionPolicy value)
    {
        return set(CORRUPTION_POLICY, value);
    }

    public CorruptionPolicy corruptionPolicy()
    {
        return settings.get(CORRUPTION_POLICY);
    }

    public static final String REPAIR_TIMEOUT_PROP_NAME = "ukehi.repair.timeout";
    static final Setting<Long> REPAIR_TIMEOUT = ALL.time(REPAIR_TIMEOUT_PROP_NAME, 30 * SECOND, 1);

    /** How long a reader waits for other members to repair a damaged entry before the node stops. */
    public NodeContext repairTimeoutNs(final long value)
    {
        return set(REPAIR_TIMEOUT, value);
    }

    public long repairTimeoutNs()
    {
        return settings.get(REPAIR_TIMEOUT);
    }

    public static final String SLOW_DISK_THRESHOLD_PROP_NAME = "ukehi.slow.disk.threshold";
    static final Setting<Long> SLOW_DISK_THRESHOLD = ALL.time(SLOW_DISK_THRESHOLD_PROP_NAME, 250 * MS, 0);

    /** A leader's disk is slow if an entry takes longer to become durable. 0: never. */
    public NodeContext slowDiskThresholdNs(final long value)
    {
        return set(SLOW_DISK_THRESHOLD, value);
    }

    public long slowDiskThresholdNs()
    {
        return settings.get(SLOW_DISK_THRESHOLD);
    }

    public static final String SLOW_DISK_TIMEOUT_PROP_NAME = "ukehi.slow.disk.timeout";
    static final Setting<Long> SLOW_DISK_TIMEOUT = ALL.time(SLOW_DISK_TIMEOUT_PROP_NAME, 5 * SECOND, 1);

    /** A leader whose disk is slow for so long hands over leadership. */
    public NodeContext slowDiskTimeoutNs(final long value)
    {
        return set(SLOW_DISK_TIMEOUT, value);
    }

    public long slowDiskTimeoutNs()
    {
        return settings.get(SLOW_DISK_TIMEOUT);
    }

    /** A node holds three segments in memory. Longer ones take longer to touch for the first time. */
    private static final int SEGMENT_LENGTH_DEFAULT = 16 * 1024 * 1024;

    public static final String SEGMENT_LENGTH_PROP_NAME = "ukehi.segment.length";
    static final Setting<Long> SEGMENT_LENGTH = ALL.size(
        SEGMENT_LENGTH_PROP_NAME, SEGMENT_LENGTH_DEFAULT, 4096, Integer.MAX_VALUE);

    /**
     * Length of a log file: a multiple of 4096 that holds the longest command. If it is not set and the longest command
     * needs more, it is 32 MiB. Two files are prepared at any time, and up to eight old ones are kept for reuse.
     */
    public NodeContext segmentLength(final int value)
    {
        return set(SEGMENT_LENGTH, value);
    }

    public int segmentLength()
    {
        return settings.intOf(SEGMENT_LENGTH);
    }

    public static final String SNAPSHOT_ENTRIES_PROP_NAME = "ukehi.snapshot.entries";
    static final Setting<Long> SNAPSHOT_ENTRIES = ALL.number(
        SNAPSHOT_ENTRIES_PROP_NAME, SnapshotPolicy.ENTRIES_DEFAULT, 0, Long.MAX_VALUE);

    /**
     * A snapshot is due at multiples of this number of entries, or less often if {@code ukehi.snapshot.log.percent}
     * says so. While this is not set, a snapshot also waits for about 64 MiB of log or 10 s, whichever comes first,
     * unless it is so long that a leader skips it. 0: not by entries.
     */
    public NodeContext snapshotEntries(final long value)
    {
        return set(SNAPSHOT_ENTRIES, value);
    }

    public long snapshotEntries()
    {
        return settings.get(SNAPSHOT_ENTRIES);
    }

    public static final String SNAPSHOT_LENGTH_PROP_NAME = "ukehi.snapshot.length";
    static final Setting<Long> SNAPSHOT_LENGTH = ALL.size(SNAPSHOT_LENGTH_PROP_NAME, 0, 0, Integer.MAX_VALUE);

    /** A snapshot is due after so many bytes of applied log. 0: not by length. */
    public NodeContext snapshotLength(final int value)
    {
        return set(SNAPSHOT_LENGTH, value);
    }

    public int snapshotLength()
    {
        return settings.intOf(SNAPSHOT_LENGTH);
    }

    public static final String SNAPSHOT_INTERVAL_PROP_NAME = "ukehi.snapshot.interval";
    static final Setting<Long> SNAPSHOT_INTERVAL = ALL.time(SNAPSHOT_INTERVAL_PROP_NAME, 0, 0);

    /** A snapshot is due after this time. 0ns: not by time. */
    public NodeContext snapshotIntervalNs(final long value)
    {
        return set(SNAPSHOT_INTERVAL, value);
    }

    public long snapshotIntervalNs()
    {
        return settings.get(SNAPSHOT_INTERVAL);
    }

    /** As {@link #snapshotIntervalNs(long)}. */
    public NodeContext snapshotInterval(final Duration value)
    {
        return snapshotIntervalNs(NANOSECONDS.convert(value));
    }

    public static final String SNAPSHOT_MIN_ENTRIES_PROP_NAME = "ukehi.snapshot.min.entries";
    static final Setting<Long> SNAPSHOT_MIN_ENTRIES = ALL.number(SNAPSHOT_MIN_ENTRIES_PROP_NAME, 1, 0, Long.MAX_VALUE);

    /** No snapshot is due with fewer new entries. */
    public NodeContext snapshotMinEntries(final long value)
    {
        return set(SNAPSHOT_MIN_ENTRIES, value);
    }

    public long snapshotMinEntries()
    {
        return settings.get(SNAPSHOT_MIN_ENTRIES);
    }

    public static final String SNAPSHOT_LOG_PERCENT_PROP_NAME = "ukehi.snapshot.log.percent";
    static final Setting<Long> SNAPSHOT_LOG_PERCENT = ALL.number(
        SNAPSHOT_LOG_PERCENT_PROP_NAME, SnapshotPolicy.LOG_PERCENT_DEFAULT, 0, SnapshotPolicy.MAX_LOG_PERCENT);

    /**
     * A snapshot by entries waits until the log since the last one is this percentage of that snapshot's size. At 100,
     * snapshots write no more than the log does. 0: the size of a snapshot does not delay the next one.
     */
    public NodeContext snapshotLogPercent(final long value)
    {
        return set(SNAPSHOT_LOG_PERCENT, value);
    }

    public long snapshotLogPercent()
    {
        return settings.get(SNAPSHOT_LOG_PERCENT);
    }

    public static final String SNAPSHOT_LOG_MAX_PROP_NAME = "ukehi.snapshot.log.max";
    static final Setting<Long> SNAPSHOT_LOG_MAX = ALL.size(
        SNAPSHOT_LOG_MAX_PROP_NAME, SnapshotPolicy.MAX_LOG_BYTES_DEFAULT, 1, Integer.MAX_VALUE);

    /** This much log since the last snapshot is enough for the next one, however large the last one was. */
    public NodeContext snapshotLogMax(final int value)
    {
        return set(SNAPSHOT_LOG_MAX, value);
    }

    public int snapshotLogMax()
    {
        return settings.intOf(SNAPSHOT_LOG_MAX);
    }

    public static final String SNAPSHOT_WRITE_RATE_PROP_NAME = "ukehi.snapshot.write.rate";
    static final Setting<Long> SNAPSHOT_WRITE_RATE = ALL.size(
        SNAPSHOT_WRITE_RATE_PROP_NAME, SnapshotPolicy.WRITE_RATE_DEFAULT,
        SnapshotConfig.CHUNK_LENGTH_DEFAULT, Integer.MAX_VALUE);

    /** Highest rate of writing a snapshot, per second. */
    public NodeContext snapshotWriteRate(final int value)
    {
        return set(SNAPSHOT_WRITE_RATE, value);
    }

    public int snapshotWriteRate()
    {
        return settings.intOf(SNAPSHOT_WRITE_RATE);
    }

    public static final String SNAPSHOT_RETENTION_PROP_NAME = "ukehi.snapshot.retention";
    static final Setting<Long> SNAPSHOT_RETENTION = ALL.number(
        SNAPSHOT_RETENTION_PROP_NAME, SnapshotConfig.RETENTION_DEFAULT, 1, 100);

    /** Snapshots kept. */
    public NodeContext snapshotRetention(final int value)
    {
        return set(SNAPSHOT_RETENTION, value);
    }

    public int snapshotRetention()
    {
        return settings.intOf(SNAPSHOT_RETENTION);
    }

    public static final String SNAPSHOT_TAIL_ENTRIES_PROP_NAME = "ukehi.snapshot.tail.entries";
    static final Setting<Long> SNAPSHOT_TAIL_ENTRIES = ALL.number(
        SNAPSHOT_TAIL_ENTRIES_PROP_NAME, SnapshotPolicy.TAIL_ENTRIES_DEFAULT, 0, Long.MAX_VALUE);

    /**
     * Log entries kept below the newest snapshot, for followers that are slightly behind, and so that a start can use
     * an older snapshot. The log is removed by whole files.
     */
    public NodeContext snapshotTailEntries(final long value)
    {
        return set(SNAPSHOT_TAIL_ENTRIES, value);
    }

    public long snapshotTailEntries()
    {
        return settings.get(SNAPSHOT_TAIL_ENTRIES);
    }

    public static final String SNAPSHOT_LAG_ENTRIES_PROP_NAME = "ukehi.snapshot.lag.entries";
    static final Setting<Long> SNAPSHOT_LAG_ENTRIES = ALL.number(
        SNAPSHOT_LAG_ENTRIES_PROP_NAME, SnapshotPolicy.LAG_ENTRIES_DEFAULT, 0, Long.MAX_VALUE);

    /**
     * Most entries that a leader keeps below the newest snapshot for a follower that is further behind; at least those
     * of the tail.
     */
    public NodeContext snapshotLagEntries(final long value)
    {
        return set(SNAPSHOT_LAG_ENTRIES, value);
    }

    public long snapshotLagEntries()
    {
        return settings.get(SNAPSHOT_LAG_ENTRIES);
    }

    public static final String SNAPSHOT_TRANSFER_RATE_PROP_NAME = "ukehi.snapshot.transfer.rate";
    static final Setting<Long> SNAPSHOT_TRANSFER_RATE = ALL.size(
        SNAPSHOT_TRANSFER_RATE_PROP_NAME, SnapshotPolicy.TRANSFER_RATE_DEFAULT,
        SnapshotConfig.CHUNK_LENGTH_DEFAULT, Integer.MAX_VALUE);

    /** Highest rate of sending a snapshot to a follower, per second. */
    public NodeContext snapshotTransferRate(final int value)
    {
        return set(SNAPSHOT_TRANSFER_RATE, value);
    }

    public int snapshotTransferRate()
    {
        return settings.intOf(SNAPSHOT_TRANSFER_RATE);
    }

    public static final String SESSION_LIMIT_PROP_NAME = "ukehi.session.limit";
    static final Setting<Long> SESSION_LIMIT = ALL.number(SESSION_LIMIT_PROP_NAME, 128, 1, 64 * 1024);

    /** Connected clients. Set it alike on all members, because each client connects to all. */
    public NodeContext sessionLimit(final int value)
    {
        return set(SESSION_LIMIT, value);
    }

    public int sessionLimit()
    {
        return settings.intOf(SESSION_LIMIT);
    }

    public static final String SESSION_TIMEOUT_PROP_NAME = "ukehi.session.timeout";
    static final Setting<Long> SESSION_TIMEOUT = ALL.time(SESSION_TIMEOUT_PROP_NAME, 10 * SECOND, 1, HOUR);

    /** A client that is silent for so long loses its session. A session lasts at least 2 s. */
    public NodeContext sessionTimeoutNs(final long value)
    {
        return set(SESSION_TIMEOUT, value);
    }

    public long sessionTimeoutNs()
    {
        return settings.get(SESSION_TIMEOUT);
    }

    /** As {@link #sessionTimeoutNs(long)}. */
    public NodeContext sessionTimeout(final Duration value)
    {
        return sessionTimeoutNs(NANOSECONDS.convert(value));
    }

    public static final String SESSION_COMMAND_LIMIT_PROP_NAME = "ukehi.session.command.limit";
    static final Setting<Long> SESSION_COMMAND_LIMIT = ALL.number(
        SESSION_COMMAND_LIMIT_PROP_NAME, SessionLimits.DEFAULT.replyLimit(), 1, 64 * 1024);

    /** Unanswered commands of a client. */
    public NodeContext sessionCommandLimit(final int value)
    {
        return set(SESSION_COMMAND_LIMIT, value);
    }

    public int sessionCommandLimit()
    {
        return settings.intOf(SESSION_COMMAND_LIMIT);
    }

    public static final String SESSION_INFLIGHT_LENGTH_PROP_NAME = "ukehi.session.inflight.length";
    static final Setting<Long> SESSION_INFLIGHT_LENGTH = ALL.size(
        SESSION_INFLIGHT_LENGTH_PROP_NAME, SessionLimits.DEFAULT.inflightBytes(), 1024, 1 << 30);

    /** Bytes of a client's unanswered commands. One command is always accepted. */
    public NodeContext sessionInflightLength(final int value)
    {
        return set(SESSION_INFLIGHT_LENGTH, value);
    }

    public int sessionInflightLength()
    {
        return settings.intOf(SESSION_INFLIGHT_LENGTH);
    }

    public static final String SESSION_REPLY_LENGTH_PROP_NAME = "ukehi.session.reply.length";
    static final Setting<Long> SESSION_REPLY_LENGTH = ALL.size(
        SESSION_REPLY_LENGTH_PROP_NAME, SessionLimits.DEFAULT.replyBytesLimit(), 1024, 1 << 30);

    /**
     * Replies kept for a client until it confirms them; above it the node takes no command from it. Less if many
     * clients share little memory.
     */
    public NodeContext sessionReplyLength(final int value)
    {
        return set(SESSION_REPLY_LENGTH, value);
    }

    public int sessionReplyLength()
    {
        return settings.intOf(SESSION_REPLY_LENGTH);
    }

    public static final String IPC_INGRESS_PROP_NAME = "ukehi.ipc.ingress";
    static final Setting<Boolean> IPC_INGRESS = ALL.flag(IPC_INGRESS_PROP_NAME, true);

    /** Clients on the same media driver may use {@code aeron:ipc}, stream 100 + member id. */
    public NodeContext ipcIngress(final boolean value)
    {
        return set(IPC_INGRESS, value);
    }

    public boolean ipcIngress()
    {
        return settings.get(IPC_INGRESS);
    }

    public static final String DRIVER_MODE_PROP_NAME = "ukehi.driver.mode";
    static final Setting<DriverMode> DRIVER_MODE = ALL.choice(DRIVER_MODE_PROP_NAME, DriverMode.INVOKER);

    /** Which media driver the node uses. EMBEDDED is the default with other idle strategies than WAIT. */
    public NodeContext driverMode(final DriverMode value)
    {
        return set(DRIVER_MODE, value);
    }

    /**
     * The driver mode. The default is INVOKER for a duty cycle that waits for work ({@link Idle#WAIT}), and EMBEDDED
     * for others.
     */
    public DriverMode driverMode()
    {
        final boolean isWaiting = Idle.WAIT == idleStrategyName() && !isAgentInvoked;
        return isWaiting || settings.isSet(DRIVER_MODE) ? settings.get(DRIVER_MODE) : DriverMode.EMBEDDED;
    }

    public static final String AERON_DIR_PROP_NAME = "ukehi.aeron.dir";
    static final Setting<String> AERON_DIR = ALL.text(AERON_DIR_PROP_NAME, null);

    /**
     * Directory of the media driver; required for EXTERNAL. Otherwise a directory of this member alone, beside Aeron's
     * default one.
     */
    public NodeContext aeronDirectoryName(final String value)
    {
        return set(AERON_DIR, value);
    }

    public String aeronDirectoryName()
    {
        return settings.get(AERON_DIR);
    }

    public static final String SHARED_MEMORY_LIMIT_PROP_NAME = "ukehi.shared.memory.limit";
    static final Setting<Long> SHARED_MEMORY_LIMIT = ALL.size(SHARED_MEMORY_LIMIT_PROP_NAME, 0, 0, Long.MAX_VALUE);

    /**
     * Most shared memory that the member's own media driver takes. 0 chooses it by what is free at the start. Set it if
     * several members or other programs share that memory.
     */
    public NodeContext sharedMemoryLimit(final long value)
    {
        return set(SHARED_MEMORY_LIMIT, value);
    }

    public long sharedMemoryLimit()
    {
        return settings.get(SHARED_MEMORY_LIMIT);
    }

    public static final String IDLE_STRATEGY_PROP_NAME = "ukehi.idle.strategy";
    static final Setting<Idle> IDLE_STRATEGY = ALL.choice(IDLE_STRATEGY_PROP_NAME, Idle.WAIT);

    /**
     * What the node does when it has no work. If this is not set it uses {@link Idle#WAIT}, but under load it first
     * polls for a moment, if the processors suffice ({@link #describeLayout()}).
     */
    public NodeContext idleStrategyName(final Idle value)
    {
        return set(IDLE_STRATEGY, value);
    }

    public Idle idleStrategyName()
    {
        return settings.get(IDLE_STRATEGY);
    }

    /** As {@link #idleStrategyName(Idle)}. */
    public NodeContext idle(final Idle value)
    {
        return idleStrategyName(value);
    }

    boolean isIdleStrategySet()
    {
        return settings.isSet(IDLE_STRATEGY);
    }

    /**
     * One line for a log: how the duty cycle waits for work, and why. The settings and the number of processors
     * decide it. The wording may change.
     */
    public String describeLayout()
    {
        return layout().text();
    }

    ThreadLayout layout()
    {
        if (0 == cpus)
        {
            cpus = ThreadLayout.wholeCpus();
        }
        return ThreadLayout.choose(this, cpus);
    }

    public static final String HTTP_ENDPOINT_PROP_NAME = "ukehi.http.endpoint";
    static final Setting<String> HTTP_ENDPOINT = ALL.text(HTTP_ENDPOINT_PROP_NAME, null);

    /**
     * Where the member answers HTTP: {@code HOST:PORT}; {@code HOST}, with the number of the client port; or
     * {@code off}. If not set, {@code ukehi node} uses {@code localhost}, and a node in a program has none.
     */
    public NodeContext httpEndpoint(final String value)
    {
        return set(HTTP_ENDPOINT, value);
    }

    public String httpEndpoint()
    {
        return settings.get(HTTP_ENDPOINT);
    }

    boolean isHttpOn()
    {
        return !Strings.isEmpty(httpEndpoint()) && !HttpAddress.OFF.equalsIgnoreCase(httpEndpoint());
    }

    public static final String HTTP_HOSTS_PROP_NAME = "ukehi.http.hosts";
    static final Setting<String> HTTP_HOSTS = ALL.text(HTTP_HOSTS_PROP_NAME, null);

    /** Host names under which a proxy offers the HTTP endpoint, separated by commas. */
    public NodeContext httpHosts(final String value)
    {
        return set(HTTP_HOSTS, value);
    }

    public String httpHosts()
    {
        return settings.get(HTTP_HOSTS);
    }

    public static final String HTTP_TOKEN_PROP_NAME = "ukehi.http.token";
    static final Setting<String> HTTP_TOKEN = ALL.text(HTTP_TOKEN_PROP_NAME, null);

    /** Turns on administration over HTTP: a token of 16 characters or more, or {@code @FILE} for a file with it. */
    public NodeContext httpToken(final String value)
    {
        return set(HTTP_TOKEN, value);
    }

    public String httpToken()
    {
        return settings.get(HTTP_TOKEN);
    }

    public static final String SECURITY_DIR_PROP_NAME = "ukehi.security.dir";
    static final Setting<String> SECURITY_DIR = ALL.text(SECURITY_DIR_PROP_NAME, null);

    /** Turns security on: the directory with the member's certificate. */
    public NodeContext securityDirectoryName(final String value)
    {
        return set(SECURITY_DIR, value);
    }

    public String securityDirectoryName()
    {
        return settings.get(SECURITY_DIR);
    }

    boolean isSecured()
    {
        return !Strings.isEmpty(securityDirectoryName());
    }

    public static final String SECURITY_PLAIN_PROP_NAME = "ukehi.security.plain";
    static final Setting<Boolean> SECURITY_PLAIN = ALL.flag(SECURITY_PLAIN_PROP_NAME, false);

    /** While security is switched on or off: the member also talks to those without it. This protects nothing. */
    public NodeContext securityPlain(final boolean value)
    {
        return set(SECURITY_PLAIN, value);
    }

    public boolean securityPlain()
    {
        return settings.get(SECURITY_PLAIN);
    }

    /**
     * Term length of the streams of entries, unless longer commands need more. It holds a window of 2 MiB. Aeron writes
     * to the terms in turn, so longer terms would use the processor's caches less well.
     */
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;

    /** Session time advances in steps, and a timeout must have several of them. */
    private static final long MIN_SESSION_TIMEOUT_NS = 4 * Sessions.MAX_STEP_NS;

    /** See {@link StorageAccess}. */
    UnaryOperator<Storage> storageWrapper = UnaryOperator.identity();
    private final Settings settings;
    private final Set<String> unknownNames = new TreeSet<>();
    private List<NodeAddress> addresses = List.of();
    private StateMachine stateMachine;
    private CommandListener commandListener = (correlationId, outcome, index, token, reply, offset, length) -> {};
    private ErrorHandler errorHandler = new ErrorPrinter(() -> System.err, System::nanoTime);
    private SettingsFile settingsFile;
    /** Whether the media driver's directory is the default one, which belongs to this member alone. */
    private boolean isAeronDirectoryOwn;
    private boolean isAgentInvoked;
    /** 0 until it is needed. Read once, because a container's limit may change. */
    private int cpus;
    /** Null until it is needed. */
    private NodeBudget budget;
    private boolean isConcluded;

    /** Reads settings from system properties and the environment. */
    public NodeContext()
    {
        this(System.getenv());
    }

    /**
     * Reads settings from system properties, the environment and a file.
     *
     * @param file of properties, as {@code ukehi.member.id=1}.
     * @throws IOException if the file cannot be read. {@link #conclude()} reports wrong settings and unknown names in
     *                     it.
     */
    public static NodeContext load(final Path file) throws IOException
    {
        final SettingsFile settingsFile = SettingsFile.read(file);
        final NodeContext context = of(settingsFile.properties(), System.getenv());
        context.settingsFile = settingsFile;
        return context;
    }

    static NodeContext of(final Properties properties, final Map<String, String> environment)
    {
        final Map<String, String> values = new HashMap<>();
        properties.forEach((name, value) -> values.put(
            Settings.environmentName(name.toString()), value.toString()));
        values.putAll(environment);
        final NodeContext context = new NodeContext(values);
        properties.keySet().forEach(name -> context.unknownNames.add(name.toString()));
        ALL.forEach(setting -> context.unknownNames.remove(setting.property()));
        return context;
    }

    NodeContext(final Map<String, String> environment)
    {
        settings = new Settings(ALL, environment);
    }

    /**
     * Checks the settings, and computes defaults that depend on other settings.
     *
     * @return this.
     * @throws ConfigurationException that names all wrong settings.
     */
    public NodeContext conclude()
    {
        if (isConcluded)
        {
            throw new IllegalStateException("a context belongs to one node");
        }
        final List<String> problems = settings.problems();
        unknownNames.forEach(name -> problems.add(name + ": there is no such setting"));
        concludeStorage(problems);
        concludeReplication(problems);
        concludeDriver(problems);
        settings.check(!isHttpOn() || null != HttpAddress.parse(httpEndpoint(), 1), HTTP_ENDPOINT,
            "HOST:PORT, HOST or " + HttpAddress.OFF, problems);
        final List<String> wrong = new ArrayList<>();
        HttpToken.read(httpToken(), wrong);
        wrong.forEach(problem -> problems.add(HTTP_TOKEN_PROP_NAME + ": " + problem));
        Settings.checkGiven(stateMachine, "stateMachine", problems);
        Settings.checkGiven(commandListener, "commandListener", problems);
        Settings.checkGiven(errorHandler, "errorHandler", problems);
        if (null != settingsFile)
        {
            settingsFile.locate(problems, System.getenv());
        }
        if (!problems.isEmpty())
        {
            throw new ConfigurationException(problems);
        }
        if (groups() > 1 && errorHandler instanceof final ErrorPrinter printer)
        {
            printer.prefix("group " + groupId() + ": ");
        }
        maxReplyLength(Math.max(maxReplyLength(), stateMachine.maxReplyLength()));
        stateMachine.onMemoryPlan(groups(), NodeBudget.directLength(this));
        isConcluded = true;
        return this;
    }

    private void concludeStorage(final List<String> problems)
    {
        if (Strings.isEmpty(dataDirectoryName()))
        {
            dataDirectoryName("ukehi-data" + File.separator + "node-" + memberId());
        }
        if (groups() > 1)
        {
            dataDirectoryName(dataDirectoryName() + File.separator + "group-" + groupId());
        }
        final Path directory = Path.of(dataDirectoryName());
        settings.check(!Files.exists(directory) || Files.isDirectory(directory), DATA_DIR,
            "a directory, or nothing yet", problems);
        concludeMembers(Files.exists(directory.resolve(IdentityFile.FILE_NAME)), problems);
        final long least = BitUtil.align(Math.clamp(maxCommandLength(), 1, MAX_LENGTH) + 8192L, 4096);
        if (!settings.isSet(SEGMENT_LENGTH) && segmentLength() < least)
        {
            segmentLength(2 * SEGMENT_LENGTH_DEFAULT);
        }
        settings.check(segmentLength() >= least && 0 == (segmentLength() & 4095), SEGMENT_LENGTH,
            "a multiple of 4096, " + least + " or more, to hold the longest command", problems);
        settings.check(snapshotLagEntries() >= snapshotTailEntries(), SNAPSHOT_LAG_ENTRIES,
            SNAPSHOT_TAIL_ENTRIES_PROP_NAME + " (" + snapshotTailEntries() + ") or more", problems);
    }

    private void concludeReplication(final List<String> problems)
    {
        settings.check(maxInflightLength() >= maxAppendLength(), MAX_INFLIGHT_LENGTH,
            MAX_APPEND_LENGTH_PROP_NAME + " (" + maxAppendLength() + ") or more", problems);
        settings.check(electionTimeoutMinNs() > heartbeatIntervalNs(), ELECTION_TIMEOUT_MIN,
            "more than " + named(HEARTBEAT_INTERVAL), problems);
        settings.check(electionTimeoutMaxNs() > electionTimeoutMinNs(), ELECTION_TIMEOUT_MAX,
            "more than " + named(ELECTION_TIMEOUT_MIN), problems);
        settings.check(0 == demotionTimeoutNs() || demotionTimeoutNs() > electionTimeoutMaxNs(), DEMOTION_TIMEOUT,
            "0ns, or more than " + named(ELECTION_TIMEOUT_MAX), problems);
        final long leaseNs = electionTimeoutMinNs() - readLeaseMarginNs();
        settings.check(!readLease() || readLeaseMarginNs() > 0 && leaseNs > heartbeatIntervalNs(), READ_LEASE_MARGIN,
            "more than 0 and less than " + named(ELECTION_TIMEOUT_MIN) + " less " + named(HEARTBEAT_INTERVAL) +
            ", or no lease outlives a heartbeat", problems);
    }

    /** A setting and its value. */
    private <T> String named(final Setting<T> setting)
    {
        return setting.property() + " (" + setting.printer().apply(settings.get(setting)) + ")";
    }

    private void concludeDriver(final List<String> problems)
    {
        if (isSecured())
        {
            settings.check(DriverMode.EXTERNAL != driverMode(), SECURITY_DIR,
                "unset where " + DRIVER_MODE_PROP_NAME + " is EXTERNAL, since that driver would not encrypt", problems);
            DriverSecurity.check(SECURITY_DIR_PROP_NAME, securityDirectoryName(), true, problems);
        }
        if (DriverMode.EXTERNAL == driverMode())
        {
            settings.check(!Strings.isEmpty(aeronDirectoryName()), AERON_DIR,
                "the directory of a running media driver where " + DRIVER_MODE_PROP_NAME + " is EXTERNAL", problems);
        }
        else if (Strings.isEmpty(aeronDirectoryName()))
        {
            takenAeronDirectoryName(MemberDriver.directoryName(
                CommonContext.getAeronDirectoryName(), clusterId(), groupId(), memberId(),
                Path.of(dataDirectoryName())));
            isAeronDirectoryOwn = true;
        }
    }

    /**
     * Shared memory in bytes that the member's own media driver needs for the other members and for 128 clients. For
     * containers, whose shared memory is limited.
     */
    public long sharedMemoryLength()
    {
        return SharedMemory.neededLength(driverSettings(), groups() * peersContext().lengthPerPeer());
    }

    /**
     * Lines for a log, after {@link #conclude()}: how many clients the member takes, and how much memory it may take
     * for what. The wording may change.
     */
    public List<String> describeBudget()
    {
        return concludedBudget().describe();
    }

    /**
     * What this machine lacks for these settings, after {@link #conclude()}; empty if everything fits. The node passes
     * the same to its error handler when it starts. The wording may change.
     */
    public List<String> budgetWarnings()
    {
        return concludedBudget().warnings();
    }

    private NodeBudget concludedBudget()
    {
        if (!isConcluded)
        {
            throw new IllegalStateException("a budget follows from all settings: launch the node or conclude() first");
        }
        return budget();
    }

    /** Made once, before the media driver takes any shared memory. */
    NodeBudget budget()
    {
        if (null == budget)
        {
            budget = new NodeBudget(this, NodeBudget.Machine.of(this));
        }
        return budget;
    }

    /** The settings of the consensus rules, without what the member finds in its data directory or draws. */
    RaftConfig raftConfig()
    {
        final RaftConfig config = new RaftConfig(memberId());
        config.address = new PeerEndpoint(memberId(), own().host(), own().peerPort()).address();
        config.clientPort = own().clientPort();
        config.maxCommandLength = maxCommandLength();
        config.bootstrapTimeoutNs = bootstrapTimeoutNs();
        config.witnessTimeoutNs = witnessTimeoutNs();
        config.isWitnessRequired = witnessRequired();
        config.priority = leaderPriority();
        config.turn = groups() > 1 ? groupId() : -1;
        config.demotionTimeoutNs = demotionTimeoutNs();
        config.minVoters = demotionMinVoters();
        config.electionTimeoutMinNs = electionTimeoutMinNs();
        config.electionTimeoutMaxNs = electionTimeoutMaxNs();
        config.heartbeatIntervalNs = heartbeatIntervalNs();
        config.snapshotBytesPerSecond = snapshotTransferRate();
        config.maxAppendBytes = maxAppendLength();
        config.maxInflightBytes = maxInflightLength();
        config.maxInflightMessages = maxInflightMessages();
        config.isReadLease = readLease();
        config.readLeaseMarginNs = readLeaseMarginNs();
        config.repairTimeoutNs = repairTimeoutNs();
        config.slowDiskThresholdNs = slowDiskThresholdNs();
        config.slowDiskTimeoutNs = slowDiskTimeoutNs();
        return config;
    }

    SnapshotPolicy snapshotPolicy()
    {
        return new SnapshotPolicy(
            snapshotEntries(), snapshotLength(), snapshotIntervalNs(),
            snapshotMinEntries(), snapshotTailEntries(), snapshotLagEntries(),
            SnapshotPolicy.SLICE_LENGTH_DEFAULT)
            .amortized((int)snapshotLogPercent(), snapshotLogMax())
            .sparing(settings.isSet(SNAPSHOT_ENTRIES) ? 0 : SnapshotPolicy.MIN_LOG_BYTES_DEFAULT)
            .paced(snapshotWriteRate());
    }

    private SessionLimits sessionLimits()
    {
        return new SessionLimits(
            sessionLimit(), Math.max(sessionTimeoutNs(), MIN_SESSION_TIMEOUT_NS),
            sessionCommandLimit(), sessionReplyLength(), sessionInflightLength(), pushRetention(),
            budget().keptRepliesLength);
    }

    ReplicaLimits replicaLimits()
    {
        return new ReplicaLimits(
            applyLimit(), pendingLimit(), maxReplyLength(),
            FencingToken.MAX_PART, sessionLimits(), ReplicaLimits.READ_QUEUE_LENGTH_DEFAULT,
            pendingLength(), budget().timerLimit);
    }

    DriverSettings driverSettings()
    {
        return new DriverSettings(
            memberId(), addresses().size() - 1, joining(), sessionLimit(), DriverMode.EXTERNAL == driverMode(),
            DriverMode.INVOKER == driverMode(), aeronDirectoryName(), isAeronDirectoryOwn,
            idleStrategyName()::newStrategy);
    }

    AeronPeersContext peersContext()
    {
        final int longest = MESSAGE_OVERHEAD + Math.max(maxCommandLength(), maxAppendLength());
        return new AeronPeersContext(
            new PeerEndpoint(memberId(), listen().host(), listen().peerPort()), streamGroup(),
            Math.max(BULK_TERM_LENGTH, AeronPeersContext.termLengthFor(longest)));
    }

    ClientFrontendConfig frontendConfig()
    {
        final ClientFrontendConfig config = new ClientFrontendConfig(clusterId(), groupId(), memberId());
        config.groupCount = groups();
        config.ingressChannel = listen().clientChannel();
        config.ingressStreamId = GroupStreams.of(streamGroup(), ClientFrontendConfig.INGRESS_STREAM_ID);
        config.isIpcIngress = ipcIngress();
        config.sessionTimeoutNs = sessionTimeoutNs();
        config.maxCommandLength = maxCommandLength();
        config.maxReplyLength = maxReplyLength();
        return config;
    }

    /** Sets the directory that the node really uses for its media driver. It may differ from the default. */
    void takenAeronDirectoryName(final String name)
    {
        settings.set(AERON_DIR, name);
    }

    /**
     * Whether the duty cycle runs within {@link UkehiNode#invoke()} instead of its own thread. The log's flusher keeps
     * its thread.
     */
    public NodeContext useAgentInvoker(final boolean isInvoked)
    {
        isAgentInvoked = isInvoked;
        return this;
    }

    public boolean useAgentInvoker()
    {
        return isAgentInvoked;
    }

    /** The application's state machine. Required. */
    public NodeContext stateMachine(final StateMachine machine)
    {
        stateMachine = machine;
        return this;
    }

    public StateMachine stateMachine()
    {
        return stateMachine;
    }

    /** Called for each command of {@link UkehiNode#offer} that has ended; none by default. */
    public NodeContext commandListener(final CommandListener listener)
    {
        commandListener = listener;
        return this;
    }

    public CommandListener commandListener()
    {
        return commandListener;
    }

    /**
     * Receives all errors, including one that stops the node. Any thread of the node may call it. By default errors are
     * printed.
     */
    public NodeContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    /** The group whose streams the node uses. A node with ports of its own uses those of group 0. */
    int streamGroup()
    {
        return 1 == groups() ? 0 : groupId();
    }

    /** Name of the node's thread, with which the names of its helpers begin. */
    String threadName()
    {
        return "ukehi-node-" + memberId() + (1 == groups() ? "" : "-group-" + groupId());
    }

    /** @param hasLog whether there is a log. It has the members' addresses, and the list tells only where to listen. */
    private void concludeMembers(final boolean hasLog, final List<String> problems)
    {
        final List<String> wrong = new ArrayList<>();
        final String list = Objects.toString(members(), "");
        addresses = hasLog ? NodeAddress.parseUnreachable(list, wrong) : NodeAddress.parse(list, wrong);
        wrong.forEach(problem -> problems.add(MEMBERS_PROP_NAME + ": " + problem));
        settings.check(addresses.size() <= MAX_MEMBERS, MEMBERS, "1 to " + MAX_MEMBERS + " members", problems);
        settings.check(!wrong.isEmpty() || null != own(), MEMBER_ID,
            "one of those in " + MEMBERS_PROP_NAME + " (" + members() + ")", problems);
        if (!Strings.isEmpty(listenHost()))
        {
            listenHost("*".equals(listenHost()) ? "0.0.0.0" : listenHost());
            settings.check(NodeAddress.isHost(listenHost()), LISTEN_HOST,
                "a host or an address without a port, or 0.0.0.0 for all of this machine", problems);
        }
    }

    /**
     * Checks that other members can reach all addresses, because they are written into the log when a cluster begins.
     *
     * @throws ConfigurationException if a member of a larger cluster cannot be reached at its address.
     */
    void checkReachable()
    {
        final List<String> problems = new ArrayList<>();
        addresses.forEach(member -> member.checkReachable(problems));
        if (!problems.isEmpty() && (addresses.size() > 1 || joining()))
        {
            throw new ConfigurationException(problems);
        }
    }

    List<NodeAddress> addresses()
    {
        return addresses;
    }

    NodeAddress own()
    {
        for (final NodeAddress address : addresses)
        {
            if (address.id() == settings.get(MEMBER_ID))
            {
                return address;
            }
        }
        return null;
    }

    NodeAddress listen()
    {
        final NodeAddress own = own();
        return Strings.isEmpty(listenHost()) ?
            own : new NodeAddress(own.id(), listenHost(), own.peerPort(), own.clientPort());
    }

    /** The members, after {@link #conclude()}. */
    public List<MemberAddress> memberAddresses()
    {
        return addresses.stream().map(MemberAddress::of).toList();
    }

    /** This member's address, after {@link #conclude()}; null if it is not one of the members. */
    public MemberAddress ownAddress()
    {
        return MemberAddress.of(own());
    }

    /**
     * The address at which this member listens, after {@link #conclude()}: its own, or the same ports at
     * {@link #listenHost()}.
     */
    public MemberAddress listenAddress()
    {
        return MemberAddress.of(listen());
    }

    private <T> NodeContext set(final Setting<T> setting, final T value)
    {
        settings.set(setting, value);
        return this;
    }

    private NodeContext set(final Setting<Long> setting, final long value)
    {
        return set(setting, (Long)value);
    }
}
