package io.ukehi.internal.aeron;

/** A node cannot use its host name, its ports or its media driver. */
public final class NetworkException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public NetworkException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
