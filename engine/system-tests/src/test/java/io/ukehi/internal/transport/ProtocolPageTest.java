package io.ukehi.internal.transport;

import io.ukehi.Child;
import io.ukehi.Repository;
import io.ukehi.example.Manual;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.Envelope;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The generated tables of the messages agree with the codecs, and the page about the protocol with the node. */
@Tag("compute")
class ProtocolPageTest
{
    @Tag("long")
    @Test
    void shouldPrintEachFieldAtTheOffsetOfItsCodec(@TempDir final Path directory) throws Exception
    {
        Child.run(0, Jvm.brief().program(Repository.ROOT.resolve("src/build/MessageTables.java"),
            Repository.ROOT.resolve("codecs/src/main/resources/sbe"), directory));
        final String[] schemas = Manual.read(directory.resolve("messages.md")).split("\n## ");
        assertTrue(check(schemas[1], "client") > 150);
        assertTrue(check(schemas[2], "peer") > 150);
    }

    /** Returns the number of fields. */
    private static int check(final String schema, final String codecs) throws ReflectiveOperationException
    {
        int count = 0;
        for (final String section : schema.split("\n### "))
        {
            final String name = section.lines().findFirst().orElseThrow();
            final Matcher row =
                Pattern.compile("(?m)^\\| (\\d+) \\| (\\w+)[^|]* \\| (?!uint32 length)").matcher(section);
            for (; row.find(); count++)
            {
                final int offset = (int)Class.forName("io.ukehi.codecs." + codecs + "." + name + "Decoder")
                    .getMethod(row.group(2) + "EncodingOffset").invoke(null);
                assertEquals(offset + (name.endsWith("Record") ? 0 : Envelope.HEADER_LENGTH),
                    Integer.parseInt(row.group(1)), name + " " + row.group(2));
            }
        }
        return count;
    }

    @Test
    void shouldNameEveryReasonToDropAMessage()
    {
        final String section = Manual.section(Manual.page("internals/protocol.md"), "Dropped messages");
        for (final DropReason reason : DropReason.values())
        {
            assertTrue(section.contains("`" + reason + "`"), reason::name);
        }
    }
}
