package io.ukehi.internal.http;

import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Writes maps, lists, texts, numbers, truth values and null as JSON (RFC 8259). */
public final class Json
{
    private static final int DELETE = 0x7F;

    private Json()
    {
    }

    /** The text of a value. */
    public static String of(final Object value)
    {
        final StringBuilder text = new StringBuilder();
        append(value, text);
        return text.toString();
    }

    private static void append(final Object value, final StringBuilder text)
    {
        switch (value)
        {
            case null -> text.append("null");
            case final Map<?, ?> map -> appendMap(map, text);
            case final List<?> list -> appendList(list, text);
            case final Number number -> text.append(number);
            case final Boolean truth -> text.append(truth);
            default -> appendText(value.toString(), text);
        }
    }

    private static void appendMap(final Map<?, ?> map, final StringBuilder text)
    {
        text.append('{');
        for (final Iterator<? extends Map.Entry<?, ?>> entries = map.entrySet().iterator(); entries.hasNext();)
        {
            final Map.Entry<?, ?> entry = entries.next();
            appendText(entry.getKey().toString(), text);
            text.append(':');
            append(entry.getValue(), text);
            text.append(entries.hasNext() ? "," : "");
        }
        text.append('}');
    }

    private static void appendList(final List<?> list, final StringBuilder text)
    {
        text.append('[');
        for (int i = 0; i < list.size(); i++)
        {
            text.append(i > 0 ? "," : "");
            append(list.get(i), text);
        }
        text.append(']');
    }

    private static void appendText(final String value, final StringBuilder text)
    {
        text.append('"');
        for (final int c : value.codePoints().toArray())
        {
            if ('"' == c || '\\' == c)
            {
                text.append('\\').appendCodePoint(c);
            }
            else if (c < ' ' || DELETE == c || Character.SURROGATE == Character.getType(c))
            {
                // A single surrogate has no encoding in UTF-8.
                text.append(String.format("\\u%04x", c));
            }
            else
            {
                text.appendCodePoint(c);
            }
        }
        text.append('"');
    }
}
