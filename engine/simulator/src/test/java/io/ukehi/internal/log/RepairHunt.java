package io.ukehi.internal.log;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.sim.Violation;

/** Repairs the blocks of a running member on a planted fault. A world damages only members that are down. */
final class RepairHunt
{
    private RepairHunt()
    {
    }

    static void simulate(final long seed)
    {
        try
        {
            final DamagedBlocksTest test = new DamagedBlocksTest();
            test.isMapped = 0 == seed % 2;
            test.fill();
            test.shouldRepairFromTheFirstEntryOfABlockWhenAReadBeginsWithinIt();
        }
        catch (final AssertionError | Invariant.Violation error)
        {
            throw new Violation(error.getMessage(), error);
        }
    }
}
