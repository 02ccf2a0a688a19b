package io.ukehi.example;

import io.ukehi.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The pages of the manual and those beside it, for tests that compare them with the product. */
public final class Manual
{
    static final Path DIRECTORY = Repository.ROOT.resolve("src/site/markdown");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");

    private Manual()
    {
    }

    /** All pages by their paths. */
    public static Map<Path, String> pages()
    {
        final Map<Path, String> pages = new TreeMap<>();
        try (Stream<Path> files = Files.walk(DIRECTORY))
        {
            files.filter(file -> file.toString().endsWith(".md")).forEach(file -> pages.put(file, read(file)));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "src/examples/order-book/README.md")
            .map(Repository.ROOT::resolve)
            .forEach(file -> pages.put(file, read(file)));
        return pages;
    }

    /** One page by its name, as in {@code client.md} or {@code internals/formats.md}. */
    public static String page(final String name)
    {
        return read(DIRECTORY.resolve(name));
    }

    /** The text below a heading, up to the next heading of any level. */
    public static String section(final String page, final String heading)
    {
        final Matcher section = Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "\n(.*?)(?=^#+ |\\z)")
            .matcher(page);
        if (!section.find())
        {
            throw new AssertionError("there is no heading " + heading);
        }
        return section.group(1);
    }

    /** Whether some code is a part of a class in this package or of an example, but for its indentation. */
    public static boolean isExcerpt(final String code)
    {
        try (Stream<Path> files = Stream.of(
            Files.list(Repository.ROOT.resolve("engine/src/test/java/io/ukehi/example")),
            Files.list(Repository.ROOT.resolve("engine/system-tests/src/test/java/io/ukehi/example")),
            Files.walk(Repository.ROOT.resolve("src/examples"))
                .filter(file -> file.toString().matches(".*\\.(java|yml)"))).flatMap(paths -> paths))
        {
            return files.anyMatch(file -> unindented(read(file)).contains(unindented(code)));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static String unindented(final String code)
    {
        return code.replaceAll("(?m)^ +", "");
    }

    /** The command lines in a page's blocks, in order and without the name {@code ukehi}. */
    public static List<String> commands(final String page)
    {
        final List<String> commands = new ArrayList<>();
        final Matcher block = BLOCK.matcher(page);
        while (block.find())
        {
            final String lines = block.group(1).isEmpty() ? block.group(2) : "";
            for (final String line : lines.replace("\\\n", "").split("\n|&&"))
            {
                final String command = line.strip();
                if (command.matches("(\\./)?ukehi .*"))
                {
                    commands.add(command.substring(command.indexOf(' ') + 1));
                }
            }
        }
        return commands;
    }

    /** The arguments of a command line, without what the shell takes for itself. */
    public static String[] words(final String line)
    {
        final List<String> words = new ArrayList<>();
        final Matcher word = WORD.matcher(line.replaceAll("\\s#\\s.*|\\s[<>]\\s*\\S+|\\s&$", ""));
        while (word.find())
        {
            words.add(null != word.group(1) ? word.group(1) : null != word.group(2) ? word.group(2) : word.group(3));
        }
        return words.toArray(new String[0]);
    }

    /** First and second cells of the table rows whose first cell is code. */
    public static List<List<String>> rows(final String text)
    {
        final Matcher row = Pattern.compile("(?m)^\\| `([^`]+)` \\| ([^|]+) \\|").matcher(text);
        final List<List<String>> rows = new ArrayList<>();
        while (row.find())
        {
            rows.add(List.of(row.group(1), row.group(2)));
        }
        return rows;
    }

    /** A text file; line ends are line feeds. */
    public static String read(final Path file)
    {
        try
        {
            return Files.readString(file).replace("\r\n", "\n");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
