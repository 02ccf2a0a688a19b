package io.ukehi.internal.aeron.socket;

import io.aeron.driver.Configuration;
import io.aeron.driver.FeedbackDelayGenerator;
import io.aeron.driver.MediaDriver;

/**
 * Tells when a driver waits to ask for a lost datagram. Aeron does not count that as work, so its thread would sleep
 * through it. But Aeron asks this class for the delay each time it starts the timer.
 * <p>
 * Unless a user has set Aeron's delays, the driver asks at once, because even Aeron's microsecond would cost a sleep.
 * It asks again after half a millisecond, since the sender ignores earlier repetitions.
 * <p>
 * Owned by the driver's thread.
 */
final class LossTimer implements FeedbackDelayGenerator
{
    private final MediaDriver.Context context;
    private final boolean isSet = null != System.getProperty(Configuration.NAK_UNICAST_DELAY_PROP_NAME) ||
        null != System.getProperty(Configuration.NAK_UNICAST_RETRY_DELAY_RATIO_PROP_NAME);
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
        return start(isSet ? context.nakUnicastDelayNs() : 0);
    }

    /** The gap is still there. */
    @Override
    public long retryDelayNs()
    {
        hasExpired = true;
        return start(
            isSet ? context.nakUnicastDelayNs() * context.nakUnicastRetryDelayRatio() : TailProbe.NEAR_DELAY_NS / 2);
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
