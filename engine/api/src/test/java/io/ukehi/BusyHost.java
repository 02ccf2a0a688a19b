package io.ukehi;

import org.agrona.ErrorHandler;

/**
 * A correct node reports a slow command, logger or start when its host stands still for a moment. A test that counted
 * these reports among its errors would assert a time.
 */
public final class BusyHost
{
    private BusyHost()
    {
    }

    /** A handler that passes on all errors but those reports. */
    public static ErrorHandler ignoringDelays(final ErrorHandler handler)
    {
        return error ->
        {
            if (!isDelay(error))
            {
                handler.onError(error);
            }
        };
    }

    private static boolean isDelay(final Throwable error)
    {
        final String message = String.valueOf(error.getMessage());
        // That class belongs to a module above this one.
        return "io.ukehi.node.SlowCommandException".equals(error.getClass().getName()) ||
            message.contains(" takes more than a second for an event") || message.contains(" is new and waits for ");
    }
}
