package io.ukehi.internal.node.monitoring;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.http.Metrics;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.NodeCounters.Kind;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** The values behind {@link NodeCounters}. Writes them to Aeron's counters, and gives them their names as metrics. */
public final class CounterValues implements AutoCloseable
{
    private static final Kind[] KINDS = Kind.values();
    private static final int KEY_LENGTH = 16;
    private static final double PERCENT = 100;

    private final AtomicLongArray values = new AtomicLongArray(KINDS.length);
    private final long[] staged = new long[KINDS.length];
    private final Counter[] counters = new Counter[KINDS.length];
    private boolean isClosed;

    public CounterValues()
    {
        set(Kind.ROLE, NodeRole.RECOVERING.value());
        set(Kind.LEADER_ID, -1);
        set(Kind.STATE_SIZE, -1);
        set(Kind.STATE_LIMIT, -1);
        set(Kind.RULES_VERSION, -1);
        set(Kind.LOWEST_RULES_VERSION, -1);
        set(Kind.HIGHEST_RULES_VERSION, -1);
    }

    /** The name in the label of the Aeron counter. */
    public static String labelOf(final Kind kind)
    {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Publishes the values in the media driver's counters file. */
    public void publish(final Aeron aeron, final long clusterId, final int groupId, final int memberId)
    {
        for (final Kind kind : KINDS)
        {
            final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
            key.putLong(0, clusterId, LITTLE_ENDIAN);
            key.putInt(8, groupId, LITTLE_ENDIAN);
            key.putInt(12, memberId, LITTLE_ENDIAN);
            final byte[] label = ("ukehi " + labelOf(kind) + " - cluster " + clusterId + " group " + groupId +
                " member " + memberId).getBytes(StandardCharsets.US_ASCII);
            final Counter counter = aeron.addCounter(
                DriverCounters.MEMBER_TYPE_ID + kind.ordinal(), key, 0, KEY_LENGTH,
                new UnsafeBuffer(label), 0, label.length);
            counter.setRelease(get(kind));
            counters[kind.ordinal()] = counter;
        }
    }

    /** Duty-cycle thread. */
    public void set(final Kind kind, final long value)
    {
        stage(kind, value);
        show(kind.ordinal());
    }

    /**
     * Duty-cycle thread: a value for the next {@link #showStaged()}. The JVM takes half a second to compile a method
     * that calls {@link #set} for every counter.
     */
    public void stage(final Kind kind, final long value)
    {
        staged[kind.ordinal()] = value;
    }

    public void showStaged()
    {
        for (int i = 0; i < staged.length; i++)
        {
            show(i);
        }
    }

    private void show(final int i)
    {
        final long value = staged[i];
        if (values.getPlain(i) != value)
        {
            values.setRelease(i, value);
            final Counter counter = counters[i];
            // Aeron closes the counter and unmaps its file when the driver is gone.
            if (null != counter && !counter.isClosed())
            {
                counter.setRelease(value);
            }
        }
    }

    /** Returns the value of a counter. Any thread may call this. */
    public long get(final Kind kind)
    {
        return values.getAcquire(kind.ordinal());
    }

    /** Adds the values with their names in Prometheus. Any thread. */
    public void measure(final Metrics metrics)
    {
        for (final Kind kind : KINDS)
        {
            add(kind, get(kind), metrics);
        }
        metrics.counters("ukehi_clients_disconnected", "Clients refused or disconnected", "reason", Map.of(
            "session_limit", get(Kind.REFUSED_CLIENT_COUNT),
            "silent", get(Kind.SILENT_CLIENT_COUNT),
            "slow", get(Kind.SLOW_CLIENT_COUNT),
            "half_open", get(Kind.HALF_OPEN_CLIENT_COUNT)));
        final Map<String, Double> progress = new LinkedHashMap<>();
        progress.put("load", ratio(Kind.SNAPSHOT_LOADED_PERCENT));
        progress.put("receive", ratio(Kind.SNAPSHOT_RECEIVED_PERCENT));
        progress.put("send", ratio(Kind.SNAPSHOT_SENT_PERCENT));
        progress.values().removeIf(value -> value < 0);
        metrics.gauges("ukehi_snapshot_progress_ratio",
            "Progress of the snapshots being loaded, received and sent; absent if there are none", "task", progress);
    }

    private double ratio(final Kind kind)
    {
        return get(kind) / PERCENT;
    }

    private static void add(final Kind kind, final long value, final Metrics to)
    {
        switch (kind)
        {
            case ROLE -> to.gauges("ukehi_role", "1 for the member's present role", "role", roles(value));
            case TERM -> to.gauge("ukehi_term", "Current term", value);
            case LEADER_ID -> to.gauge("ukehi_leader_id", "Member id of the leader, -1 if unknown", value);
            case FIRST_INDEX -> to.gauge("ukehi_log_first_index", "Oldest index in the log", value);
            case LAST_INDEX -> to.gauge("ukehi_log_last_index", "Newest index in the log", value);
            case DURABLE_INDEX -> to.gauge("ukehi_log_durable_index", "Newest durable index", value);
            case COMMIT_INDEX -> to.gauge("ukehi_commit_index", "Newest index known to be committed", value);
            case LEADER_COMMIT_INDEX -> to.gauge("ukehi_leader_commit_index", "Commit index of the leader", value);
            case APPLIED_INDEX -> to.gauge("ukehi_applied_index", "Newest index that the state contains", value);
            case ELECTION_COUNT -> to.counter("ukehi_elections", "Elections that this member stood in", value);
            case SESSION_COUNT -> to.gauge("ukehi_clients", "Connected clients", value);
            case DOUBTFUL_TO -> to.gauge(
                "ukehi_doubtful_index", "Acknowledged entries may be missing up to this index; 0 if none", value);
            case DAMAGED_INDEX -> to.gauge(
                "ukehi_damaged_index", "First damaged entry that is not repaired yet; 0 if none", value);
            case REPAIR_COUNT -> to.counter("ukehi_entries_repaired", "Damaged entries repaired", value);
            case SNAPSHOT_INDEX -> to.gauge("ukehi_snapshot_index", "Index of the newest durable snapshot", value);
            case SNAPSHOT_SENT_BYTES -> to.counter(
                "ukehi_snapshot_sent_bytes", "Bytes of snapshots sent to other members", value);
            case SNAPSHOT_TAKEN_BYTES -> to.gauge(
                "ukehi_snapshot_written_bytes", "Bytes written of the snapshot being taken", Math.max(0, value));
            case REPLAY_TO_INDEX -> to.gauge(
                "ukehi_replay_to_index", "The member replays its log up to this index before it takes part", value);
            case REPEAT_COUNT -> to.counter(
                "ukehi_commands_repeated", "Client commands received again, and not applied again", value);
            case PENDING_COUNT -> to.gauge("ukehi_commands_pending", "Commands in flight", value);
            case LATE_CYCLE_COUNT -> to.counter(
                "ukehi_duty_cycles_late", "Duty cycles that began more than 10 ms late", value);
            case STATE_SIZE -> to.gauge("ukehi_state_size_bytes", "Bytes of the state; -1 if unknown", value);
            case STATE_LIMIT -> to.gauge("ukehi_state_limit_bytes", "Limit of the state; -1 if none", value);
            case LEARNER_DELAY_MS -> to.gauge("ukehi_learner_delay_seconds",
                "Age of the oldest entry that a learner lacks, at most the time since the leader's election",
                value / 1000.0);
            case TIMER_COUNT -> to.gauge("ukehi_timers_pending", "Pending timers of the state machine", value);
            case TIMER_LIMIT -> to.gauge("ukehi_timers_limit", "Pending timers at which a new one is refused", value);
            case LAG_ENTRIES -> to.gauge("ukehi_lag_entries", "Entries that a member lacks while it is behind", value);
            case CATCH_UP_SECONDS -> to.gauge(
                "ukehi_catch_up_seconds", "Estimated time until the member has caught up; -1 if unknown", value);
            case CHECKED_INDEX, DIFFERENT_INDEX, UNDECIDED_INDEX, STATE_DIFFERENCE_COUNT, REPLY_DIFFERENCE_COUNT,
                FAILED_COUNT -> addOfChecks(kind, value, to);
            case KEY_COUNT, KEY_BYTES, KEY_LIMIT, KEY_REFUSED_COUNT, KEY_ADDED_BYTES, KEY_RETENTION_SECONDS,
                SENDER_COUNT, SENDER_IDLE_SECONDS -> addOfKeysAndSenders(kind, value, to);
            case RULES_VERSION, RULES_VERSION_HELD, LOWEST_RULES_VERSION, HIGHEST_RULES_VERSION ->
                addOfVersions(kind, value, to);
            case VOTER_COUNT, UP_TO_DATE_VOTERS, SPARE_VOTERS, CUT_OFF_ID, REPLACED, AWAITING_VOTERS ->
                addOfVoters(kind, value, to);
            case ERROR_COUNT, DROP_COUNT, REFUSED_CLIENT_COUNT, SILENT_CLIENT_COUNT, SLOW_CLIENT_COUNT,
                HALF_OPEN_CLIENT_COUNT, SNAPSHOT_RECEIVED_PERCENT, SNAPSHOT_SENT_PERCENT, SNAPSHOT_LOADED_PERCENT ->
            {
                // Added with labels, one for each reason.
            }
        }
    }

    private static void addOfVoters(final Kind kind, final long value, final Metrics to)
    {
        switch (kind)
        {
            case UP_TO_DATE_VOTERS -> to.gauge(
                "ukehi_voters_up_to_date", "Voters that count for a majority now; 0 unless this member leads", value);
            case SPARE_VOTERS -> to.gauge(
                "ukehi_voters_spare", "Voters that can fail before commands wait; 0 unless this member leads", value);
            case REPLACED -> to.gauge("ukehi_replaced", "1 if the member must be removed and added again", value);
            default ->
            {
                // The others are details for the status, and each member has ukehi_voters.
            }
        }
    }

    private static void addOfVersions(final Kind kind, final long value, final Metrics to)
    {
        switch (kind)
        {
            case RULES_VERSION -> to.gauge(
                "ukehi_rules_version", "State machine version in force; -1 if unknown", value);
            case RULES_VERSION_HELD -> to.gauge(
                "ukehi_rules_version_held", "1 while an operator holds the state machine version", value);
            case LOWEST_RULES_VERSION -> to.gauge(
                "ukehi_rules_version_lowest", "Lowest state machine version that the program runs", value);
            default -> to.gauge(
                "ukehi_rules_version_highest", "Highest state machine version that the program runs", value);
        }
    }

    private static void addOfChecks(final Kind kind, final long value, final Metrics to)
    {
        switch (kind)
        {
            case CHECKED_INDEX -> to.gauge("ukehi_checked_index", "Last check that this member has passed", value);
            case DIFFERENT_INDEX -> to.gauge(
                "ukehi_different_index", "States differ here, and no majority has this member's; 0 if none", value);
            case UNDECIDED_INDEX -> to.gauge(
                "ukehi_undecided_index", "Failed entry at which this member waits for a majority; 0 if none", value);
            case STATE_DIFFERENCE_COUNT -> to.counter(
                "ukehi_state_differences", "Differences found between this member's state and another", value);
            case REPLY_DIFFERENCE_COUNT -> to.counter(
                "ukehi_reply_differences", "Checks at which only the replies differed", value);
            default -> to.counter(
                "ukehi_entries_failed", "Entries whose command or event has failed or was passed over", value);
        }
    }

    private static void addOfKeysAndSenders(final Kind kind, final long value, final Metrics to)
    {
        switch (kind)
        {
            case KEY_COUNT -> to.gauge("ukehi_keys", "Request keys that the member keeps", value);
            case KEY_BYTES -> to.gauge("ukehi_keys_used_bytes", "Bytes of the request keys and their replies", value);
            case KEY_LIMIT -> to.gauge("ukehi_keys_limit_bytes",
                "Bytes at which commands with new request keys are refused; 0 until the members have agreed", value);
            case KEY_REFUSED_COUNT -> to.counter(
                "ukehi_keys_refused", "New request keys that were refused because the table was full", value);
            case KEY_ADDED_BYTES -> to.counter("ukehi_keys_added_bytes", "Bytes of new request keys", value);
            case KEY_RETENTION_SECONDS -> to.gauge("ukehi_keys_retention_seconds",
                "Time for which the cluster keeps a request key; 0 until the members have agreed", value);
            case SENDER_COUNT -> to.gauge("ukehi_senders", "Names of senders", value);
            default -> to.gauge(
                "ukehi_senders_idle_seconds", "Longest time for which a sender's name has had no session", value);
        }
    }

    private static Map<String, Double> roles(final long value)
    {
        final Map<String, Double> roles = new LinkedHashMap<>();
        for (final NodeRole role : NodeRole.values())
        {
            if (NodeRole.NULL_VAL != role)
            {
                roles.put(role.name().toLowerCase(Locale.ROOT), role.value() == value ? 1.0 : 0.0);
            }
        }
        return roles;
    }

    /**
     * Removes the counters from the media driver's file. Their values stay readable here. Only the duty-cycle thread
     * may call this, or any thread once that one has ended.
     */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            CloseHelper.quietCloseAll(counters);
        }
    }
}
