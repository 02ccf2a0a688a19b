package io.ukehi.internal.events;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** A line for the operator: one event, with its time and severity. */
public final class EventLine
{
    /** Severity of an event. */
    public enum Level
    {
        /** Normal operation. */
        INFO,
        /** The operator should look at something, which the line names. */
        WARN,
        /** Something does not work. */
        ERROR
    }

    private EventLine()
    {
    }

    /** A line without its end. Further lines of the text are indented, so that it stays one event. */
    public static String of(final Level level, final String text)
    {
        final String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
        return String.format("%s %-5s %s", time, level, text.strip().replaceAll("\\R\\s*", "\n    "));
    }

    /**
     * An error as text for people: its message if that was written for them; otherwise also its class and its place in
     * the code.
     */
    public static String describe(final Throwable error)
    {
        final String type = error.getClass().getName();
        final boolean isWritten = null != error.getMessage() &&
            (type.startsWith("io.ukehi.") || error instanceof IllegalStateException);
        if (isWritten)
        {
            return error.getMessage();
        }
        final StackTraceElement[] trace = error.getStackTrace();
        return 0 == trace.length ? error.toString() : error + " at " + trace[0];
    }
}
