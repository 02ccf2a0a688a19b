package io.ukehi.internal.store;

import io.ukehi.kv.KvCommand;
import io.ukehi.kv.KvEntry;
import io.ukehi.push.Position;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.stream.Collectors;

/** How {@code ukehi scan} prints an entry: one line, unless a plain key or value contains line breaks. */
enum ScanFormat
{
    /** Key, tab, value, as they are. */
    PLAIN
    {
        @Override
        byte[] line(final KvEntry entry)
        {
            final ByteArrayOutputStream line = new ByteArrayOutputStream();
            line.writeBytes(entry.key());
            line.write('\t');
            line.writeBytes(entry.value());
            line.write('\n');
            return line.toByteArray();
        }
    },

    /** Key, tab, value; {@code \t \n \r \\}, and {@code \xHH} for other control characters and what is no UTF-8. */
    ESCAPED
    {
        @Override
        byte[] line(final KvEntry entry)
        {
            return utf8(escaped(entry.key()) + '\t' + escaped(entry.value()) + '\n');
        }
    },

    /** An object with {@code key}, {@code value} and {@code version}; {@code keyBase64}... for what is no UTF-8. */
    JSON
    {
        @Override
        byte[] line(final KvEntry entry)
        {
            return utf8("{" + json("key", entry.key()) + "," + json("value", entry.value()) + ",\"version\":" +
                entry.version() + (entry.isLock() ? ",\"lock\":true}\n" : "}\n"));
        }
    };

    private static final int DELETE = 0x7F;

    /** A line with an object of {@code key} and {@code value}. */
    static byte[] pair(final byte[] key, final byte[] value)
    {
        return utf8("{" + json("key", key) + "," + json("value", value) + "}\n");
    }

    /** A line with an object for a change; without a value if the key was deleted. */
    static byte[] change(final long revision, final String operation, final byte[] key, final byte[] value)
    {
        return utf8("{\"revision\":" + revision + ",\"operation\":\"" + operation + "\"," + json("key", key) +
            (null == value ? "" : "," + json("value", value)) + "}\n");
    }

    /** The same as text, separated by tabs. */
    static byte[] changeText(final long revision, final String operation, final byte[] key, final byte[] value)
    {
        return utf8(revision + "\t" + operation + '\t' + escaped(key) +
            (null == value ? "" : '\t' + escaped(value)) + '\n');
    }

    /** A line with an object for a command. */
    static byte[] command(final long index, final Instant time, final KvCommand command)
    {
        return utf8("{\"index\":" + index + ",\"time\":\"" + time + "\"," + json(command) + "}\n");
    }

    /** The same for people, separated by tabs. */
    static byte[] commandText(final long index, final Instant time, final KvCommand command)
    {
        return utf8(index + "\t" + time + '\t' + text(command) + '\n');
    }

    /** A line of text or with an object, with the id of a group as its first field. */
    static byte[] grouped(final int groupId, final boolean isJson, final byte[] line)
    {
        final String text = new String(line, StandardCharsets.UTF_8);
        return utf8(isJson ? "{\"groupId\":" + groupId + "," + text.substring(1) : groupId + "\t" + text);
    }

    /** The same with a position. */
    static byte[] positioned(final Position position, final boolean isJson, final byte[] line)
    {
        final String text = new String(line, StandardCharsets.UTF_8);
        return utf8(isJson ? "{\"position\":\"" + position + "\"," + text.substring(1) : position + "\t" + text);
    }

    private static String json(final KvCommand command)
    {
        final StringBuilder json = new StringBuilder("\"operation\":\"").append(command.operation()).append('"');
        if (command.key().length > 0)
        {
            json.append(',').append(json("key", command.key()));
        }
        if (null != command.value())
        {
            json.append(',').append(json("value", command.value()));
        }
        if (!command.parts().isEmpty())
        {
            json.append(command.parts().stream().map(part -> "{" + json(part) + "}")
                .collect(Collectors.joining(",", ",\"parts\":[", "]")));
        }
        return json.toString();
    }

    private static String text(final KvCommand command)
    {
        final StringBuilder text = new StringBuilder(command.operation());
        if (command.key().length > 0)
        {
            text.append('\t').append(escaped(command.key()));
        }
        if (null != command.value())
        {
            text.append('\t').append(escaped(command.value()));
        }
        command.parts().forEach(part -> text.append('\t').append(text(part)));
        return text.toString();
    }

    /** Everything that is printed of an entry, with the line's end. */
    abstract byte[] line(KvEntry entry);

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

    private static byte[] utf8(final String text)
    {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Null if the bytes are no UTF-8. */
    private static String text(final byte[] bytes)
    {
        try
        {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        }
        catch (final CharacterCodingException ignore)
        {
            // The callers print the bytes.
            return null;
        }
    }

    private static String escaped(final byte[] bytes)
    {
        final String text = text(bytes);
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

    /** With {@code Base64} behind the name if the bytes are no UTF-8. */
    private static String json(final String name, final byte[] bytes)
    {
        final String text = text(bytes);
        if (null == text)
        {
            return "\"" + name + "Base64\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"";
        }
        final StringBuilder json = new StringBuilder(text.length() + 16).append('"').append(name).append("\":\"");
        for (int i = 0; i < text.length(); i++)
        {
            final char symbol = text.charAt(i);
            if ('"' == symbol || '\\' == symbol)
            {
                json.append('\\').append(symbol);
            }
            else if (isControl(symbol))
            {
                json.append(String.format("\\u%04x", (int)symbol));
            }
            else
            {
                json.append(symbol);
            }
        }
        return json.append('"').toString();
    }
}
