package io.ukehi.internal.raft;

/**
 * Why a request got no index. A method that returns an index returns the {@link #code} of one of these instead, which
 * is negative. So it allocates nothing, and the caller can switch over all reasons.
 */
public enum Refusal
{
    /** This node does not lead. */
    NOT_LEADER,

    /** The replica replays its log. */
    RECOVERING,

    /** There is no room now, or the leader holds entries back for a moment. The same call will succeed later. */
    BACK_PRESSURED,

    /** The disk has no room for another segment. The log has not changed. */
    STORAGE_FULL,

    /** The first frame does not follow from the last one of the log: index, term, token or chained checksum. */
    NOT_CONTIGUOUS,

    /** The entry is damaged, and waits for its repair. */
    DAMAGED,

    /** Another change of the members is not committed yet, or this leader's first entry is not. */
    CHANGE_IN_PROGRESS,

    /** The session has ended, or never existed. The outcome of its open commands is unknown. */
    NO_SESSION,

    /** The session belongs to another client. */
    FORGED,

    /** The numbers in the command are invalid. */
    MALFORMED,

    /** An earlier command of the session is missing, and must be sent first. */
    OUT_OF_ORDER,

    /** The session has reached its limit of open commands. */
    SESSION_BUSY,

    /** The limit of sessions is reached, or that of their memory. */
    SESSION_LIMIT;

    private static final Refusal[] ALL = values();

    public final int code = -1 - ordinal();

    /** The reason of a negative result. */
    public static Refusal of(final long result)
    {
        return ALL[(int)(-1 - result)];
    }

    /** Whether a result is this refusal. */
    public boolean is(final long result)
    {
        return code == result;
    }
}
