package io.ukehi.node;

import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.shm.DriverCounters;

/**
 * The counters of a node. Other threads of its process read them here. They are also Aeron counters, so any process
 * that maps the media driver's counters file can read them, as Aeron's {@code AeronStat} does. The key of each counter
 * holds the node's cluster id (8 bytes), group id (4 bytes) and member id (4 bytes), all little-endian.
 * <p>
 * The duty-cycle thread writes changed values once in a cycle. Any thread may read them, also after the node has
 * closed.
 */
public final class NodeCounters implements AutoCloseable
{
    /** The counters. The type id of the Aeron counter is {@link #TYPE_ID_BASE} plus the ordinal. */
    public enum Kind
    {
        /** The member's role, as the value of a {@link NodeRole}. */
        ROLE,

        /** Current term. */
        TERM,

        /** Member id of the leader, -1 if none is known. */
        LEADER_ID,

        /** Oldest index in the log. */
        FIRST_INDEX,

        /** Newest index in the log. */
        LAST_INDEX,

        /** Highest index that is durable, in the sense of {@code ukehi.durability}. */
        DURABLE_INDEX,

        /** Highest index known to be committed. */
        COMMIT_INDEX,

        /** Highest index that the state machine has applied. */
        APPLIED_INDEX,

        /** Number of elections in which this member was a candidate. */
        ELECTION_COUNT,

        /** Number of errors that the node has reported. */
        ERROR_COUNT,

        /** Number of invalid messages from peers and clients that were dropped or refused. */
        DROP_COUNT,

        /** Number of connected clients. */
        SESSION_COUNT,

        /**
         * Highest index that the node may have acknowledged and lost; 0 if none. See {@link
         * io.ukehi.raft.MemberState#DOUBTFUL}.
         */
        DOUBTFUL_TO,

        /** First entry of the log that is known to be damaged and not repaired yet; 0 if there is none. */
        DAMAGED_INDEX,

        /** Number of damaged entries that were repaired from other members since the start. */
        REPAIR_COUNT,

        /** Index of the newest durable snapshot; 0 if there is none. */
        SNAPSHOT_INDEX,

        /** Bytes of snapshots sent to peers since the start. */
        SNAPSHOT_SENT_BYTES,

        /** Progress of the snapshot that the node is receiving, in percent; -1 if there is none. */
        SNAPSHOT_RECEIVED_PERCENT,

        /** Progress of the slowest snapshot that the node is sending, in percent; -1 if there is none. */
        SNAPSHOT_SENT_PERCENT,

        /** Bytes written so far of the snapshot that the node is taking; -1 if there is none. */
        SNAPSHOT_TAKEN_BYTES,

        /** Progress of the snapshot that the node is loading, in percent; -1 if there is none. */
        SNAPSHOT_LOADED_PERCENT,

        /**
         * Last index that the node replays before it takes part in the cluster; at least the index of the newest
         * snapshot.
         */
        REPLAY_TO_INDEX,

        /** Number of commands that clients sent again. The node answered them again, or they were still in flight. */
        REPEAT_COUNT,

        /** Number of clients that were refused because of the session limit. */
        REFUSED_CLIENT_COUNT,

        /** Number of clients that were disconnected because they were silent for the session timeout. */
        SILENT_CLIENT_COUNT,

        /** Number of clients that were disconnected because they did not read their replies. */
        SLOW_CLIENT_COUNT,

        /**
         * Number of half-open connections that were closed to make room for new clients. The client of a half-open
         * connection has sent nothing but its request to connect.
         */
        HALF_OPEN_CLIENT_COUNT,

        /** Highest index that the leader says is committed, as far as this member has heard. */
        LEADER_COMMIT_INDEX,

        /** Number of commands in flight at the leader, which are not committed and applied yet. */
        PENDING_COUNT,

        /** Number of duty cycles that began more than 10 ms late: the process was paused, or a callback was slow. */
        LATE_CYCLE_COUNT,

        /** Bytes of the state, as the state machine counts them; -1 if it does not count them. */
        STATE_SIZE,

        /** Limit of the state's bytes on which the members have agreed; -1 if there is none. */
        STATE_LIMIT,

        /** At the leader: age in milliseconds of the oldest entry that a learner lacks; otherwise 0. */
        LEARNER_DELAY_MS,

        /** Pending timers of the state machine. */
        TIMER_COUNT,

        /** Number of pending timers at which the members refuse a new one. */
        TIMER_LIMIT,
        /** Request keys that the member keeps, barred ones included. */
        KEY_COUNT,
        /** Bytes of those keys that count against the limit. */
        KEY_BYTES,
        /** Bytes of keys at which commands with new keys are refused; 0 until the members have agreed on keys. */
        KEY_LIMIT,
        /** Number of new keys that were refused for want of room, in the entries applied since the start. */
        KEY_REFUSED_COUNT,
        /** Names of senders. */
        SENDER_COUNT,
        /** Longest time in seconds for which a sender's name has had no session, up to the last applied entry. */
        SENDER_IDLE_SECONDS,
        /** State machine version in force at the commit index; -1 while the member knows of no committed entry. */
        RULES_VERSION,
        /** 1 while an operator holds the state machine version, otherwise 0. */
        RULES_VERSION_HELD,
        /** Lowest state machine version that this member's program runs. */
        LOWEST_RULES_VERSION,
        /** Highest state machine version that this member's program runs. */
        HIGHEST_RULES_VERSION,
        /** Index of the last check at which this member had the state of a majority; 0 if none since the start. */
        CHECKED_INDEX,
        /** An index at which states differ, while no majority is known to have this member's state; otherwise 0. */
        DIFFERENT_INDEX,
        /** The failed entry at which this member has waited for a majority for seconds; otherwise 0. */
        UNDECIDED_INDEX,
        /** How often this member has found different states, also if the other member was wrong. */
        STATE_DIFFERENCE_COUNT,
        /** Number of checks at which only the replies differed. */
        REPLY_DIFFERENCE_COUNT,
        /** Number of entries whose command or event has failed alone or was passed over, since the replay. */
        FAILED_COUNT,

        /** Committed entries that the state lacks, if it lacks some that were committed a second ago; otherwise 0. */
        LAG_ENTRIES,

        /**
         * About how many seconds the member needs for {@link #LAG_ENTRIES}, or for the snapshot that it receives or
         * loads first; -1 if it has only begun, or does not come closer.
         */
        CATCH_UP_SECONDS,

        /** At the leader: the number of voters; otherwise 0. */
        VOTER_COUNT,

        /** At the leader: the voters that it hears, that are not in doubt and that have its log; otherwise 0. */
        UP_TO_DATE_VOTERS,

        /** At the leader: how many voters can fail before commands wait; otherwise 0. */
        SPARE_VOTERS,

        /** At the leader: a voter that it has not heard for ten seconds or more; otherwise 0. */
        CUT_OFF_ID,

        /** 1 if the cluster knows this member with another log, so that it must be removed and added again. */
        REPLACED,

        /** 1 if this member has started, and does not count until the other voters have confirmed its data. */
        AWAITING_VOTERS,

        /** Bytes of the new request keys in the entries applied since the start. */
        KEY_ADDED_BYTES,

        /** Seconds for which the cluster keeps a request key; 0 until the members have agreed on keys. */
        KEY_RETENTION_SECONDS
    }

    /** Type id of the first Aeron counter. */
    public static final int TYPE_ID_BASE = DriverCounters.MEMBER_TYPE_ID;

    private final CounterValues values;

    NodeCounters(final CounterValues values)
    {
        this.values = values;
    }

    /** Returns the value of a counter. Any thread may call this. */
    public long get(final Kind kind)
    {
        return values.get(kind);
    }

    /**
     * Removes the counters from the media driver's file. Their values stay readable here. Only the duty-cycle thread
     * may call this, or any thread once that one has ended.
     */
    @Override
    public void close()
    {
        values.close();
    }
}
