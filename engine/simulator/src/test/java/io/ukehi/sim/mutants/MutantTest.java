package io.ukehi.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the simulator, which must notice each rule that is broken on purpose in the production code.
 * {@code ukehi.sim.mutants} chooses these faults: {@code all}, {@code 3/20} for the third of twenty parts, {@code #12}
 * for a row of {@code rules.md}, or a part of a rule's name. The default is the first row.
 * {@code -Dukehi.sim.bases=5} hunts from so many first seeds. The test prints a table: rule, row, seeds needed (median
 * and most), and violation.
 */
class MutantTest
{
    private static final long BASE = Long.getLong("ukehi.sim.seed", 1);
    private static final String WHICH = System.getProperty("ukehi.sim.mutants", "#1");
    private static final int BASES = Integer.getInteger("ukehi.sim.bases", 1);
    private static final long MAX_SEEDS = 2_000;
    private static final long EVENTS = 20_000;

    @Tag("long")
    @Tag("search")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    @Test
    void shouldNoticeARuleThatIsBroken() throws Exception
    {
        final List<Mutant> mutants = chosen(WHICH);
        assertFalse(mutants.isEmpty(), "no rule is called " + WHICH);
        System.out.println("ukehi.sim.seed=" + BASE + ", " + mutants.size() + " mutants");
        final List<Mutant> unnoticed = new ArrayList<>();
        for (final Mutant mutant : mutants)
        {
            if (!isFound(mutant))
            {
                unnoticed.add(mutant);
            }
        }
        assertEquals(List.of(), unnoticed);
    }

    /** Prints the command that repeats the hunt if it finds nothing, crashes or hangs. */
    private static boolean isFound(final Mutant mutant) throws Exception
    {
        boolean isFound = false;
        try
        {
            final MutantHunt.Result result = MutantHunt.hunt(mutant, MutantHunt.bases(BASE, BASES), MAX_SEEDS, EVENTS);
            System.out.println(result);
            isFound = result.isFound();
            return isFound;
        }
        finally
        {
            if (!isFound)
            {
                System.out.println("replay: ./mvnw -B test -pl engine/simulator -am -Dtest=MutantTest " +
                    "-Dsurefire.failIfNoSpecifiedTests=false -Dukehi.sim.seed=" + BASE +
                    " -Dukehi.sim.bases=" + BASES + " -Dukehi.sim.mutants=\"" + mutant.rule() + "\"");
            }
        }
    }

    @Test
    void shouldHaveEachFaultInExactlyOnePart()
    {
        final List<Mutant> ofParts =
            IntStream.rangeClosed(1, 20).boxed().flatMap(part -> chosen(part + "/20").stream()).toList();

        assertEquals(MutantCatalogue.all().size(), ofParts.size());
        assertTrue(ofParts.containsAll(MutantCatalogue.all()));
    }

    private static List<Mutant> chosen(final String which)
    {
        final List<Mutant> all = MutantCatalogue.all();
        if (which.matches("[1-9]\\d*/[1-9]\\d*"))
        {
            final int part = Integer.parseInt(which.split("/")[0]);
            final int parts = Integer.parseInt(which.split("/")[1]);
            return IntStream.range(0, all.size()).filter(i -> i % parts == part - 1).mapToObj(all::get).toList();
        }
        return all.stream().filter(
            mutant -> "all".equals(which) || mutant.rule().contains(which) || which.equals("#" + mutant.row()))
            .toList();
    }

    /** A change of a source must not leave a mutant behind whose text is no longer there. */
    @Tag("long")
    @Tag("compute")
    @Test
    void shouldFitTheSourcesItChanges()
    {
        assertAll(MutantCatalogue.all().stream()
            .map(mutant -> () -> mutant.applyTo(Files.readString(MutantLoader.sourceOf(mutant)))));
        assertTrue(MutantCatalogue.all().size() >= 30);
    }

    /**
     * The hunt before a release compiles all mutants, so this test compiles only those whose source or catalogue has
     * changed since the last release. It is not in the gate, because their number grows with each change.
     */
    @Tag("long")
    @Test
    void shouldCompileWithTheSourcesThatHaveChanged() throws Exception
    {
        final List<Path> changed = changedSinceLastRelease();
        final StringBuilder catalogues = new StringBuilder();
        for (final Path file : changed)
        {
            catalogues.append(file.getFileName().toString().contains("Mutant") ? Files.readString(file) : "");
        }
        final List<String> misfits = new ArrayList<>();
        for (final Mutant mutant : MutantCatalogue.all())
        {
            try
            {
                final Path source = MutantLoader.sourceOf(mutant);
                if (changed.contains(source) || catalogues.indexOf(source.getFileName().toString()
                    .replace(".java", "\"")) >= 0)
                {
                    new MutantLoader(mutant);
                }
            }
            catch (final IllegalStateException misfit)
            {
                misfits.add(mutant + ": " + misfit.getMessage());
            }
        }
        assertEquals("", String.join("\n", misfits));
    }

    /** Without git or the history, all sources count as changed. */
    private static List<Path> changedSinceLastRelease() throws IOException, InterruptedException
    {
        final String release = Files.readString(Repository.ROOT.resolve("src/trials/lib/common.bash"))
            .replaceAll("(?s).*\nlast_release=(\\w+).*", "$1");
        try
        {
            final Process git = new ProcessBuilder("git", "diff", "--name-only", "--diff-filter=d", release, "--")
                .directory(Repository.ROOT.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD).start();
            final List<Path> files = git.inputReader().lines().map(Repository.ROOT::resolve).toList();
            return 0 == git.waitFor() ? files : Repository.sources("main");
        }
        catch (final IOException ignore)
        {
            return Repository.sources("main");
        }
    }
}
