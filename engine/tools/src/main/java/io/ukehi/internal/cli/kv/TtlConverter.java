package io.ukehi.internal.cli.kv;

import io.ukehi.internal.settings.TimeText;
import io.ukehi.kv.KvTransaction;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a time to live, in nanoseconds. It needs a unit, because a plain number could mean seconds or milliseconds. */
final class TtlConverter implements ITypeConverter<Long>
{
    private static final Pattern TIME = Pattern.compile("(\\d{1,18})\\s*(ms|s|m|h|d)(?:(?<=m)in)?");
    private static final Map<String, Long> UNITS = Map.of(
        "ms", 1_000_000L, "s", 1_000_000_000L, "m", 60_000_000_000L, "h", 3_600_000_000_000L, "d", 86_400_000_000_000L);

    @Override
    public Long convert(final String text)
    {
        if (TimeText.mayMeanMonths(text, true))
        {
            throw new TypeConversionException(
                "'" + text + "' could mean minutes or months: write minutes as in 5m, and a month as 30d");
        }
        final Matcher time = TIME.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (time.matches())
        {
            final long number = Long.parseLong(time.group(1));
            final long unitNs = UNITS.get(time.group(2));
            if (number > 0 && number <= KvTransaction.MAX_TTL_NS / unitNs)
            {
                return number * unitNs;
            }
        }
        throw new TypeConversionException(
            "'" + text + "' is no time from 1ms to 3650d: write a whole number with ms, s, m, h or d, as in 30s");
    }
}
