package io.ukehi.internal.statemachine;

import io.ukehi.codecs.client.SenderCode;

/** How a request to take or to remove a sender's name ends. */
public enum ClaimResult
{
    OK(SenderCode.OK),
    /** Another holder than the expected one has the name. For a removal: the holder still has a session. */
    HELD(SenderCode.HELD),
    NO_SUCH_NAME(SenderCode.NO_SUCH_NAME),
    /** The name belongs to another certificate's name. For a removal: the session lacks the role admin. */
    FORBIDDEN(SenderCode.FORBIDDEN),
    TOO_MANY(SenderCode.TOO_MANY),
    /** The client's session holds no name any more, or never did. */
    SESSION_ENDED(SenderCode.SESSION_ENDED);

    /** What clients receive, and what sessions keep as the reply to a removal. */
    public final SenderCode code;

    ClaimResult(final SenderCode code)
    {
        this.code = code;
    }
}
