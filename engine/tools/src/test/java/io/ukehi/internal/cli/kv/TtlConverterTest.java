package io.ukehi.internal.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class TtlConverterTest
{
    @ParameterizedTest
    @CsvSource({"1ms, 1", "30s, 30000", "1.5s, 1500", "5m, 300000", "5min, 300000", "1 H, 3600000",
        "3650d, 315360000000"})
    void shouldReadATimeWhenItHasAUnit(final String text, final long timeMs)
    {
        assertEquals(TimeUnit.MILLISECONDS.toNanos(timeMs), new TtlConverter().convert(text).longValue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "0", "30", "0s", "-5s", "999us", "soon", "1M", "P1M", "3651d", "99999999999s"})
    void shouldRefuseATimeWhenItIsUnclearOrOutOfRange(final String text)
    {
        assertThrows(TypeConversionException.class, () -> new TtlConverter().convert(text));
    }
}
