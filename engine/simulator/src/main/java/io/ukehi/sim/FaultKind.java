package io.ukehi.sim;

/** All kinds of faults of the simulator. Each is counted, and a run of many seeds must have all of them. */
public enum FaultKind
{
    /** A message is lost. */
    LOSS,
    /** A message arrives twice. */
    DUPLICATE,
    /** A message arrives before one that was sent earlier on the same link. */
    REORDER,
    /** An old message arrives once more. */
    REPLAY,
    /** Some bits of a message are flipped. */
    CORRUPTION,
    /** A message takes much longer than others. */
    LATE,
    /** The link refuses a message. */
    BACK_PRESSURE,
    /** A link delays all messages for a while, and then delivers them together. */
    CLOG,
    /** The cluster is cut in two. */
    PARTITION,
    /** A node is cut off from all others. */
    ISOLATION,
    /** A node is away for so long that it needs a snapshot, because the others have given up the log entries. */
    LEFT_BEHIND,
    /** Messages to a node that was away were only late. They arrive after a snapshot has replaced their entries. */
    STRAGGLERS,
    /** Entries are late for long, and arrive as soon as the snapshot that replaces them is complete. */
    LATECOMERS,
    /** Only one node connects two parts of the cluster. */
    BRIDGE,
    /** A node receives nothing, but its messages arrive. */
    DEAF,
    /** A node receives messages, but its own are lost. */
    MUTE,
    /** A random set of one-way links works. */
    RANDOM_GRAPH,
    /** All messages to and from a leader are late, so another leader may be elected before it knows. */
    OVERTAKEN,
    /** A node that connected two parts moves from the leader's part to the other one, after a pause or a crash. */
    TURNCOAT,
    /** A leader's messages to a peer are so late for a while that later ones arrive first. */
    DETOUR,
    /** The new voters of a change, which know of it, are cut off from the old ones. */
    SECESSION,
    /** A leader fails just when a snapshot is completely received. */
    SENDER_LOST,
    /** A process dies between two steps. */
    KILL,
    /** A machine loses power between two steps. */
    POWER_CUT,
    /** A node dies as it sends. */
    CRASH_AT_SEND,
    /** A machine loses power at an operation on its disk. */
    POWER_CUT_AT_DISK,
    /** A process dies at an operation on its disk. */
    KILL_AT_DISK,
    /** A node is closed cleanly. */
    STOP,
    /** A node dies again while it recovers. */
    CRASH_IN_RECOVERY,
    /** A process is paused, for longer or shorter than its timeouts. */
    PAUSE,
    /** A process is paused just after it has read its clock, and continues with the old time. */
    STALL,
    /** The duty-cycle thread is paused while the helper threads continue. */
    HELD_UP,
    /** The state machines take long for a command, each member as long as the others. */
    LONG_COMMAND,
    /** A cycle has used up its time, so that it has left work for the next one. */
    OUT_OF_TIME,
    /** That has happened between two timers of one entry. */
    OUT_OF_TIME_IN_ENTRY,
    /** A wall clock is set, by hours most often. */
    WALL_CLOCK,
    /** A monotonic clock runs fast or slow. */
    DRIFT,
    /** A leader is asked to hand leadership over. */
    TRANSFER,
    /** A leader that has asked another node to stand for election receives no message about the result. */
    UNHEARD_SUCCESSOR,
    /** A leader is asked to give up leadership. */
    STEP_DOWN,
    /** An operator holds, releases or raises the state machine version. */
    VERSION_ORDER,
    /** A leader accepts a change of the members. */
    MEMBERS_CHANGED,
    /** A change removes the leader that accepts it. */
    LEADER_REMOVED,
    /** A change replaces all voters. */
    ALL_REPLACED,
    /** A change adds a member that never answers. */
    NEWCOMER_ABSENT,
    /** A write fails. */
    FAILED_WRITE,
    /** An fsync fails, and the operating system drops the data. */
    FAILED_FSYNC,
    /** A file cannot be created, allocated, renamed or deleted, or a directory cannot be synced. */
    FAILED_FILE,
    /** There is no room on the disk for a while. */
    DISK_FULL,
    /** A disk is many times as slow as before, for a while. */
    SLOW_DISK,
    /** The operating system writes some unsynced data. */
    WRITE_BACK,
    /** A bit of a file is flipped. */
    BIT_FLIP,
    /** A sector has random bytes. */
    NOISE,
    /** A sector has the content of another one. */
    MISDIRECTION,
    /** A sector has the content from before its last write. */
    STALE_SECTOR,
    /** The files of the newest segments of a log, or of all segments, are missing. */
    LOST_SEGMENTS,
    /** A running node reads wrong bytes from a file of a snapshot, until its process ends. */
    DAMAGED_SNAPSHOT,
    /** One of the two copies of term and vote, or of a mark, is damaged. */
    DAMAGED_COPY,
    /** A machine loses power although nothing was synced on it. */
    UNSYNCED_LOSS,
    /** All nodes stop, and the same entry is damaged on as many disks as the cluster must survive. */
    MINORITY_STRUCK,
    /** All nodes stop, and the same entry is damaged on one disk more than the cluster can survive. */
    MAJORITY_STRUCK,
    /** Clients send nothing new for a while. */
    LULL,
    /** A subscriber of the log is started again. */
    TAP_RESTART,
    /** A subscriber of the log wants commands that a snapshot has replaced. */
    TAP_BEHIND,
    /** A connection between a client and a member refuses a message. */
    CONNECTION_FULL,
    /** Such a connection breaks, and loses the messages in it. */
    CONNECTION_BROKEN,
    /** A message is too long for such a connection, and goes in parts. */
    MESSAGE_IN_PARTS,
    /** A member has no shared memory for a stream to or from a client. */
    STREAM_REFUSED,
    /** A client gets a reply for which the member has borrowed from its pool. */
    LONG_REPLY,
    /** A client cannot reach some members, or any, for a while. */
    CLIENT_CUT_OFF,
    /** A client's machine gets another address. */
    CLIENT_MOVED,
    /** A client's media driver is replaced. */
    DRIVER_LOST,
    /** A user does not poll its client, at times for longer than the session lives. */
    CLIENT_RESTS,
    /** A call that waits is interrupted. */
    INTERRUPT,
    /** The callbacks of futures, and the listeners of their client, are late. */
    CALLBACKS_LATE,
    /** The endpoints of a client have wrong ids. */
    WRONG_IDS,
    /** A user is told that the outcome of a command is unknown. */
    UNKNOWN_OUTCOME,
    /** A listener makes a call that would poll or wait. */
    CALL_IN_LISTENER,
    /** A listener throws. */
    LISTENER_THROWS,
    /** The state machine throws at a query. */
    QUERY_THROWS,
    /** The state machine throws at a command, which fails alone. */
    COMMAND_THROWS,
    /** A listener closes its client. */
    LISTENER_CLOSES,
    /** A user trusts a lock that another one wants. */
    LOCK_HELD,
    /** The state machine closes a session. */
    SHUT_OUT,
    /** Another cluster takes the address of a member that was removed. */
    ADDRESS_REUSED,
    /** A new client reaches an old site that is near, and the cluster that is far. */
    OLD_SITE_ALIVE,
    /** The process of a user dies, and closes nothing. */
    USER_DIES,
    /** A request key comes again with other bytes. */
    KEY_REUSED,
    /** A named sender learns that another process has taken its name. */
    SENDER_OVERTAKEN,
    /** A named sender gets a reply that the holder before it has missed. */
    REPLY_INHERITED,
    /** Another command follows a command in its block; see {@code BlockEvents}. */
    COMMAND_IN_BLOCK,
    /** A leader takes only the last commands of a message, because it has had the others. */
    REPETITION_IN_BLOCK,
    /** A command inside a block throws. */
    FAILURE_IN_BLOCK,
    /** A member skips a command inside a block, because the log records its failure. */
    SKIP_IN_BLOCK,
    /** A leader takes only the first commands of a message, because a limit is reached. */
    LIMIT_IN_BLOCK,
    /** The state machine closes a session inside its block. */
    CLOSE_IN_BLOCK,
    /** A cycle ends inside a block. */
    PAUSE_IN_BLOCK,
    /** A process ends when it has applied only the first commands of a block. */
    CRASH_IN_BLOCK,
    /** A start finds that the write of a block has not come to its end. */
    TORN_BLOCK,
    /** The disk damages a durable block. */
    DAMAGED_BLOCK,
    /** A peer's copy replaces a damaged block. */
    REPAIRED_BLOCK,
    /** A follower removes a block that its leader does not have. */
    TRUNCATED_BLOCK,
    /** A subscriber begins inside a block. */
    READER_IN_BLOCK,
    /** The request of a program that embeds a node is lost. */
    LOST_REQUEST,
    /** The answer to such a program is lost. */
    LOST_ANSWER
}
