package io.ukehi.internal.protocol;

/** Types of log entries: the type byte of their frames. Values are part of the format and never reused. */
public final class EntryType
{
    /**
     * A leader's first entry of its term (Raft section 8), or a later one that records a step of the clocks. Its
     * payload is a {@code ClockRecord}.
     */
    public static final int NO_OP = 1;

    /** A command for the state machine. */
    public static final int COMMAND = 2;

    /**
     * A command from a log of the earlier implementation. The payload has only the user's bytes. Never proposed. Its
     * fencing token may be 0, and several in a row may have the same.
     */
    public static final int BARE_COMMAND = 3;

    /** A client's session begins; its id is the index of this entry. */
    public static final int SESSION_OPEN = 4;

    /** A client closes its session. */
    public static final int SESSION_CLOSE = 5;

    /** A command for the state machine, numbered within its session. */
    public static final int SESSION_COMMAND = 6;

    /** The clients of these sessions are alive. */
    public static final int SESSION_KEEP_ALIVE = 7;

    /** The members: a {@code Configuration}, in force as soon as it is in the log. */
    public static final int CONFIGURATION = 8;

    /** Fires the timers that are due at this entry's cluster time, up to a number. */
    public static final int TIMER = 9;

    /**
     * As {@link #SESSION_OPEN}, followed by the client's name and role. A version that would drop those stops at this
     * type.
     */
    public static final int NAMED_SESSION_OPEN = 10;

    /** As {@link #SESSION_COMMAND}, with a request key: the command is applied only if the key is new. */
    public static final int KEYED_COMMAND = 11;

    /** A session asks for the final outcome of a request key, and bars the key if it is new. */
    public static final int SETTLE = 12;

    /** As {@link #SESSION_COMMAND}, with the number that a named sender has given it. */
    public static final int NUMBERED_COMMAND = 13;

    /** A session removes a sender's name. */
    public static final int REMOVE_SENDER = 14;

    /** As {@link #NAMED_SESSION_OPEN}, for a session that takes a sender's name. */
    public static final int SENDER_OPEN = 15;

    /** As {@link #NUMBERED_COMMAND}, but without the number, which is one above the sender's last. */
    public static final int NEXT_NUMBER_COMMAND = 16;

    /** What the leader has decided for a bridged service of Aeron Cluster, in place of {@link #TIMER}. */
    public static final int DECISION = 17;

    /** Each member takes the digests of its state here; without payload. */
    public static final int CHECK = 18;

    /** The {@code Digests} that a majority had at the last check. */
    public static final int CHECK_RESULT = 19;

    /** The calls of the state machine that have failed on a majority in an earlier entry: a {@code Failure}. */
    public static final int FAILURE = 20;

    private EntryType()
    {
    }

    /** Whether entries of a type take effect when they come into the log, and not only when they are applied. */
    public static boolean isNoted(final int type)
    {
        return CONFIGURATION == type || CHECK_RESULT == type || FAILURE == type;
    }

    /** Whether entries of a type only tell about other entries. They change no state, and let no time pass. */
    public static boolean isOfChecks(final int type)
    {
        return CHECK == type || CHECK_RESULT == type || FAILURE == type;
    }

    /** Whether entries of a type have a command for the state machine. */
    public static boolean isCommand(final int type)
    {
        return COMMAND == type || BARE_COMMAND == type || SESSION_COMMAND == type || KEYED_COMMAND == type ||
            NUMBERED_COMMAND == type || NEXT_NUMBER_COMMAND == type;
    }

    /** Whether a frame of a type may hold several entries. */
    public static boolean formsBlocks(final int type)
    {
        return BARE_COMMAND != type && isCommand(type);
    }

    /** The bytes at the beginning of a payload that name the sender, and number the first entry. */
    public static int headLength(final int type)
    {
        return switch (type)
        {
            case COMMAND -> Block.FIRST_UNANSWERED * Long.BYTES;
            case SESSION_COMMAND, KEYED_COMMAND, NUMBERED_COMMAND, NEXT_NUMBER_COMMAND, SETTLE, REMOVE_SENDER ->
                Block.HEAD_WORDS * Long.BYTES;
            default -> 0;
        };
    }
}
