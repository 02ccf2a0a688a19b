package io.ukehi.internal.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportInputTest
{
    /** An apostrophe stands for a quotation mark. */
    private static ImportReader reader(final String lines, final String encoding) throws IOException
    {
        return new ImportReader(new ByteArrayInputStream(lines.replace('\'', '"').getBytes(encoding)));
    }

    private static void assertRefused(final ImportReader reader, final String words)
    {
        final String message = assertThrows(IllegalStateException.class, reader::next).getMessage();
        assertTrue(message.contains(words), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "ISO-8859-1"})
    void shouldNameTheLineAndTheRemedyWhenAnotherEncodingHasNoMark(final String encoding) throws IOException
    {
        assertRefused(reader("{'key':'a','value':'Z\u00fcrich'}", encoding),
            "line 1 is not in UTF-8, or has a zero byte. Convert the file");
    }

    @Test
    void shouldKeepAReplacementCharacterWhenTheInputHasOne() throws IOException
    {
        assertArrayEquals("\ufffd".getBytes(UTF_8), reader("{'key':'a','value':'\ufffd'}", "UTF-8").next().value());
    }

    @Test
    void shouldNameTheFieldWhenItHasNoText() throws IOException
    {
        assertRefused(reader("{'value':'1'}", "UTF-8"), "\"key\" is missing or null");
        assertRefused(reader("{'key':'a','value':null}", "UTF-8"), "\"value\" is missing or null");
        assertRefused(reader("{'key':'a','value':1}", "UTF-8"), "\"value\" is not a text");
    }
}
