package io.ukehi.internal.settings;

import java.util.Locale;
import org.agrona.SystemUtil;

/** Parses times as people write them, such as "64 MS". */
public final class TimeText
{
    private TimeText()
    {
    }

    /**
     * Reads a time. It needs a unit, because a plain number could mean seconds, milliseconds or nanoseconds.
     *
     * @param name of what is read, for the message if it is no time.
     * @param text with the unit {@code ns}, {@code us}, {@code ms} or {@code s}.
     * @return nanoseconds.
     * @throws IllegalArgumentException if it is no time.
     */
    public static long parse(final String name, final String text)
    {
        final String time = text.replaceAll("\\s+", "").toLowerCase(Locale.ROOT);
        if (time.matches("[+-]?\\d+"))
        {
            throw new IllegalArgumentException(
                name + " " + text + " has no unit: write " + time + "ms or " + time + "s");
        }
        return SystemUtil.parseDuration(name, time);
    }
}
