package io.ukehi.node;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.raft.AdminOutcome;

/**
 * The answer to an operator's request.
 *
 * @param code {@link AdminCode#DONE} if it is done, {@link AdminCode#STARTED} if it has begun, or why it is not.
 * @param text an explanation for people; may be empty.
 */
public record AdminResult(AdminCode code, String text)
{
    /** Whether it is done or has begun. */
    public boolean isSuccess()
    {
        return AdminCode.DONE == code || AdminCode.STARTED == code;
    }

    /** The code as a constant of the API. */
    public AdminOutcome outcome()
    {
        return Codes.as(AdminOutcome.class, code);
    }
}
