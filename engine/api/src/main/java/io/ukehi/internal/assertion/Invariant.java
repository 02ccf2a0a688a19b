package io.ukehi.internal.assertion;

/**
 * Assertions that stay on in production. A violated invariant means a bug or bad memory. The node stops, because nobody
 * has reasoned about such a state.
 * <p>
 * A check names the rule that must hold. A condition that an operator or an application can cause is not an invariant:
 * it gets an exception whose message gives the cause and the remedy.
 * <p>
 * The message is a constant and the values are primitives, so a successful check costs one branch and allocates
 * nothing.
 */
public final class Invariant
{
    private Invariant()
    {
    }

    /** Thrown when an invariant does not hold. */
    public static final class Violation extends IllegalStateException
    {
        private static final long serialVersionUID = 1L;

        Violation(final String rule, final String values)
        {
            super("this rule is broken: \"" + rule + "\"" + values + ". The cause is a fault in the program, or in " +
                "this machine's memory or disk. If a member has stopped, keep its output and a copy of its data " +
                "directory for a bug report, check the machine, and start the member again");
        }
    }

    public static void check(final boolean holds, final String rule)
    {
        if (!holds)
        {
            throw new Violation(rule, "");
        }
    }

    public static void check(final boolean holds, final String rule, final long a)
    {
        if (!holds)
        {
            throw new Violation(rule, " (with " + a + ")");
        }
    }

    public static void check(final boolean holds, final String rule, final long a, final long b)
    {
        if (!holds)
        {
            throw new Violation(rule, " (with " + a + ", " + b + ")");
        }
    }
}
