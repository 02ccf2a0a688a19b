package io.ukehi.internal.cli.bridge;

import java.util.Set;

/**
 * Takes the place of {@code System} where a checked service calls {@code exit}. That call would end the check, and with
 * the service's exit code. It is public because the service's classes have a loader of their own.
 * The check cannot catch {@code Runtime.halt}.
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

    /** A reference to the method leaves only a hidden frame of the service. */
    private static final StackWalker WALKER = StackWalker.getInstance(
        Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_HIDDEN_FRAMES));

    private ExitTrap()
    {
    }

    /**
     * Throws, because no caller expects this call to return. It reports first, because the service may catch that, or
     * may be on a thread of its own.
     */
    public static void exit(final int code)
    {
        final Exit exit = new Exit(code);
        WALKER.walk(frames -> frames.map(frame -> frame.getDeclaringClass().getClassLoader())
            .filter(ServiceClasses.class::isInstance).map(ServiceClasses.class::cast).findFirst())
            .ifPresent(classes -> classes.exitHandler.accept(exit));
        throw exit;
    }
}
