package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;

/** Thrown if a command was rejected, or has {@linkplain ReplyCode#FAILED failed}. It has changed nothing. */
public class CommandRejectedException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    private final ReplyCode code;

    CommandRejectedException(final ReplyCode code, final String message)
    {
        super(message);
        this.code = code;
    }

    /** Returns why the command was rejected. */
    public ReplyCode code()
    {
        return code;
    }
}
