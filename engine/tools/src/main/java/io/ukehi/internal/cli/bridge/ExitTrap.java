package io.ukehi.internal.cli.bridge;

/**
 * Takes the place of {@code System} where a checked service calls {@code exit}. That call would end the check, and with
 * the service's exit code. It is public because the service's classes have a loader of their own.
 */
public final class ExitTrap
{
    /** The service has tried to end the process. */
    static final class Exit extends RuntimeException
    {
        private static final long serialVersionUID = 1;

        private Exit(final int code)
        {
            super("System.exit(" + code + ")");
        }
    }

    private ExitTrap()
    {
    }

    /** Throws, because no caller expects this call to return. */
    public static void exit(final int code)
    {
        throw new Exit(code);
    }
}
