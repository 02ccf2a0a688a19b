package io.ukehi.internal.thread;

import org.agrona.concurrent.IdleStrategy;

/** An idle strategy that is reset by a cycle with work, and idles after any other. */
public interface ResetByWork extends IdleStrategy
{
    @Override
    default void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }
}
