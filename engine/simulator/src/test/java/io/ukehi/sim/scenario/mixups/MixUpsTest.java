package io.ukehi.sim.scenario.mixups;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.sim.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Wrong data directories and settings never make a cluster lose or mix acknowledged entries. */
@Tag("compute")
class MixUpsTest
{
    private static final long BASE = Long.getLong("ukehi.sim.seed", 1);
    private static final int SEEDS = 200;

    @Tag("long")
    @Tag("slow")
    @Test
    void shouldKeepClustersApartAndWhole()
    {
        System.out.println("ukehi.sim.seed=" + BASE + ", " + SEEDS + " seeds");
        for (long seed = BASE; seed < BASE + SEEDS; seed++)
        {
            run(seed);
        }
    }

    /** A suspended candidate wins its term after the others have acknowledged entries in a later one. */
    @Test
    void shouldAllowALateLeaderOfAnEarlierTerm()
    {
        final MixUps world = new MixUps(133095686959520L);
        world.runWithLateVotes();
        assertTrue(world.lateLeaderCount > 0, () -> "no leader was late " + world.describe());
    }

    private static void run(final long seed)
    {
        final MixUps world = new MixUps(seed);
        try
        {
            world.run();
        }
        catch (final Violation violation)
        {
            throw new AssertionError("seed " + seed + ": " + violation.getMessage() + "\n" + world.describe(),
                violation);
        }
    }
}
