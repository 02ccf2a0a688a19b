package io.ukehi.internal.cli.bridge;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.internal.cli.common.Output;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.DirectBuffer;

/**
 * Something that a service has asked the cluster to do, or an exception that it has thrown.
 *
 * @param target the id of the session or the timer.
 * @param value  the hash of a message, or the deadline of a timer.
 * @param head   the first bytes of a message, or the name of an exception's class.
 * @param line   where the service has asked for it; null if unknown.
 */
record Action(Kind kind, long target, long value, int length, byte[] head, String line)
{
    private static final int HEAD_LENGTH = 512;
    private static final int SHOWN_LENGTH = 48;
    /** So many equal bytes are shown before the first that differs. */
    private static final int LEAD_LENGTH = 8;

    enum Kind
    {
        MESSAGE, OWN_MESSAGE, TIMER, CANCEL, CLOSE, EXCEPTION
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

    static Action ofException(final Throwable thrown)
    {
        final byte[] name = thrown.getClass().getName().getBytes(StandardCharsets.UTF_8);
        return new Action(Kind.EXCEPTION, 0, Arrays.hashCode(name), 0, name, SourceLines.of(thrown.getStackTrace()));
    }

    /** Whether it has the same effect, from whichever line. */
    boolean isLike(final Action other)
    {
        return kind == other.kind && target == other.target && value == other.value && length == other.length;
    }

    /** @param other the action with which it is compared; null if there is none. */
    String text(final Action other)
    {
        return switch (kind)
        {
            case MESSAGE -> "sends " + content(other) + " to session " + target;
            case OWN_MESSAGE -> "sends " + content(other) + " to itself";
            case TIMER -> "sets timer " + target + " to " + value;
            case CANCEL -> "cancels timer " + target;
            case CLOSE -> "closes session " + target;
            case EXCEPTION -> "throws " + new String(head, StandardCharsets.UTF_8);
        };
    }

    private String content(final Action other)
    {
        final int differing = null == other ? -1 : Arrays.mismatch(head, other.head);
        final int from = differing < SHOWN_LENGTH ? 0 : differing - LEAD_LENGTH;
        final byte[] shown = Arrays.copyOfRange(head, from, Math.min(head.length, from + SHOWN_LENGTH));
        final String text = new String(shown, StandardCharsets.ISO_8859_1);
        return (text.matches("[ -~]*") ? '"' + text + '"' : "0x" + HexFormat.of().formatHex(shown)) +
            (length == shown.length ?
            "" : " (from byte " + from + " of " + length + ", hash " + Output.hex(value) + ")");
    }
}
