package io.ukehi.internal.aeron.member;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * The timeout of a loop that waits for a media driver. A pause of the process or of its machine stops the driver too,
 * so the driver must get its time afterwards.
 */
public final class AwakeTimeout
{
    /** A round of the loop counts for at most this time. */
    private static final long MAX_ROUND_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final NanoClock clock;
    private long leftNs;
    private long askedNs;

    public AwakeTimeout(final long timeoutNs, final NanoClock clock)
    {
        this.clock = clock;
        leftNs = timeoutNs;
        askedNs = clock.nanoTime();
    }

    /** To be asked once in each round. */
    public boolean isOver()
    {
        final long nowNs = clock.nanoTime();
        leftNs -= Math.min(nowNs - askedNs, MAX_ROUND_NS);
        askedNs = nowNs;
        return leftNs < 0;
    }
}
