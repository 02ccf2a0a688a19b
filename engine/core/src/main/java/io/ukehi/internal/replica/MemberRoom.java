package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.consensus.SharedLimit;
import io.ukehi.internal.statemachine.CommandApplier;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the capacities that a member tells the others as its {@link RoomPlan} says, also when its volume is resized.
 * Duty-cycle thread; allocates only then, and for a text.
 */
public final class MemberRoom
{
    private static final long PERIOD_NS = 1_000_000_000L;
    private static final double NEARLY_FULL = 0.8;

    private final RaftConfig config;
    private final Raft raft;
    private final CommandApplier applier;
    private final ReplicaSnapshots snapshots;
    /** Null if the capacities are fixed. */
    private RoomPlan plan;
    private long lookedNs;

    MemberRoom(final RaftConfig config, final Raft raft, final CommandApplier applier, final ReplicaSnapshots snapshots)
    {
        this.config = config;
        this.raft = raft;
        this.applier = applier;
        this.snapshots = snapshots;
    }

    /** Sets the capacities, before the replica starts. */
    public void plan(final RoomPlan ofMachine)
    {
        plan = ofMachine;
        snapshots.reserve.ofAllGroups = plan.reserved();
        followDisk();
    }

    void onCycle(final long nowNs)
    {
        if (null != plan && Math.abs(nowNs - lookedNs) >= PERIOD_NS)
        {
            lookedNs = nowNs;
            // The review also repeats a change of the limits that a full log has refused.
            raft.reviewLimits(followDisk());
        }
    }

    /** Returns whether the disk has another size than before. */
    private boolean followDisk()
    {
        final long diskLength = snapshots.store.totalLength();
        if (plan.shareOf(diskLength) == snapshots.diskShare)
        {
            return false;
        }
        snapshots.diskShare = plan.shareOf(diskLength);
        // A note describes entries of the log, and is far shorter than these.
        snapshots.reserve.noteLength = Math.min(plan.noteLength(), snapshots.diskShare / 16);
        final Room room = plan.on(diskLength);
        SharedLimit.ALL.forEach(limit -> limit.setCapacity(config, room.of(limit)));
        config.limitCauses = plan.causesOf(room);
        return true;
    }

    /** The bytes that the disk lacks for further entries, or for the leader's snapshot; 0 if it lacks none. */
    public long missingLength()
    {
        return snapshots.missingLength();
    }

    /** At a leader: a line with all limits and their causes, and advice for each one that is nearly reached. */
    public List<String> describeLimits()
    {
        final String summary = raft.limits().summary();
        final List<String> lines = new ArrayList<>(summary.isEmpty() ? List.of() : List.of("limits: " + summary));
        final Room used = new Room(snapshots.length.stateSize, applier.timers().count(),
            applier.sessions().memory().keptBytes(), applier.keys().usedBytes());
        for (final SharedLimit limit : SharedLimit.ALL)
        {
            if (0 != raft.limits().causeOf(limit) && used.of(limit) >= NEARLY_FULL * limit.of(raft.configuration()))
            {
                lines.add("nearly full: the group " + raft.limits().explain(limit));
            }
        }
        return lines;
    }
}
