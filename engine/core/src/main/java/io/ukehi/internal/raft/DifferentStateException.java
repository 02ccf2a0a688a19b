package io.ukehi.internal.raft;

/** This member's state differs from that of a majority, so its answers are wrong. The node stops. */
public final class DifferentStateException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    public DifferentStateException(final int memberId, final long index)
    {
        super("the state of member " + memberId + " differs from that of a majority at index " + index + ", so the " +
            "member stops. Its state machine is of another version or not deterministic, or its memory is faulty. " +
            "Correct that, keep a copy of its data directory, and replace the member: see \"ukehi members replace\"");
    }

    public DifferentStateException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
