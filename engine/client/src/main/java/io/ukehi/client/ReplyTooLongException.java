package io.ukehi.client;

/** Thrown if a reply does not fit the caller's buffer. The cluster has applied the command or answered the query. */
public final class ReplyTooLongException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    ReplyTooLongException(final String message)
    {
        super(message);
    }
}
