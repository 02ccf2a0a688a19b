package io.ukehi.sim.scenario.reboots;

import static io.ukehi.Fields.field;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("compute")
class RebootsTest
{
    /** In these seeds a new member gets the log much faster than it applies it. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {7070, 4010})
    void shouldCatchUpWhenTheLogRunsAheadOfTheStateOnASmallDisk(final long seed)
    {
        final Reboots world = new Reboots(seed);
        final boolean[] isReached = {false};
        world.observer = () -> isReached[0] |= isApplyingFirst(world.members.getLast());

        world.run();

        assertEquals(RebootSettings.Absence.NEW, world.settings.absence());
        assertTrue(isReached[0], "the log no longer runs ahead on a small disk with this seed: find another");
    }

    /** Whether a member is short of space, and has segments of committed entries to apply. */
    private static boolean isApplyingFirst(final RebootMember member)
    {
        return null != member.replica &&
            (Boolean)field(field(field(member.replica, "snapshots"), "retention"), "isApplyingFirst");
    }
}
