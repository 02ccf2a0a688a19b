package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;

/** Thrown if a command has the request key of an earlier command with other bytes. It was not applied. */
public final class KeyReusedException extends CommandRejectedException
{
    private static final long serialVersionUID = 1L;

    KeyReusedException(final String message)
    {
        super(ReplyCode.REJECTED_KEY_REUSED, message);
    }
}
