package io.ukehi.sim.environment;

import io.ukehi.sim.Violation;

/** Checks a rule, and builds the message only if it is broken. */
public final class Rule
{
    private Rule()
    {
    }

    public static void check(final boolean holds, final String rule, final int node, final long value)
    {
        if (!holds)
        {
            throw new Violation(rule + ": node " + node + ", at " + value);
        }
    }
}
