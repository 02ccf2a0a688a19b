package io.ukehi.client;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.raft.AdminOutcome;

/**
 * The answer to an operator's request.
 *
 * @param code the outcome as the protocol has it; see {@link #outcome()}.
 * @param text an explanation for people; may be empty.
 */
public record AdminAnswer(AdminCode code, String text)
{
    /** {@link AdminOutcome#DONE} or {@link AdminOutcome#STARTED}, or why the request was refused. */
    public AdminOutcome outcome()
    {
        return Codes.as(AdminOutcome.class, code);
    }

    /** Whether the request is done or has begun. */
    public boolean isSuccess()
    {
        return AdminCode.DONE == code || AdminCode.STARTED == code;
    }

    /** @deprecated Use {@link #outcome()}. */
    @Deprecated(since = "0.4.0")
    @Override
    public AdminCode code()
    {
        return code;
    }
}
