package io.ukehi.sim.environment;

import io.ukehi.sim.SimRandom;

/** What a seed's state machine takes for a command, a query, a timer and a record of a snapshot. */
public record WorkCosts(long commandNs, long queryNs, long timerNs, long recordNs)
{
    private static final int MAX_HALVINGS = 7;

    /** Each cost lies between a limit and about a hundredth of it. */
    public static WorkCosts upTo(final long maxNs, final SimRandom random)
    {
        // The shortest step of a snapshot makes three records.
        return new WorkCosts(draw(maxNs, random), draw(maxNs, random), draw(maxNs, random), draw(maxNs / 3, random));
    }

    private static long draw(final long maxNs, final SimRandom random)
    {
        return random.between(maxNs / 2, maxNs) >> random.nextInt(MAX_HALVINGS);
    }
}
