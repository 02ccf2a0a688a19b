package io.ukehi.testkit;

import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Uses a state machine's snapshots as a cluster does only under load or after a fault: commands arrive while a snapshot
 * is written, a snapshot is abandoned, and a follower that is behind loads one over its older state. The drill repeats
 * the test's steps on instances of its own, so it does not disturb the one that the test inspects.
 */
final class SnapshotDrill
{
    /** Many snapshots meet the rows that live only briefly. Few snapshots each stay open for many commands. */
    private static final List<Integer> SNAPSHOT_COUNTS = List.of(32, 2);
    /** A drill takes no further snapshots after these bytes, so that it stays quick for a large state. */
    static final long MAX_BYTES = 32 * 1024 * 1024;

    private final Supplier<MemberInMemory<?>> starter;
    /** The version of the tester's last restart. */
    private int version;
    /** The members that repeat the steps, one for each count of snapshots. */
    private final List<MemberInMemory<?>> writers = new ArrayList<>();

    /** A snapshot, and the digest of the state that it should contain. */
    private record Taken(SnapshotRecords records, long digest)
    {
        /** Returns how a state machine differs after it has loaded some records; null if it does not. */
        String differenceAfterLoading(final SnapshotRecords loaded, final StateMachine machine)
        {
            loaded.loadInto(machine);
            if (digest != machine.stateDigest())
            {
                return "the digest was " + digest + " when the snapshot was taken, and is " + machine.stateDigest() +
                    " after it was loaded";
            }
            final String difference = 0 == digest ? records.differenceTo(SnapshotRecords.of(machine)) : null;
            return null == difference ? null : "after loading, the state machine writes another snapshot (" +
                difference + "). The cause can also be the order of a hash map";
        }
    }

    /** @param starter starts a member with an empty state. */
    SnapshotDrill(final Supplier<MemberInMemory<?>> starter)
    {
        this.starter = starter;
    }

    /**
     * Repeats the steps since the last drill. No instance runs between two drills.
     *
     * @param nextVersion at which the tester's members restart now. The next drill begins with the same restart,
     *                    because all members must have the same terms and indexes.
     * @throws AssertionError with the state machine's mistake.
     */
    void run(final List<Step> steps, final int nextVersion)
    {
        for (int i = 0; i < SNAPSHOT_COUNTS.size(); i++)
        {
            if (writers.size() == i)
            {
                writers.add(starter.get());
            }
            else
            {
                writers.get(i).start(version);
            }
            final int stride = Math.max(1, Math.ceilDiv(steps.size(), SNAPSHOT_COUNTS.get(i)));
            final List<MemberInMemory<?>> running = new ArrayList<>(List.of(writers.get(i)));
            try
            {
                running.add(starter.get());
                repeatSteps(steps, running.getFirst(), running.getLast(), stride);
            }
            finally
            {
                MemberInMemory.stopAll(running);
            }
        }
        version = nextVersion;
    }

    private void repeatSteps(
        final List<Step> steps, final MemberInMemory<?> writer, final MemberInMemory<?> follower, final int stride)
    {
        long bytes = 0;
        int to = 0;
        int from;
        do
        {
            from = to;
            to = bytes > MAX_BYTES ? steps.size() : Math.min(from + stride, steps.size());
            final SnapshotRecords records = SnapshotRecords.of(writer.machine);
            if (null == records)
            {
                steps.subList(from, to).forEach(step -> step.runOn(writer));
            }
            else
            {
                bytes += records.length();
                final Taken taken = new Taken(records, writer.machine.stateDigest());
                checkLoading(taken, follower.machine);
                abandonTasks(writer.machine);
                checkFreezing(taken, writer, steps.subList(from, to));
            }
        }
        while (from < steps.size());
    }

    private void checkLoading(final Taken taken, final StateMachine follower)
    {
        final String overOldState = taken.differenceAfterLoading(taken.records, follower);
        if (null == overOldState)
        {
            return;
        }
        final String overNothing = differenceInNewInstance(taken, taken.records);
        throw new AssertionError(null == overNothing ?
            "the state machine's loader keeps some of the state that it should replace: " + overOldState +
            ". A follower that is behind loads a snapshot while it runs, so clear all state in onLoadSnapshot" :
            "the snapshot leaves something out, or the state machine's loader does not restore it: " + overNothing);
    }

    private String differenceInNewInstance(final Taken taken, final SnapshotRecords loaded)
    {
        final MemberInMemory<?> empty = starter.get();
        try
        {
            return taken.differenceAfterLoading(loaded, empty.machine);
        }
        finally
        {
            empty.stop();
        }
    }

    /** What an abandoned task leaves behind shows in the next snapshot. */
    private static void abandonTasks(final StateMachine machine)
    {
        new OpenSnapshot(machine).close();
        final OpenSnapshot begun = new OpenSnapshot(machine);
        begun.step();
        begun.step();
        begun.close();
    }

    /** Applies steps while a task is open. The task must write the same state as if it had run without a pause. */
    private void checkFreezing(final Taken taken, final MemberInMemory<?> writer, final List<Step> nextSteps)
    {
        final OpenSnapshot open = new OpenSnapshot(writer.machine);
        int done = 0;
        while (done < nextSteps.size() && writer.machine.isAppliedDuringSnapshot())
        {
            nextSteps.get(done++).runOn(writer);
            open.step();
        }
        final SnapshotRecords records = open.finish();
        String difference = taken.records.differenceTo(records);
        if (null != difference && 0 != taken.digest)
        {
            // The order of the records may differ.
            difference = differenceInNewInstance(taken, records);
        }
        if (null != difference)
        {
            throw new AssertionError(0 == done ?
                "after an abandoned snapshot, the state machine writes another one of the same state (" + difference +
                "). Release the frozen state in SnapshotTask.close, and write nothing but the state" :
                "the state machine returns true from isAppliedDuringSnapshot, but later commands change what its " +
                "snapshot task writes (" + difference + "). Freeze the state in onTakeSnapshot until the task's close");
        }
        nextSteps.subList(done, nextSteps.size()).forEach(step -> step.runOn(writer));
    }
}
