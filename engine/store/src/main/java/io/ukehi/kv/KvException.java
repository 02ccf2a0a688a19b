package io.ukehi.kv;

/** Thrown if the store has refused a command. The command has changed nothing. */
public final class KvException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final int status;

    KvException(final int status, final String message)
    {
        super(message);
        this.status = status;
    }

    /** Returns the reason, which is a constant of {@link KvStatus}. */
    public int status()
    {
        return status;
    }
}
