package io.ukehi.sim.scenario.reboots;

import static io.ukehi.sim.environment.SmallStorage.MAX_PAYLOAD_LENGTH;
import static io.ukehi.sim.environment.SmallStorage.MIN_LOG;
import static io.ukehi.sim.environment.SmallStorage.SEGMENT;

import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.PaddedStateMachine;

/**
 * A seed's settings for {@link Reboots}. The lengths suit {@link SmallStorage}.
 *
 * @param intervalSteps steps in which the load writes an {@link #interval()} of log.
 * @param diskSteps     steps from one operation of the snapshots' helper to the next.
 * @param entries       the step of the common indexes.
 * @param isPausing     whether commands wait while the state machine writes a snapshot.
 */
record RebootSettings(
    int size,
    int stateLength,
    int commandLength,
    int intervalSteps,
    int diskSteps,
    long entries,
    boolean hasDigest,
    boolean isPausing,
    boolean isDiskSmall,
    Absence absence,
    boolean isTransferCut)
{
    /** A short absence misses less log than the leader keeps, and a long one misses more. */
    enum Absence
    {
        SHORT, LONG, NEW
    }

    static RebootSettings of(final SimRandom random)
    {
        final int intervalSteps = random.between(100, 160);
        return new RebootSettings(
            0 == random.nextInt(8) ? 5 : 3,
            random.between(SEGMENT / 8, (0 == random.nextInt(3) ? 4 : 20) * SEGMENT),
            random.between(MAX_PAYLOAD_LENGTH * 3 / 4, MAX_PAYLOAD_LENGTH),
            intervalSteps,
            random.between(1, intervalSteps / 50),
            random.nextBoolean() ? SnapshotPolicy.ENTRIES_DEFAULT : random.between(32, 64),
            random.nextInt(3) > 0,
            0 == random.nextInt(5),
            0 == random.nextInt(3),
            Absence.values()[random.nextInt(Absence.values().length)],
            random.nextBoolean());
    }

    /** Bytes of log after which a snapshot is due. */
    long interval()
    {
        return Math.max(MIN_LOG, stateLength);
    }

    /** Intervals for which a leader takes no snapshot, because commands would wait. */
    int skippedIntervals()
    {
        return isPausing ? 8 : 0;
    }

    /** Bytes of log that a leader keeps for an absent member. */
    long lag()
    {
        return Math.max(8 * SEGMENT, stateLength);
    }

    /** Only a small disk has a limit. It must be enough for all commands. */
    long capacity()
    {
        return isDiskSmall ? 5L * stateLength + 24 * SEGMENT : SimDisk.UNBOUNDED;
    }

    SnapshotPolicy policy()
    {
        return SmallStorage.policy(entries);
    }

    PaddedStateMachine.Settings machine()
    {
        return new PaddedStateMachine.Settings(stateLength, hasDigest, isPausing);
    }
}
