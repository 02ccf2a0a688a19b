package io.ukehi.internal.statemachine;

import io.ukehi.internal.raft.EntryCursor;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call of the state machine that an operator passes over, written as {@code INDEX.CALL-CHECKSUM}. Because of the
 * entry's checksum, neither a typing error nor a setting that is left over can skip another command, also in another
 * group or after a restore.
 *
 * @param call its number within the entry, from 0; or {@link #ALL}, if the operator has left it out.
 */
public record SkippedCall(long index, int call, int frameCrc)
{
    /** All calls of the entry. */
    public static final int ALL = -1;

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})(?:\\.(\\d{1,9}))?\\p{Pd}(\\p{XDigit}{8})");

    /**
     * Reads a list with commas or spaces between its values. Null has none.
     *
     * @throws IllegalArgumentException if a value has another form.
     */
    public static List<SkippedCall> parse(final String text)
    {
        final List<SkippedCall> calls = new ArrayList<>();
        for (final String value : Objects.requireNonNullElse(text, "").split("[,;\\s\\h]+"))
        {
            final Matcher parts = FORM.matcher(value);
            if (parts.matches())
            {
                calls.add(new SkippedCall(Long.parseLong(parts.group(1)),
                    null == parts.group(2) ? ALL : Integer.parseInt(parts.group(2)),
                    HexFormat.fromHexDigits(parts.group(3))));
            }
            else if (!value.isEmpty())
            {
                throw new IllegalArgumentException("\"" + value + "\" is no entry with its checksum, such as " +
                    "4711.0-9f3c2a10: copy the value from the message with which the member has stopped");
            }
        }
        return List.copyOf(calls);
    }

    boolean matches(final EntryCursor entry, final int number)
    {
        return index == entry.index() && frameCrc == entry.frameCrc() && (ALL == call || call == number);
    }

    @Override
    public String toString()
    {
        return index + (ALL == call ? "" : "." + call) + "-" + HexFormat.of().toHexDigits(frameCrc);
    }
}
