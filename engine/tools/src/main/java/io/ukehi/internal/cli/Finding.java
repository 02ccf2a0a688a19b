package io.ukehi.internal.cli;

/**
 * What a check has found.
 *
 * @param level  how serious the finding is.
 * @param what   what was checked.
 * @param detail what was seen and, if that is bad, its remedy.
 */
record Finding(Level level, String what, String detail)
{
    /** The levels, from the least to the most serious. */
    enum Level
    {
        OK,
        /** The member runs, but slower or with less safety. */
        WARNING,
        /** The member does not start, or other machines cannot reach it. */
        PROBLEM
    }

    static Finding ok(final String what, final String detail)
    {
        return new Finding(Level.OK, what, detail);
    }

    static Finding warning(final String what, final String detail)
    {
        return new Finding(Level.WARNING, what, detail);
    }

    static Finding problem(final String what, final String detail)
    {
        return new Finding(Level.PROBLEM, what, detail);
    }
}
