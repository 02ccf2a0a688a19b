package io.ukehi.internal.settings;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Reads a file of properties, as editors save it, and knows the line of each setting.
 * <p>
 * The file may be in UTF-8, or in UTF-16 or UTF-32 with a byte order mark. UTF-16 is also recognised without the mark.
 * Comments may be in any encoding. Only the backslash differs from {@link Properties}, so that {@code C:\new\table}
 * works. It is an ordinary character except before {@code \ : = # ! , / ' "}, a blank, {@code uXXXX} and the end of a
 * line that the next one continues. So no value can contain a tab or a line break.
 */
public final class SettingsFile
{
    /** A backslash, and in group 1 what it escapes, if anything. */
    private static final Pattern BACKSLASH = Pattern.compile("\\\\([\\\\:=#! ,/'\"]|u\\p{XDigit}{4})?");
    private static final char MARK = '\uFEFF';

    private final Path file;
    private final Properties properties = new Properties();
    private final Map<String, Integer> lineNumbers = new HashMap<>();
    private final List<String> problems = new ArrayList<>();

    private SettingsFile(final Path file)
    {
        this.file = file;
    }

    public static SettingsFile read(final Path file) throws IOException
    {
        final SettingsFile settings = new SettingsFile(file);
        settings.parse(settings.lines(Files.readAllBytes(file)));
        return settings;
    }

    public Properties properties()
    {
        return properties;
    }

    /**
     * Adds the line numbers of wrong settings, and errors of the file itself.
     *
     * @param settingProblems each begins with the name of its setting.
     * @param environment     has priority over the file, as system properties have.
     */
    public void locate(final List<String> settingProblems, final Map<String, String> environment)
    {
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

    /** Each line as text; null for a line in an unknown encoding, unless it is a comment. */
    private List<String> lines(final byte[] bytes)
    {
        final Charset charset = charset(bytes);
        if (!StandardCharsets.UTF_8.equals(charset))
        {
            return new String(bytes, charset).lines().toList();
        }
        // Each line is decoded separately, because only some may have another encoding.
        final List<String> lines = new ArrayList<>();
        new String(bytes, StandardCharsets.ISO_8859_1).lines()
            .forEach(line -> lines.add(utf8(line.getBytes(StandardCharsets.ISO_8859_1), lines.size() + 1)));
        return lines;
    }

    /** The encoding of a text, by its first four bytes. */
    public static Charset charset(final byte[] bytes)
    {
        final int b0 = at(bytes, 0);
        final int b1 = at(bytes, 1);
        if (0xFF == b0 && 0xFE == b1)
        {
            return 0 == at(bytes, 2) && 0 == at(bytes, 3) ? Charset.forName("UTF-32LE") : StandardCharsets.UTF_16LE;
        }
        if (0 == b0 && 0 == b1 && 0xFE == at(bytes, 2))
        {
            return Charset.forName("UTF-32BE");
        }
        if (0xFE == b0 && 0xFF == b1 || 0 == b0 && b1 > 0)
        {
            return StandardCharsets.UTF_16BE;
        }
        return b0 > 0 && 0 == b1 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    /** A byte of the file; -1 after its end. */
    private static int at(final byte[] bytes, final int index)
    {
        return index < bytes.length ? bytes[index] & 0xFF : -1;
    }

    private String utf8(final byte[] line, final int number)
    {
        try
        {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(line)).toString();
        }
        catch (final CharacterCodingException ignore)
        {
            final String text = new String(line, StandardCharsets.ISO_8859_1);
            if (!isComment(text))
            {
                problems.add(place(number) + ": is not in UTF-8: save the file in that encoding, or leave out all " +
                    "letters but ASCII: " + new String(line, StandardCharsets.UTF_8).strip());
            }
            return "";
        }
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
            final StringBuilder line = new StringBuilder(plain(lines.get(i)));
            if (isComment(line.toString()))
            {
                continue;
            }
            while (isContinued(line) && i + 1 < lines.size() && !plain(lines.get(i + 1)).startsWith("ukehi."))
            {
                i++;
                line.setLength(line.length() - 1);
                line.append(plain(lines.get(i)));
            }
            final Properties setting = new Properties();
            setting.load(new StringReader(withPlainBackslashes(line)));
            setting.forEach((name, value) ->
            {
                properties.put(name, value);
                lineNumbers.put(name.toString(), number);
            });
        }
    }

    /** A line without blanks around it, and without the mark with which some editors begin a file. */
    private static String plain(final String line)
    {
        return (line.isEmpty() || MARK != line.charAt(0) ? line : line.substring(1)).strip();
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
}
