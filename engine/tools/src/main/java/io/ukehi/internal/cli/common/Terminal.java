package io.ukehi.internal.cli.common;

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
        System.out.writeBytes(Boolean.getBoolean(PROPERTY) ? escaped(bytes) : bytes);
    }

    /** Keeps tabs and line ends. JSON keeps its meaning, because it has no other control characters of ASCII. */
    public static byte[] escaped(final byte[] bytes)
    {
        final String text = new String(bytes, StandardCharsets.UTF_8);
        final boolean isText = Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8));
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
