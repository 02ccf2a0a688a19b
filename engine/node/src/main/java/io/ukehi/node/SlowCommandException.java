package io.ukehi.node;

/**
 * Passed to the error handler: the state machine took longer for a command than an election timeout. The state is
 * correct, and the node continues.
 */
public final class SlowCommandException extends RuntimeException
{
    private static final long serialVersionUID = 1;

    private final long index;

    SlowCommandException(final String message, final long index)
    {
        super(message, null, false, false);
        this.index = index;
    }

    /** Of the command in the log. */
    public long index()
    {
        return index;
    }
}
