package io.ukehi.client;

/**
 * Thrown if the client's endpoints lead to different clusters. The message names the clusters and their endpoints. The
 * call that throws this has applied nothing.
 */
public final class TwoClustersException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    TwoClustersException(final String message)
    {
        super(message);
    }
}
