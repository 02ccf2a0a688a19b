package io.ukehi.internal.checks;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The entries from one index to another, both included. */
public record EntryRange(long from, long to)
{
    public static final EntryRange NONE = new EntryRange(0, -1);

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})\\h*(?:\\p{Pd}|\\.\\.|to)\\h*(\\d{1,18})");

    /**
     * Reads a range such as {@code 4700-4950}. Null or an empty text has no entries.
     *
     * @throws IllegalArgumentException if the text is no range.
     */
    public static EntryRange parse(final String text)
    {
        if (null == text || text.isBlank())
        {
            return NONE;
        }
        final Matcher range = FORM.matcher(text.strip());
        if (!range.matches() || Long.parseLong(range.group(1)) > Long.parseLong(range.group(2)))
        {
            throw new IllegalArgumentException("\"" + text + "\" is no range of entries, such as 4700-4950: copy the " +
                "value from the message with which the member has stopped");
        }
        return new EntryRange(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
    }

    boolean contains(final long index)
    {
        return from <= index && index <= to;
    }
}
