package io.ukehi.node;

/**
 * Describes a problem with the members, their clusters, their data directories or their clocks. The node passes it to
 * the error handler, and never throws it.
 */
public final class ClusterException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    ClusterException(final String message)
    {
        super(message, null, false, false);
    }
}
