package io.ukehi.internal.cli.common;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** The arguments of the command line, which the JVM has decoded by the locale. */
public final class Arguments
{
    private static final Charset PLATFORM =
        Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);

    private Arguments()
    {
    }

    /**
     * The JVM replaces all bytes that the locale does not know by the same character, so two keys would become one.
     *
     * @throws IllegalStateException with the remedy, if an argument has that character.
     */
    public static void check(final String... arguments)
    {
        for (int i = 0; i < arguments.length; i++)
        {
            if (arguments[i].indexOf('\uFFFD') >= 0)
            {
                throw new IllegalStateException("argument " + (i + 1) + " is no text in " + PLATFORM + ", the " +
                    "encoding of this locale. Write it in UTF-8, and set LC_ALL to a locale for UTF-8 that " +
                    "\"locale -a\" lists. To store other bytes, write - for the value and pass it on standard " +
                    "input, or use \"ukehi import\"");
            }
        }
    }

    /** The bytes of an argument as they were typed. A program that calls us may pass what the locale cannot encode. */
    public static byte[] bytes(final String argument)
    {
        return argument.getBytes(PLATFORM.newEncoder().canEncode(argument) ? PLATFORM : StandardCharsets.UTF_8);
    }
}
