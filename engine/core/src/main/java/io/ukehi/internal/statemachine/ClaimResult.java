package io.ukehi.internal.statemachine;

/** How a request to take or to remove a sender's name ends. The ordinals are the values of SenderCode. */
public enum ClaimResult
{
    OK,
    /** Another holder than the expected one has the name. For a removal: the holder still has a session. */
    HELD,
    NO_SUCH_NAME,
    /** The name belongs to another certificate's name. For a removal: the session lacks the role admin. */
    FORBIDDEN,
    TOO_MANY,
    /** The client's session holds no name any more, or never did. */
    SESSION_ENDED
}
