import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Prepares what the rendered manual has beside its pages: the text of all sections as a script, which manual.js
 * searches. Run by {@code mvnw site}.
 */
public final class SearchIndex
{
    private SearchIndex()
    {
    }

    /** Two directories: that of the pages, and one whose files are copied into the rendered manual. */
    public static void main(final String[] args) throws IOException
    {
        final StringJoiner sections = new StringJoiner(",\n", "window.manualSections = [\n", "\n];\n");
        final List<Path> pages;
        try (Stream<Path> files = Files.walk(Path.of(args[0])))
        {
            pages = files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
        }
        for (final Path page : pages)
        {
            addPage(page, Path.of(args[0]).relativize(page).toString().replace('\\', '/'), sections);
        }
        final Path target = Path.of(args[1]);
        Files.createDirectories(target.resolve("js"));
        Files.writeString(target.resolve("js/search-index.js"), sections.toString());
    }

    private static void addPage(final Path page, final String name, final StringJoiner sections) throws IOException
    {
        final String url = name.replace(".md", ".html");
        final StringBuilder text = new StringBuilder();
        String title = null;
        String heading = null;
        boolean isCode = false;
        for (final String line : Files.readAllLines(page))
        {
            isCode ^= line.startsWith("```");
            if (!isCode && line.startsWith("#"))
            {
                addSection(url, title, heading, text, sections);
                heading = plain(line.replaceFirst("^#+ ", ""));
                title = null == title ? heading : title;
            }
            else if (!line.startsWith("```") && !line.startsWith("|---"))
            {
                text.append(plain(line)).append(' ');
            }
        }
        addSection(url, title, heading, text, sections);
    }

    private static void addSection(
        final String url,
        final String title,
        final String heading,
        final StringBuilder text,
        final StringJoiner sections)
    {
        if (null != heading)
        {
            sections.add("{url: " + quoted(url + (heading.equals(title) ? "" : "#" + anchor(heading))) +
                ", page: " + quoted(title) + ", heading: " + quoted(heading) +
                ", text: " + quoted(text.toString().strip()) + "}");
        }
        text.setLength(0);
    }

    private static String anchor(final String heading)
    {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
    }

    /** Markdown without its marks. */
    private static String plain(final String line)
    {
        return line.replaceAll("!?\\[([^]]*)]\\([^)]*\\)", "$1").replaceAll("`|\\*\\*|<[^>]+>", "")
            .replaceAll("^\\| | \\|$", "").replace(" | ", " · ").strip();
    }

    private static String quoted(final String text)
    {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("<", "\\u003c") + '"';
    }
}
