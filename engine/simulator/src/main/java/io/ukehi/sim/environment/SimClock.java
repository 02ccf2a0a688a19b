package io.ukehi.sim.environment;

import io.ukehi.sim.SimRandom;
import org.agrona.concurrent.NanoClock;

/**
 * The clocks of one node. The monotonic clock has a random origin, also near the overflow, and runs slightly fast or
 * slow. The wall clock may be wrong by hours, and may be set at any time. Both depend on the simulated time.
 */
public final class SimClock implements NanoClock
{
    public static final long US = 1_000L;
    public static final long MS = 1_000_000L;
    public static final long EPOCH_NS = 1_800_000_000_000_000_000L;
    private static final long MAX_WALL_ERROR_NS = 4 * 3_600_000 * MS;

    private final long originNs;
    private final long partsPerMillion;
    private long worldNs;
    private long wallOffsetNs;

    /**
     * @param random       for the origin.
     * @param driftPerMillion greatest error of the clock's rate, in parts of a million.
     */
    public SimClock(final SimRandom random, final int driftPerMillion)
    {
        originNs = switch (random.nextInt(3))
        {
            case 0 -> 0;
            case 1 -> Long.MAX_VALUE - random.nextLong(4_000_000_000L);
            default -> random.nextLong();
        };
        partsPerMillion = 1_000_000 + random.between(-driftPerMillion, driftPerMillion);
        setWallClock(random);
    }

    public void worldTime(final long timeNs)
    {
        worldNs = timeNs;
    }

    @Override
    public long nanoTime()
    {
        return originNs + elapsedNs();
    }

    /** Wall time in nanoseconds since the epoch. */
    public long epochNs()
    {
        return EPOCH_NS + wallOffsetNs + elapsedNs();
    }

    private long elapsedNs()
    {
        return worldNs / 1_000_000 * partsPerMillion + worldNs % 1_000_000 * partsPerMillion / 1_000_000;
    }

    /** The wall clock is set: by hours, most often. */
    public void setWallClock(final SimRandom random)
    {
        wallOffsetNs = random.nextLong(2 * MAX_WALL_ERROR_NS) - MAX_WALL_ERROR_NS;
    }
}
