package io.ukehi.internal.cli.bridge;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.internal.cli.common.Output;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.agrona.DirectBuffer;

/**
 * Something that a service has asked the cluster to do.
 *
 * @param target the id of the session or the timer.
 * @param value  the hash of a message, or the deadline of a timer.
 * @param head   the first bytes of a message.
 * @param line   where the service has asked for it; null if unknown.
 */
record Action(Kind kind, long target, long value, int length, byte[] head, String line)
{
    private static final int HEAD_LENGTH = 48;

    enum Kind
    {
        MESSAGE, OWN_MESSAGE, TIMER, CANCEL, CLOSE
    }

    static Action of(final Kind kind, final long target, final long value, final String line)
    {
        return new Action(kind, target, value, 0, new byte[0], line);
    }

    static Action ofMessage(final Kind kind, final long target, final DirectBuffer message, final String line)
    {
        final int length = message.capacity();
        final byte[] head = new byte[Math.min(length, HEAD_LENGTH)];
        message.getBytes(0, head);
        return new Action(kind, target, XxHash64.hash(message, 0, length, 0), length, head, line);
    }

    /** Whether it has the same effect, from whichever line. */
    boolean isLike(final Action other)
    {
        return kind == other.kind && target == other.target && value == other.value && length == other.length;
    }

    String text()
    {
        return switch (kind)
        {
            case MESSAGE -> "sends " + content() + " to session " + target;
            case OWN_MESSAGE -> "sends " + content() + " to itself";
            case TIMER -> "sets timer " + target + " to " + value;
            case CANCEL -> "cancels timer " + target;
            case CLOSE -> "closes session " + target;
        };
    }

    private String content()
    {
        final String text = new String(head, StandardCharsets.ISO_8859_1);
        return (text.matches("[ -~]*") ? '"' + text + '"' : "0x" + HexFormat.of().formatHex(head)) +
            (length > head.length ? "... (" + length + " bytes, hash " + Output.hex(value) + ")" : "");
    }
}
