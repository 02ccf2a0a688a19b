package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program that {@code mvnw site} runs gives the rendered manual a search over every section. */
@Tag("long")
class SearchIndexTest
{
    @Test
    void shouldFindSectionsByTheirText(@TempDir final Path directory) throws Exception
    {
        final Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            Repository.ROOT.resolve("src/build/SearchIndex.java").toString(),
            Repository.ROOT.resolve("src/site/markdown").toString(),
            directory.toString())
            .inheritIO().start();
        assertEquals(0, process.waitFor());
        final String index = Manual.read(directory.resolve("js/search-index.js"));
        assertTrue(index.contains("{url: \"client.html\", page: \"Client\", heading: \"Client\", text: \""), index);
        assertTrue(index.contains("{url: \"client.html#reads\", page: \"Client\", heading: \"Reads\""), index);
    }
}
