package io.ukehi.internal.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the operators' token: the setting itself, or the file that it names after {@code @}. */
public final class HttpToken
{
    private static final int MIN_LENGTH = 16;

    private HttpToken()
    {
    }

    /**
     * Reads the token.
     *
     * @param setting  null or empty if there is none.
     * @param problems gets a sentence if the token cannot be used. It never contains the token.
     * @return null if there is none.
     */
    public static String read(final String setting, final List<String> problems)
    {
        if (null == setting || setting.isEmpty())
        {
            return null;
        }
        final boolean isFile = setting.startsWith("@");
        try
        {
            final String token = isFile ? Files.readString(Path.of(setting.substring(1))).strip() : setting;
            if (token.length() >= MIN_LENGTH)
            {
                return token;
            }
            problems.add("must have " + MIN_LENGTH + " characters or more" +
                (isFile ? " in " + setting.substring(1) : ", or be @ and the name of a file"));
        }
        catch (final IOException ex)
        {
            problems.add("cannot read " + setting.substring(1) + " (" +
                ex.getClass().getSimpleName() + ")");
        }
        return null;
    }
}
