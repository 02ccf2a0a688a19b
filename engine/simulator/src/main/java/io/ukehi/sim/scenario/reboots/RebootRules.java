package io.ukehi.sim.scenario.reboots;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.PaddedStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The promises of the default policy for snapshots, as {@link Reboots} checks them.
 * <p>
 * Each rule is followed by its exceptions:
 * <ul>
 *   <li>Each disk stays within a bound that follows from the state's size. Nothing stays of a transfer that was
 *   cut.</li>
 *   <li>Snapshots of a state that does not grow write no more than the log. Exceptions: the first one, or the first two
 *   without a digest. On a small disk they may write twice as much.</li>
 *   <li>The member catches up while the load goes on.</li>
 *   <li>It gets the log if that is shorter than a snapshot. Exceptions: a new leader, or a small disk.</li>
 *   <li>It begins no snapshot while it is behind. Exceptions: its log has grown too long, or its disk is small.</li>
 *   <li>Members write in turn while all are there. Exceptions: short snapshots, small disks, too little time for all
 *   turns, and machines that pause and lack a digest.</li>
 *   <li>A snapshot waits for a voter that is away. Exceptions: those of the turns, a member without a digest, and a log
 *   that has grown too long.</li>
 *   <li>Members without a digest take snapshots at common indexes. Exception: small disks. After a return, long
 *   commands may delay the next common index beyond the run.</li>
 *   <li>A small disk, of five times the state and 24 segments, refuses no command.</li>
 * </ul>
 */
final class RebootRules
{
    /** Spare segments, a prepared one, those that are used in part, the manifests and the small files. */
    private static final int FIXED_SEGMENTS = 12;
    /** A member needs up to two seconds to find that it is behind. */
    private static final int BEHIND_STEPS = 5 * Reboots.SECOND_STEPS / 2;

    private final Reboots world;
    private final RebootSettings settings;
    /** The cluster's position after each step. */
    private final List<Long> positions = new ArrayList<>();
    /** Whether all members have been there so far. */
    private boolean isCalm = true;
    /** The term of the leader that has seen a member go; 0 if there is none. */
    private long awayTerm;
    private int awayStep;

    RebootRules(final Reboots world)
    {
        this.world = world;
        this.settings = world.settings;
    }

    void checkDisk(final RebootMember member)
    {
        final long used = member.disk.allocated();
        // A member that catches up may get entries faster than it applies them. No command waits for that one.
        Rule.check(!member.replica.log().isFull() || !isCalm && !member.isLeader(),
            "a sufficient disk has room for each command", member.id, used);
        Rule.check(used <= diskBound(), "the state's size bounds the disk", member.id, used);
        Rule.check(!isCalm || settings.stateLength() < 2 * SmallStorage.MIN_LOG || member.store.count() <= 2,
            "a long snapshot goes with the log that continues it", member.id, member.store.count());
    }

    private long diskBound()
    {
        final long state = settings.stateLength();
        // Intervals until a snapshot begins. One more passes before it is durable and the older files are gone.
        final int intervals = (settings.hasDigest() && isCalm ? 2 : 4) + settings.skippedIntervals();
        final long snapshots = (isCalm && state >= SmallStorage.MIN_LOG ? 2 : 4) * state;
        final long below = isCalm ? state / 16 : 2 * settings.lag();
        // So short a segment loses a sixth to its header and its unused end.
        final long above = (intervals + 1) * settings.interval() * 6 / 5;
        return snapshots + below + above + FIXED_SEGMENTS * SmallStorage.SEGMENT;
    }

    /** A member begins a snapshot. */
    void checkSnapshot(final RebootMember member)
    {
        final PaddedStateMachine machine = member.machine;
        // The first common index does not wait for bytes, and the next one may come after half of them.
        final long written = (member.taken.size() - (settings.hasDigest() ? 1L : 2L)) * settings.stateLength();
        Rule.check(written <= (settings.isDiskSmall() ? 2 : 1) * machine.position,
            "snapshots write no more than the log", member.id, written);

        final boolean isBehind =
            positions.size() > BEHIND_STEPS && machine.position < positions.get(positions.size() - BEHIND_STEPS);
        final long interval = settings.isPausing() ? settings.stateLength() : settings.interval();
        final boolean isOverdue = machine.position - machine.snapshotPosition > 5 * interval / 2;
        Rule.check(!isBehind || isOverdue || settings.isDiskSmall(),
            "a member catches up before it writes a snapshot", member.id, member.replica.appliedIndex());

        final boolean isVoterAway = positions.size() - awayStep > BEHIND_STEPS &&
            world.members.subList(0, settings.size()).stream().anyMatch(other -> null == other.replica);
        final boolean mayWait = hasTimeForTurns() && settings.hasDigest() && !settings.isPausing() &&
            machine.position - machine.snapshotPosition < 5 * interval / 4;
        Rule.check(!isVoterAway || !mayWait, "a snapshot waits for a voter that is away", member.id, awayStep);
    }

    void afterStep()
    {
        positions.add(world.position);
        if (isCalm && hasTimeForTurns())
        {
            int writers = 0;
            for (final RebootMember member : world.members)
            {
                writers += null != member.replica && member.machine.isWriting && member.taken.size() > 1 ? 1 : 0;
                Rule.check(writers <= 1, "members take turns", member.id, world.position);
            }
        }
    }

    /** At a common index all members that pause write at once. Nobody waits for longer than an interval. */
    private boolean hasTimeForTurns()
    {
        return !settings.isDiskSmall() && settings.stateLength() >= SmallStorage.MIN_LOG &&
            (settings.hasDigest() || !settings.isPausing()) && settings.intervalSteps() >= 40 * settings.size();
    }

    /** A member is about to go or to join. */
    void endCalm()
    {
        isCalm = false;
        if (!needsCommonIndexes() || settings.isPausing())
        {
            return;
        }
        final List<RebootMember> members = world.members.subList(0, settings.size());
        for (final RebootMember member : members)
        {
            final Long index = member.taken.floor(member.replica.snapshotIndex());
            Rule.check(null == index || isShared(member, index),
                "members without a digest take snapshots at common indexes", member.id, member.replica.snapshotIndex());
        }
    }

    private boolean needsCommonIndexes()
    {
        return !settings.hasDigest() && !settings.isDiskSmall();
    }

    private boolean isShared(final RebootMember member, final long index)
    {
        return world.members.stream().anyMatch(other -> other != member && other.taken.contains(index));
    }

    /** @param leader null if the member that has gone was the leader. */
    void onAway(final RebootMember leader)
    {
        awayTerm = null == leader ? 0 : leader.replica.raft().term();
        awayStep = positions.size();
    }

    /** A member has caught up. Only a leader keeps log for others, so a new one may have none. */
    void checkReturn(final RebootMember member)
    {
        final Raft raft = member.replica.raft();
        if (RebootSettings.Absence.SHORT == settings.absence() && !settings.isDiskSmall() && awayTerm == raft.term())
        {
            Rule.check(0 == raft.snapshots().installedIndex(),
                "a member gets the log if that is shorter than a snapshot", member.id,
                raft.snapshots().installedIndex());
        }
    }

    /** Whether a member has a later snapshot, and a common one if it needs that and the run reaches such an index. */
    boolean hasSnapshotAfter(final RebootMember member, final long index)
    {
        final long newest = member.replica.snapshotIndex();
        if (newest <= index)
        {
            return false;
        }
        Rule.check(Arrays.stream(member.disk.list()).noneMatch(name -> name.endsWith(".offer")),
            "nothing stays of a transfer that was cut", member.id, newest);
        return !needsCommonIndexes() || SnapshotPolicy.ENTRIES_DEFAULT == settings.entries() ||
            isShared(member, newest);
    }
}
