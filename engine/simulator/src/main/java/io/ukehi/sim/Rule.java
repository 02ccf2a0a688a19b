package io.ukehi.sim;

/** Checks a rule, and builds the message only if it is broken. */
final class Rule
{
    private Rule()
    {
    }

    static void check(final boolean holds, final String rule, final int node, final long value)
    {
        if (!holds)
        {
            throw new Violation(rule + ": node " + node + ", at " + value);
        }
    }
}
