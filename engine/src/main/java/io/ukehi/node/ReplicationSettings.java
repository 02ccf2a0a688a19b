package io.ukehi.node;

import io.ukehi.internal.Setting;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SessionLimits;
import io.ukehi.internal.transport.AeronPeersContext;
import java.util.List;
import java.util.Map;

/** How members replicate: the part of {@link NodeContext} about timing and limits. */
abstract sealed class ReplicationSettings extends MemberSettings permits StorageSettings
{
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

    public static final String HEARTBEAT_INTERVAL_PROP_NAME = "ukehi.heartbeat.interval";
    static final Setting<Long> HEARTBEAT_INTERVAL = ALL.time(HEARTBEAT_INTERVAL_PROP_NAME, 50 * MS, 1, HOUR);

    /**
     * Time between a leader's heartbeats. Half as long again while the cluster has nothing to do, if two still fit into
     * the shortest election timeout.
     */
    public NodeContext heartbeatIntervalNs(final long value)
    {
        return set(HEARTBEAT_INTERVAL, value);
    }

    public long heartbeatIntervalNs()
    {
        return settings.get(HEARTBEAT_INTERVAL);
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
        DEMOTION_MIN_VOTERS_PROP_NAME, 3, 1, MemberSettings.MAX_MEMBERS);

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
     * Commands without an outcome, of all clients and the embedding program. When half of them are in use, a client
     * with more than its share of the other half waits.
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

    public static final String PUSH_RETENTION_PROP_NAME = "ukehi.push.retention";
    static final Setting<Long> PUSH_RETENTION = ALL.size(
        PUSH_RETENTION_PROP_NAME, SessionLimits.DEFAULT.pushRetention(), 0, 1 << 30);

    /**
     * Messages of the state machine to clients that every member keeps. That of the leader counts, from the next client
     * on that connects to the cluster. Set it when all members know it.
     */
    public NodeContext pushRetention(final int value)
    {
        return set(PUSH_RETENTION, value);
    }

    public int pushRetention()
    {
        return settings.intOf(PUSH_RETENTION);
    }

    ReplicationSettings(final Map<String, String> environment)
    {
        super(environment);
    }

    final void concludeReplication(final List<String> problems)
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
}
