package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.example.PagePrograms;
import io.ukehi.internal.SettingRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the book says of the client is so. */
class ClientPageTest
{
    private static final Path PAGE =
        Path.of(System.getProperty("basedir", "."), "..", "src", "site", "markdown", "client.md");
    private static final Pattern ENDING =
        Pattern.compile(
            "(?m)^\\| (?:`(?:COMMITTED|UNKNOWN)` \\| )?`(COMMITTED|NULL_VAL|REJECTED_[A-Z_]+|SESSION_LOST)` \\|");

    private final String page = read();

    private static String read()
    {
        try
        {
            return Files.readString(PAGE);
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldTellEverySettingAsItIsDeclared() throws IOException
    {
        SettingRows.check("client.md", ClientContext.ALL, List.of(ClientContext.ENDPOINTS_PROP_NAME));
    }

    @Test
    void shouldListEveryCode()
    {
        final TreeSet<String> told = new TreeSet<>();
        final Matcher row = ENDING.matcher(page);
        while (row.find())
        {
            told.add(row.group(1));
        }
        assertEquals(
            Arrays.stream(ReplyCode.values()).map(Enum::name).collect(Collectors.toCollection(TreeSet::new)), told);
    }

    @Test
    void shouldShowAProgramThatCompiles(@TempDir final Path directory)
    {
        assertEquals(1, PagePrograms.compile(page, directory));
    }
}
