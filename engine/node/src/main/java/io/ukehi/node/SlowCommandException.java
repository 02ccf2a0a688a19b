package io.ukehi.node;

/**
 * Says that the state machine took longer than an election timeout to apply a command. The node passes it to the error
 * handler. The state is correct, and the node continues.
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

    /** The index of the slow command in the log. */
    public long index()
    {
        return index;
    }
}
