package io.ukehi.client;

/**
 * Thrown if no leader was found in time, no leader accepted the command in time, or a member did not answer in time.
 * Nothing was applied.
 */
public final class ClientTimeoutException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    ClientTimeoutException(final String message)
    {
        super(message);
    }
}
