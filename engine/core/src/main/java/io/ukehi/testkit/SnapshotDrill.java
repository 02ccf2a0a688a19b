package io.ukehi.testkit;

import io.ukehi.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Uses a state machine's snapshots as a cluster does only under load or after a fault: commands arrive while a snapshot
 * is written, and a follower that is behind loads one over its older state. The drill repeats the test's steps on
 * instances of its own, so it does not disturb the one that the test inspects.
 */
final class SnapshotDrill<M extends StateMachine>
{
    /** A drill takes a snapshot after each step of a short test. These two limits keep a long test quick. */
    private static final int MAX_SNAPSHOTS = 32;
    private static final long MAX_BYTES = 32 * 1024 * 1024;

    private final Supplier<MemberInMemory<M>> starter;
    /** The test's steps since the last drill. */
    private final List<Consumer<MemberInMemory<M>>> steps = new ArrayList<>();
    /** The member that repeats the steps; null before the first drill. */
    private MemberInMemory<M> writer;

    /** @param starter starts a member with an empty state. */
    SnapshotDrill(final Supplier<MemberInMemory<M>> starter)
    {
        this.starter = starter;
    }

    void remember(final Consumer<MemberInMemory<M>> step)
    {
        steps.add(step);
    }

    /** @throws AssertionError with the state machine's mistake. */
    void run()
    {
        if (null == writer)
        {
            writer = starter.get();
        }
        final MemberInMemory<M> follower = starter.get();
        final int stride = Math.max(1, Math.ceilDiv(steps.size(), MAX_SNAPSHOTS));
        long bytes = 0;
        int from = 0;
        while (true)
        {
            final int to = bytes > MAX_BYTES ? steps.size() : Math.min(from + stride, steps.size());
            final SnapshotRecords snapshot = SnapshotRecords.of(writer.machine);
            if (null == snapshot)
            {
                steps.subList(from, to).forEach(step -> step.accept(writer));
            }
            else
            {
                bytes += snapshot.length();
                checkLoading(snapshot, follower.machine);
                checkFreezing(snapshot, steps.subList(from, to));
            }
            if (from == steps.size())
            {
                break;
            }
            from = to;
        }
        follower.replica.stop();
        steps.clear();
        // The tester's members restart now, and all three must have the same terms and indexes.
        writer.restart();
    }

    private void checkLoading(final SnapshotRecords snapshot, final StateMachine follower)
    {
        final String overOldState = differenceAfterLoading(snapshot, follower);
        if (null == overOldState)
        {
            return;
        }
        final MemberInMemory<M> empty = starter.get();
        final String overNothing = differenceAfterLoading(snapshot, empty.machine);
        empty.replica.stop();
        throw new AssertionError(null == overNothing ?
            "the state machine's loader keeps some of the state that it should replace: " + overOldState +
            ". A follower that is behind loads a snapshot while it runs, so clear all state in onLoadSnapshot" :
            "the snapshot leaves something out, or the state machine's loader does not restore it: " + overNothing);
    }

    private String differenceAfterLoading(final SnapshotRecords snapshot, final StateMachine follower)
    {
        snapshot.loadInto(follower);
        if (follower.stateDigest() != writer.machine.stateDigest())
        {
            return "the digest was " + writer.machine.stateDigest() + " when the snapshot was taken, and is " +
                follower.stateDigest() + " after it was loaded";
        }
        final String difference = snapshot.differenceTo(SnapshotRecords.of(follower));
        return null == difference ? null : "after loading, the state machine writes another snapshot (" + difference +
            "). The cause can also be the order of a hash map";
    }

    /** Applies steps while a task is open. The task must write the same as if it had run without a pause. */
    private void checkFreezing(final SnapshotRecords expected, final List<Consumer<MemberInMemory<M>>> nextSteps)
    {
        final OpenSnapshot open = new OpenSnapshot(writer.machine);
        int done = 0;
        while (done < nextSteps.size() && writer.machine.isAppliedDuringSnapshot())
        {
            nextSteps.get(done++).accept(writer);
            open.step();
        }
        final String difference = expected.differenceTo(open.finish());
        if (null != difference)
        {
            throw new AssertionError(0 == done ?
                "two snapshots of the same state machine differ (" + difference + "). Their bytes must depend on the " +
                "state alone" :
                "the state machine returns true from isAppliedDuringSnapshot, but later commands change what its " +
                "snapshot task writes (" + difference + "). Freeze the state in onTakeSnapshot, or return false");
        }
        nextSteps.subList(done, nextSteps.size()).forEach(step -> step.accept(writer));
    }
}
