package io.ukehi.sim.scenario.sizes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("compute")
class SizesTest
{
    @Tag("long")
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "10522, a learner catches up before a period of measurements is over",
        "10412, the others go on without a member whose disk is full",
        "70602472, the keys could outgrow such a member's disk",
        "70700059, a new member gets a snapshot of expired keys that takes most of its disk",
        "70600062, a slow write delays the measurement of the free space",
        "70605208, a snapshot would fit only without its manifest"})
    void shouldBreakNoRuleWhenOnlyFreeSpaceLimitsTheKeys(final long seed, final String situation)
    {
        final Sizes world = new Sizes(seed);

        world.run();

        assertTrue(world.isKeyMemoryAmple, "find another seed in which " + situation);
    }
}
