package io.ukehi.internal.settings;

import io.ukehi.internal.os.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Reads a {@link TextFile} of properties, and knows the line of each setting.
 * <p>
 * Only the backslash differs from {@link Properties}, so that {@code C:\new\table} works. It is an ordinary character
 * except before {@code \ : = # ! , / ' "}, a blank, {@code uXXXX} and the end of a line that the next one continues. So
 * no value can contain a tab or a line break.
 */
public final class SettingsFile
{
    /** A backslash, and in group 1 what it escapes, if anything. */
    private static final Pattern BACKSLASH = Pattern.compile("\\\\([\\\\:=#! ,/'\"]|u\\p{XDigit}{4})?");

    /** The token within another value, as after {@code echo >>} to a file whose last line has no end. */
    private static final Pattern JOINED_TOKEN = Pattern.compile("(?<=.ukehi\\.http\\.token)\\s*[=:].*(?=')");

    private final Path file;
    private final Properties properties = new Properties();
    private final Map<String, Integer> lineNumbers = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> repetitions = new ArrayList<>();

    private SettingsFile(final Path file)
    {
        this.file = file;
    }

    public static SettingsFile read(final Path file) throws IOException
    {
        final SettingsFile settings = new SettingsFile(file);
        settings.parse(TextFile.read(file).lines().map(String::strip).toList());
        return settings;
    }

    /** Whether the value of a setting names a file or a directory that is there. */
    static boolean exists(final String name)
    {
        try
        {
            return Files.exists(Path.of(name));
        }
        catch (final InvalidPathException ignore)
        {
            // On Windows a text with quotes is no path.
            return false;
        }
    }

    /** Returns a name as it is. Throws an {@link IllegalArgumentException} if no file can have it on this system. */
    static String asPath(final String name)
    {
        Path.of(name);
        return name;
    }

    public Properties properties()
    {
        return properties;
    }

    /** A warning for each line that a later one overrides. */
    public List<String> repetitions()
    {
        return repetitions;
    }

    /**
     * Adds the line numbers of wrong settings, and errors of the file itself. Takes out what may be a secret.
     *
     * @param settingProblems each begins with the name of its setting.
     * @param environment     has priority over the file, as system properties have.
     */
    public void locate(final List<String> settingProblems, final Map<String, String> environment)
    {
        for (final String name : properties.stringPropertyNames())
        {
            // A token on a line of its own reads as a name, and the padding of Base64 as its value.
            if (!name.startsWith(SettingList.PREFIX) || properties.getProperty(name).matches("=*"))
            {
                settingProblems.replaceAll(problem -> !problem.startsWith(name + SettingList.UNKNOWN) ? problem :
                    place(lineNumbers.get(name)) + ": this line is not a setting, and is not shown because it may " +
                    "be a secret. Write ukehi.NAME=VALUE, or begin a comment with #");
            }
        }
        settingProblems.replaceAll(problem -> JOINED_TOKEN.matcher(problem).replaceAll("..."));
        settingProblems.replaceAll(problem ->
        {
            final String name = problem.split("[ :]", 2)[0];
            final Integer number = lineNumbers.get(name);
            final boolean isFromFile = null != number && null == System.getProperty(name) &&
                !environment.containsKey(Settings.environmentName(name));
            return isFromFile ? problem + " (" + place(number) + ")" : problem;
        });
        settingProblems.addAll(0, problems);
    }

    private String place(final int number)
    {
        return file + ", line " + number;
    }

    private static boolean isComment(final String line)
    {
        final String text = line.strip();
        return text.isEmpty() || '#' == text.charAt(0) || '!' == text.charAt(0);
    }

    private void parse(final List<String> lines) throws IOException
    {
        for (int i = 0; i < lines.size(); i++)
        {
            final int number = i + 1;
            final StringBuilder line = new StringBuilder(lines.get(i));
            if (isComment(line.toString()))
            {
                continue;
            }
            while (isContinued(line) && i + 1 < lines.size() && !lines.get(i + 1).startsWith("ukehi."))
            {
                i++;
                line.setLength(line.length() - 1);
                line.append(lines.get(i));
            }
            if (!TextFile.isReadable(line.toString()))
            {
                problems.add(place(number) + ": " + TextFile.NOT_UTF_8);
                continue;
            }
            final Properties setting = new Properties();
            setting.load(new StringReader(withPlainBackslashes(line)));
            setting.forEach((name, value) ->
            {
                properties.put(name, value);
                final Integer earlier = lineNumbers.put(name.toString(), number);
                if (null != earlier && name.toString().startsWith(SettingList.PREFIX))
                {
                    repetitions.add(name + " stands twice (" + place(number) + "), so line " + earlier +
                        " has no effect. Remove one of the two");
                }
            });
        }
    }

    private static boolean isContinued(final CharSequence line)
    {
        int backslashes = 0;
        while (backslashes < line.length() && '\\' == line.charAt(line.length() - 1 - backslashes))
        {
            backslashes++;
        }
        return 1 == (backslashes & 1);
    }

    /** Doubles the backslashes that are ordinary characters. */
    private static String withPlainBackslashes(final CharSequence line)
    {
        return BACKSLASH.matcher(line).replaceAll(backslash -> null == backslash.group(1) ? "$0$0" : "$0");
    }

    /** Whether a name begins at a root of this system, as the share of another machine does on Windows. */
    static boolean isAbsolute(final String name)
    {
        return new File(name).isAbsolute();
    }
}
