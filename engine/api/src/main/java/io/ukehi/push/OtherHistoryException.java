package io.ukehi.push;

/**
 * A reader's {@link Position} belongs to a different history than the cluster's, or lies beyond the end of the
 * cluster's history.
 */
public final class OtherHistoryException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public OtherHistoryException(final Position position)
    {
        super("position " + position + " is not in this cluster's history: the cluster was restored or recovered, " +
            "or is another one. Discard what was read before, and begin with the present state");
    }
}
