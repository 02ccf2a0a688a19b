package io.ukehi.internal.cli.common;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The arguments of the command line, byte for byte. A JVM decodes them by the locale and replaces every character that
 * the locale does not know by the same question mark, so that two keys become one. This class reads the process's own
 * bytes where the system shows them, and decodes them so that {@link #bytes} restores every byte.
 * <p>
 * Characters of the locale are decoded by it, as file names are. The rest is UTF-8. A byte that is not valid UTF-8
 * becomes the lone surrogate U+DC00 + byte, which no valid text contains.
 */
public final class Arguments
{
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final Charset PLATFORM = platform();
    private static final int ESCAPE = 0xDC00;
    private static final int ASCII_END = 0x80;

    private Arguments()
    {
    }

    private static Charset platform()
    {
        final String name = System.getProperty("sun.jnu.encoding", "");
        return !name.isEmpty() && Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
    }

    /** The arguments of {@code main}, decoded again where the system shows their bytes. */
    public static String[] asGiven(final String[] decoded)
    {
        try
        {
            return asGiven(decoded, Files.readAllBytes(COMMAND_LINE), PLATFORM);
        }
        catch (final IOException ignore)
        {
            // Only Linux has this file. Elsewhere the arguments stay as the JVM decoded them.
            return decoded;
        }
    }

    /** @param commandLine all arguments of the process, each with a zero byte after it: ours are the last ones. */
    static String[] asGiven(final String[] decoded, final byte[] commandLine, final Charset platform)
    {
        final List<byte[]> given = split(commandLine);
        final int before = given.size() - decoded.length;
        if (before < 0)
        {
            return decoded;
        }
        final String[] arguments = new String[decoded.length];
        for (int i = 0; i < decoded.length; i++)
        {
            final byte[] argument = given.get(before + i);
            if (isAscii(argument) && !decoded[i].equals(new String(argument, StandardCharsets.US_ASCII)))
            {
                // Another program has called us with arguments of its own.
                return decoded;
            }
            arguments[i] = text(argument, platform);
        }
        return arguments;
    }

    private static List<byte[]> split(final byte[] commandLine)
    {
        final List<byte[]> parts = new ArrayList<>();
        int begin = 0;
        for (int i = 0; i < commandLine.length; i++)
        {
            if (0 == commandLine[i])
            {
                parts.add(Arrays.copyOfRange(commandLine, begin, i));
                begin = i + 1;
            }
        }
        return parts;
    }

    private static boolean isAscii(final byte[] bytes)
    {
        for (final byte b : bytes)
        {
            if (b < 0)
            {
                return false;
            }
        }
        return true;
    }

    private static String text(final byte[] bytes, final Charset platform)
    {
        final String text = new String(bytes, platform);
        return Arrays.equals(bytes, text.getBytes(platform)) ? text : text(bytes);
    }

    /** Decodes UTF-8; each invalid byte becomes a lone surrogate. */
    private static String text(final byte[] bytes)
    {
        final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        final ByteBuffer in = ByteBuffer.wrap(bytes);
        final CharBuffer out = CharBuffer.allocate(bytes.length);
        CoderResult result = decoder.decode(in, out, true);
        while (result.isError())
        {
            for (int i = 0; i < result.length(); i++)
            {
                out.put((char)(ESCAPE + (in.get() & 0xFF)));
            }
            result = decoder.decode(in, out, true);
        }
        return out.flip().toString();
    }

    /** The bytes of an argument, or of a part of one, as they were typed. */
    public static byte[] bytes(final String argument)
    {
        return bytes(argument, PLATFORM);
    }

    static byte[] bytes(final String argument, final Charset platform)
    {
        if (platform.newEncoder().canEncode(argument))
        {
            return argument.getBytes(platform);
        }
        final ByteBuffer bytes = ByteBuffer.allocate(3 * argument.length());
        int i = 0;
        while (i < argument.length())
        {
            final int symbol = argument.codePointAt(i);
            i += Character.charCount(symbol);
            if (symbol >= ESCAPE + ASCII_END && symbol <= ESCAPE + 0xFF)
            {
                bytes.put((byte)symbol);
            }
            else
            {
                bytes.put(Character.toString(symbol).getBytes(StandardCharsets.UTF_8));
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }
}
