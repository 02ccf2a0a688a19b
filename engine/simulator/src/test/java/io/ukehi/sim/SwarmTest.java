package io.ukehi.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.settings.SettingList;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One test runs {@code ukehi.sim.seeds} seeds from {@code ukehi.sim.further.seed} on. The gate has fixed seeds,
 * and {@code .ci/soak} chooses new seeds. The search runs fixed seeds from {@code ukehi.sim.seed} on, until they have
 * reached all faults and rare branches. {@code ukehi.sim.events} sets the events of each seed.
 */
@Tag("compute")
class SwarmTest
{
    private static final long BASE = Long.getLong("ukehi.sim.seed", 1);
    private static final long SEEDS = Long.getLong("ukehi.sim.seeds", 300);
    private static final long EVENTS = Long.getLong("ukehi.sim.events", 20_000);
    private static final long BATCH = 20;
    /** Some branches are reached in one of a thousand worlds. */
    private static final long MAX_FIXED_SEEDS = 10_000;

    /**
     * Branches that no world reaches, or so few that a run may miss them, each with tests of its own: a disk goes bad
     * only while its node is down, where recovery finds it before any reader does; leaders do not keep a slow or a full
     * disk for long enough; to have come past a snapshot while it is received takes entries that were on their way for
     * long; and few voters stay in doubt for as long as a change of the members waits for them. Two nodes seldom claim
     * one id for long enough, run ids and identities keep most forked logs away, and all simulated nodes are of one
     * version. An entry of an earlier term replaces a command only if its leader has accepted it before its first
     * commit, which a leader does only without sessions and without a backlog.
     */
    private static final Set<CoverageMark> ELSEWHERE = EnumSet.of(
        CoverageMark.DETACHED_SET_ASIDE, CoverageMark.ENTRY_REPAIRED, CoverageMark.SLOW_DISK_LEADER_GIVES_WAY,
        CoverageMark.SNAPSHOT_CHUNK_LOST, CoverageMark.SNAPSHOT_TOO_OLD, CoverageMark.SNAPSHOT_NOT_NEEDED,
        CoverageMark.SNAPSHOT_LET_GO, CoverageMark.QUORUM_IN_DOUBT, CoverageMark.MEMBER_CLAIMED,
        CoverageMark.LOG_FORKED, CoverageMark.IDENTITY_GIVEN_LATER, CoverageMark.FULL_DISK_LEADER_GIVES_WAY,
        CoverageMark.SUPERSEDED_BY_EARLIER_TERM);

    /** As the marks of rare branches, it counts for the whole process. */
    private static final Set<FaultKind> MISSING_FAULTS = EnumSet.allOf(FaultKind.class);

    private static Swarm run(final long base, final long seeds)
    {
        final Swarm swarm = new Swarm(base, seeds, EVENTS);
        System.out.println("ukehi.sim.seed=" + base + ", " + seeds + " seeds of " + EVENTS + " events");
        final boolean isGood = swarm.run(Runtime.getRuntime().availableProcessors());
        assertTrue(isGood, () -> Simulate.report(swarm.badSeed(), EVENTS));
        MISSING_FAULTS.retainAll(swarm.missing());
        return swarm;
    }

    @Tag("long")
    @Tag("search")
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    @Test
    void shouldReachEveryFaultAndRareBranchWithFixedSeeds()
    {
        assertTrue(CoverageMark.isOn(), "set -D" + CoverageMark.PROPERTY + "=true");
        for (long done = 0; done < MAX_FIXED_SEEDS && !(MISSING_FAULTS.isEmpty() && missingMarks().isEmpty());
            done += BATCH)
        {
            System.out.println("not reached yet: " + MISSING_FAULTS + " " + missingMarks());
            run(BASE + done, BATCH);
        }
        assertEquals(Set.of(), MISSING_FAULTS, "faults that no seed has met");
        assertEquals(List.of(), missingMarks(), "rare branches that no seed has reached");
    }

    @Tag("long")
    @Test
    void shouldViolateNoRuleWithFurtherSeeds()
    {
        final long beginNs = System.nanoTime();
        final Swarm swarm = run(Long.getLong(SettingList.FURTHER_SEED_PROP_NAME, BASE + MAX_FIXED_SEEDS), SEEDS);
        System.out.printf("%,.0f events a second%n%s", swarm.events() * 1e9 / (System.nanoTime() - beginNs), swarm);
        assertTrue(swarm.undecided() <= SEEDS / 50, "histories too tangled to be judged: " + swarm.undecided());
    }

    @Test
    void shouldFailWhenASimulationThrowsSomethingOtherThanAViolation()
    {
        final Swarm swarm = new Swarm(7, 3, EVENTS);
        swarm.simulation(seed ->
        {
            throw new OutOfMemoryError("of a test");
        });

        assertThrows(IllegalStateException.class, () -> swarm.run(1));
    }

    private static List<CoverageMark> missingMarks()
    {
        final List<CoverageMark> missing = new ArrayList<>(Swarm.missingMarks());
        missing.removeAll(ELSEWHERE);
        return missing;
    }
}
