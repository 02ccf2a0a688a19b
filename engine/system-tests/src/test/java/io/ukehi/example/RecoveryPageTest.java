package io.ukehi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The symptoms on the page for recovery are texts that the product prints. */
@Tag("compute")
class RecoveryPageTest
{
    private static final Pattern SYMPTOM = Pattern.compile("(?m)^\\| ([^|]*`[^|]*) \\|");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    /** What the sources have in quotes; texts that go over several lines are in one piece. */
    private static String texts()
    {
        return Repository.sources("main").stream().map(Manual::read)
            .map(source -> source.replaceAll("\"\\s*\\+\\s*\"", ""))
            .collect(Collectors.joining("\n")) + Manual.read(Repository.ROOT.resolve("ukehi")) +
            Manual.read(Repository.ROOT.resolve("src/build/source-tree.bash")) +
            Manual.read(Repository.ROOT.resolve("src/main/dist/prometheus-alerts.yml"));
    }

    @Test
    @Tag("long")
    void shouldQuoteWhatTheProductPrints() throws IOException
    {
        final String texts = texts();
        final List<String> unknown = new ArrayList<>();
        int count = 0;
        final Matcher symptom = SYMPTOM.matcher(Manual.page("recovery.md"));
        while (symptom.find())
        {
            final Matcher code = CODE.matcher(symptom.group(1));
            while (code.find())
            {
                for (final String part : code.group(1).split("\\.\\.\\."))
                {
                    count++;
                    if (!texts.contains(part.strip()))
                    {
                        unknown.add(part);
                    }
                }
            }
        }
        assertEquals(List.of(), unknown);
        assertTrue(count > 50, "the page has symptoms");
    }
}
