package io.ukehi.internal.log;

import io.ukehi.log.Durability;
import io.ukehi.sim.Violation;

/** Runs the histories of {@link LogModelTest} on a planted fault. Their blocks span more sectors than a world's. */
final class LogHunt
{
    private LogHunt()
    {
    }

    static void simulate(final long seed)
    {
        try
        {
            LogModelTest.run(Durability.BATCH, seed);
        }
        catch (final AssertionError error)
        {
            throw new Violation(error.getMessage(), error);
        }
    }
}
