package io.ukehi.sim.scenario.reboots;

import static io.ukehi.Fields.field;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    /** In these seeds a member without a digest takes several snapshots for its disk before it is up to date. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {70970374, 71000258})
    void shouldGainOnTheLoadBetweenSnapshotsOnASmallDisk(final long seed)
    {
        final Reboots world = new Reboots(seed);

        world.run();

        assertTrue(world.settings.isDiskSmall() && !world.settings.hasDigest(), "find another seed");
    }

    /** The leader's next snapshot becomes durable while it keeps the previous one, and its log, for a new member. */
    @Tag("long")
    @Test
    void shouldGiveUpTheLogOfOthersBeforeItRefusesACommand()
    {
        final Reboots world = new Reboots(281);
        final boolean[] isReached = {false};
        world.observer = () -> isReached[0] |= world.members.stream().anyMatch(RebootsTest::leadsWithinReserve);

        world.run();

        assertTrue(isReached[0], "the leader no longer reaches the reserve with this seed: find another");
    }

    /** For planted faults: a member is far behind, with a large state on a small disk. Few seeds draw all three. */
    static void simulate(final long seed)
    {
        new SplittableRandom(seed).longs().mapToObj(Reboots::new)
            .filter(world -> world.settings.isDiskSmall() && world.settings.stateLength() > 450_000 &&
                RebootSettings.Absence.SHORT != world.settings.absence())
            .findFirst().orElseThrow().run();
    }

    private static boolean leadsWithinReserve(final RebootMember member)
    {
        return member.isLeader() &&
            (Long)ofRetention(member, "freeLength") < (Long)ofRetention(member, "reservedLength");
    }

    private static Object ofRetention(final RebootMember member, final String name)
    {
        return field(field(field(member.replica, "snapshots"), "retention"), name);
    }

    /** Whether a member is short of space, and has segments of committed entries to apply. */
    private static boolean isApplyingFirst(final RebootMember member)
    {
        return null != member.replica && (Boolean)ofRetention(member, "isApplyingFirst");
    }
}
