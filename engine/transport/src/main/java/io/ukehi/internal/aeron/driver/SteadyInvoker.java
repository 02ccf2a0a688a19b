package io.ukehi.internal.aeron.driver;

import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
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
    private final Runnable onWork;

    /**
     * @param invoker that is started, and closed by its owner.
     * @param onWork  called after each cycle that has done something.
     */
    public SteadyInvoker(final AgentInvoker invoker, final ErrorHandler errors, final Runnable onWork)
    {
        this(invoker, invoker.agent(), errors, onWork);
    }

    private SteadyInvoker(
        final AgentInvoker invoker, final Agent agent, final ErrorHandler errors, final Runnable onWork)
    {
        super(errors, null, agent);
        this.invoker = invoker;
        this.errors = errors;
        this.onWork = onWork;
    }

    /** Returns an invoker for one of the agents that this invoker's agent consists of. Both end together. */
    public SteadyInvoker only(final Agent part)
    {
        return new SteadyInvoker(invoker, part, errors, () -> {});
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
            final int workCount = agent().doWork();
            if (workCount > 0)
            {
                onWork.run();
            }
            return workCount;
        }
        catch (final AgentTerminationException ex)
        {
            errors.onError(ex);
            invoker.close();
        }
        catch (final Exception ex)
        {
            errors.onError(ex);
        }
        return 0;
    }
}
