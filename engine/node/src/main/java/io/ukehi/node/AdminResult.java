package io.ukehi.node;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.raft.AdminOutcome;

/**
 * The answer to an operator's request.
 *
 * @param code the outcome as the protocol has it; see {@link #outcome()}.
 * @param text an explanation for people; may be empty.
 */
public record AdminResult(AdminCode code, String text)
{
    /** Whether the request is done or has begun. */
    public boolean isSuccess()
    {
        return AdminCode.DONE == code || AdminCode.STARTED == code;
    }

    /** {@link AdminOutcome#DONE} or {@link AdminOutcome#STARTED}, or why the request was refused. */
    public AdminOutcome outcome()
    {
        return Codes.as(AdminOutcome.class, code);
    }

    /** @deprecated Use {@link #outcome()}. */
    @Deprecated(since = "0.4.0")
    @Override
    public AdminCode code()
    {
        return code;
    }
}
