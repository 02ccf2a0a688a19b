package io.ukehi.internal.statemachine;

/** How a request to take or to remove a sender's name ends. */
public enum ClaimResult
{
    OK(0),
    /** Another holder than the expected one has the name. For a removal: the holder still has a session. */
    HELD(1),
    NO_SUCH_NAME(2),
    /** The name belongs to another certificate's name. For a removal: the session lacks the role admin. */
    FORBIDDEN(3),
    TOO_MANY(4),
    /** The client's session holds no name any more, or never did. */
    SESSION_ENDED(5);

    /** The value of the protocol's SenderCode. Sessions keep it as the reply to a removal. */
    public final int code;

    ClaimResult(final int code)
    {
        this.code = code;
    }
}
