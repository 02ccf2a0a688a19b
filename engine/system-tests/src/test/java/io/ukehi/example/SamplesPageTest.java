package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java samples compile, with the names in {@link Surroundings} unless they are whole or parts of tested programs. */
@Tag("compute")
class SamplesPageTest
{
    private static final Pattern SAMPLE = Pattern.compile("```java\n((?:import [^\n]+\n)*)(.*?)```", Pattern.DOTALL);

    @Test
    @Tag("long")
    void shouldShowSamplesThatCompile(@TempDir final Path directory)
    {
        final StringBuilder programs = new StringBuilder();
        int count = 0;
        for (final Map.Entry<Path, String> page : Manual.pages().entrySet())
        {
            final Matcher sample = SAMPLE.matcher(page.getValue());
            while (sample.find())
            {
                if (!sample.group(2).contains(" class ") && !Manual.isExcerpt(sample.group(2)))
                {
                    programs.append("```java\n").append(sample.group(1))
                        .append("public abstract class Sample").append(++count)
                        .append(" extends io.ukehi.example.Surroundings\n{\nvoid run() throws Exception\n{\n")
                        .append(sample.group(2)).append("}\n}\n```\n");
                }
            }
        }
        assertTrue(count > 0, "the manual has samples");
        assertEquals(count, PagePrograms.compile(programs.toString(), directory));
    }
}
