package io.ukehi.internal.aeron;

import io.aeron.driver.FeedbackDelayGenerator;
import io.aeron.driver.MediaDriver;

/**
 * Tells when a driver waits to ask for a lost datagram. Aeron does not count that as work, so its thread would sleep
 * through it. But Aeron asks this class for the delay each time it starts the timer. The delays are Aeron's own.
 * <p>
 * Owned by the driver's thread.
 */
final class LossTimer implements FeedbackDelayGenerator
{
    private final MediaDriver.Context context;
    private boolean isRunning;
    private boolean hasExpired;
    /** The latest deadline of all streams. */
    private long deadlineNs;

    LossTimer(final MediaDriver.Context context)
    {
        this.context = context;
    }

    /** The driver has found a gap. */
    @Override
    public long generateDelayNs()
    {
        return start(context.nakUnicastDelayNs());
    }

    /** The gap is still there. */
    @Override
    public long retryDelayNs()
    {
        hasExpired = true;
        return start(context.nakUnicastDelayNs() * context.nakUnicastRetryDelayRatio());
    }

    private long start(final long delayNs)
    {
        final long dueNs = context.cachedNanoClock().nanoTime() + delayNs;
        deadlineNs = isRunning && deadlineNs - dueNs > 0 ? deadlineNs : dueNs;
        isRunning = true;
        return delayNs;
    }

    /** Whether the driver has yet to look at a gap again. */
    boolean isRunning()
    {
        isRunning = isRunning && deadlineNs - context.cachedNanoClock().nanoTime() > 0;
        return isRunning;
    }

    /** Whether the timer has expired since the last call. The driver sends the request only in its next cycle. */
    boolean takeExpiry()
    {
        final boolean result = hasExpired;
        hasExpired = false;
        return result;
    }
}
