package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.LimitUse;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.consensus.SharedLimit;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryCursor;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.statemachine.CommandApplier;
import io.ukehi.internal.statemachine.Timers;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which capacities a member tells the others. They begin as its {@link Plan} says, and change for two reasons:
 * <ul>
 *   <li>A plan is cautious. If a higher limit is in force and the cluster uses more than half of the planned amount,
 *   the member offers twice that use, as far as its memory and disk can hold it. So a new plan does not make a cluster
 *   refuse what fits.</li>
 *   <li>Other files may share the disk. The capacity for request keys follows the space that these leave, because only
 *   entries remove expired keys, and a disk that is full of keys could take no entry.</li>
 * </ul>
 * Duty-cycle thread; allocates only when a capacity or a limit is about to change.
 */
public final class MemberRoom implements LimitUse
{
    /** The free space is measured late, so the greatest space of such a period counts. */
    private static final long PERIOD_NS = 500_000_000L;
    /** The cursor copies so much of a sealed segment at a time. */
    private static final int READ_LENGTH = 64 * 1024;
    /** A longer backlog counts as too much growth, because reading all of it would hold up the duty cycle. */
    private static final long MAX_BACKLOG_LENGTH = 1024 * 1024;

    /**
     * What a member's machine has room for.
     *
     * @param planned        fits memory and disk with all amounts at once.
     * @param most           the greatest amounts that the memory and the settings allow.
     * @param diskLength     this group's share of the file system.
     * @param snapshotLength the longest snapshot that the disk allows.
     * @param groups         that share the disk.
     * @param reserved       the bytes that all of these keep free for their next snapshots.
     */
    public record Plan(Room planned, Room most, long diskLength, long snapshotLength, int groups, AtomicLong reserved)
    {
    }

    private final RaftConfig config;
    private final Raft raft;
    private final RaftLog log;
    private final CommandApplier applier;
    private final ReplicaSnapshots snapshots;
    private final CatchUp catchUp;
    private final long segmentLength;
    /** Null if the capacities are fixed. */
    private Plan plan;
    /** The capacity for keys is the lower of these two. */
    private long keysByPlan;
    private long keysBySpace = Long.MAX_VALUE;
    /** The highest {@link #keysBySpace} that a measurement has given, or the limit at the start if that is higher. */
    private long mostKeysBySpace;
    /** By the plan, or by the space that was seen, which is more for the largest of several groups. */
    private long longestSnapshot;
    private long lookedNs;
    private boolean wasKnown;
    private boolean hasLooked;

    MemberRoom(
        final RaftConfig config,
        final Raft raft,
        final RaftLog log,
        final CommandApplier applier,
        final ReplicaSnapshots snapshots,
        final CatchUp catchUp,
        final long segmentLength)
    {
        this.config = config;
        this.raft = raft;
        this.log = log;
        this.applier = applier;
        this.snapshots = snapshots;
        this.catchUp = catchUp;
        this.segmentLength = segmentLength;
    }

    /** Sets the capacities, before the replica starts. */
    public void plan(final Plan ofMachine)
    {
        plan = ofMachine;
        keysByPlan = plan.planned.keys();
        config.uncheckedKeyCapacity = keysByPlan;
        mostKeysBySpace = raft.configuration().keys().limit();
        longestSnapshot = plan.snapshotLength;
        snapshots.reserve.ofAllGroups = plan.reserved;
        snapshots.retention.plannedSpace = plan.diskLength;
        snapshots.retention.groups = plan.groups;
        SharedLimit.ALL.forEach(limit -> limit.setCapacity(config, plan.planned.of(limit)));
        SharedLimit.KEYS.setCapacity(config, keysCapacity());
    }

    /**
     * A restarted member lets the limit rise only after it has checked its space, because its plan ignores other files.
     * Keys could outgrow its disk meanwhile, and the limit would then not fall again. So a member that starts on a
     * full disk holds the limit where it is, until it gets space or is removed.
     */
    private long keysCapacity()
    {
        final Configuration agreed = raft.configuration();
        final boolean isSpaceChecked = 0 == config.uncheckedKeyCapacity;
        return Math.min(keysByPlan, isSpaceChecked || !agreed.keys().areSet() ? keysBySpace : agreed.keys().limit());
    }

    /** Called before the member tells the others that it is up to date, because a leader then trusts its capacities. */
    void onCycle(final long nowNs)
    {
        final boolean isKnown = isKnown();
        if (catchUp.isUpToDate() && !snapshots.isLoading() && (!wasKnown || nowNs - lookedNs >= PERIOD_NS))
        {
            look(wasKnown);
            lookedNs = nowNs;
            hasLooked = true;
        }
        else if (!hasLooked && null != plan && !snapshots.isLoading() &&
            !raft.configuration().isVoter(config.nodeId) && snapshots.retention.freeLength >= segmentLength)
        {
            followSpaceAsLearner();
        }
        if (keysBySpace < mostKeysBySpace && catchUp.entries() > 0 && snapshots.retention.freeLength < segmentLength)
        {
            // The others go on without this member, so its full disk must not make them refuse keys. But with more
            // keys than its disk has ever had room for, it could not catch up again.
            keysBySpace = mostKeysBySpace;
            SharedLimit.KEYS.setCapacity(config, keysCapacity());
        }
        wasKnown = isKnown;
    }

    /** A learner may pass its check before it counts as up to date, so its capacity follows its disk from the start. */
    private void followSpaceAsLearner()
    {
        followSpace(snapshots.retention.bestSpace());
        final long capacity = keysCapacity();
        if (capacity != SharedLimit.KEYS.capacityOf(config))
        {
            SharedLimit.KEYS.setCapacity(config, capacity);
            raft.reviewLimits(true);
        }
    }

    private void look(final boolean isPeriodOver)
    {
        if (null != plan)
        {
            final long space = snapshots.retention.pollSpace();
            longestSnapshot = Math.max(longestSnapshot, Room.snapshotLengthFor(space, segmentLength));
            // A learner cannot wait for a whole period, because the leader promotes it by its first capacities.
            if (isPeriodOver || !raft.configuration().isVoter(config.nodeId))
            {
                followSpace(space);
            }
            else
            {
                followRegainedSpace();
            }
            // Frequent snapshots allow no exact measurement, but the free bytes alone may hold all planned keys.
            final long freeShare = snapshots.retention.freeLength / plan.groups;
            if (isPeriodOver &&
                leftFor(SharedLimit.KEYS, Room.snapshotLengthFor(freeShare, segmentLength)) >= keysByPlan)
            {
                config.uncheckedKeyCapacity = 0;
            }
        }
        final Configuration agreed = raft.configuration();
        for (int i = 0; i < SharedLimit.ALL.size(); i++)
        {
            final SharedLimit limit = SharedLimit.ALL.get(i);
            final long before = limit.capacityOf(config);
            final long capacity = null == plan ? before : capacity(limit, agreed);
            if (capacity != before)
            {
                limit.setCapacity(config, capacity);
            }
            if (capacity != before || capacity < limit.of(agreed))
            {
                raft.reviewLimits(capacity != before);
            }
        }
    }

    private long capacity(final SharedLimit limit, final Configuration agreed)
    {
        final long wanted = limit.isSetIn(agreed) ? Math.min(limit.of(agreed), 2 * needed(limit)) : 0;
        final long offered = Math.min(Math.min(wanted, plan.most.of(limit)), leftFor(limit, longestSnapshot));
        if (SharedLimit.KEYS != limit)
        {
            return Math.max(limit.capacityOf(config), offered);
        }
        keysByPlan = Math.max(keysByPlan, offered);
        return keysCapacity();
    }

    /**
     * Runs when a voter has caught up, and during an election. The voter must not call itself too small because of a
     * measurement from before its absence. Other programs may have taken space again, so the latest measurement counts
     * and not the greatest. A single measurement may be too low, so it only raises the capacity.
     */
    private void followRegainedSpace()
    {
        final long before = keysBySpace;
        if (Long.MAX_VALUE != before)
        {
            followSpace(snapshots.retention.latestSpace);
            keysBySpace = Math.max(before, keysBySpace);
        }
    }

    /** Each change costs an entry, so the capacity keeps a distance from what fits. */
    private void followSpace(final long space)
    {
        if (space > 0)
        {
            final long length = Room.snapshotLengthFor(space, segmentLength);
            final long fitting = Math.max(Math.max(segmentLength, length / 8), leftFor(SharedLimit.KEYS, length));
            final long needed = needed(SharedLimit.KEYS);
            // The space of one of several groups swings with its own log, so only a use beyond the capacity counts.
            final long wanted = plan.groups > 1 ? used(SharedLimit.KEYS) : 2 * needed;
            if (fitting < Math.min(keysByPlan, keysBySpace) ||
                keysBySpace < Math.clamp(wanted, fitting / 2, fitting / 4 * 3))
            {
                keysBySpace = Math.clamp(2 * needed, fitting / 4 * 3, fitting / 8 * 7);
            }
            // A space that holds all of keysByPlan still sets a bound, because keysByPlan may rise at any look.
            keysBySpace = fitting / 8 * 7 >= keysByPlan ? fitting / 8 * 7 : Math.min(keysBySpace, fitting);
            mostKeysBySpace = Math.max(mostKeysBySpace, keysBySpace);
            config.uncheckedKeyCapacity = 0;
        }
    }

    /** How much fits into a snapshot beside the present use of the other limits. An eighth is left to the keys. */
    private long leftFor(final SharedLimit limit, final long snapshotLength)
    {
        final SnapshotLength length = snapshots.length;
        final long state = length.expected() - length.engineLength;
        final long timers = applier.timers().encodedLength();
        final long replies = used(SharedLimit.REPLIES);
        final long keys = Math.max(used(SharedLimit.KEYS), snapshotLength / 8);
        final long left = snapshotLength - state - timers - replies - keys;
        // The state machine counts its memory, which may be far more than it writes.
        final double sizeOfByte = Math.max(1, (double)used(SharedLimit.STATE) / Math.max(1, state));
        return limit.choose((long)((left + state) * sizeOfByte),
            (left + timers) / Timers.ENCODED_LENGTH, left + replies, left + keys);
    }

    /** A state machine that does not count its size may have reached its limit. */
    private long used(final SharedLimit limit)
    {
        final long size = snapshots.length.stateSize;
        return limit.choose(size >= 0 ? size : Math.min(raft.configuration().stateLimit(), Long.MAX_VALUE / 4),
            applier.timers().count(), applier.sessions().memory().keptBytes(), applier.keys().usedBytes());
    }

    /** Commands get only fifteen sixteenths of the keys' limit, and further ones are in flight. */
    @Override
    public long needed(final SharedLimit limit)
    {
        return used(limit) + used(limit) / 15;
    }

    /**
     * Estimates that an entry adds one timer, and its own length to each other use. It can add more, as with a long
     * reply. The lower limit then refuses further growth, as any full limit does.
     */
    @Override
    public boolean mayOutgrow(final SharedLimit limit, final long capacity)
    {
        if (SharedLimit.TIMERS == limit)
        {
            return log.lastIndex() - applier.appliedIndex() > capacity - needed(limit);
        }
        // A lasting cursor would keep a buffer for the longest entry that it has read.
        final EntryCursor cursor = log.newCursor();
        long left = Math.min(capacity - needed(limit), MAX_BACKLOG_LENGTH);
        for (long index = applier.appliedIndex() + 1; left >= 0 && index <= log.lastIndex(); index += cursor.count())
        {
            if (log.read(index, log.lastIndex(), READ_LENGTH, cursor) <= 0)
            {
                return true;
            }
            left -= cursor.length();
        }
        return left < 0;
    }

    @Override
    public boolean isKnown()
    {
        return catchUp.isUpToDate() && !snapshots.isLoading() && applier.appliedTerm() == raft.term();
    }

    /** Keys expire. Other data stays, and a cluster that has worked on small disks must not refuse all writes. */
    @Override
    public long floor(final SharedLimit limit)
    {
        return null == plan || SharedLimit.KEYS == limit ? 0 : plan.most.of(limit);
    }

    /** Says why this member is too small for its cluster; null if it is not, or does not know yet. */
    public String lack()
    {
        final Configuration agreed = raft.configuration();
        for (int i = 0; wasKnown && i < SharedLimit.ALL.size(); i++)
        {
            final SharedLimit limit = SharedLimit.ALL.get(i);
            final long capacity = limit.capacityOf(config);
            if (!SharedLimit.isEnough(capacity, limit.of(agreed)) && capacity < needed(limit))
            {
                return limit.describeLack(capacity, needed(limit));
            }
        }
        return null;
    }
}
