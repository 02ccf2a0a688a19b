package io.ukehi;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lets a test wait for what another thread or process does. */
public final class Await
{
    private static final long INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private Await()
    {
    }

    public static void await(final BooleanSupplier condition)
    {
        await(20, condition);
    }

    public static void await(final long seconds, final BooleanSupplier condition)
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new AssertionError("it did not happen within " + seconds + " seconds");
            }
            // Spinning would take one of few cores from the nodes.
            LockSupport.parkNanos(INTERVAL_NS);
        }
    }

    /** A condition that holds only if something is polled between two looks at it. */
    public static BooleanSupplier polling(final Runnable poll, final BooleanSupplier condition)
    {
        return () ->
        {
            poll.run();
            return condition.getAsBoolean();
        };
    }
}
