package io.ukehi.internal.http;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes maps, lists, strings, numbers, booleans and null as JSON (RFC 8259). */
public final class Json
{
    private Json()
    {
    }

    /** The text of a value. */
    public static String of(final Object value)
    {
        return switch (value)
        {
            case null -> "null";
            case final Map<?, ?> map -> map.entrySet().stream()
                .map(entry -> quoted(entry.getKey().toString()) + ":" + of(entry.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
            case final List<?> list -> list.stream().map(Json::of).collect(Collectors.joining(",", "[", "]"));
            case final Number number -> number.toString();
            case final Boolean truth -> truth.toString();
            default -> quoted(value.toString());
        };
    }

    private static String quoted(final String value)
    {
        final StringBuilder text = new StringBuilder("\"");
        for (int at = 0; at < value.length(); at = value.offsetByCodePoints(at, 1))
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
        return text.append('"').toString();
    }
}
