package io.ukehi.node;

/** A mistake with members, clusters, data directories or clocks. Reported to the error handler, never thrown. */
public final class ClusterException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    ClusterException(final String message)
    {
        super(message, null, false, false);
    }
}
