package io.ukehi.client;

/** The cluster has applied the command or answered the query, but the reply does not fit the caller's buffer. */
public final class ReplyTooLongException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    ReplyTooLongException(final String message)
    {
        super(message);
    }
}
