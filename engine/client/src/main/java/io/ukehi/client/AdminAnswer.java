package io.ukehi.client;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.raft.AdminOutcome;

/**
 * The answer to an operator's request.
 *
 * @param code {@link AdminCode#DONE} or {@link AdminCode#STARTED}, or why not.
 * @param text an explanation for people; may be empty.
 */
public record AdminAnswer(AdminCode code, String text)
{
    /** The code as a constant of the API. */
    public AdminOutcome outcome()
    {
        return Codes.as(AdminOutcome.class, code);
    }

    /** Whether it is done or has begun. */
    public boolean isSuccess()
    {
        return AdminCode.DONE == code || AdminCode.STARTED == code;
    }
}
