package io.ukehi.table;

/**
 * Ends a command or an event of a {@link TableMachine} with nothing changed: no row, no timer, no message and no
 * session. The node keeps running, and the machine's {@link TableMachine#onRefused} writes the reply.
 * <p>
 * Every member must refuse the same commands. So throw it only because of the command and the replicated state. It has
 * no stack trace, so one instance can be thrown again and again without allocation. A subclass may carry the reply.
 */
public class RefusedException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** Why a command or an event was refused. Later releases may add reasons. */
    public enum Reason
    {
        /** The state machine has thrown the exception itself. */
        BY_STATE_MACHINE,

        /** The state would have grown, and would have ended above the limit on which the members have agreed. */
        STATE_LIMIT,

        /** A key was longer than {@link BufferTable#MAX_KEY_LENGTH}. */
        KEY_TOO_LONG,

        /** A value was longer than {@link BufferTable#MAX_VALUE_LENGTH}. */
        VALUE_TOO_LONG,

        /** The callback has written more than {@link TableMachine#MAX_WRITE_LENGTH}. */
        WRITE_LIMIT,

        /** A typed machine could not decode the command or the query at the state machine version in force. */
        MALFORMED,

        /** A typed machine could not encode a key, a value, a message or the reply. */
        NOT_ENCODABLE,

        /** A typed machine's reply or message was longer than 1,023 KiB. */
        REPLY_TOO_LONG,

        /** A typed machine has set a new timer while the agreed number of timers were pending. */
        TIMER_LIMIT,

        /** A typed machine has published on a new topic while the maximum number of topics existed. */
        TOPIC_LIMIT,

        /** The cluster has named a reason that this client's release does not know. */
        UNKNOWN
    }

    /** A machine may put the words into its reply, so they must be the same on all members, and in each replay. */
    static final RefusedException STATE_LIMIT = new RefusedException(Reason.STATE_LIMIT,
        "the state would exceed the limit on which the members have agreed: remove rows, or raise the limit. A " +
        "voter's memory or disk sets it, and \"ukehi status\" says which");
    static final RefusedException OLD_STATE_LIMIT = new RefusedException(Reason.STATE_LIMIT,
        "the state would exceed the limit on which the members have agreed: remove rows, or give all members more " +
        "direct memory");
    static final RefusedException KEY_TOO_LONG = new RefusedException(Reason.KEY_TOO_LONG,
        "a key is longer than " + BufferTable.MAX_KEY_LENGTH + " bytes: use a shorter key, such as a hash");
    static final RefusedException VALUE_TOO_LONG = new RefusedException(Reason.VALUE_TOO_LONG,
        "a value is longer than " + BufferTable.MAX_VALUE_LENGTH + " bytes: split it into several rows");
    static final RefusedException WRITE_LIMIT = new RefusedException(Reason.WRITE_LIMIT,
        "one command or event has written more than " + TableMachine.MAX_WRITE_LENGTH + " bytes of rows, timers and " +
        "messages: spread the work over several commands or timers");

    private final Reason reason;

    /**
     * Creates a refusal with the reason {@link Reason#BY_STATE_MACHINE}.
     *
     * @param message says why the state machine refuses.
     */
    public RefusedException(final String message)
    {
        this(Reason.BY_STATE_MACHINE, message);
    }

    /** Creates a refusal with any reason, for a layer above the tables. */
    protected RefusedException(final Reason reason, final String message)
    {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Returns why the command or the event was refused. */
    public final Reason reason()
    {
        return reason;
    }
}
