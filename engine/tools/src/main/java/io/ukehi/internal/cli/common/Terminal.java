package io.ukehi.internal.cli.common;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Prints users' bytes, such as keys and values. A terminal would obey their control characters. */
public final class Terminal
{
    /** The launcher sets it. {@link System#console()} cannot tell, because it also depends on standard input. */
    private static final String PROPERTY = "io.ukehi.terminal";
    private static final int MAX_ASCII = 0x7F;

    private Terminal()
    {
    }

    /** A file or a pipe gets the bytes as they are. */
    public static void print(final byte[] bytes)
    {
        System.out.writeBytes(shown(bytes));
    }

    private static byte[] shown(final byte[] bytes)
    {
        return Boolean.getBoolean(PROPERTY) ? escaped(bytes) : bytes;
    }

    /** Prints as {@link #print} does, but many lines with one system call. */
    public static final class Lines implements AutoCloseable
    {
        private static final int LENGTH = 64 * 1024;

        private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

        public void print(final byte[] line)
        {
            pending.writeBytes(shown(line));
            if (pending.size() >= LENGTH)
            {
                flush();
            }
        }

        public void flush()
        {
            if (pending.size() > 0)
            {
                System.out.writeBytes(pending.toByteArray());
                System.out.flush();
                pending.reset();
            }
        }

        @Override
        public void close()
        {
            flush();
        }
    }

    /** Null if the bytes are not UTF-8. */
    public static String textOf(final byte[] bytes)
    {
        // A CharsetDecoder would report wrong bytes itself, but is several times slower.
        final String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8)) ? text : null;
    }

    /** Keeps tabs and line ends. JSON keeps its meaning, because it has no other control characters of ASCII. */
    public static byte[] escaped(final byte[] bytes)
    {
        final String text = textOf(bytes);
        final boolean isText = null != text;
        final String symbols = isText ? text : new String(bytes, StandardCharsets.ISO_8859_1);
        final StringBuilder escaped = new StringBuilder(symbols.length());
        for (int i = 0; i < symbols.length(); i++)
        {
            final char symbol = symbols.charAt(i);
            final boolean isLayout = '\t' == symbol || '\n' == symbol || symbols.startsWith("\r\n", i);
            if (Character.isISOControl(symbol) && !isLayout || !isText && symbol > MAX_ASCII)
            {
                escaped.append(String.format(isText && symbol > MAX_ASCII ? "\\u%04x" : "\\x%02x", (int)symbol));
            }
            else
            {
                escaped.append(symbol);
            }
        }
        return escaped.toString().getBytes(StandardCharsets.UTF_8);
    }
}
