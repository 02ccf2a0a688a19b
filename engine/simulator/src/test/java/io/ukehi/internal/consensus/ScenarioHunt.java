package io.ukehi.internal.consensus;

import io.ukehi.Repository;
import io.ukehi.sim.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the scenarios on a planted fault whose situation random worlds reach too seldom. */
final class ScenarioHunt
{
    private static final Path SCENARIOS = Repository.ROOT.resolve("engine/core/src/test/resources/scenarios");

    private ScenarioHunt()
    {
    }

    /** Runs the scenario that the seed chooses. */
    static void simulate(final long seed) throws IOException
    {
        try (Stream<Path> files = Files.list(SCENARIOS))
        {
            final List<Path> scenarios = files.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
            final Path file = scenarios.get(Math.floorMod(seed, scenarios.size()));
            new Scenario(file.getFileName().toString(), Files.readAllLines(file)).run();
        }
        catch (final AssertionError error)
        {
            throw new Violation(error.getMessage(), error);
        }
    }
}
