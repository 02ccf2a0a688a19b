package io.ukehi.internal.settings;

import java.util.regex.Pattern;

/**
 * The value of a setting as people type it. A shell removes quotes and expands {@code ~}, but a file of properties, the
 * options of a container and many unit files do not.
 */
public final class TypedText
{
    /** Straight quotes, and those that a word processor makes of them. */
    private static final Pattern QUOTED =
        Pattern.compile("\"(.*)\"|'(.*)'|[\u201c\u201e](.*)[\u201d\u201c]|\u2018(.*)\u2019");

    /** Blanks of any kind at either end, such as the no-break space that is pasted from a web page. */
    private static final Pattern PADDING = Pattern.compile("^[\\h\u200B]+|[\\h\u200B]+$");

    /**
     * A quote at only one end, an invisible character, a second equals sign, a URL, a placeholder, a
     * semicolon or a comment after the value, or another user's home.
     */
    private static final Pattern NOT_LITERAL = Pattern.compile(
        "^[\"'~\uFEFF=<]|^file:/|^\\w\\w+://|[\"';]$|\\s#" +
        "|^[\\p{Pi}\\p{Pf}\\p{Cf}\\h\u201e`]|[\\p{Pi}\\p{Pf}\\p{Cf}\\h`]$");

    /** A variable of a shell or of Windows, and the rest of the name in which it stands. */
    private static final Pattern VARIABLE = Pattern.compile("(\\$[{(A-Z_]|(^|/)\\$[a-z]|%[A-Za-z_]{2,}%)[^/]*");

    /** A URL, the "host:path" of NFS, scp and rclone, or a share of Windows. One letter is a drive. */
    private static final Pattern ADDRESS = Pattern.compile("^[\\w@+][\\w@.+-]+:|^\\[[\\p{XDigit}:]+]:|^\\\\\\\\");

    private TypedText()
    {
    }

    /** The text without the quotes around it, if it has any. */
    public static String unquoted(final String text)
    {
        return QUOTED.matcher(text).matches() ? text.substring(1, text.length() - 1).strip() : text;
    }

    /**
     * The directory that a text means. If one exists under exactly that name, it is that one: releases up to 0.3.0 took
     * every character literally, and a member must find its log again.
     *
     * @throws IllegalArgumentException if the text probably means another directory than it names.
     */
    public static String directory(final String text)
    {
        final String name = pathWithoutVariable(text);
        if (NOT_LITERAL.matcher(name).find() && !SettingsFile.exists(name))
        {
            throw new IllegalArgumentException(text);
        }
        return SettingsFile.asPath(name);
    }

    /** Whether the text for an optional directory means none. YAML turns "off" and "no" into "false". */
    public static boolean isOff(final String text)
    {
        return null == text || text.strip().matches("(?i)|off|false|no|none|null|disabled|0");
    }

    /** Whether a person has taken the setting of a directory for a switch, and has turned it on. */
    static boolean isOn(final String text)
    {
        return text.strip().matches("(?i)on|true|yes|enabled|1");
    }

    /** Whether a text names a place on another machine, which a file system would take for a relative path. */
    static boolean isAddress(final String text)
    {
        final String host = text.replaceFirst("^/(/[^/]+)/.*", "$1");
        return ADDRESS.matcher(text).find() && !SettingsFile.isAbsolute(text) ||
            !host.equals(text) && !SettingsFile.exists(host) && !SettingsFile.exists(text);
    }

    /** A remedy, if a text is no path only because of the JVM's locale; otherwise empty. */
    static String adviceOnLocale(final String text)
    {
        return text.matches("\\p{ASCII}*") || System.getProperty("sun.jnu.encoding", "UTF-8").startsWith("UTF") ? "" :
            ". This JVM's locale allows only some characters in the names of files: start it with LC_ALL=C.UTF-8";
    }

    /**
     * As {@link #path}, for a path that may be created. A command line needs no more checks than this one, because a
     * file such as {@code backup #2} is meant as it is typed there.
     *
     * @throws IllegalArgumentException if a part of the path has a variable, and does not exist under that very name.
     */
    public static String pathWithoutVariable(final String text)
    {
        final String name = path(text);
        if (VARIABLE.matcher(name).results().anyMatch(part -> !SettingsFile.exists(name.substring(0, part.end()))))
        {
            throw new IllegalArgumentException("'" + text + "' has a variable, and Ukehi does not expand variables: " +
                "write the path in full. If the name is meant as it is, create it first");
        }
        return name;
    }

    /** The file or directory that a text means: without quotes, and with the home, unless one has that very name. */
    public static String path(final String text)
    {
        return SettingsFile.exists(text) ? text : withHome(unquoted(PADDING.matcher(text).replaceAll("")));
    }

    /** Expands a leading {@code ~/}, unless a file has that very name. A shell does not in {@code --option=~/x}. */
    private static String withHome(final String name)
    {
        final String home = System.getProperty("user.home", "");
        // A user without an entry in the list of users has the home "?".
        return ("~".equals(name) || name.startsWith("~/")) && home.length() > 1 &&
            !SettingsFile.exists(name) ? home + name.substring(1) : name;
    }
}
