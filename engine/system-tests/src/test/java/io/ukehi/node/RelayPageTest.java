package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.example.Manual;
import io.ukehi.example.Venue;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Plays the bytes that the manual shows. */
@Tag("long")
@Timeout(120)
class RelayPageTest extends RelayFixture
{
    private static final HexFormat HEX = HexFormat.ofDelimiter(" ");
    /** The lines of one message, each with bytes and a remark. */
    private static final Pattern MESSAGE = Pattern.compile("(?m)(^([0-9a-f.]{2} )+  .*\n)+");

    @Override
    NodeContext settings(final NodeContext context)
    {
        return context.stateMachine(new Venue());
    }

    @Test
    void shouldShowTheBytesOfAnOrderARefusalAndAFill()
    {
        final String section = Manual.section(Manual.page("ipc.md"), "An order, byte by byte");
        assertTrue(Manual.isExcerpt(section.split("```(java\n)?")[1]));
        final List<String> messages = MESSAGE.matcher(section).results().map(found -> found.group()).toList();
        assertEquals(7, messages.size());

        final RelayProgram program = attach(0, "resumed 0");
        final Queue<byte[]> received = new ArrayDeque<>();
        program.tap = received::add;
        for (final String message : messages)
        {
            final String shown = message.replaceAll("  .*\n", " ").strip();
            if (message.contains("Command") || message.contains("Subscribe"))
            {
                final byte[] bytes = HEX.parseHex(shown);
                program.message().putBytes(0, bytes);
                program.send(message.contains("Command") ? program.commands : program.control, bytes.length);
            }
            else
            {
                program.next();
                final String actual = HEX.formatHex(received.remove());
                assertTrue(actual.matches(shown), message + actual);
            }
        }
    }
}
