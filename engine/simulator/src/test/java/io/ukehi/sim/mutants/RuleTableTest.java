package io.ukehi.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of rules has every number that a scenario or a planted fault uses, and each rule has a test. */
class RuleTableTest
{
    private static final Path RESOURCES = Repository.ROOT.resolve("engine/simulator/src/test/resources");
    private static final Path SCENARIOS = Repository.ROOT.resolve("engine/core/src/test/resources/scenarios");

    private static Set<String> namesIn(final Path directory) throws IOException
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            return files.filter(Files::isRegularFile).map(file -> file.getFileName().toString())
                .collect(Collectors.toSet());
        }
    }

    @Test
    void shouldNameTheClassAndTheTestsOfEachRule() throws IOException
    {
        final Set<String> classes = Stream.of("main", "test").flatMap(kind -> Repository.sources(kind).stream())
            .map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        final Set<Integer> played = namesIn(SCENARIOS).stream()
            .map(name -> Integer.valueOf(name.substring(0, 2))).collect(Collectors.toCollection(TreeSet::new));
        final Set<Integer> planted = MutantCatalogue.all().stream().map(Mutant::row)
            .collect(Collectors.toCollection(TreeSet::new));
        int number = 0;
        for (final String line : Files.readAllLines(RESOURCES.resolve("rules.md")))
        {
            if (line.matches("\\| \\d.*"))
            {
                final List<String> cells = List.of(line.replace("`", "").substring(2).split(" \\| ?"));
                assertEquals(Integer.toString(++number), cells.get(0), line);
                assertTrue(classes.contains(cells.get(2) + ".java"), line);
                assertEquals(played.remove(number) ? "%02d-*".formatted(number) : "-", cells.get(3), line);
                assertEquals(planted.remove(number) ? "yes" : "-", cells.get(4), line);
                assertTrue("-".equals(cells.get(5)) || classes.contains(cells.get(5) + ".java"), line);
                assertNotEquals(List.of("-", "-", "-"), cells.subList(3, 6), line);
            }
        }
        assertEquals(Set.of(), played, "scenarios without a row");
        assertEquals(Set.of(), planted, "planted faults without a row");
    }
}
