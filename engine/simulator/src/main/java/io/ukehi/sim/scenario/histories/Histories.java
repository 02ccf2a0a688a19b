package io.ukehi.sim.scenario.histories;

import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.cli.offline.GroupRestore;
import io.ukehi.internal.consensus.RaftConfig;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.Rehearsal;
import io.ukehi.internal.replica.ReplicaLimits;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.sim.stepped.Tickets;
import io.ukehi.statemachine.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small simulation of a cluster whose archive gets several histories. The members' clocks step by seconds and by
 * years. An operator rehearses a restore, starts a copy of all disks, moves a member, and restores the cluster twice.
 * {@link HistoryRules} asks the archive the operator's questions, and judges the answers by the operator's own clock.
 */
public final class Histories extends SteppedCluster<Histories.Member>
{
    static final long SECOND_NS = 1000 * SimClock.MS;
    static final long MIN_ERROR_NS = 5 * SECOND_NS;
    /** No run lasts so long, so retention may remove nothing. */
    private static final long RETENTION_NS = 3600 * SECOND_NS;
    private static final long YEAR_NS = 365 * 86_400 * SECOND_NS;
    private static final long STEP_NS = 50 * SimClock.MS;
    private static final int PATIENCE_STEPS = 2_000;

    final HistoryRules rules = new HistoryRules(this);
    final SimArchive archive = new SimArchive(random.split(0), rules);

    private final int size = random.nextBoolean() ? 1 : 3;
    private final ArchivePolicy policy = new ArchivePolicy(RETENTION_NS, 0, 1L << 30, SmallStorage.SEGMENT);
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES]);
    /** How far the members' clocks are ahead of the operator's. */
    private long errorNs;
    private long newestTerm;
    private boolean isLoaded;

    public Histories(final long seed)
    {
        super(seed, 16, STEP_NS);
        startNs = SimClock.EPOCH_NS;
    }

    @Override
    protected long wallNs()
    {
        return timeNs() + errorNs;
    }

    @Override
    protected void play() throws IOException
    {
        rules.onCluster(identity, 0, 0);
        IntStream.rangeClosed(1, size).forEach(id -> members.add(new Member(id)));
        live();
        for (int restores = 0; restores < 2; restores++)
        {
            final List<Member> stopped = List.copyOf(members);
            final long productionIdentity = identity;
            rules.isTest = true;
            if (random.nextBoolean())
            {
                restore(Rehearsal.identityOf(random.nextLong()));
            }
            else
            {
                copy(stopped);
            }
            work(12);
            rules.isTest = false;
            beginCluster(productionIdentity);
            members.addAll(stopped);
            work(2);
            end();

            restore(random.nextLong() >>> 1 | 1);
            live();
        }
    }

    private void live() throws IOException
    {
        work(3);
        for (int i = random.between(1, 3); i > 0; i--)
        {
            disturb();
            work(random.between(2, 10));
        }
        end();
        rules.ask();
    }

    private void disturb()
    {
        final long beganNs = timeNs();
        final long wrongNs = (random.nextBoolean() ? 1 : -1) *
            (random.nextBoolean() ? YEAR_NS : random.between(MIN_ERROR_NS, 30 * SECOND_NS));
        final int kind = random.nextInt(6);
        if (kind < 3)
        {
            // Clocks that are behind from one outage to the next leave no trace of which ones were right.
            setClocks(2 == kind ? Math.abs(wrongNs) : wrongNs, kind > 0);
            work(random.between(2, 15));
            setClocks(0, 2 == kind);
            rules.onWrongClocks(beganNs, timeNs(), Math.abs(wrongNs));
        }
        else if (3 == kind)
        {
            setClocks(0, true);
        }
        else if (size > 1)
        {
            final Member member = 4 == kind ? leader() : members.get(random.nextInt(size));
            say(member + (4 == kind ? " restarts" : " moves to another disk"));
            member.end(false, SECOND_NS);
            member.origin += 4 == kind ? 0 : 1;
            work(10);
        }
    }

    private void setClocks(final long newErrorNs, final boolean isAtOutage)
    {
        say("the clocks are " + newErrorNs / SECOND_NS + " s ahead" + (isAtOutage ? " after an outage" : ""));
        if (isAtOutage)
        {
            members.forEach(member -> member.end(false, SteppedMember.NEVER));
            pass(random.between(1, 20));
        }
        if (isAtOutage && newErrorNs < errorNs)
        {
            rules.onClocksBackAtOutage();
        }
        errorNs = newErrorNs;
    }

    /** Starts the members that are down, and gives them commands. */
    private void work(final int seconds)
    {
        members.stream().filter(member -> null == member.replica && member.startDueNs > timeNs() + SECOND_NS)
            .forEach(Member::start);
        await(() -> null != settledMembers(), PATIENCE_STEPS, "a member leads");
        isLoaded = true;
        pass(seconds * SECOND_NS / STEP_NS);
        isLoaded = false;
    }

    /** Stops the members when the archive has all their entries. */
    private void end()
    {
        await(() -> null != settledMembers() && members.stream().allMatch(member -> member.isLevelWith(leader()) &&
            member.link.end.last() == member.log.lastIndex() && null == member.link.problem), PATIENCE_STEPS,
            "the archive gets the last entry");
        newestTerm = leader().replica.raft().term();
        members.forEach(member -> member.end(false, SteppedMember.NEVER));
        pass(random.between(1, 100));
    }

    private void copy(final List<Member> originals)
    {
        say("a copy of the cluster begins");
        beginCluster(identity);
        for (final Member original : originals)
        {
            final Member member = new Member(original.id);
            member.disk = original.disk.afterKill();
            member.origin = original.origin + 1;
            members.add(member);
        }
    }

    private void restore(final long newIdentity) throws IOException
    {
        final Range range = rules.anyMoment();
        say("cluster " + Long.toHexString(newIdentity) + " is restored to entry " + range.toIndex() + " of " +
            range.timeline().name());
        final GroupRestore restore = GroupRestore.of(range, newestTerm).timedBy(termClock());
        beginCluster(newIdentity);
        if (!rules.isTest)
        {
            rules.onCluster(newIdentity, range.timeline().identity(), range.toIndex());
        }
        final int[] ids = IntStream.rangeClosed(1, size).toArray();
        for (final int id : ids)
        {
            final Member member = new Member(id);
            restore.fill(member.disk, member.disk, id, Configuration.ofVoters(ids).withIdentity(identity),
                member.logConfig().bootId(member.bootId), random.nextLong() | 1);
            member.disk = member.disk.handOver();
            members.add(member);
        }
    }

    @Override
    protected String settings()
    {
        return size + " members";
    }

    /** A member with an archiver. */
    final class Member extends SteppedMember
    {
        private Member(final int id)
        {
            super(Histories.this, id, Histories.this.random.split(Histories.this.random.nextLong()));
            origin = 1;
        }

        @Override
        protected LogConfig logConfig()
        {
            return SmallStorage.logConfig().hasPeers(size > 1);
        }

        @Override
        protected SnapshotConfig snapshotConfig()
        {
            return SmallStorage.SNAPSHOTS;
        }

        @Override
        protected RaftConfig raftConfig()
        {
            return pacedBySteps(raftConfigOf(size));
        }

        @Override
        protected SnapshotPolicy policy()
        {
            return SnapshotPolicy.BY_HAND.withEntries(50).withMinEntries(1).keeping(200, 200).withSliceLength(4096);
        }

        @Override
        protected ReplicaLimits limits()
        {
            return smallLimits(64);
        }

        @Override
        protected StateMachine newMachine()
        {
            return new Tickets(rules::onApplied);
        }

        @Override
        protected void beforeStart()
        {
            archiveTo(archive, Histories.this.policy, error -> rules.onReport(error));
        }

        @Override
        protected void act()
        {
            if (isLoaded && isLeader() && 0 == random.nextInt(4))
            {
                command.putInt(0, steps);
                proposeBlock(command.byteArray(), random.between(1, 3));
            }
        }

        @Override
        protected void runHelpers()
        {
            super.runHelpers();
            runArchiver(8);
        }
    }

    /** The operator's time of day at a step, which is also the content of the commands of that step. */
    long timeAt(final int step)
    {
        return startNs + step * STEP_NS;
    }
}
