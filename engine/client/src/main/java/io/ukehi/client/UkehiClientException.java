package io.ukehi.client;

/** Thrown if the client could not do what was asked. The subclasses tell what is known about the command. */
public class UkehiClientException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public UkehiClientException(final String message)
    {
        super(message);
    }

    public UkehiClientException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
