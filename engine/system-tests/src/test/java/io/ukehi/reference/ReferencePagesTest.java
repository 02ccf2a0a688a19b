package io.ukehi.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import io.ukehi.client.ClientContext;
import io.ukehi.example.Manual;
import io.ukehi.internal.cli.CommandEntries;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the reference of settings, commands and metrics, and fails if a page differs from the result.
 * <p>
 * Each page is its own template. The text between {@code <!-- generated: A B -->} and {@code <!-- end -->} is replaced
 * by the entries whose names begin with A, and then by those that begin with B. An entry goes to the first marker that
 * asks for it. All other text is written by hand, and stays.
 */
class ReferencePagesTest
{
    private static final String REWRITE_PROP_NAME = "reference.rewrite";
    private static final String REWRITE_COMMAND =
        "./mvnw -q -B test -pl engine/system-tests -am -Dtest=ReferencePagesTest " +
        "-Dsurefire.failIfNoSpecifiedTests=false -D" + REWRITE_PROP_NAME + "=true";
    private static final Pattern BLOCK = Pattern.compile("(?s)(<!-- generated: ([^>]+) -->\n).*?(<!-- end -->)");
    private static final String TABLE_HEAD = "| Name | Type | Labels | Meaning |\n|---|---|---|---|\n";

    @Test
    void shouldShowTheSettingsAsTheyAreDeclared() throws Exception
    {
        final List<Entry> entries = new ArrayList<>(new SettingEntries("node", NodeContext.class).entries());
        entries.addAll(new SettingEntries("client", ClientContext.class).entries());
        assertEquals(Stream.concat(NodeContext.settingNames().stream(), ClientContext.settingNames().stream()).toList(),
            entries.stream().map(Entry::name).filter(name -> name.startsWith("ukehi.")).toList());
        check("settings.md", entries);
    }

    @Test
    void shouldShowTheCommandsAsTheirHelpDoes() throws IOException
    {
        check("commands.md", CommandEntries.entries());
    }

    @Test
    void shouldShowTheMetricsAndTheRulesOfTheAlerts() throws IOException
    {
        check("metrics.md", Stream.concat(MetricEntries.metrics().stream(), MetricEntries.alerts().stream()).toList());
    }

    @Test
    void shouldReplaceOnlyWhatStandsBetweenMarkers()
    {
        final List<Entry> entries = List.of(new Entry("a1", "A\n"), new Entry("b", "B\n"), new Entry("a2", "C\n"));
        assertEquals(
            "own\n<!-- generated: a2 -->\n\nC\n\n<!-- end -->\nown\n<!-- generated: b a -->\n\nB\nA\n\n<!-- end -->",
            render("own\n<!-- generated: a2 -->\nold\n<!-- end -->\nown\n<!-- generated: b a -->\n<!-- end -->",
                entries));
    }

    @Test
    void shouldFailWhenAnEntryHasNoMarkerOrAMarkerHasNoEntry()
    {
        final String page = "<!-- generated: a -->\n<!-- end -->";
        assertThrows(AssertionError.class, () -> render(page, List.of(new Entry("a", "A\n"), new Entry("b", "B\n"))));
        assertThrows(AssertionError.class, () -> render(page, List.of()));
    }

    private static void check(final String name, final List<Entry> entries) throws IOException
    {
        final Path file = Repository.ROOT.resolve("src/site/markdown/reference").resolve(name);
        final String page = render(Manual.read(file), entries);
        if (Boolean.getBoolean(REWRITE_PROP_NAME))
        {
            Files.writeString(file, page);
        }
        final int line = Arrays.mismatch(page.split("\n", -1), Manual.read(file).split("\n", -1));
        assertTrue(line < 0, () -> "reference/" + name + " differs from the code, from line " + (line + 1) +
            " on. Edit the generated text in the code, and rewrite the pages with\n" + REWRITE_COMMAND);
    }

    private static String render(final String page, final List<Entry> entries)
    {
        final List<Entry> left = new ArrayList<>(entries);
        final String rendered = BLOCK.matcher(page).replaceAll(block ->
        {
            final StringBuilder text = new StringBuilder();
            for (final String prefix : block.group(2).split(" "))
            {
                final List<Entry> chosen = left.stream().filter(entry -> entry.name().startsWith(prefix)).toList();
                assertFalse(chosen.isEmpty(), () -> "a marker asks for " + prefix + ", but no entry is left for it");
                left.removeAll(chosen);
                chosen.forEach(entry -> text.append(entry.markdown()));
            }
            return Matcher.quoteReplacement(block.group(1) + "\n" + ('|' == text.charAt(0) ? TABLE_HEAD : "") +
                text.toString().strip() + "\n\n" + block.group(3));
        });
        assertEquals(List.of(), left.stream().map(Entry::name).toList(),
            "add these names to a marker <!-- generated: ... --> of their page, and run\n" + REWRITE_COMMAND + "\n");
        return rendered;
    }
}
