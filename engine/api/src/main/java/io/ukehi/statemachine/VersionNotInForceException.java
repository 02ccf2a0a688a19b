package io.ukehi.statemachine;

/**
 * The {@link Services#report report} that a state machine has written something before its state machine version was
 * in force. Old members cannot write it, so no member has. The node keeps running.
 * <p>
 * A typed machine leaves out a new component of a row, a message or a reply, and drops a row of a new table and a
 * message of a new type. It does not refuse the command, because an old member applies the same command without them.
 * Only a new tag makes it refuse the command, as {@code NOT_ENCODABLE}. The node reports each kind of early write once
 * after each start, unless a component only had its default.
 */
public final class VersionNotInForceException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final boolean isRefusal;

    /** Creates a report. See {@link #isRefusal()}. */
    public VersionNotInForceException(final String message, final boolean isRefusal)
    {
        super(message);
        this.isRefusal = isRefusal;
    }

    /** Returns true if the whole command, event or query was refused, and false if only this write was dropped. */
    public boolean isRefusal()
    {
        return isRefusal;
    }
}
