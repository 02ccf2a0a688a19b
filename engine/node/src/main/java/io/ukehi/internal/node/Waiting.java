package io.ukehi.internal.node;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for what another thread does without waking the one that waits. */
public final class Waiting
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private Waiting()
    {
    }

    /** Returns when the condition holds, or at a time of {@link System#nanoTime()}. Keeps the interrupt flag. */
    public static void until(final BooleanSupplier condition, final long deadlineNs)
    {
        while (!condition.getAsBoolean() && deadlineNs - System.nanoTime() > 0)
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
