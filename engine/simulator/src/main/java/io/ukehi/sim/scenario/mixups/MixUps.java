package io.ukehi.sim.scenario.mixups;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.internal.raft.ClaimedMemberException;
import io.ukehi.log.StorageException;
import io.ukehi.raft.Role;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.Simulation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Simulates operators' mistakes, from one seed: disks are lost, directories are restored from older copies, copied to
 * other machines and swapped between clusters, log files are deleted, and settings name other members than before.
 * Machines are suspended. The network and the disks themselves work. The rules are:
 * <ul>
 *   <li>an entry of a cluster is the same for all of its members, and a term has one leader;</li>
 *   <li>a leader has all entries that its cluster has acknowledged in earlier terms;</li>
 *   <li>an older copy is in doubt before a member that remembers a later run accepts it;</li>
 *   <li>a read shows all that was acknowledged before it;</li>
 *   <li>no member begins a cluster while members of an existing one can tell it, or without all its members;</li>
 *   <li>a member that has heard of a cluster begins no other, even if all members of that one lose their disks;</li>
 *   <li>after the mistakes, a cluster has a leader if most of its members have lost nothing.</li>
 * </ul>
 */
public final class MixUps implements Simulation
{
    /** What people do in one world. */
    static final int ACTS = 20;

    static final int MAX_MEMBERS = 5;
    private static final long STEP_NS = 2 * SimClock.MS;
    private static final long TIMEOUT_NS = 40 * MixUpHost.ELECTION_MAX_NS;

    private record Message(long dueNs, long order, int from, int to, byte[] bytes)
    {
    }

    /** A directory as it was, whose it is, and how many runs it had had. */
    private record Copy(SimDisk disk, int address, long runIds)
    {
    }

    private final SimRandom random;
    private final List<MixUpHost> machines = new ArrayList<>();
    private final PriorityQueue<Message> messages = new PriorityQueue<>(
        Comparator.comparingLong(Message::dueNs).thenComparingLong(Message::order));
    private final List<Copy> copies = new ArrayList<>();
    /** By cluster: the command at each index, the highest index acknowledged in each term, and who led which term. */
    private final Map<Long, Map<Long, Long>> committed = new HashMap<>();
    private final Map<Long, Map<Long, Long>> acknowledged = new HashMap<>();
    private final Map<Long, Map<Long, MixUpHost>> leaders = new HashMap<>();
    /** Machines whose directory is an older copy that has not caught up. */
    private final Set<MixUpHost> restored = new HashSet<>();
    private final Map<Long, Long> newNsByLogId = new HashMap<>();
    private final boolean isEqualLists;
    /** The setting with which an image of a volume is as safe as a copy of files. */
    final boolean isWitnessRequired;
    private final int size;
    /** How many candidates have won a term without entries that a later term had acknowledged already. */
    int lateLeaderCount;
    private long timeNs = SimClock.MS;
    private long order;
    private long value;
    private long digest;
    private boolean isStruck;
    /** The copy that the latest act has restored, until it is in doubt; otherwise null. */
    private Copy unnoticed;
    /** For people. */
    private final StringBuilder story = new StringBuilder();

    public MixUps(final long seed)
    {
        random = new SimRandom(SimRandom.mix(seed) ^ 0x6D69785570L);
        isWitnessRequired = 0 == random.nextInt(3);
        size = random.between(1, MAX_MEMBERS);
        isEqualLists = random.nextInt(4) > 0;
        addCluster();
        if (random.nextInt(3) == 0)
        {
            // Another one, whose members have the same ids.
            addCluster();
        }
    }

    private void addCluster()
    {
        final int first = machines.size();
        for (int id = 1; id <= size; id++)
        {
            final int[] settings = new int[size + 1];
            final int known = isEqualLists ? size : Math.max(id, random.between(1, size));
            for (int other = 1; other <= known; other++)
            {
                settings[other] = first + other;
            }
            machines.add(new MixUpHost(this, first + id, id, settings, random.split(first + id)));
        }
    }

    /**
     * Simulates the operators' mistakes, then a quiet time.
     *
     * @throws Violation if a rule is broken.
     */
    @Override
    public void run()
    {
        try
        {
            machines.forEach(this::start);
            if (isEqualLists && size >= 3 && random.nextBoolean())
            {
                forgetBehindTheBackOfAMinority();
            }
            for (int i = 0; i < ACTS; i++)
            {
                pass(random.nextLong(4 * MixUpHost.ELECTION_MAX_NS));
                act();
            }
            machines.stream().filter(machine -> !machine.isUp()).forEach(this::start);
            pass(MixUpHost.BOOTSTRAP_NS + TIMEOUT_NS);
            if (!isStruck && isEqualLists)
            {
                Rule.check(machines.stream().anyMatch(MixUpHost::isLeader),
                    "members that have lost nothing elect a leader", 0, timeNs);
            }
        }
        catch (final Violation violation)
        {
            throw violation;
        }
        catch (final Throwable thrown)
        {
            throw new Violation(thrown.toString(), thrown);
        }
    }

    /**
     * Plays what hardly any seed reaches by chance: a candidate is suspended while its votes are on their way, and gets
     * them after the others have gone on. It needs a seed with one cluster of at least three members.
     */
    void runWithLateVotes()
    {
        machines.forEach(this::start);
        pass(MixUpHost.BOOTSTRAP_NS + TIMEOUT_NS);
        final MixUpHost leader = awaitRole(Role.LEADER);
        leader.kill();
        start(leader);
        final MixUpHost candidate = awaitRole(Role.CANDIDATE);
        final List<Message> late = new ArrayList<>();
        for (long ns = 0; ns < MixUpHost.ELECTION_MIN_NS / 2; ns += STEP_NS)
        {
            messages.stream().filter(message -> candidate.address == message.to).forEach(late::add);
            messages.removeAll(late);
            pass(STEP_NS);
        }
        candidate.isSuspended = true;
        pass(TIMEOUT_NS);
        candidate.isSuspended = false;
        late.forEach(message -> candidate.hear(message.bytes));
        pass(TIMEOUT_NS);
    }

    private MixUpHost awaitRole(final Role role)
    {
        for (long ns = 0; ns < TIMEOUT_NS; ns += STEP_NS)
        {
            pass(STEP_NS);
            for (final MixUpHost machine : machines)
            {
                if (role == machine.replica().raft().role())
                {
                    return machine;
                }
            }
        }
        throw new IllegalStateException("no member became " + role + " " + describe());
    }

    private void start(final MixUpHost machine)
    {
        try
        {
            machine.start();
        }
        catch (final StorageException ex)
        {
            // Refused, as a group of one is that has lost its log: its operator begins anew.
            Rule.check(isStruck, "a directory that nobody has touched can be used: " + ex.getMessage(),
                machine.address, 0);
            machine.disk = new SimDisk();
            machine.start();
        }
    }

    private void pass(final long durationNs)
    {
        final long endNs = timeNs + durationNs;
        while (timeNs < endNs)
        {
            timeNs += STEP_NS;
            while (!messages.isEmpty() && messages.peek().dueNs <= timeNs)
            {
                final Message message = messages.poll();
                final MixUpHost to = machines.get(message.to - 1);
                if (to.isUp() && !to.isSuspended)
                {
                    guarded(to, () -> to.hear(message.bytes));
                }
            }
            for (final MixUpHost machine : machines)
            {
                if (machine.isSuspended)
                {
                    machine.sleep(STEP_NS);
                }
                else if (machine.isUp())
                {
                    guarded(machine, machine::cycle);
                }
                if (machine.isLeader() && 0 == random.nextInt(20))
                {
                    machine.read(random.nextBoolean() ? Consistency.LEASE : Consistency.LINEARIZABLE,
                        acknowledgedUpTo(machine.replica().raft().clusterIdentity(), Long.MAX_VALUE));
                }
                if (machine.isLeader() && 0 == random.nextInt(20) && machine.write(++value))
                {
                    machine.cycle();
                }
            }
            checkRestoredCopy();
        }
    }

    /** The wait for witnesses hides most effects of a copy that nobody notices, so this checks the notice itself. */
    private void checkRestoredCopy()
    {
        final MixUpHost copy = null == unnoticed ? null : machines.get(unnoticed.address - 1);
        if (null == copy || !copy.isUp() || 0 != copy.replica().raft().doubtfulTo())
        {
            unnoticed = null;
            return;
        }
        Rule.check(machines.stream().noneMatch(other -> other != copy && other.hasAccepted(copy)),
            "an older copy is in doubt before a member accepts it", copy.address, copy.runNumber());
    }

    /** A node that learns that another has its id ends; nothing else may end one. */
    private void guarded(final MixUpHost machine, final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final ClaimedMemberException expected)
        {
            Rule.check(isStruck, "nobody claims the id of a member whose directory was never copied",
                machine.address, 0);
            machine.kill();
            restored.remove(machine);
            machine.disk = new SimDisk();
        }
    }

    void send(final int from, final int to, final byte[] bytes)
    {
        digest = SimRandom.mix(digest ^ timeNs) + (bytes.length * 31L + from) * 31 + to;
        messages.add(new Message(timeNs + random.nextLong(5 * SimClock.MS), order++, from, to, bytes));
    }

    /**
     * A minority is down or suspended while the others acknowledge entries. Then one of those forgets them, and meets
     * the minority while all members that know better are down.
     */
    private void forgetBehindTheBackOfAMinority()
    {
        pass(0 == random.nextInt(8) ? 0 : random.nextLong(4 * MixUpHost.ELECTION_MAX_NS));
        final List<MixUpHost> members = new ArrayList<>(machines.subList(0, size));
        Collections.rotate(members, random.nextInt(size));
        final MixUpHost forgetful = members.getLast();
        final List<MixUpHost> minority = members.subList(0, (size - 1) / 2);
        final SimDisk image = forgetful.disk.afterKill();
        if (random.nextBoolean())
        {
            forgetful.kill();
            start(forgetful);
            pass(random.nextLong(2 * MixUpHost.ELECTION_MAX_NS));
        }
        minority.forEach(machine -> machine.isSuspended = true);
        pass(5 * MixUpHost.ELECTION_MAX_NS);
        members.forEach(machine -> tell("before the majority is killed", machine));
        members.stream().filter(machine -> !machine.isSuspended || 0 == random.nextInt(3)).forEach(MixUpHost::kill);
        final boolean isLost = 0 == random.nextInt(3);
        isStruck = isLost;
        forgetful.disk = isLost ? new SimDisk() : image;
        forgetful.origin += isWitnessRequired ? 0 : 1;
        start(forgetful);
        tell(isLost ? "disk lost" : "older copy", forgetful);
        pass(MixUpHost.ELECTION_MIN_NS);
        minority.forEach(machine -> machine.isSuspended = false);
        minority.stream().filter(machine -> !machine.isUp()).forEach(this::start);
        pass(random.nextLong(3 * MixUpHost.WITNESS_NS));
        members.stream().filter(machine -> !machine.isUp()).forEach(this::start);
        for (long ns = 0; !isLost && !forgetful.isSure() && ns < TIMEOUT_NS; ns += MixUpHost.ELECTION_MIN_NS)
        {
            pass(MixUpHost.ELECTION_MIN_NS);
        }
        Rule.check(isLost || forgetful.isSure(), "an older copy votes again when all members are up",
            forgetful.address, timeNs);
    }

    private void act()
    {
        unnoticed = null;
        final MixUpHost machine = machines.get(random.nextInt(machines.size()));
        if (machine.isUp())
        {
            if (random.nextInt(3) > 0)
            {
                tell("killed", machine);
                machine.kill();
            }
            return;
        }
        restored.removeIf(MixUpHost::isSure);
        switch (random.nextInt(9))
        {
            case 0 -> lose(machine);
            case 1 -> copies.add(new Copy(machine.disk.afterKill(), machine.address, machine.runNumber()));
            case 2, 3 -> restore(machine);
            case 4 -> swap(machine, machines.get(random.nextInt(machines.size())));
            case 5 -> cleanUp(machine);
            default ->
            {
                // It was only restarted.
            }
        }
        start(machine);
        tell("started", machine);
        if (restored.contains(machine) && random.nextInt(2) > 0)
        {
            // Its vote is needed, perhaps for one that was down while the leader acknowledged more.
            machines.stream().filter(MixUpHost::isLeader).forEach(leader ->
            {
                tell("killed", leader);
                leader.kill();
            });
        }
    }

    private void tell(final String what, final MixUpHost machine)
    {
        story.append("\n  ").append(timeNs / SimClock.MS).append(" ms ").append(what).append(": ").append(machine);
    }

    private void lose(final MixUpHost machine)
    {
        tell("disk lost", machine);
        isStruck = true;
        machine.disk = new SimDisk();
    }

    /** The log's files are gone, and nothing else. */
    private void cleanUp(final MixUpHost machine)
    {
        tell("log files lost", machine);
        isStruck = true;
        for (final String name : machine.disk.list())
        {
            if (name.startsWith("wal-"))
            {
                machine.disk.lose(name);
            }
        }
    }

    /**
     * Only where all others remember that there was a later run: what nobody remembers, nobody can miss. A member that
     * is alone goes on from its backup.
     */
    private void restore(final MixUpHost machine)
    {
        if (machine.isAlone() || !restored.isEmpty())
        {
            return;
        }
        for (final Copy copy : copies)
        {
            final boolean isRemembered = machines.stream().allMatch(other -> other == machine ||
                other.memberId != machine.memberId && other.runNumberOf(machine.memberId) > copy.runIds);
            if (copy.address == machine.address && isRemembered)
            {
                tell("older copy, of run " + copy.runIds, machine);
                isStruck = true;
                machine.disk = copy.disk.afterKill();
                restored.add(machine);
                unnoticed = copy;
                return;
            }
        }
    }

    /** Two members with one id in two clusters. */
    private void swap(final MixUpHost one, final MixUpHost other)
    {
        if (one != other && one.memberId == other.memberId && !other.isUp())
        {
            tell("swapped with machine " + other.address, one);
            isStruck = true;
            final SimDisk disk = one.disk;
            one.disk = other.disk;
            other.disk = disk;
            copies.clear();
        }
    }

    void onRoleChange(final MixUpHost machine, final Role role, final long term)
    {
        final long identity = machine.replica().raft().clusterIdentity();
        if (Role.LEADER != role || 0 == identity)
        {
            return;
        }
        final MixUpHost before = leaders.computeIfAbsent(identity, id -> new HashMap<>()).putIfAbsent(term, machine);
        Rule.check(null == before || before == machine, "a term of a cluster has one leader",
            machine.address, term);
        // A suspended candidate may get its last vote after a later term has begun. It commits nothing, and the rules
        // for entries and reads check that.
        final long least = acknowledgedUpTo(identity, term);
        Rule.check(machine.replica().log().lastIndex() >= least,
            "a leader has all that its cluster has acknowledged", machine.address, least);
        lateLeaderCount += machine.replica().log().lastIndex() < acknowledgedUpTo(identity, Long.MAX_VALUE) ? 1 : 0;
    }

    /** The highest index that a cluster has acknowledged in this term or an earlier one; 0 if there is none. */
    private long acknowledgedUpTo(final long identity, final long term)
    {
        long highest = 0;
        for (final Map.Entry<Long, Long> entry : acknowledged.getOrDefault(identity, Map.of()).entrySet())
        {
            highest = entry.getKey() <= term ? Math.max(highest, entry.getValue()) : highest;
        }
        return highest;
    }

    void onCommitted(final MixUpHost machine, final long index, final long command, final boolean isAcknowledged)
    {
        final long identity = machine.replica().raft().clusterIdentity();
        Rule.check(0 != identity, "what is committed belongs to a cluster", machine.address, index);
        final Long before = committed.computeIfAbsent(identity, id -> new HashMap<>()).putIfAbsent(index, command);
        Rule.check(null == before || before == command, "an entry is the same for all members of a cluster",
            machine.address, index);
        if (isAcknowledged)
        {
            acknowledged.computeIfAbsent(identity, id -> new HashMap<>())
                .merge(machine.replica().raft().term(), index, Math::max);
        }
    }

    /**
     * A leader has written the first entry of a cluster. No member that was up beside it for long enough to say so
     * belongs to another cluster, and none was down ever since the leader's directory was new.
     */
    void onBegun(final MixUpHost leader)
    {
        final long sinceNs = timeNs - 20 * MixUpHost.INTRODUCTION_NS;
        for (int id = 1; id < leader.settings.length; id++)
        {
            final MixUpHost other = leader.settings[id] > 0 ? machines.get(leader.settings[id] - 1) : leader;
            Rule.check(other == leader || !other.isUp() || other.runNs > sinceNs || leader.runNs > sinceNs ||
                0 == other.replica().raft().clusterIdentity() ||
                other.replica().raft().clusterIdentity() == leader.replica().raft().clusterIdentity(),
                "no cluster begins beside a member of another", leader.address, other.address);
            Rule.check(other.isUp() || other.endNs >= leader.newNs,
                "a new cluster waits for silent members", leader.address, other.address);
        }
    }

    /** When a member first started on the directory with this log. */
    long newNsOf(final long logId)
    {
        return newNsByLogId.computeIfAbsent(logId, any -> timeNs);
    }

    long timeNs()
    {
        return timeNs;
    }

    @Override
    public String describe()
    {
        final StringBuilder text = new StringBuilder("at ").append(timeNs / SimClock.MS).append(" ms");
        machines.forEach(machine -> text.append("\n  ").append(machine));
        return text.append("\nwhat happened:").append(story).toString();
    }

    @Override
    public long digest()
    {
        return digest;
    }
}
