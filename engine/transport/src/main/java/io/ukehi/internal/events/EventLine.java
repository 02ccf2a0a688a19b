package io.ukehi.internal.events;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;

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

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\t\\n]]");

    private EventLine()
    {
    }

    /** A line without its end. */
    public static String of(final Level level, final String text)
    {
        final String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
        return String.format("%s %-5s %s", time, level, asOneEvent(text));
    }

    /** A text for any log. Its further lines are indented, so that none of them can pass for another event. */
    public static String asOneEvent(final String text)
    {
        return printable(text.strip().replaceAll("\\R\\s*", "\n    "));
    }

    /** Escapes all control characters but tabs and line feeds. A text may quote a stranger, and terminals obey them. */
    public static String printable(final String text)
    {
        return CONTROL.matcher(text).replaceAll(found -> String.format("\\\\u%04x", (int)found.group().charAt(0)));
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
