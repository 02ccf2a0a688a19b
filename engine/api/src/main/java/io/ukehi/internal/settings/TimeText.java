package io.ukehi.internal.settings;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.SystemUtil;

/** Parses times as people write them, such as "64 MS" or "1.5s". */
public final class TimeText
{
    /** In "1.500s" the point may separate thousands, and so may any comma. */
    private static final Pattern FRACTION = Pattern.compile("(\\d*\\.(?:\\d{1,2}|\\d{4,9})|0?\\.\\d{3})([a-z]+)");

    private TimeText()
    {
    }

    /**
     * Reads a time. Except for 0 it needs a unit, because a plain number could mean seconds or milliseconds.
     *
     * @param name of what is read, for the message if it is no time.
     * @param text with the unit {@code ns}, {@code us}, {@code ms}, {@code s}, {@code m} or {@code min},
     *             {@code h} or {@code d}; or in the form of ISO 8601, such as {@code PT0.5S}.
     * @return nanoseconds.
     * @throws IllegalArgumentException if it is no time.
     */
    public static long parse(final String name, final String text)
    {
        final String time = text.replaceAll("\\s+", "").toLowerCase(Locale.ROOT).replaceFirst("(?<=\\d)min$", "m");
        if ("0".equals(time))
        {
            return 0;
        }
        if (time.matches("[+-]?\\d+"))
        {
            throw new IllegalArgumentException(
                name + " " + text + " has no unit: write " + time + "ms or " + time + "s");
        }
        final Matcher fraction = FRACTION.matcher(time);
        if (fraction.matches())
        {
            return times(fraction.group(1), parse(name, "1" + fraction.group(2)));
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

    /**
     * As {@link #parse}, for a time after which data is deleted. Other programs take {@code M} for months, and backup
     * programs also {@code m}.
     *
     * @param isMinutePlausible whether {@code m} may mean minutes here.
     */
    public static long parseRetention(final String name, final String text, final boolean isMinutePlausible)
    {
        if (mayMeanMonths(text, isMinutePlausible))
        {
            throw new IllegalArgumentException(name + " " + text + " could mean minutes or months");
        }
        return parse(name, text);
    }

    /** Whether a time has a unit that people use both for minutes and for months. */
    public static boolean mayMeanMonths(final String text, final boolean isMinutePlausible)
    {
        return text.matches(isMinutePlausible ? "[\\s\\d.]+M\\s*" : "[\\s\\d.]+[mM]\\s*") &&
            !text.matches("[\\s0.]+.\\s*");
    }

    /** A decimal number of units, rounded down. Throws an {@link IllegalArgumentException} if it is too large. */
    static long times(final String decimal, final long unit)
    {
        final BigInteger product = new BigDecimal(decimal).multiply(BigDecimal.valueOf(unit)).toBigInteger();
        if (product.bitLength() >= Long.SIZE)
        {
            throw new IllegalArgumentException(decimal + " is too large");
        }
        return product.longValue();
    }
}
