package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.Terminal;
import io.ukehi.internal.http.Json;
import io.ukehi.kv.KvEntry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * How commands print keys and values: a line for each entry or event, unless it is plain and has line breaks. A line is
 * made of fields with names. Their values are bytes, lists of further fields, or what {@link Json} writes.
 */
enum ScanFormat
{
    /** Key, tab, value, as they are. */
    PLAIN,

    /** Fields between tabs; {@code \t \n \r \\}, and {@code \xHH} for other control characters and invalid UTF-8. */
    ESCAPED,

    /** A JSON object. If a field's bytes are not UTF-8, its name has the suffix {@code Base64}. */
    JSON;

    private static final int DELETE = 0x7F;

    /** Everything that is printed of an entry, with the line's end. Only JSON asks for the key's remaining time. */
    byte[] line(final KvEntry entry, final Supplier<Long> ttlMs)
    {
        return JSON == this ?
            line(Output.object("key", entry.key(), "value", entry.value(), "version", entry.version(),
            "ttlMs", ttlMs.get(), "lock", entry.isLock() ? true : null)) : line(entry.key(), entry.value());
    }

    byte[] line(final byte[] key, final byte[] value)
    {
        return PLAIN != this ? line(Output.object("key", key, "value", value)) : ByteBuffer
            .allocate(key.length + value.length + 2).put(key).put((byte)'\t').put(value).put((byte)'\n').array();
    }

    /** Leaves out the fields that are null. */
    byte[] line(final Map<?, ?> fields)
    {
        return ((JSON == this ? Json.of(json(fields)) : tabbed(fields)) + '\n').getBytes(StandardCharsets.UTF_8);
    }

    private static String tabbed(final Object value)
    {
        return switch (value)
        {
            case final Map<?, ?> fields -> tabbed(fields.values());
            case final Collection<?> values ->
                values.stream().filter(Objects::nonNull).map(ScanFormat::tabbed).collect(Collectors.joining("\t"));
            case final byte[] bytes -> escaped(bytes);
            default -> value.toString();
        };
    }

    private static Map<Object, Object> json(final Map<?, ?> fields)
    {
        final Map<Object, Object> object = new LinkedHashMap<>();
        fields.forEach((name, value) ->
        {
            if (value instanceof final byte[] bytes)
            {
                final String text = Terminal.textOf(bytes);
                object.put(null == text ? name + "Base64" : name,
                    null == text ? Base64.getEncoder().encodeToString(bytes) : text);
            }
            else if (null != value)
            {
                object.put(name, value instanceof final List<?> parts ?
                    parts.stream().map(part -> json((Map<?, ?>)part)).toList() : value);
            }
        });
        return object;
    }

    /** Whether a plain line would be ambiguous, because key or value contain control characters. */
    static boolean isPlain(final KvEntry entry)
    {
        return isPlain(entry.key()) && isPlain(entry.value());
    }

    private static boolean isPlain(final byte[] bytes)
    {
        for (final byte b : bytes)
        {
            if (isControl(b))
            {
                return false;
            }
        }
        return true;
    }

    private static boolean isControl(final int symbol)
    {
        return symbol >= 0 && symbol < ' ' || DELETE == symbol;
    }

    private static String escaped(final byte[] bytes)
    {
        final String text = Terminal.textOf(bytes);
        final boolean isText = null != text;
        // Invalid UTF-8 is escaped byte by byte.
        final String symbols = isText ? text : new String(bytes, StandardCharsets.ISO_8859_1);
        final StringBuilder escaped = new StringBuilder(symbols.length() + 16);
        for (int i = 0; i < symbols.length(); i++)
        {
            final char symbol = symbols.charAt(i);
            switch (symbol)
            {
                case '\t' -> escaped.append("\\t");
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                case '\\' -> escaped.append("\\\\");
                default -> escaped.append(isControl(symbol) || !isText && symbol > DELETE ?
                    String.format("\\x%02x", (int)symbol) : Character.toString(symbol));
            }
        }
        return escaped.toString();
    }
}
