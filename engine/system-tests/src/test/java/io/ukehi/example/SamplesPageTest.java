package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each Java sample is a part of a tested program, or a test runs it as a {@link Sample}. */
@Tag("compute")
class SamplesPageTest
{
    private static final Pattern USE = Pattern.compile("Sample\\.of\\(\"([^\"]+)\", \"([^\"]+)\"");

    @Test
    @Tag("long")
    void shouldHaveATestForEachSample() throws IOException
    {
        final List<String> tested = new ArrayList<>();
        Repository.sources("test").stream().flatMap(file -> USE.matcher(Manual.read(file)).results())
            .forEach(use -> tested.add(Sample.block(use.group(1), use.group(2))));
        // ReadmeTest runs this one.
        tested.add(Sample.blocks(Manual.read(Repository.ROOT.resolve("README.md"))).findFirst().orElseThrow());

        assertEquals(List.of(), Manual.pages().values().stream().flatMap(Sample::blocks)
            .filter(block -> !tested.contains(block) && !Manual.isExcerpt(block)).toList());
    }
}
