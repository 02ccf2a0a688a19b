package io.ukehi.client;

/**
 * The command was sent, but no reply came in time. It may have been applied, may still be applied, or may be lost. Read
 * with the same client before you send it again: that read waits until the command is applied or never will be, unless
 * it is stale. The read of another client or process is not final.
 */
public final class OutcomeUnknownException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    private final long correlationId;

    OutcomeUnknownException(final long correlationId, final String message)
    {
        super(message);
        this.correlationId = correlationId;
    }

    /** The command's correlation id. */
    public long correlationId()
    {
        return correlationId;
    }
}
