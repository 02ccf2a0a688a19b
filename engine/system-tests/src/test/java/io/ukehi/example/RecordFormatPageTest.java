package io.ukehi.example;

import io.ukehi.records.Codec;
import io.ukehi.records.KeyCodec;
import io.ukehi.records.Schema;
import io.ukehi.records.Since;
import io.ukehi.records.Tag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The manual's samples of the record format and of a schema, and what the manual says that they yield. */
class RecordFormatPageTest
{
    private static final String PAGE = Manual.page("internals/formats.md");

    sealed interface Command {}
    @Tag(1) record Transfer(String from, String to, long amount, @Since(1) String note) implements Command {}
    @Tag(2) @Since(1) record Close(String account) implements Command {}

    @Test
    void shouldShowTheBytesOfTheSample()
    {
        final Codec<Command> codec = Codec.of(Command.class);
        final byte[] bytes = codec.encode(new Transfer("al", "bo", 30, ""));
        final Command command = codec.decode(bytes);

        assertEquals(new Transfer("al", "bo", 30, ""), command);
        assertTrue(PAGE.contains("`" + HexFormat.ofDelimiter(" ").formatHex(bytes) + "`"));
    }

    @Test
    void shouldShowTheDescriptionOfTheSample(@TempDir final Path directory) throws IOException
    {
        final String shown = Manual.page("typed.md").split("```text\n(?=version)")[1].split("```")[0];
        final Path file = directory.resolve("wallet.schema");
        assertThrows(AssertionError.class, () ->
        {
            Schema.of(1)
                .with("commands", Codec.of(Command.class))
                .with("account keys", KeyCodec.of(String.class))
                .check(file);
        });

        assertEquals(shown, Files.readString(file).split("\n", 2)[1]);
    }
}
