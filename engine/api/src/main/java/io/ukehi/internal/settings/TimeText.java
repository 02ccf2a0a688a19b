package io.ukehi.internal.settings;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import org.agrona.SystemUtil;

/** Parses times as people write them, such as "64 MS". */
public final class TimeText
{
    private TimeText()
    {
    }

    /**
     * Reads a time. Except for 0 it needs a unit, because a plain number could mean seconds or milliseconds.
     *
     * @param name of what is read, for the message if it is no time.
     * @param text with the unit {@code ns}, {@code us}, {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}; or
     *             in the form of ISO 8601, such as {@code PT0.5S}.
     * @return nanoseconds.
     * @throws IllegalArgumentException if it is no time.
     */
    public static long parse(final String name, final String text)
    {
        final String time = text.replaceAll("\\s+", "").toLowerCase(Locale.ROOT);
        if ("0".equals(time))
        {
            return 0;
        }
        if (time.matches("[+-]?\\d+"))
        {
            throw new IllegalArgumentException(
                name + " " + text + " has no unit: write " + time + "ms or " + time + "s");
        }
        try
        {
            // Java prints a Duration in the first form, and Spring Boot's settings have the second.
            if (time.startsWith("p"))
            {
                return Duration.parse(time).toNanos();
            }
            if (time.matches("\\d+[mhd]"))
            {
                return Duration.parse((time.endsWith("d") ? "p" : "pt") + time).toNanos();
            }
        }
        catch (final DateTimeParseException | ArithmeticException ex)
        {
            throw new IllegalArgumentException(name + " " + text + " is no time, or is too long", ex);
        }
        return SystemUtil.parseDuration(name, time);
    }
}
