package io.ukehi.internal.cli.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentsTest
{
    private static final byte[][] TYPED = {
        "put".getBytes(UTF_8), "schlüssel".getBytes(UTF_8), "schlüssel".getBytes(ISO_8859_1), new byte[0],
        "鍵 🔑".getBytes(UTF_8), {(byte)0xFF, (byte)0xC3, 'a', (byte)0xE2, (byte)0x82}, "@ops".getBytes(UTF_8)};

    private static byte[] commandLine(final byte[]... arguments)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes("java\0-cp\0x\0Main\0".getBytes(UTF_8));
        for (final byte[] argument : arguments)
        {
            bytes.writeBytes(argument);
            bytes.write(0);
        }
        return bytes.toByteArray();
    }

    /** As a JVM does. */
    private static String[] decoded(final Charset platform, final byte[]... arguments)
    {
        final String[] texts = new String[arguments.length];
        for (int i = 0; i < texts.length; i++)
        {
            texts[i] = new String(arguments[i], platform);
        }
        return texts;
    }

    @ParameterizedTest
    @ValueSource(strings = {"US-ASCII", "UTF-8", "ISO-8859-1"})
    void shouldFindEveryByteAgainWhateverTheLocale(final String locale)
    {
        final Charset platform = Charset.forName(locale);
        final String[] given = Arguments.asGiven(decoded(platform, TYPED), commandLine(TYPED), platform);
        for (int i = 0; i < TYPED.length; i++)
        {
            assertArrayEquals(TYPED[i], Arguments.bytes(given[i], platform), given[i]);
        }
    }

    @Test
    void shouldTellKeysApartThatALocaleDoesNotKnow()
    {
        final byte[][] keys = {"schlüssel".getBytes(UTF_8), "schlössel".getBytes(UTF_8)};
        final String[] given = Arguments.asGiven(decoded(US_ASCII, keys), commandLine(keys), US_ASCII);
        assertEquals("schlüssel", given[0]);
        assertNotEquals(given[0], given[1]);
    }

    @Test
    void shouldTakeTheArgumentsOfAProgramThatCallsTheTool()
    {
        final String[] called = {"get", "key"};
        assertSame(called, Arguments.asGiven(called, commandLine("--verbose".getBytes(UTF_8)), UTF_8));
        assertSame(called, Arguments.asGiven(called, "java\0".getBytes(UTF_8), UTF_8));
    }
}
