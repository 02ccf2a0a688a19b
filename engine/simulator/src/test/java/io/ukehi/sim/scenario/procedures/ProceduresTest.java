package io.ukehi.sim.scenario.procedures;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("compute")
class ProceduresTest
{
    private static final int MAX_SEEDS = 300;

    @Tag("long")
    @Tag("slow")
    @Test
    void shouldCombineEachPairOfFeatures()
    {
        final FeaturePairs pairs = new FeaturePairs();
        for (long seed = 1; seed <= MAX_SEEDS && !pairs.missing().isEmpty(); seed++)
        {
            final Procedures procedures = new Procedures(seed);
            assertDoesNotThrow(procedures::run, procedures::describe);
            pairs.add(procedures);
        }
        assertEquals(List.of(), pairs.missing());
    }
}
