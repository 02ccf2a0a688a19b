package io.ukehi.internal.aeron;

import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Runs a part of Aeron within the duty cycle. Aeron's own invoker would never run it again after the thread was
 * interrupted, as a thread pool does when it shuts down.
 */
public final class SteadyInvoker extends AgentInvoker
{
    private final AgentInvoker invoker;
    private final ErrorHandler errors;

    /** @param invoker that is started, and closed by its owner. */
    public SteadyInvoker(final AgentInvoker invoker, final ErrorHandler errors)
    {
        super(errors, null, invoker.agent());
        this.invoker = invoker;
        this.errors = errors;
    }

    @Override
    public int invoke()
    {
        if (invoker.isClosed())
        {
            return 0;
        }
        try
        {
            return agent().doWork();
        }
        catch (final AgentTerminationException ex)
        {
            if (!ex.isExpected())
            {
                errors.onError(ex);
            }
            invoker.close();
        }
        catch (final Exception ex)
        {
            errors.onError(ex);
        }
        return 0;
    }
}
