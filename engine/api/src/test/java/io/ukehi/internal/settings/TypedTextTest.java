package io.ukehi.internal.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class TypedTextTest
{
    @ParameterizedTest
    @ValueSource(strings = {"/srv/my data", "\"/srv/my data\"", "'/srv/my data'", "\u201c/srv/my data\u201d",
        "\u00a0/srv/my data\u200b"})
    void shouldReadADirectoryWithOrWithoutQuotes(final String typed)
    {
        final SettingList list = new SettingList();
        final Setting<String> directory = list.directory("ukehi.typed.dir", null);
        assertEquals("/srv/my data", new Settings(list, Map.of("UKEHI_TYPED_DIR", typed)).get(directory));
    }

    @Test
    void shouldReadEveryKindOfValueInQuotesButKeepThoseOfASecret()
    {
        final SettingList list = new SettingList();
        final List<Setting<?>> all = List.of(list.flag("ukehi.a", false), list.time("ukehi.b", 0, 0),
            list.text("ukehi.c", null), list.literal("ukehi.d", null));
        final Settings settings = new Settings(
            list, Map.of("UKEHI_A", "'true'", "UKEHI_B", "\"5ns\"", "UKEHI_C", "'x'", "UKEHI_D", "'x'"));
        assertEquals(List.of(true, 5L, "x", "'x'"), all.stream().map(settings::get).toList());
    }

    @Test
    void shouldExpandTheHome()
    {
        assertEquals(System.getProperty("user.home") + "/data", TypedText.directory("~/data"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"$HOME/data", "/srv/${NAME}", "%APPDATA%/data", "/srv/data # new disk", "\"/srv", "~bob/x",
        "=/srv/data", "file:///srv/data", "</srv/data>", "/srv/data;", "\u201c/srv/data", "/srv/data\u2019",
        "`/srv/data`", "\u200e/srv/data", "\u201e/srv/data"})
    void shouldRefuseWhatOnlyAShellUnderstands(final String typed)
    {
        assertThrows(IllegalArgumentException.class, () -> TypedText.directory(typed));
    }

    @Test
    void shouldFindTheDirectoryThatAReleaseHasMadeOfSuchAText(@TempDir final Path parent) throws IOException
    {
        final String made = Files.createDirectory(parent.resolve("data # new disk")).toString();
        assertEquals(made, TypedText.directory(made));
    }
}
