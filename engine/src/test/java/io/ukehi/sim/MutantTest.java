package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ukehi.Repository;
import io.ukehi.internal.settings.SettingList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the simulator, which must notice each rule that is broken on purpose in the production code. A run hunts two of
 * these faults, which {@code ukehi.sim.further.seed} chooses. {@code -Dukehi.sim.mutants=all} hunts all of them, a part
 * of a rule's name those that have it, and {@code #12} those of a row. {@code -Dukehi.sim.bases=5} hunts from so many
 * first seeds. The test prints a table: rule, row of {@code rules.md}, seeds needed (median and most), and violation.
 * <p>
 * CI gives both hunts one {@link SearchTime}. A list of the rare faults would do that job too, but each change of the
 * simulator's random draws would outdate it, and CI would then fail by chance.
 */
@Tag("compute")
class MutantTest
{
    private static final long BASE = Long.getLong("ukehi.sim.seed", 1);
    private static final String WHICH = System.getProperty("ukehi.sim.mutants", "2");
    private static final int BASES = Integer.getInteger("ukehi.sim.bases", 1);
    private static final long MAX_SEEDS = 2_000;
    private static final long EVENTS = 20_000;

    @Tag("long")
    @Test
    void shouldNoticeARuleThatIsBroken() throws Exception
    {
        final List<Mutant> mutants = new ArrayList<>(MutantCatalogue.all());
        if (WHICH.matches("\\d+"))
        {
            Collections.shuffle(mutants, new Random(Long.getLong(SettingList.FURTHER_SEED_PROP_NAME, BASE)));
            mutants.subList(Integer.parseInt(WHICH), mutants.size()).clear();
        }
        else if (!"all".equals(WHICH))
        {
            mutants.removeIf(mutant -> !mutant.rule().contains(WHICH) && !WHICH.equals("#" + mutant.row()));
        }
        assertFalse(mutants.isEmpty(), "no rule is called " + WHICH);
        System.out.println("ukehi.sim.seed=" + BASE + ", " + mutants.size() + " mutants");
        final List<Mutant> unnoticed = new ArrayList<>();
        final SearchTime time = new SearchTime();
        try
        {
            for (final Mutant mutant : mutants)
            {
                final MutantHunt.Result result =
                    MutantHunt.hunt(mutant, MutantHunt.bases(BASE, BASES), MAX_SEEDS, EVENTS, time);
                System.out.println(result);
                if (!result.isFound())
                {
                    unnoticed.add(mutant);
                }
            }
        }
        catch (final CancellationException cutOff)
        {
            assumeFalse(unnoticed.isEmpty(), cutOff.getMessage() + "; .ci/release faults has no limit");
        }
        assertEquals(List.of(), unnoticed);
    }

    /**
     * A source that was changed must not leave a mutant behind that is none. The hunt before a release compiles all
     * mutants, so this test compiles only those whose source or catalogue has changed since the last release.
     */
    @Tag("long")
    @Test
    void shouldFitTheSourcesItChanges() throws Exception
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
                mutant.applyTo(Files.readString(source));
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
        assertTrue(MutantCatalogue.all().size() >= 30);
    }

    /** Without git or the history, all sources count as changed. */
    private static List<Path> changedSinceLastRelease() throws IOException, InterruptedException
    {
        final String release = Files.readString(Repository.ROOT.resolve("src/trials/common.bash"))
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
