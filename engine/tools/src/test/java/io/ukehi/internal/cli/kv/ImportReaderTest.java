package io.ukehi.internal.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ImportReaderTest
{
    /** In UTF-16 these letters have the bytes of line ends. */
    private static final String LETTERS = "\u010a\u0d0a\u0a00\ud83d\ude00";

    @Test
    void shouldFindEachLineWhenReadsEndWithinCharactersAndLineEnds() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(3);
        final List<String> ends = List.of("\n", "\r\n", "\r");
        for (final String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"))
        {
            final StringBuilder text = new StringBuilder("\ufeff");
            for (int line = 1; line <= 100; line++)
            {
                text.append("{\"key\":\"k\",\"value\":\"" + valueOf(line) + "\"}" + ends.get(random.nextInt(3)));
            }
            final ImportReader reader =
                new ImportReader(inPieces(text.toString().getBytes(Charset.forName(charset)), random));
            for (int line = 1; line <= 100; line++)
            {
                final ImportReader.Entry entry = reader.next();
                assertEquals(line, entry.line(), charset);
                assertEquals(valueOf(line), new String(entry.value(), UTF_8), charset);
            }
            assertNull(reader.next());
        }
    }

    @Test
    void shouldRefuseTheLastLineWhenItEndsWithinACodeUnit() throws IOException
    {
        final byte[] bytes = "\ufeff{\"key\":\"k\",\"value\":\"\"}\n ".getBytes(UTF_16LE);
        final ImportReader reader = new ImportReader(new ByteArrayInputStream(Arrays.copyOf(bytes, bytes.length - 1)));

        assertEquals(1, reader.next().line());
        assertTrue(assertThrows(IllegalStateException.class, reader::next).getMessage().startsWith("line 2 is not in"));
    }

    @Test
    void shouldRefuseAValueWhenItHasHalfACharacter() throws IOException
    {
        final ImportReader reader =
            new ImportReader(new ByteArrayInputStream("{\"key\":\"?\",\"value\":\"\\ud83d\"}".getBytes(UTF_8)));

        assertTrue(assertThrows(IllegalStateException.class, reader::next).getMessage()
            .endsWith("half a character in the value"));
    }

    /** One line is longer than the reader's chunk. */
    private static String valueOf(final int line)
    {
        return LETTERS.repeat(50 == line ? 20_000 : line % 7);
    }

    private static InputStream inPieces(final byte[] bytes, final SplittableRandom random)
    {
        return new ByteArrayInputStream(bytes)
        {
            @Override
            public synchronized int read(final byte[] to, final int offset, final int length)
            {
                return super.read(to, offset, Math.min(length, 1 + random.nextInt(9)));
            }
        };
    }
}
