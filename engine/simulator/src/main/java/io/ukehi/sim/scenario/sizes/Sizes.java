package io.ukehi.sim.scenario.sizes;

import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.Replica;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import java.util.List;

/**
 * A small simulation of members with unequal memory and disks. The state grows and shrinks, request keys come in
 * bursts, other programs fill the disks, and an operator resizes and replaces members. The rules are:
 * <ul>
 *   <li>Each agreed limit fits each voter's memory and disk, or that voter says that it is too small.</li>
 *   <li>A member becomes a voter only if the limits fit it, and does become one if the use fits it.</li>
 *   <li>The keys' limit does not rise beyond a voter's disk, even while that voter restarts.</li>
 *   <li>No limit falls below a use that fits all members.</li>
 *   <li>A member starts on a full disk. When the keys have expired and other programs have freed what they took, all
 *   members take commands again, without an operator.</li>
 * </ul>
 */
public final class Sizes extends SteppedCluster<SizedMember>
{
    static final int SEGMENT = SmallStorage.SEGMENT;
    static final long STEP_NS = 50 * SimClock.MS;
    static final int RETENTION_STEPS = 300;

    private static final int PATIENCE_STEPS = 6_000;
    /** Members look at their room twice a second, and a change takes an entry. */
    private static final int AGREEMENT_STEPS = 40;

    /** What the leader proposes. */
    enum Load
    {
        NONE, PLAIN, KEYS, GROWTH, SHRINKING
    }

    final int founders = random.nextInt(3) > 0 ? 3 : 1;
    /** Whether other files take most of each file system from the beginning. The state then stays small. */
    final boolean areDisksShared = 0 == random.nextInt(4);
    /** The share of the state's size that its snapshot has. */
    final int writtenPercent = random.nextBoolean() ? 100 : random.between(40, 100);
    final int commandsPerStep = random.between(2, 10);
    /** Whether the memory holds more keys than a shared disk does, so that only the free space limits the keys. */
    final boolean isKeyMemoryAmple = areDisksShared && random.nextBoolean();
    Load load = Load.NONE;

    private int lastId;
    private Configuration agreed;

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
        if (isKeyMemoryAmple)
        {
            replaceAfterBurst();
        }
        awaitExpiry();
        load = Load.KEYS;
        await(() -> members.stream().allMatch(member -> member.isReady() && member.replica.keys().count() > 0),
            PATIENCE_STEPS, "the cluster takes a new key");
    }

    private void awaitExpiry()
    {
        await(() -> isLevel() && 0 == leader().replica.keys().count(), PATIENCE_STEPS, "all keys expire");
    }

    /** The new member has room for the state, but perhaps not for the keys in the leader's snapshot and log. */
    private void replaceAfterBurst()
    {
        members.forEach(SizedMember::enlarge);
        settle();
        work();
        awaitExpiry();
        replace();
    }

    private void work()
    {
        load = areDisksShared || random.nextBoolean() ? Load.KEYS : Load.values()[random.between(1, 4)];
        say("the load is " + load);
        pass(random.between(10, 200));
        load = Load.NONE;
    }

    private boolean isLevel()
    {
        return null != settledMembers() &&
            members.stream().allMatch(member -> member.isLevelWith(leader()) && !member.log.isFull());
    }

    /** Waits for rest, checks the limits, and enlarges the members that say that they are too small. */
    private void settle()
    {
        await(this::isLevel, PATIENCE_STEPS, "the cluster recovers from full disks");
        for (final SizedMember member : members)
        {
            pass(AGREEMENT_STEPS / members.size());
            await(() -> isLevel() && (member.holds(settledMembers()) || null != member.replica.room().lack()),
                10 * AGREEMENT_STEPS, "each limit fits " + member + ", or it says that it is too small");
            if (null != member.replica.room().lack())
            {
                check(!member.hasAmpleRoomFor(member.replica), "a member with room is not called too small", member);
                member.enlarge();
                await(this::isLevel, PATIENCE_STEPS, "a larger member catches up");
            }
        }
    }

    private void resize()
    {
        final boolean isAll = random.nextBoolean();
        members.stream().filter(member -> isAll || random.nextBoolean()).forEach(SizedMember::changeMemory);
    }

    /** The old member may have been dead since before the leader's start, or be removed first. */
    private void replace()
    {
        await(this::isLevel, PATIENCE_STEPS, "the cluster recovers from full disks");
        final SizedMember old = members.get(random.nextInt(members.size()));
        if (members.size() > 1)
        {
            old.stopReplica();
            members.remove(old);
            members.stream().filter(member -> random.nextBoolean()).forEach(member -> member.end(false, 0));
            if (random.nextBoolean())
            {
                order(raft -> raft.reconfigure(raft.configuration().minus(old.id)), now -> !now.isMember(old.id),
                    PATIENCE_STEPS, "a member is removed");
                work();
            }
        }
        await(this::isLevel, PATIENCE_STEPS, "the others go on");
        final SizedMember added = new SizedMember(this, ++lastId);
        members.add(added);
        if (!added.hasAmpleRoomFor(leader().replica) && !add(added, old, steps + 4 * AGREEMENT_STEPS))
        {
            added.enlarge();
        }
        add(added, old, Integer.MAX_VALUE);
        old.stopReplica();
        members.remove(old);
    }

    private boolean add(final SizedMember added, final SizedMember old, final int untilStep)
    {
        final String address = SteppedMember.addressOf(added.id);
        for (int left = PATIENCE_STEPS; steps < untilStep; left--)
        {
            check(left > 0, "a member with room for the use becomes a voter", added);
            final Configuration now = settledMembers();
            if (null != now && now.isVoter(added.id))
            {
                return true;
            }
            if (null != now)
            {
                leader().replica.raft().reconfigure(
                    now.isMember(old.id) ? now.replace(old.id, added.id, address) : now.plusVoter(added.id, address));
            }
            step();
        }
        return false;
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
            final Replica replica = leader.replica;
            final boolean isBelowUse = now.stateLimit() < Math.min(agreed.stateLimit(), replica.stateSize()) ||
                now.keys().limit() < Math.min(agreed.keys().limit(), replica.keys().usedBytes());
            check(!isBelowUse || !members.stream().allMatch(member -> member.hasAmpleRoomFor(replica)),
                "no limit falls below a use that fits", leader);
            members.stream().filter(member -> now.isVoter(member.id) && !agreed.isVoter(member.id)).forEach(
                member -> check(member.holds(now), "a member becomes a voter only if the limits fit it", member));
            if (agreed.keys().areSet() && now.keys().limit() > agreed.keys().limit())
            {
                members.stream().filter(member -> now.isVoter(member.id)).forEach(member ->
                    check(member.hasDiskFor(now.keys().limit()), "a rising limit for keys fits each disk", member));
            }
        }
        agreed = now;
    }

    @Override
    protected String settings()
    {
        return founders + " founders, " + commandsPerStep + " commands in a step, snapshots of " + writtenPercent +
            " %" + (areDisksShared ? ", shared disks" : "") + (isKeyMemoryAmple ? ", ample memory for keys" : "");
    }
}
