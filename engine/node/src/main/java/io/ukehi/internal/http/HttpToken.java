package io.ukehi.internal.http;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.TextFile;
import io.ukehi.internal.settings.TypedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the operators' token: the setting itself, or the file that it names after {@code @}. */
public final class HttpToken
{
    private static final int MIN_LENGTH = 16;

    /** A variable of a shell, of Windows or of a template, or the words of an example. */
    private static final Pattern PLACEHOLDER = Pattern.compile(
        ".*([$#]\\{[A-Za-z_][\\w.:?=+/ -]*}|\\$\\([A-Za-z_<][\\w./<| -]*\\)|\\{\\{.+}}|<%.+%>|\\[\\[[\\w. ]+]]|" +
        "\\$(env:)?[A-Z]+(_[A-Z0-9]+)+|%[A-Z]+(_[A-Z0-9]+)+%).*|" +
        "\\$(env:)?([A-Z][A-Z0-9]*|[a-z][a-z0-9]*(_[a-z0-9]+)+|\\w*([Tt]oken|[Ss]ecret)\\w*)|" +
        "%\\w+%|![A-Z_]+!|<[\\w .-]+>|__[A-Z_]+__|`.+`|" +
        "(?i:.*(?<![a-z])((change|replace)[-_ ]?(me|this|with)(?![a-z])|your[-_ ].*(token|secret)).*)");

    /** The beginnings and ends that a name of a file has, and a random token has not. */
    private static final Pattern PATH = Pattern.compile(
        "(\\.{1,2}[/\\\\]|~/|\\$[A-Z]{3,}/|%\\w+%[/\\\\]|[A-Za-z]:\\\\[\\w .-]+\\\\|(file|classpath):).*|" +
        "[\\w./-]+\\.(token|txt)|[\\w./-]*/[\\w.-]+\\.(key|secret)");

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
            if (null != fileOf(setting))
            {
                // The user who has planted the file would know the token.
                FileOwners.refuseIfPlanted(fileOf(setting));
            }
            final String token = resolve(setting);
            if (PLACEHOLDER.matcher(TypedText.unquoted(token)).matches())
            {
                problems.add("is a placeholder that nothing has replaced, so anybody could guess it. Ukehi expands " +
                    "no variables: set the variable UKEHI_HTTP_TOKEN, or write @ and the name of a file with a " +
                    "random token");
                return null;
            }
            if (isPath(token))
            {
                problems.add("is the name of a file, which anybody could guess. To take the token from that file, " +
                    "write @ before its name");
                return null;
            }
            if (token.length() >= MIN_LENGTH)
            {
                return token;
            }
            problems.add("must have " + MIN_LENGTH + " characters or more" +
                (null != fileOf(setting) ? " in " + fileOf(setting) : ", or be @ and the name of a file"));
        }
        catch (final IOException ex)
        {
            problems.add(null == fileOf(setting) ? ex.getMessage() :
                "cannot read " + fileOf(setting) + " (" + FileErrors.explain(ex) + ")");
        }
        return null;
    }

    /**
     * Whether a token is the name of a file, also of one that is missing. A random token in Base64 may begin with a
     * slash and have further ones, but its first part is no directory of this machine.
     */
    public static boolean isPath(final String token)
    {
        final String text = TypedText.unquoted(token);
        if (PATH.matcher(text).matches())
        {
            return true;
        }
        try
        {
            final Path path = Path.of(text);
            return Files.exists(path) || path.getNameCount() > 1 &&
                Files.isDirectory(path.isAbsolute() ? path.getRoot().resolve(path.getName(0)) : path.getName(0));
        }
        catch (final InvalidPathException ignore)
        {
            return false;
        }
    }

    /**
     * Returns the token that a setting or an option names. A single line is the token, even if it begins with
     * {@code #}. Among several lines, those that begin with {@code #} are comments.
     *
     * @throws IOException if the token is not readable or not clear. The message never contains the token.
     */
    public static String resolve(final String setting) throws IOException
    {
        final Path file = fileOf(setting);
        if (null == file && setting.indexOf('\n') < 0)
        {
            return setting;
        }
        final String source = null == file ? "the token" : file.toString();
        final List<String> lines = (null == file ? setting : TextFile.read(file)).lines()
            .map(String::strip).filter(line -> !line.isEmpty()).toList();
        final boolean hasSeveral = lines.size() > 1;
        final String text =
            lines.stream().filter(line -> !hasSeveral || !line.startsWith("#")).collect(Collectors.joining("\n"));
        if (!TextFile.isReadable(text))
        {
            throw new IOException(source + " " + TextFile.NOT_UTF_8);
        }
        if (hasSeveral && !text.matches("\\S+") && !isWrappedBase64(text))
        {
            throw new IOException(source + " has several lines, and it is not clear which is the token: leave only " +
                "the token, on one line");
        }
        return text.replace("\n", "");
    }

    /** {@code openssl rand -base64} breaks lines after 64 characters, and {@code base64} after 76. */
    private static boolean isWrappedBase64(final String text)
    {
        // Lines of only hexadecimal digits are an old and a new token of 32 bytes.
        return text.matches("(?:[A-Za-z0-9+/]{64}\n|[A-Za-z0-9+/]{76}\n)++[A-Za-z0-9+/]{0,76}={0,2}") &&
            !text.matches("(?s)\\p{XDigit}+\n.*");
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

    /** Takes the rights to the token's file from other users, if the setting names a file. */
    public static void closeToOthers(final String setting)
    {
        final Path file = null == setting ? null : fileOf(setting);
        if (null != file)
        {
            FileOwners.closeToOthers(file);
        }
    }

    /** Null if the setting is the token itself. */
    private static Path fileOf(final String setting)
    {
        final String text = TypedText.unquoted(setting);
        return text.startsWith("@") ? Path.of(TypedText.path(text.substring(1))) : null;
    }
}
