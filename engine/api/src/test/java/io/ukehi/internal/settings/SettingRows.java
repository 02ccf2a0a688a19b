package io.ukehi.internal.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows of settings in the manual. Name, default and range follow from the declarations. The meaning is free text.
 */
public final class SettingRows
{
    private static final Path BOOK = Repository.ROOT.resolve("src/site/markdown");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `ukehi\\.[a-z.]+` \\|[^|]*\\|[^|]*\\|(?= *[^| ])");
    private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\([^)]*\\)");

    private SettingRows()
    {
    }

    /**
     * Checks that a page has a row for each setting, and no other.
     *
     * @param page  name of the file.
     * @param words what the page says instead of a default, such as "required", by property.
     */
    public static void check(final String page, final SettingList settings, final Map<String, String> words)
        throws IOException
    {
        final StringBuilder rows = new StringBuilder();
        for (final Setting<?> setting : settings)
        {
            rows.append("| `").append(setting.property()).append("` | ")
                .append(words.getOrDefault(setting.property(), fallback(setting))).append(" | ")
                .append(values(setting)).append(" | meaning\n");
        }
        final String told = LINK.matcher(Files.readString(BOOK.resolve(page))).replaceAll("$1");
        assertEquals(sorted(rows.toString()), sorted(told));
    }

    private static String sorted(final String text)
    {
        final Stream<String> rows = ROW.matcher(text).results().map(row -> row.group());
        return rows.sorted().collect(Collectors.joining("\n"));
    }

    private static <T> String fallback(final Setting<T> setting)
    {
        final T value = setting.fallback();
        return null == value || "".equals(value) ? "none" : "`" + setting.printer().apply(value) + "`";
    }

    private static String values(final Setting<?> setting)
    {
        return setting.values().replace("one of ", "").replace("a whole ", "").replace("a number of ", "")
            .replace("a time with its unit", "time");
    }
}
