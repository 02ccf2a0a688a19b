package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;

/**
 * Thrown if a command has a request key that was settled before the command came. It was not applied. With the code
 * {@link ReplyCode#REJECTED_KEY_BARRED} no command with that key was ever applied; with
 * {@link ReplyCode#REJECTED_KEY_FORGOTTEN} the cluster cannot tell.
 */
public final class KeyBarredException extends CommandRejectedException
{
    private static final long serialVersionUID = 1L;

    KeyBarredException(final ReplyCode code, final String message)
    {
        super(code, message);
    }
}
