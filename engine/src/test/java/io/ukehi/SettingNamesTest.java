package io.ukehi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages tell operators which setting to change. Packages below that of the settings have only their names. */
@Tag("compute")
class SettingNamesTest
{
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/");
    private static final Pattern TEXT = Pattern.compile("\"((?:\\\\.|[^\"\\\\\n])*)\"");
    private static final Pattern NAME = Pattern.compile("(?<![\\w./-])ukehi(\\.[a-z]+)+");
    private static final Pattern DECLARATION = Pattern.compile("\\w+ = \"(ukehi\\.[a-z.]+)\"");

    @Test
    @Tag("long")
    void shouldNameOnlySettingsThatExist() throws IOException
    {
        final List<String> sources = new ArrayList<>();
        for (final Path file : Repository.sources("main"))
        {
            sources.add(COMMENT.matcher(Files.readString(file)).replaceAll(""));
        }
        final Set<String> settings = new TreeSet<>();
        final Set<String> named = new TreeSet<>();
        for (final String source : sources)
        {
            DECLARATION.matcher(source).results().forEach(match -> settings.add(match.group(1)));
            TEXT.matcher(source).results().forEach(text ->
                NAME.matcher(text.group(1)).results().forEach(match -> named.add(match.group())));
        }
        assertTrue(settings.size() > 50, settings::toString);
        named.removeAll(settings);
        assertEquals(Set.of(), named);
    }
}
