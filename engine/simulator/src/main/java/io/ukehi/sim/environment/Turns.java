package io.ukehi.sim.environment;

import java.util.concurrent.Semaphore;
import org.agrona.LangUtil;

/**
 * Runs code that waits on a thread of its own, but never at the same time as the simulator: each hands over to the
 * other. So several users can be in the middle of a call, and the seed still decides every step.
 */
public final class Turns
{
    /** Ends the code from within a wait. */
    private static final class Stopped extends Error
    {
        private static final long serialVersionUID = 1L;

        Stopped()
        {
            super(null, null, false, false);
        }
    }

    private final Semaphore codesTurn = new Semaphore(0);
    private final Semaphore simulatorsTurn = new Semaphore(0);
    private final Thread thread;
    private Throwable failure;
    private boolean isStarted;
    private boolean isStopped;
    private boolean isEnded;

    public Turns(final String name, final Runnable code)
    {
        thread = new Thread(() -> run(code), name);
        thread.setDaemon(true);
    }

    private void run(final Runnable code)
    {
        try
        {
            code.run();
        }
        catch (final Throwable thrown)
        {
            failure = thrown instanceof Stopped ? null : thrown;
        }
        isEnded = true;
        simulatorsTurn.release();
    }

    /** The simulator lets the code run until it waits or ends, and throws what it has thrown. */
    public void give()
    {
        if (isEnded)
        {
            return;
        }
        if (isStarted)
        {
            codesTurn.release();
        }
        else
        {
            isStarted = true;
            thread.start();
        }
        simulatorsTurn.acquireUninterruptibly();
        if (null != failure && !isStopped)
        {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /** The code waits for its next turn. */
    public void await()
    {
        if (!isStopped)
        {
            simulatorsTurn.release();
            codesTurn.acquireUninterruptibly();
        }
        if (isStopped)
        {
            throw new Stopped();
        }
    }

    /** The simulator ends the code. */
    public void stop()
    {
        isStopped = true;
        if (isStarted)
        {
            give();
        }
    }
}
