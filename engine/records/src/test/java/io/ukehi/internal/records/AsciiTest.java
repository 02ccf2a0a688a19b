package io.ukehi.internal.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AsciiTest
{
    /** The last three have a low byte that would pass for ASCII. */
    private static final char[] CHARACTERS = {0, 1, 'a', 0x7F, 0x80, 0x81, 0xFF, 0x100, 0x141, 0x2061};

    private static void forEachText(final Consumer<String> check)
    {
        check.accept("");
        for (int length = 1; length <= 3 * Long.BYTES; length++)
        {
            for (int place = 0; place < length; place++)
            {
                for (final char special : CHARACTERS)
                {
                    check.accept("x".repeat(place) + special + "y".repeat(length - place - 1));
                }
            }
        }
    }

    @Test
    void shouldWriteUtf8WhenAnyCharacterIsAtAnyPlace()
    {
        forEachText(text ->
        {
            final Output out = Output.ofThread(null).open(0);
            out.putByte('<');
            out.putUtf8("(" + text + ")", 1, 1 + text.length());
            out.close();
            assertArrayEquals(("<" + text).getBytes(UTF_8), Arrays.copyOf(out.bytes(), out.length()), text);
        });
    }

    @Test
    void shouldWriteAPlainKeyOnlyWhenItIsAsciiWithoutAZero()
    {
        forEachText(text ->
        {
            for (final int leftOver : new int[]{0, -1})
            {
                final byte[] key = new byte[64];
                Arrays.fill(key, (byte)leftOver);
                final int length = KeyFormat.putPlain(text, key);
                final boolean isPlain = text.chars().allMatch(c -> c > 0 && c < 0x80);
                assertArrayEquals(isPlain ? (text + "\0\0").getBytes(UTF_8) : null,
                    Format.NOT_PLAIN == length ? null : Arrays.copyOf(key, length), text);
            }
        });
    }
}
