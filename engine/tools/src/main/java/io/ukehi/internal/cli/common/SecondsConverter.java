package io.ukehi.internal.cli.common;

import io.ukehi.internal.settings.TimeText;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of seconds, or a time with its unit. A part of a second counts as a whole one. */
public final class SecondsConverter implements ITypeConverter<Integer>
{
    @Override
    public Integer convert(final String text)
    {
        final long seconds = secondsOf(text.strip());
        if (seconds < 0 || seconds > Integer.MAX_VALUE)
        {
            throw new TypeConversionException("'" + text + "' is no time in seconds: write 30, 30s or 2m");
        }
        return (int)seconds;
    }

    private static long secondsOf(final String text)
    {
        try
        {
            final long timeNs = TimeText.parse("", text.matches("\\d+") ? text + "s" : text);
            return timeNs < 0 ? -1 : Math.ceilDiv(timeNs, TimeUnit.SECONDS.toNanos(1));
        }
        catch (final IllegalArgumentException ignore)
        {
            return -1;
        }
    }
}
