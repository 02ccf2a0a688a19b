package io.ukehi.internal.aeron.driver;

import org.agrona.concurrent.EpochClock;

/**
 * The wall clock of an Aeron client whose media driver lives in the same process.
 * <p>
 * Driver and client use wall clocks to check that the other one is alive. If the system's clock is set ahead, each
 * takes the other for dead. This clock is far ahead of the system's, so the driver always takes the client for alive.
 * With {@link #DRIVER_TIMEOUT_MS} the client never gives up the driver, which announces its end anyway. The driver
 * keeps the system's clock, by which other processes see that it is alive.
 *
 * @param clock the driver's.
 */
public record InProcessClock(EpochClock clock) implements EpochClock
{
    private static final long AHEAD_MS = 10L * 365 * 24 * 60 * 60 * 1_000;

    /** To be set as the client's driver timeout, in milliseconds. */
    public static final long DRIVER_TIMEOUT_MS = 2 * AHEAD_MS;

    @Override
    public long time()
    {
        return clock.time() + AHEAD_MS;
    }
}
