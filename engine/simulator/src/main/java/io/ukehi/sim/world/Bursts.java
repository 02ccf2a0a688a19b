package io.ukehi.sim.world;

import io.ukehi.sim.SimRandom;

/**
 * Whether the users of a world send many commands at once. The usual limits of a world are so small that they would cut
 * each burst short, so a world with bursts widens most of them. This class has random numbers of its own, and so leaves
 * the other choices of a seed as they are.
 */
final class Bursts
{
    private static final int MAX_LENGTH = 200;

    /** The most commands in a burst if the cluster is fast enough; 0 in a world without bursts. */
    final int length;

    private final SimRandom random;

    /** @param arePossible false if the commands are those of a user's state machine, whose history must stay short. */
    Bursts(final SimRandom random, final boolean arePossible)
    {
        this.random = random;
        length = arePossible && 0 == random.nextInt(3) ? random.between(4, 4 + random.nextInt(MAX_LENGTH - 3)) : 0;
    }

    /**
     * Mostly adds room for a part of a burst to a limit, or for more than one burst.
     *
     * @param unit what a command takes of this limit.
     */
    int widen(final int limit, final int unit)
    {
        return 0 == length || 0 == random.nextInt(8) ? limit : limit + unit * random.between(1, 2 * length);
    }
}
