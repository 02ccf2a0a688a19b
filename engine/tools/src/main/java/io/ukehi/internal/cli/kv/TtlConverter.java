package io.ukehi.internal.cli.kv;

import io.ukehi.internal.settings.TimeText;
import io.ukehi.kv.KvTransaction;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a time to live, in nanoseconds. It needs a unit, because a plain number could mean seconds or milliseconds. */
final class TtlConverter implements ITypeConverter<Long>
{
    @Override
    public Long convert(final String text)
    {
        if (TimeText.mayMeanMonths(text, true))
        {
            throw new TypeConversionException(
                "'" + text + "' could mean minutes or months: write minutes as in 5m, and a month as 30d");
        }
        try
        {
            final long timeNs = TimeText.parse("", text);
            if (timeNs >= TimeUnit.MILLISECONDS.toNanos(1) && timeNs <= KvTransaction.MAX_TTL_NS)
            {
                return timeNs;
            }
        }
        catch (final IllegalArgumentException | IndexOutOfBoundsException ignore)
        {
            // Agrona throws the second one for a text that is too short. The message below says what to write.
        }
        throw new TypeConversionException(
            "'" + text + "' is no time from 1ms to 3650d: write a whole number with ms, s, m, h or d, as in 30s");
    }
}
