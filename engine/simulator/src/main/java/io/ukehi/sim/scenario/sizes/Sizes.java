package io.ukehi.sim.scenario.sizes;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.consensus.SharedLimit;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BooleanSupplier;

/**
 * A small simulation of members with unequal memory and disks. The state grows and shrinks, request keys come in
 * bursts, other programs fill the disks, and an operator resizes and replaces members. The rules are:
 * <ul>
 *   <li>On a disk of its own, a member within its limits always recovers unaided.</li>
 *   <li>On a shared disk it loses nothing, and starts even if that is full. It recovers once space returns, or it gets
 *   the bytes that it asks for.</li>
 *   <li>Each limit lies between the least and the greatest capacity of the voters, and the leader names its cause. It
 *   changes only when a member is resized or replaced, and never with the free space. A dead voter holds no limit
 *   that is too high for all others.</li>
 *   <li>Each limit fits each member's memory and disk, or that member says that it is too small.</li>
 *   <li>A learner lowers no limit. It becomes a voter only if the limits fit it, and does become one if they do.</li>
 * </ul>
 */
public final class Sizes extends SteppedCluster<SizedMember>
{
    static final int SEGMENT = SmallStorage.SEGMENT;
    static final long STEP_NS = 50 * SimClock.MS;
    static final int RETENTION_STEPS = 300;

    private static final int PATIENCE_STEPS = 6_000;
    /** Members look at their disks once a second, and a change takes an entry. */
    private static final int AGREEMENT_STEPS = 40;
    private static final int AID_STEPS = 100;

    /** What the leader proposes. */
    enum Load
    {
        NONE, PLAIN, KEYS, GROWTH, SHRINKING
    }

    final int founders = random.nextInt(3) > 0 ? 3 : 1;
    /** Whether other files take much of each file system from the beginning. */
    final boolean areDisksShared = 0 == random.nextInt(4);
    /** The share of the state's size that its snapshot has. */
    final int writtenPercent = random.nextBoolean() ? 100 : random.between(40, 100);
    final int commandsPerStep = random.between(2, 10);
    Load load = Load.NONE;
    /** Whether members have been resized or replaced since the limits were last checked. */
    boolean isResized;
    /** The most bytes of state and keys that a member's snapshots may have. */
    long peakUse;

    private int lastId;
    private Configuration agreed;
    private boolean hasSettled;
    private long peakStateLimit;
    private long peakKeysLimit;
    /** The end of the log when the data or the limits were last too much for a disk. */
    private long beyondIndex;
    private boolean wasBeyond;

    public Sizes(final long seed)
    {
        super(seed, 19, STEP_NS);
        startNs = SimClock.EPOCH_NS;
    }

    @Override
    protected void play()
    {
        while (lastId < founders)
        {
            members.add(new SizedMember(this, ++lastId));
        }
        settle();
        for (int left = random.between(2, 4); left > 0; left--)
        {
            work();
            switch (random.nextInt(4))
            {
                case 0 -> resize();
                case 1 -> replace();
                case 2 -> fillDisks();
                default -> work();
            }
            settle();
        }
        awaitRecovery(() -> isLevel() && 0 == leader().replica.keys().count(), "all keys expire");
        load = Load.KEYS;
        awaitRecovery(() -> members.stream().allMatch(member -> member.isReady() && member.replica.keys().count() > 0),
            "the cluster takes a new key");
    }

    /** Only members on shared disks, and those that were beyond their limits, get any help. */
    private void awaitRecovery(final BooleanSupplier isRecovered, final String what)
    {
        final int firstStep = steps;
        await(() ->
        {
            if (0 == (steps - firstStep + 1) % AID_STEPS)
            {
                members.forEach(SizedMember::giveMissingBytes);
            }
            return isRecovered.getAsBoolean();
        }, PATIENCE_STEPS, what);
    }

    private void work()
    {
        load = random.nextBoolean() ? Load.KEYS : Load.values()[random.between(1, 4)];
        say("the load is " + load);
        pass(random.between(10, 200));
        load = Load.NONE;
    }

    private boolean isLevel()
    {
        return null != settledMembers() &&
            members.stream().allMatch(
                member -> member.isLevelWith(leader()) && 0 == member.replica.room().missingLength());
    }

    /** Waits for rest, checks the limits, and enlarges some members that say that they are too small. */
    private void settle()
    {
        do
        {
            hasSettled = false;
            isResized = false;
            // A restarted follower may get entries before the leader accepts its introductions.
            awaitRecovery(() -> isLevel() && leader().replica.raft().voterCount().upToDate() == members.size(),
                "the cluster recovers from full disks");
            pass(AGREEMENT_STEPS);
            awaitRecovery(this::isLevel, "the cluster recovers from full disks");
        }
        while (isResized);
        hasSettled = true;
        checkLimits(settledMembers());
        for (final SizedMember member : members)
        {
            if (member.saysItIsTooSmall() && random.nextBoolean())
            {
                member.enlarge();
            }
        }
    }

    private void checkLimits(final Configuration now)
    {
        final List<SizedMember> voters = members.stream().filter(member -> now.isVoter(member.id)).toList();
        for (final SharedLimit limit : SharedLimit.ALL)
        {
            final LongSummaryStatistics range =
                voters.stream().mapToLong(member -> member.capacities().of(limit)).summaryStatistics();
            check(range.getMin() <= limit.of(now) && limit.of(now) <= range.getMax(),
                "a limit lies between the voters' capacities", limit);
        }
        final SizedMember smallest =
            voters.stream().min(Comparator.comparingLong(member -> member.capacities().state())).orElseThrow();
        check(smallest.causeOfStateCapacity().at(smallest.id) == leader().replica.raft().limits().causeOf(
            SharedLimit.STATE), "the leader names the cause of a limit", smallest);
        for (final SizedMember member : members)
        {
            check(member.saysItIsTooSmall() ? !member.hasAmpleRoomFor(now) : member.holds(now),
                "a member says that it is too small if a limit does not fit it, and only then", member);
        }
    }

    private void resize()
    {
        final boolean isAll = random.nextBoolean();
        members.stream().filter(member -> isAll || random.nextBoolean())
            .forEach(random.nextBoolean() ? SizedMember::changeMemory : SizedMember::changeDisk);
    }

    /** The old member may have been dead since before the leader's start, or be removed first. */
    private void replace()
    {
        awaitRecovery(this::isLevel, "the cluster recovers from full disks");
        isResized = true;
        final SizedMember old = members.get(random.nextInt(members.size()));
        if (members.size() > 1)
        {
            old.stopReplica();
            members.remove(old);
            members.stream().filter(member -> random.nextBoolean()).forEach(member -> member.end(false, 0));
            if (0 == random.nextInt(3))
            {
                members.forEach(SizedMember::changeMemory);
                awaitRecovery(() -> isLevel() && SharedLimit.ALL.stream().allMatch(limit -> members.stream().anyMatch(
                    member -> SizedMember.isEnough(member.capacities().of(limit), limit.of(settledMembers())))),
                    "each limit fits a voter that runs");
            }
            if (random.nextBoolean())
            {
                awaitRecovery(this::isLevel, "the others go on");
                order(raft -> raft.reconfigure(raft.configuration().minus(old.id)), now -> !now.isMember(old.id),
                    PATIENCE_STEPS, "a member is removed");
                work();
            }
        }
        awaitRecovery(this::isLevel, "the others go on");
        final SizedMember added = new SizedMember(this, ++lastId);
        members.add(added);
        add(added, old);
        old.stopReplica();
        members.remove(old);
    }

    /** A member that is too small stays a learner for a while, until the operator enlarges it. */
    private void add(final SizedMember added, final SizedMember old)
    {
        final String address = SteppedMember.addressOf(added.id);
        final int firstStep = steps;
        awaitRecovery(() ->
        {
            final Configuration now = settledMembers();
            if (null == now || now.isVoter(added.id))
            {
                return null != now;
            }
            final Raft raft = leader().replica.raft();
            if (steps - firstStep > 3 * AGREEMENT_STEPS && null != raft.limits().lackOf(added.id) && !added.isEnlarged)
            {
                check(!added.hasAmpleRoomFor(now), "a member with room is not called too small", added);
                added.enlarge();
            }
            raft.reconfigure(
                now.isMember(old.id) ? now.replace(old.id, added.id, address) : now.plusVoter(added.id, address));
            return false;
        }, "a member that the limits fit becomes a voter");
    }

    private void fillDisks()
    {
        final boolean isAll = random.nextBoolean();
        final List<SizedMember> filled = members.stream().filter(member -> isAll || random.nextBoolean()).toList();
        filled.forEach(member -> member.leaveFree(random.nextBoolean() ? 0 : random.nextInt(6 * SEGMENT)));
        work();
        for (final SizedMember member : filled.stream().filter(any -> random.nextBoolean()).toList())
        {
            member.end(random.nextBoolean(), 0);
            member.leaveFree(0);
            await(member::isReady, PATIENCE_STEPS, "a member starts on a full disk");
        }
        filled.forEach(SizedMember::freeDisk);
    }

    @Override
    protected void afterStep()
    {
        final SizedMember leader = leader();
        final Configuration now = null == leader ? agreed : leader.replica.raft().configuration();
        if (null != agreed && !agreed.equals(now))
        {
            say("the limits are " + now.stateLimit() + " and " + now.keys().limit() + " for " + now);
            check(isResized || !hasSettled ||
                SharedLimit.ALL.stream().allMatch(limit -> limit.of(now) == limit.of(agreed)),
                "a limit changes only with the members' sizes", leader);
            final List<SizedMember> setters =
                members.stream().filter(member -> member.capacities().state() == now.stateLimit()).toList();
            check(now.stateLimit() >= agreed.stateLimit() || setters.isEmpty() ||
                setters.stream().anyMatch(member -> now.isVoter(member.id)), "a learner lowers no limit", setters);
            members.stream().filter(member -> now.isVoter(member.id) && !agreed.isVoter(member.id)).forEach(
                member -> check(member.holds(now), "a member becomes a voter only if the limits fit it", member));
        }
        agreed = now;
        if (null != leader && now.keys().areSet())
        {
            peakStateLimit = Math.max(peakStateLimit, now.stateLimit());
            peakKeysLimit = Math.max(peakKeysLimit, now.keys().limit());
            peakUse = Math.max(peakUse, leader.replica.stateSize() + leader.replica.keys().usedBytes());
            members.forEach(member -> member.onPeaks(peakStateLimit, peakKeysLimit, peakUse));
            forgetOldPeaks(leader, now);
        }
    }

    void onBeyondLimits()
    {
        wasBeyond = true;
    }

    /** Higher limits excuse nobody once all disks hold the present ones, and all snapshots were taken under these. */
    private void forgetOldPeaks(final SizedMember leader, final Configuration now)
    {
        if (wasBeyond || leader.replica.stateSize() > now.stateLimit() ||
            leader.replica.keys().usedBytes() > now.keys().limit() ||
            !members.stream().allMatch(member -> member.diskHolds(now.stateLimit(), now.keys().limit())))
        {
            wasBeyond = false;
            beyondIndex = Math.max(beyondIndex, leader.replica.log().lastIndex());
        }
        else if (members.stream().allMatch(member -> member.isReady() &&
            member.replica.snapshotIndex() > Math.max(beyondIndex, leader.replica.raft().configurationIndex())))
        {
            peakStateLimit = now.stateLimit();
            peakKeysLimit = now.keys().limit();
            peakUse = Math.min(peakUse, peakStateLimit + peakKeysLimit);
            members.forEach(SizedMember::endExcuses);
        }
    }

    @Override
    protected String settings()
    {
        return founders + " founders, " + commandsPerStep + " commands in a step, snapshots of " + writtenPercent +
            " %" + (areDisksShared ? ", shared disks" : "");
    }
}
