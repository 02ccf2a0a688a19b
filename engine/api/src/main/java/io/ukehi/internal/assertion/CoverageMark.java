package io.ukehi.internal.assertion;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Rare branches that a run of the simulator must reach; otherwise it has not tested them. They are counted only if the
 * system property {@value #PROPERTY} is set when the class is loaded, as it is in tests. Otherwise a mark is a branch
 * on a constant, which the compiler removes.
 */
public enum CoverageMark
{
    /** A voter refuses a pre-vote because it hears a leader. */
    PRE_VOTE_REFUSED_FOR_RECENT_LEADER,
    /** A voter ignores a request for its vote because it hears a leader. */
    VOTE_IGNORED_FOR_RECENT_LEADER,
    /** A candidate asks a voter again, and gets the same vote again. */
    VOTE_GIVEN_AGAIN,
    /** A leader has used all fencing tokens of its term, and stands for election in the next one. */
    TERM_RENEWED,
    /** A node of another cluster sends messages with the id of a member of this cluster. */
    FOREIGN_CLUSTER,
    /** Two running nodes use the same member id. */
    MEMBER_CLAIMED,
    /** A node learns that its data directory is an older copy of itself. */
    OLDER_COPY,
    /** A majority of the voters start on copies, and go on as after a restore. */
    COPIES_TAKE_A_TIMED_TERM,
    /** A follower finds an entry that it has committed and that differs from its leader's. */
    LOG_FORKED,
    /** A new member learns that its cluster has already begun. */
    CLUSTER_FOUND,
    /** A cluster that began without an identity gets one. */
    IDENTITY_GIVEN_LATER,
    /** A leader steps down because it no longer hears a majority. */
    QUORUM_LOST,
    /** A transfer of leadership is given up. */
    TRANSFER_GIVEN_UP,
    /** A follower stands for election because its leader asks it to. */
    TIMEOUT_NOW_OBEYED,
    /** A follower removes a configuration that was in force from its log. */
    CONFIGURATION_TAKEN_BACK,
    /** A leader completes a joint configuration that an earlier leader began. */
    JOINT_LEFT_BY_A_LATER_LEADER,
    /** The same leader removes a member and adds it again. */
    MEMBER_AGAIN_IN_THE_SAME_TERM,
    /** A new member took so long to catch up that the log has grown, and needs another round. */
    ANOTHER_ROUND,
    /** A new member does not catch up, and stays a learner. */
    NEWCOMER_GIVEN_UP,
    /** A leader that is no longer a voter steps down. */
    REMOVED_LEADER_STEPS_DOWN,
    /** A leader is asked for a read before an entry of its term is committed. */
    READ_WAITS_FOR_FIRST_COMMIT,
    /** A leader's lease is over, or has not begun, when a read needs it. */
    READ_LEASE_OVER,
    /** A follower asks its leader for a read index again. */
    READ_INDEX_ASKED_AGAIN,
    /** A read index arrives for a request that no longer counts. */
    READ_INDEX_REPLY_LATE,
    /** Leadership moves while reads wait for a read index. */
    READ_INDEX_LOST,
    /** A read is confirmed before the entries that it must see are applied. */
    READ_WAITS_FOR_APPLY,
    /** The leader answers a read because its lease holds. */
    READ_BY_LEASE,
    /** A voter refuses a vote because its promise to an earlier leader, on which a lease relies, still holds. */
    VOTE_HELD_BACK_BY_LEASE,
    /** The oldest message to clients is dropped, because newer ones reach the limit. */
    PUSH_DROPPED,
    /** The log of a new leader has no room for the first entry of the term. */
    NO_OP_DELAYED,
    /** A majority holds an entry of an earlier term, which does not commit it (Raft figure 8). */
    OLD_TERM_NOT_COMMITTED,
    /** A leader assumes that entries were lost, and sends them again. */
    LOST_SENT_AGAIN,
    /** A leader looks for the common entry by whole terms, and finds the follower's term in its own log. */
    CONFLICTING_TERM_FOUND,
    /** A follower's refusal arrives after the leader has moved on. */
    LATE_REFUSAL,
    /** A peer has been started again. */
    NEW_RUN_ID,
    /** An answer arrives that a peer sent before its restart. */
    OLD_RUN_ID,
    /** A node tells a leader of an earlier term that the term is over. */
    STALE_LEADER_TOLD,
    /** An append contains an entry that the follower has. */
    ENTRY_KNOWN,
    /** A follower's log had no room for all entries of an append. */
    APPEND_TAKEN_IN_PART,
    /** A follower removes entries from a sealed segment. */
    TRUNCATION_INTO_SEALED_SEGMENT,
    /** A follower removes whole segments with conflicting entries. */
    TRUNCATION_ACROSS_SEGMENTS,
    /** The file of a segment that is no longer needed becomes a new segment. */
    SEGMENT_RECYCLED,
    /** No segment is ready when one is needed. */
    NO_SEGMENT_READY,
    /** The disk is full when a segment is needed. */
    DISK_FULL,
    /** A batch contains the end of one segment and the beginning of the next. */
    FLUSH_ACROSS_SEGMENTS,
    /** A trailer lies further on than the one before. */
    TRAILER_MOVED,
    /** A batch is so long that it would overwrite the newest trailer. */
    TRAILER_REACHED,
    /** Recovery truncates a torn tail. */
    TORN_END,
    /** Recovery finds damage, and the node is in doubt about what it acknowledged. */
    DAMAGE_DOUBTED,
    /** Recovery finds that the machine has died with entries that were never fsynced. */
    UNSYNCED_TAIL_DOUBTED,
    /** Recovery rebuilds a damaged header. */
    HEADER_REPAIRED,
    /** Entries that follow repaired damage are part of the log again. */
    JOINED_BEHIND_DAMAGE,
    /** Entries that follow damage are set aside, because they conflict with the leader's or cannot be used. */
    DETACHED_SET_ASIDE,
    /** Recovery removes a segment that was prepared and never used. */
    UNUSED_SEGMENT,
    /** The two copies of term and vote are not the same. */
    HARD_STATE_REPAIRED,
    /** A node that may have lost acknowledged entries has all of them again. */
    DOUBT_HEALED,
    /** A new node learns from its leader that the log has no entries yet. */
    CLUSTER_BEGINS,
    /** A change of members is refused because most of the new voters may have lost acknowledged entries. */
    QUORUM_IN_DOUBT,
    /** A node that may have lost acknowledged entries hears no leader, and does not stand for election. */
    DOUBTFUL_NODE_WAITS,
    /** A node that has started learns the term from the other voters. */
    TERM_WITNESSED,
    /** A session expires. */
    SESSION_EXPIRED,
    /** A client asks again for a session that it already has. */
    SESSION_OPENED_AGAIN,
    /** A session is refused because the limit of sessions is reached. */
    SESSION_LIMIT_REACHED,
    /** A session continues with another leader, or in another term. */
    SESSION_PROPOSES_IN_NEW_TERM,
    /** A client repeats a command, and the leader answers with the reply that it has kept. */
    ANSWERED_FROM_CACHE,
    /** A client's poll leaves commands to a later one, because the cluster falls behind. */
    COMMANDS_HELD,
    /** A client repeats a command that is not committed yet. */
    COMMAND_IN_FLIGHT,
    /** A command is committed twice, and applied once. */
    COMMAND_COMMITTED_TWICE,
    /** A command is committed after its session has ended. */
    COMMAND_OF_NO_SESSION,
    /** A command is committed, but its session lacks an earlier command or has no room for the reply. */
    COMMAND_OUT_OF_ORDER,
    /** A leader refuses a command because an earlier one of the session is missing. */
    GAP_REFUSED,
    /** A leader refuses a command because its session has reached a limit. */
    SESSION_BUSY,
    /** A leader refuses a command because its session uses more than its share of the node's limit. */
    GREEDY_SESSION_HELD_BACK,
    /** A client learns that its session has ended. */
    SESSION_LOST_TOLD,
    /** A log subscriber is not sent a command that was committed and not applied. */
    UNAPPLIED_LEFT_OUT,
    /** A node that has loaded a snapshot still knows which commands below it were not applied. */
    UNAPPLIED_KNOWN_AGAIN,
    /** A node that has loaded a snapshot still knows the events below it. */
    EVENTS_KNOWN_AGAIN,
    /** A subscriber wants commands that are no longer in the log. */
    SUBSCRIBER_BEHIND_THE_LOG,
    /** A subscriber has got the whole state of a snapshot. */
    SNAPSHOT_SENT_TO_SUBSCRIBER,
    /** A damaged entry is replaced by a peer's copy. */
    ENTRY_REPAIRED,
    /** A new leader hands leadership over because it has too much to apply. */
    LAGGING_LEADER_GIVES_WAY,
    /** A leader hands leadership over because its disk is slow. */
    SLOW_DISK_LEADER_GIVES_WAY,
    /** A leader whose disk is full hands leadership to a voter that has room. */
    FULL_DISK_LEADER_GIVES_WAY,
    /** A leader puts another state machine version in force. */
    RULES_RAISED,
    /** A leader accepts a command, but an entry of a later term is committed before its index. */
    SUPERSEDED,
    /** A leader accepts a command, but an entry of an earlier term is committed at its index. */
    SUPERSEDED_BY_EARLIER_TERM,
    /** A command is committed after the leader that accepted it has lost leadership. */
    COMMITTED_AFTER_LEADERSHIP,
    /** A peer needs entries that are no longer in the log. */
    BEHIND_THE_LOG,
    /** No timer is due at the entry that should fire them: the timer that was due has been cancelled. */
    NO_TIMER_DUE,
    /** Timers fire. */
    TIMERS_FIRED,
    /** More timers are due than one entry may fire. */
    MORE_TIMERS_DUE,
    /** A timer that a snapshot still has to write is cancelled or fires. */
    FROZEN_TIMER_REMOVED,
    /** The transfer of a snapshot makes no progress, and the leader offers it again. */
    SNAPSHOT_STALLED,
    /** A leader gives up a snapshot because the follower has not answered for long. */
    SNAPSHOT_LET_GO,
    /** A chunk of a snapshot is missing, but a later one has arrived. */
    SNAPSHOT_CHUNK_LOST,
    /** A complete snapshot contains nothing that the follower has not committed. */
    SNAPSHOT_TOO_OLD,
    /** A snapshot is installed. */
    SNAPSHOT_INSTALLED,
    /** A leader offers a snapshot whose last entry the follower has. */
    SNAPSHOT_NOT_NEEDED,
    /** A connection moves to a stream with another term buffer length. */
    STREAM_HANDED_OVER,
    /** A reply finds its connection full, and is sent later from its session. */
    REPLY_OWED,
    /** A query waits until its connection has room for the answer. */
    QUERY_HELD,
    /** The leader writes an entry that only lets the members drop confirmed replies. */
    REPLIES_RELEASED,
    /** The table of request keys has no room for a new key. */
    KEYS_FULL,
    /** A key is settled that the cluster may have forgotten or lost. */
    KEY_SETTLED_AS_FORGOTTEN,
    /** A member loads request keys from a snapshot. */
    KEYS_LOADED,
    /** The holder of a sender's name takes it again, because its session has ended. */
    NAME_TAKEN_AGAIN,
    /** An operator removes a sender's name. */
    NAME_REMOVED,
    /** A member loads a sender's name without a session from a snapshot. */
    IDLE_NAME_LOADED;

    /** Switches counting on. */
    public static final String PROPERTY = "ukehi.coverage.marks";

    private static final boolean IS_ON = Boolean.getBoolean(PROPERTY);
    private static final AtomicLongArray HITS = IS_ON ? new AtomicLongArray(values().length) : null;

    /** The branch is taken. */
    public void hit()
    {
        if (IS_ON)
        {
            HITS.incrementAndGet(ordinal());
        }
    }

    /** How often the branch was taken in this process, by all threads; 0 if that is not counted. */
    public long hits()
    {
        return IS_ON ? HITS.get(ordinal()) : 0;
    }

    /** Whether marks are counted. */
    public static boolean isOn()
    {
        return IS_ON;
    }
}
