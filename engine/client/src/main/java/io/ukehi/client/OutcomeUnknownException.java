package io.ukehi.client;

/**
 * Thrown if a command was sent, but no reply came in time. The command may have been applied, may still be applied, or
 * may be lost. Read with the same client before you send it again: that read waits until the command is applied or
 * never will be, unless it is stale. A read by another client or process does not wait, so the command may still be
 * applied after it.
 * <p>
 * If that read fails, the outcome is still unknown, so read again. Do not pass the read's
 * {@link ClientTimeoutException} on to your caller, who would take it for "not applied". After an interrupt, clear the
 * thread's interrupt flag with {@link Thread#interrupted()} before you read.
 * <p>
 * The outcome is also unknown if the waiting thread is interrupted, the client is closed or loses its session, the
 * endpoints turn out to lead to two clusters, or the leader stops accepting a command that is in flight, for example
 * because a new leader takes only shorter commands.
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

    /** Returns the command's correlation id. */
    public long correlationId()
    {
        return correlationId;
    }
}
