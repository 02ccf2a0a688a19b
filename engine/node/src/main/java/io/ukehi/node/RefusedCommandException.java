package io.ukehi.node;

import io.ukehi.internal.node.CommandRing;

/** The node did not accept a submitted command. It was certainly not applied. */
public final class RefusedCommandException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final long code;

    RefusedCommandException(final long code)
    {
        // Without a stack trace, because the cause is a full queue and not the code, and it may happen often.
        super(describe(code), null, false, false);
        this.code = code;
    }

    /**
     * The reason for the refusal: {@link UkehiNode#BACK_PRESSURED}, {@link UkehiNode#CLOSED} or
     * {@link UkehiNode#TOO_LARGE}.
     */
    public long code()
    {
        return code;
    }

    private static String describe(final long code)
    {
        if (CommandRing.BACK_PRESSURED == code)
        {
            return "the queue of commands is full: try again";
        }
        return CommandRing.CLOSED == code ? "the node is closed" : "the command is longer than the configured maximum";
    }
}
