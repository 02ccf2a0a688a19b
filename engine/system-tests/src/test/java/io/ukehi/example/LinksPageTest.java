package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links of the manual lead somewhere, and its index and its navigation name every page. */
class LinksPageTest
{
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```");
    private static final Pattern TEST = Pattern.compile("\\b([A-Z]\\w+Test)\\b");

    /** The anchor that readers of the repository and of the rendered manual use. */
    private static Set<String> anchors(final Path page)
    {
        final Set<String> anchors = new TreeSet<>();
        final Matcher heading = HEADING.matcher(CODE.matcher(Manual.read(page)).replaceAll(""));
        while (heading.find())
        {
            anchors.add(heading.group(1).toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'));
        }
        return anchors;
    }

    @Test
    void shouldLeadToPagesAndHeadingsThatExist()
    {
        final List<String> broken = new ArrayList<>();
        Manual.pages().forEach((page, text) ->
        {
            final Matcher link = LINK.matcher(CODE.matcher(text).replaceAll(""));
            while (link.find())
            {
                // The build makes the Javadoc.
                if (!link.group(1).matches("https:.*|apidocs/index\\.html") && !isFound(page, link.group(1)))
                {
                    broken.add(page.getFileName() + ": " + link.group(1));
                }
            }
        });
        assertEquals(List.of(), broken);
    }

    private static boolean isFound(final Path page, final String link)
    {
        final String[] parts = link.split("#", 2);
        final Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length < 2 || anchors(target).contains(parts[1]));
    }

    /** The HTML manual gets its pictures from the resources, which are symbolic links to those beside the pages. */
    @Test
    void shouldLinkEachPictureIntoTheResources() throws IOException
    {
        final Path resources = Manual.DIRECTORY.resolveSibling("resources");
        assertEquals(pictures(Manual.DIRECTORY), pictures(resources));
        for (final Path picture : pictures(resources))
        {
            assertTrue(Files.exists(resources.resolve(picture)), picture + " leads nowhere");
        }
    }

    private static List<Path> pictures(final Path directory) throws IOException
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            return files.filter(file -> file.toString().endsWith(".svg")).map(directory::relativize).sorted().toList();
        }
    }

    @Test
    void shouldNameEveryPage()
    {
        final String index = Manual.page("index.md");
        final String navigation = Manual.read(Repository.ROOT.resolve("src/site/site.xml"));
        for (final Path page : Manual.pages().keySet())
        {
            final String name = Manual.DIRECTORY.relativize(page).toString().replace('\\', '/').replace(".md", "");
            if (page.startsWith(Manual.DIRECTORY))
            {
                assertTrue("index".equals(name) || index.contains("](" + name + ".md)"), name);
                assertTrue(navigation.contains("href=\"" + name + ".html\""), name);
            }
        }
    }

    @Test
    void shouldNameTestsThatExist()
    {
        final Set<String> missing = new TreeSet<>();
        final Set<String> found = new TreeSet<>();
        // An annotation of Spring Boot.
        found.add("SpringBootTest.java");
        Repository.sources("test").forEach(file -> found.add(file.getFileName().toString()));
        found.addAll(List.of(Repository.ROOT.resolve("src/examples/wallet/src/test/java/com/example/wallet").toFile()
            .list()));
        Manual.pages().forEach((page, text) ->
        {
            final Matcher test = TEST.matcher(text);
            while (test.find())
            {
                if (!found.contains(test.group(1) + ".java") && !text.contains("public class " + test.group(1) + "\n"))
                {
                    missing.add(page.getFileName() + ": " + test.group(1));
                }
            }
        });
        assertEquals(Set.of(), missing);
    }
}
