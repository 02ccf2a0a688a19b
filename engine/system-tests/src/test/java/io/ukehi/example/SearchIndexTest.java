package io.ukehi.example;

import io.ukehi.Child;
import io.ukehi.Repository;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The program that {@code mvnw site} runs gives the rendered manual a search over every section. */
@Tag("long")
@Tag("compute")
class SearchIndexTest
{
    @Test
    void shouldFindSectionsByTheirText(@TempDir final Path directory) throws Exception
    {
        Child.run(0, Jvm.brief().program(Repository.ROOT.resolve("src/build/SearchIndex.java"),
            Repository.ROOT.resolve("src/site/markdown"), directory));
        final String index = Manual.read(directory.resolve("js/search-index.js"));
        assertTrue(index.contains("{url: \"client.html\", page: \"Client\", heading: \"Client\", text: \""), index);
        assertTrue(index.contains("{url: \"client.html#reads\", page: \"Client\", heading: \"Reads\""), index);
        assertTrue(index.contains("{url: \"internals/decisions.html\", page: \"Decisions\""), index);
    }
}
