package io.ukehi.example;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The manual's pages on records. The module {@code src/examples} tests the wallet itself. */
@Tag("compute")
class TutorialTest
{
    @Test
    void shouldShowPartsOfTheWallet()
    {
        final List<String> parts = Pattern.compile("(?s)```java\n(.*?)```").matcher(Manual.page("tutorial.md"))
            .results().map(block -> block.group(1)).toList();
        assertEquals(12, parts.size());
        parts.forEach(part -> assertTrue(Manual.isExcerpt(part), part));
    }

    @Test
    void shouldGiveEachExampleTheVersionOfThisBuild() throws IOException
    {
        final Path examples = Repository.ROOT.resolve("src/examples");
        final Matcher version =
            Pattern.compile("<version>(.+?)<").matcher(Files.readString(examples.resolve("pom.xml")));
        assertTrue(version.find());
        for (final String name : List.of(
            "wallet", "ledger", "order-book", "topic-link", "relay-counter", "relay-gateway"))
        {
            final String pom = Files.readString(examples.resolve(name).resolve("pom.xml"));
            assertTrue(pom.contains("ukehi.version>" + version.group(1)), name);
        }
    }
}
