package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.settings.SettingList;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the simulator, which must notice each rule that is broken on purpose in the production code. A run hunts two of
 * these faults, which {@code ukehi.sim.further.seed} chooses. {@code -Dukehi.sim.mutants=all} hunts all of them, a part
 * of a rule's name those that have it, and {@code #12} those of a row. {@code -Dukehi.sim.bases=5} hunts from so many
 * first seeds. The test prints a table: rule, row of {@code rules.md}, seeds needed (median and most), and violation.
 */
class MutantTest
{
    private static final long BASE = Long.getLong("ukehi.sim.seed", 1);
    private static final String WHICH = System.getProperty("ukehi.sim.mutants", "2");
    private static final int BASES = Integer.getInteger("ukehi.sim.bases", 1);
    private static final long MAX_SEEDS = 5_000;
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
        for (final Mutant mutant : mutants)
        {
            final MutantHunt.Result result = MutantHunt.hunt(mutant, MutantHunt.bases(BASE, BASES), MAX_SEEDS, EVENTS);
            System.out.println(result);
            if (!result.isFound())
            {
                unnoticed.add(mutant);
            }
        }
        assertEquals(List.of(), unnoticed);
    }

    /** All of them, all the time: a source that was changed must not leave a mutant behind that is none. */
    @Tag("long")
    @Test
    void shouldFitTheSourcesItChanges() throws Exception
    {
        final List<String> misfits = new ArrayList<>();
        for (final Mutant mutant : MutantCatalogue.all())
        {
            try
            {
                new MutantLoader(mutant);
            }
            catch (final IllegalStateException | NoSuchFileException misfit)
            {
                misfits.add(mutant + ": " + misfit.getMessage());
            }
        }
        assertEquals("", String.join("\n", misfits));
        assertTrue(MutantCatalogue.all().size() >= 30);
    }
}
