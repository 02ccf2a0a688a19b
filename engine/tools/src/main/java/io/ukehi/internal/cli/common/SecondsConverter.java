package io.ukehi.internal.cli.common;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of seconds, with a unit or without. */
public final class SecondsConverter implements ITypeConverter<Integer>
{
    private static final Pattern TIME = Pattern.compile("(\\d{1,9})\\s*([smh]?)");
    private static final Map<String, Integer> UNITS = Map.of("", 1, "s", 1, "m", 60, "h", 3600);

    @Override
    public Integer convert(final String text)
    {
        final Matcher time = TIME.matcher(text.strip().toLowerCase(Locale.ROOT));
        final long seconds = time.matches() ? Long.parseLong(time.group(1)) * UNITS.get(time.group(2)) : -1;
        if (seconds < 0 || seconds > Integer.MAX_VALUE)
        {
            throw new TypeConversionException("'" + text + "' is no time in seconds: write 30, 30s or 2m");
        }
        return (int)seconds;
    }
}
