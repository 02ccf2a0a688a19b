package io.ukehi.internal.replica;

import io.ukehi.internal.bounded.RateLimit;

/**
 * Limits what is read from files for all subscribers together, so that the member has time for its work. Duty-cycle
 * thread.
 */
public final class ReadRate
{
    /** Bytes that may be read at once after a pause. */
    private static final long BURST_LENGTH = 256 * 1024;

    private final RateLimit limit;
    private boolean isBegun;

    public ReadRate(final long bytesPerSecond)
    {
        limit = new RateLimit(bytesPerSecond, BURST_LENGTH);
    }

    /** Whether something may be read for a subscription now. If not, the node looks again soon. */
    boolean isOpen(final StreamSubscription subscription, final long nowNs)
    {
        if (!isBegun)
        {
            isBegun = true;
            limit.begin(nowNs - 1_000_000_000L);
        }
        final boolean isOpen = limit.allowance(nowNs) > 0;
        if (!isOpen)
        {
            subscription.holdUp();
        }
        return isOpen;
    }

    /** Counts what was read. */
    void use(final long bytes)
    {
        limit.use(bytes);
    }
}
