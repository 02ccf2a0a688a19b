package io.ukehi.sim.scenario.sizes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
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
        "70920030, the log after such a snapshot would fill the rest of the disk",
        "70940584, a learner passes its check before it counts as up to date",
        "70941639, other files give back less than half of the room for keys",
        "70960163, a transfer that no leader continues blocks the snapshot that a full log needs",
        "70600062, a slow write delays the measurement of the free space",
        "70605208, a snapshot would fit only without its manifest"})
    void shouldBreakNoRuleWhenOnlyFreeSpaceLimitsTheKeys(final long seed, final String situation)
    {
        final Sizes world = new Sizes(seed);

        world.run();

        assertTrue(world.isKeyMemoryAmple, "find another seed in which " + situation);
    }

    /** For planted faults: a small member joins after a burst of keys has expired. One seed in eight draws that. */
    static void simulate(final long seed)
    {
        new SplittableRandom(seed).longs().mapToObj(Sizes::new).filter(world -> world.isKeyMemoryAmple)
            .findFirst().orElseThrow().run();
    }
}
