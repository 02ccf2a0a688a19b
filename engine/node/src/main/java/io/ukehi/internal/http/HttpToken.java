package io.ukehi.internal.http;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.TextFile;
import io.ukehi.internal.settings.TypedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;

/** Reads the operators' token: the setting itself, or the file that it names after {@code @}. */
public final class HttpToken
{
    private static final int MIN_LENGTH = 16;

    private HttpToken()
    {
    }

    /**
     * Reads a member's token.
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
        try
        {
            final String token = resolve(setting);
            if (token.length() >= MIN_LENGTH)
            {
                return token;
            }
            problems.add("must have " + MIN_LENGTH + " characters or more" +
                (null != fileOf(setting) ? " in " + fileOf(setting) : ", or be @ and the name of a file"));
        }
        catch (final IOException ex)
        {
            problems.add("cannot read " + fileOf(setting) + " (" + FileErrors.explain(ex) + ")");
        }
        return null;
    }

    /** The token that a setting or an option stands for. */
    public static String resolve(final String setting) throws IOException
    {
        final Path file = fileOf(setting);
        final String token = null == file ? setting : TextFile.read(file).strip();
        if (null != file && !TextFile.isReadable(token))
        {
            throw new IOException(file + " " + TextFile.NOT_UTF_8);
        }
        // "openssl rand -base64" breaks long lines, and a header cannot have a line break.
        return token.replaceAll("\\s*\n\\s*", "");
    }

    /**
     * Whether a request has the token. Quotes around either do not count, because the shell removes them and
     * {@code echo} on Windows does not. Takes as long for a wrong token as for the right one.
     */
    static boolean isSame(final String token, final String given)
    {
        return MessageDigest.isEqual(
            TypedText.unquoted(token).getBytes(StandardCharsets.UTF_8),
            TypedText.unquoted(given).getBytes(StandardCharsets.UTF_8));
    }

    /** Null if the setting is the token itself. */
    private static Path fileOf(final String setting)
    {
        final String text = TypedText.unquoted(setting);
        return text.startsWith("@") ? Path.of(TypedText.path(text.substring(1))) : null;
    }
}
