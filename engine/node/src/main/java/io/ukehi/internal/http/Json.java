package io.ukehi.internal.http;

import java.util.List;
import java.util.Map;

/** Writes maps, lists, strings, numbers, booleans and null as JSON (RFC 8259). */
public final class Json
{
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
            case final Map<?, ?> map ->
            {
                final int first = text.append('{').length();
                map.forEach((name, field) ->
                {
                    quote(name.toString(), text.append(first == text.length() ? "" : ","));
                    append(field, text.append(':'));
                });
                text.append('}');
            }
            case final List<?> list ->
            {
                final int first = text.append('[').length();
                list.forEach(element -> append(element, text.append(first == text.length() ? "" : ",")));
                text.append(']');
            }
            case final Number number -> text.append(number);
            case final Boolean truth -> text.append(truth);
            default -> quote(value.toString(), text);
        }
    }

    private static void quote(final String value, final StringBuilder text)
    {
        text.append('"');
        // Most texts are printable ASCII, and a whole String is appended much faster than its characters.
        int at = 0;
        while (at < value.length() && isPlain(value.charAt(at)))
        {
            at++;
        }
        text.append(value.substring(0, at));
        for (; at < value.length(); at = value.offsetByCodePoints(at, 1))
        {
            final int c = value.codePointAt(at);
            if ('"' == c || '\\' == c)
            {
                text.append('\\').appendCodePoint(c);
            }
            else if (Character.isISOControl(c) || Character.SURROGATE == Character.getType(c))
            {
                // Terminals also obey U+0080 to U+009F. A single surrogate has no encoding in UTF-8.
                text.append(String.format("\\u%04x", c));
            }
            else
            {
                text.appendCodePoint(c);
            }
        }
        text.append('"');
    }

    private static boolean isPlain(final char c)
    {
        return c >= ' ' && c <= '~' && '"' != c && '\\' != c;
    }
}
