package io.ukehi.sim.scenario.disasters;

import io.ukehi.internal.archive.Range;
import io.ukehi.internal.cli.offline.GroupRestore;
import io.ukehi.internal.cli.offline.QuorumRecovery;
import io.ukehi.internal.cli.offline.TermClock;
import io.ukehi.internal.inspect.WalReader;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Terms;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A small simulation of up to four procedures in a row that lose commands: restores from any backup or any moment of
 * the archive, salvage, and each form of {@code recover-quorum}. The archive may lack the last commands before each,
 * and the operator's clock is off by seconds. {@link DisasterRules} judges ids, tokens and the archive's answers.
 */
public final class Disasters extends SteppedCluster<DisasterMember>
{
    static final long STEP_NS = 50 * SimClock.MS;

    private static final int SECOND_STEPS = 20;
    private static final int PATIENCE_STEPS = 2_000;
    private static final int MAX_CLOCK_ERROR_MS = 2_000;

    /** The disks of a cluster at one moment, by the ids of their members. */
    private record Disks(long identity, Map<Integer, SimDisk> byId)
    {
    }

    final SimArchive archive = new SimArchive(random.split(0));
    final DisasterRules rules = new DisasterRules(this);
    final int founders = random.nextBoolean() ? 1 : 3;
    boolean isLoaded;

    private final List<Supplier<GroupRestore>> backups = new ArrayList<>();
    private Disks olderCopy;
    /** The time that the last procedure has read from the operator's clock, and so made its term. */
    private long procedureMs;
    /** Whether a history has entries that its own cluster has lost, or two clusters have taken turns. */
    boolean isTangled;

    public Disasters(final long seed)
    {
        super(seed, 18, STEP_NS);
        startNs = SimClock.EPOCH_NS;
    }

    @Override
    protected void play() throws IOException
    {
        IntStream.rangeClosed(1, founders).forEach(id -> members.add(new DisasterMember(this, id)));
        Disks lost = null;
        for (int left = random.between(1, 4); left > 0; left--)
        {
            serve();
            crash();
            rules.onCrash();
            rules.askAnyTimes();
            lost = copyDisks();
            carryOutProcedure();
        }
        final long beganNs = serve();
        final long endedNs = timeNs();
        final long production = identity;
        pass(6 * SECOND_STEPS);
        stopAll();
        if (lost.identity != production)
        {
            letReturn(lost);
        }
        rules.askAnyTimes();
        if (!isTangled)
        {
            rules.askForPresent(production, random.between(beganNs, endedNs - SECOND_STEPS * STEP_NS));
        }
    }

    /** Returns when the first client could read. */
    private long serve() throws IOException
    {
        startAll();
        final long beganNs = timeNs();
        work();
        backups.add(FinalCheck.backUp(this, leader(), leader().replica.appliedIndex()));
        olderCopy = copyDisks();
        work();
        if (random.nextBoolean())
        {
            stopAll();
            startAll();
        }
        work();
        return beganNs;
    }

    private void startAll()
    {
        members.stream().filter(member -> null == member.replica).forEach(DisasterMember::start);
        isLoaded = true;
        await(() -> null != settledMembers() && 0 != settledMembers().identity(), PATIENCE_STEPS, "a member leads");
    }

    private void work()
    {
        isLoaded = true;
        pass(random.between(SECOND_STEPS, 3 * SECOND_STEPS));
        isLoaded = false;
        await(() -> null != settledMembers(), PATIENCE_STEPS, "a member leads");
    }

    private void stopAll()
    {
        members.forEach(member -> member.end(random.nextBoolean(), SteppedMember.NEVER));
        pass(random.between(SECOND_STEPS, 5 * SECOND_STEPS));
    }

    /** One member may fall behind first, and the archive may have time for the last entries. */
    private void crash()
    {
        if (3 == members.size() && random.nextBoolean())
        {
            members.get(random.nextInt(3)).end(false, SteppedMember.NEVER);
            work();
        }
        pass(random.nextBoolean() ? 0 : 6 * SECOND_STEPS);
        stopAll();
        pass(random.between(3 * SECOND_STEPS, 10 * SECOND_STEPS));
    }

    private Disks copyDisks()
    {
        final Map<Integer, SimDisk> disks = new TreeMap<>();
        members.forEach(member -> disks.put(member.id, member.disk.afterKill()));
        return new Disks(identity, disks);
    }

    private void putBack(final Disks disks, final int count)
    {
        beginCluster(disks.identity);
        disks.byId.entrySet().stream().limit(count).forEach(disk ->
        {
            members.add(new DisasterMember(this, disk.getKey()));
            members.getLast().disk = disk.getValue();
        });
    }

    /** An old member is started by mistake, or the operator goes back to the whole old cluster. */
    private void letReturn(final Disks old)
    {
        if (old.byId.size() > 1 && random.nextBoolean())
        {
            say("an old member returns");
            putBack(old, 1);
            members.getFirst().start();
        }
        else if (0 == random.nextInt(3))
        {
            say("the old cluster goes on");
            isTangled = true;
            rules.onOldCluster();
            putBack(old, old.byId.size());
            startAll();
            work();
        }
        pass(6 * SECOND_STEPS);
        stopAll();
    }

    private TermClock operatorsClock()
    {
        final long errorMs = random.between(-MAX_CLOCK_ERROR_MS, MAX_CLOCK_ERROR_MS);
        return new TermClock(() -> procedureMs = timeNs() / SimClock.MS + errorMs, ms -> pass(1), this::say);
    }

    private void carryOutProcedure() throws IOException
    {
        final Range moment = rules.anyState();
        final int kind = random.nextInt(6);
        if (kind < 2 && null != moment)
        {
            say("the archive is restored to entry " + moment.toIndex() + " of " + moment.timeline().name());
            // The other histories may be in another archive, so the restore must do without their terms.
            restore(() -> GroupRestore.of(moment, 0));
        }
        else if (kind < 3)
        {
            say("a backup is restored");
            restore(backups.get(random.nextInt(backups.size())));
        }
        else if (3 == kind)
        {
            takeOver(random.between(1, members.size()));
        }
        else if (4 == kind)
        {
            putBack(olderCopy, olderCopy.byId.size());
            acceptLoss();
        }
        else
        {
            members.getFirst().salvage();
            if (1 == members.size())
            {
                acceptLoss();
            }
            else
            {
                takeOver(1);
            }
        }
    }

    /** Each machine has its own command, and the first members may serve before the last one is restored. */
    private void restore(final Supplier<GroupRestore> source)
    {
        beginCluster(random.nextLong() >>> 1 | 1);
        final int[] ids = random.nextBoolean() ? new int[]{1} : new int[]{1, 2, 3};
        isLoaded = true;
        for (final int id : ids)
        {
            final DisasterMember member = new DisasterMember(this, id);
            source.get().timedBy(operatorsClock()).fill(member.disk, member.disk, id,
                Configuration.ofVoters(ids).withIdentity(identity), member.logConfig().bootId(member.bootId),
                random.nextLong() | 1);
            rules.onRestored(Terms.at(procedureMs));
            member.disk = member.disk.handOver();
            member.startDueNs = random.nextBoolean() ? 0 : SteppedMember.NEVER;
            members.add(member);
            pass(random.nextInt(6 * SECOND_STEPS));
        }
    }

    private void takeOver(final int count)
    {
        say(count + " members take over");
        final List<DisasterMember> voters = List.copyOf(members.subList(0, count));
        final int[] ids = voters.stream().mapToInt(member -> member.id).toArray();
        beginCluster(random.nextLong() >>> 1 | 1);
        for (final DisasterMember member : voters)
        {
            for (int times = random.between(1, 2); times > 0; times--)
            {
                new QuorumRecovery(member.disk, 0, operatorsClock()).takeOver(member.disk,
                    WalReader.inspect(member.disk).identity(), member.logConfig().bootId(member.bootId), identity, ids);
                member.disk = member.disk.handOver();
            }
            members.add(member.withSameDisk());
        }
    }

    /** The operator may follow the members' message, and empty a history that their log does not continue. */
    private void acceptLoss()
    {
        say("the members vote again with what they have");
        isTangled = true;
        putBack(copyDisks(), members.size());
        for (final DisasterMember member : members.subList(0, members.size() / 2 + 1))
        {
            new QuorumRecovery(member.disk, 0, operatorsClock()).acceptLoss(null, 0);
        }
        if (random.nextBoolean())
        {
            say("the history begins anew");
            archive.files.keySet().removeIf(name -> name.startsWith("%016x/".formatted(identity)));
        }
    }

    @Override
    protected void afterStep()
    {
        if (null != leader())
        {
            rules.onLeader(leader().replica.raft().term());
        }
        if (null != settledMembers() && leader().replica.appliedIndex() == leader().replica.raft().commitIndex())
        {
            rules.onRead(leader().machine.stateDigest());
        }
    }

    @Override
    protected String settings()
    {
        return founders + " founders";
    }
}
