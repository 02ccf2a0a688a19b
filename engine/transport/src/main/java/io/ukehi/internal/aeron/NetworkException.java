package io.ukehi.internal.aeron;

/** A node cannot use its host name, its ports or its media driver. */
public final class NetworkException extends RuntimeException
{
    /** Ends a message about a port that cannot be opened. */
    public static final String LISTEN_REMEDY =
        ". Stop the process that uses the port, or set ukehi.listen.host if this machine lacks the address";

    private static final long serialVersionUID = 1L;

    public NetworkException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
