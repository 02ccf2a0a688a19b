package io.ukehi.cli;

import io.ukehi.internal.cli.QuickStart;

/** The entry point of the command line. */
public final class UkehiTool
{
    private UkehiTool()
    {
    }

    /** Runs a subcommand. Exits with 0 on success, with 1 after a failure, and with 2 after wrong usage. */
    public static void main(final String[] args)
    {
        QuickStart.main(args);
    }
}
