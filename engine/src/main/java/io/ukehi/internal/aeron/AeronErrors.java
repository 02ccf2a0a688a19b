package io.ukehi.internal.aeron;

import io.aeron.exceptions.ClientTimeoutException;
import io.aeron.exceptions.ConductorServiceTimeoutException;
import io.aeron.exceptions.DriverTimeoutException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Handles errors of the Aeron client. Most are counted and passed on. If the Aeron client closes itself, because the
 * driver or this node was silent for too long, it soon unmaps memory that the node writes to, so the duty cycle must
 * know at once.
 */
public final class AeronErrors implements ErrorHandler
{
    private final ErrorHandler next;
    private volatile Throwable fatal;

    public AeronErrors(final ErrorHandler next)
    {
        this.next = next;
    }

    @Override
    public void onError(final Throwable throwable)
    {
        if (throwable instanceof DriverTimeoutException || throwable instanceof ConductorServiceTimeoutException ||
            throwable instanceof ClientTimeoutException)
        {
            fatal = throwable;
        }
        else if (!(throwable instanceof AgentTerminationException))
        {
            next.onError(throwable);
        }
    }

    /** Why the Aeron client has closed itself; null while it works. */
    public Throwable fatal()
    {
        return fatal;
    }
}
