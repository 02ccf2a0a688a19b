package io.ukehi.sim.scenario.archives;

import io.ukehi.internal.archive.ArchivePolicy;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.environment.SimArchive;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.PaddedStateMachine;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A small simulation of three members that share an archive, which is absent, full, failing or hanging at times.
 * Members lose power or their network meanwhile. Then a second cluster uses the same archive. {@link ArchiveRules}
 * judges each step.
 */
public final class Archives extends SteppedCluster<ArchiveMember>
{
    static final long STEP_NS = 50 * SimClock.MS;
    static final int SECOND_STEPS = 20;
    static final int SIZE = 3;
    static final PaddedStateMachine.Settings MACHINE =
        new PaddedStateMachine.Settings(SmallStorage.SEGMENT, true, false);

    private static final int SEGMENT = SmallStorage.SEGMENT;
    /** The run passes the end of an hour, at which the archive begins another directory. */
    private static final long START_NS = TimeUnit.MINUTES.toNanos(59);

    private enum Fault
    {
        ABSENT, FULL, FAILING, HANGING, ONE_HANGING, POWER_CUT, LEADER_CUT_OFF
    }

    final ArchiveRules rules = new ArchiveRules(this);
    final ArchivePolicy policy;
    final SimArchive archive;
    /** Of each member's disk. */
    final long capacity;

    private boolean isLoaded = true;

    public Archives(final long seed)
    {
        super(seed, 13, STEP_NS);
        startNs = START_NS;
        policy = new ArchivePolicy(
            random.nextBoolean() ? 0 : TimeUnit.SECONDS.toNanos(random.between(10, 60)),
            random.nextBoolean() ? 0 : random.between(8, 64) * SEGMENT,
            (random.nextBoolean() ? 1000 : 12) * SEGMENT,
            random.between(SEGMENT / 4, 4 * SEGMENT));
        capacity = 0 == random.nextInt(4) ? 40 * SEGMENT : SimDisk.UNBOUNDED;
        archive = new SimArchive(random.split(0), rules);
    }

    @Override
    protected void play() throws IOException
    {
        live(random.between(2, 4));
        live(0);
    }

    /** The life of one cluster. */
    private void live(final int faultCount) throws IOException
    {
        beginCluster(identity + 1);
        say("cluster " + identity + " begins");
        rules.onNewCluster();
        IntStream.rangeClosed(1, SIZE).forEach(id -> members.add(new ArchiveMember(this, id, random.split(id))));
        members.forEach(ArchiveMember::start);
        isLoaded = true;
        // Some faults meet an archive that has no file yet.
        passSeconds(faultCount > 0 && 0 == random.nextInt(3) ? 0 : 10);
        if (faultCount > 0 && random.nextBoolean())
        {
            // This is longer than a small backlog or a small disk can bridge.
            say("the archive is absent for long");
            archive.isAbsent = true;
            passSeconds(80);
            heal();
            passSeconds(20);
        }
        for (int i = 0; i < faultCount; i++)
        {
            final Fault first = begin();
            passSeconds(random.between(1, 20));
            say(random.nextBoolean() ? begin() + " joins " + first : first + " goes on");
            passSeconds(random.between(1, 20));
            heal();
            passSeconds(random.between(0, 15));
        }
        if (faultCount > 0)
        {
            passSeconds(30);
            checkTakeOver();
        }
        isLoaded = false;
        passSeconds(11);
        rules.checkEnd();
        if (faultCount > 0)
        {
            FinalCheck.after(this, PaddedStateMachine.program(MACHINE), archive, leader().machine.position);
        }
    }

    /** The archive stays within ten seconds even if the member that writes it is lost. */
    private void checkTakeOver()
    {
        final ArchiveMember lost = members.get(random.nextInt(SIZE));
        say(lost + " is lost");
        lost.end(true, SteppedMember.NEVER);
        for (int second = 0; second < 15; second++)
        {
            passSeconds(1);
            rules.checkLag();
        }
    }

    private Fault begin()
    {
        final Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
        final ArchiveMember member = members.get(random.nextInt(SIZE));
        say(fault + ", " + member);
        switch (fault)
        {
            case ABSENT -> archive.isAbsent = true;
            case FULL -> archive.isFull = true;
            case FAILING -> archive.failureRate = 0.05;
            case HANGING -> members.forEach(each -> each.isHanging = true);
            case ONE_HANGING -> member.isHanging = true;
            case POWER_CUT -> Stream.of(member).filter(up -> null != up.replica)
                .forEach(up -> up.end(true, SteppedMember.NEVER));
            case LEADER_CUT_OFF -> side = null == leader() ? 0 : 1L << leader().id;
        }
        rules.onFault(Fault.POWER_CUT == fault || Fault.LEADER_CUT_OFF == fault);

        return fault;
    }

    private void heal()
    {
        say("all is well");
        archive.isAbsent = false;
        archive.isFull = false;
        archive.failureRate = 0;
        side = 0;
        for (final ArchiveMember member : members)
        {
            member.isHanging = false;
            if (null == member.replica)
            {
                member.start();
            }
        }
    }

    private void passSeconds(final int seconds)
    {
        pass((long)seconds * SECOND_STEPS);
    }

    void offerLoad(final ArchiveMember leader)
    {
        if (isLoaded)
        {
            final int count = random.nextBoolean() ? 1 : random.between(2, 8);
            leader.proposeBlock(new byte[random.nextInt((SmallStorage.MAX_PAYLOAD_LENGTH - 128) / count)], count);
        }
    }

    @Override
    protected String settings()
    {
        return policy + ", disks of " + capacity;
    }
}
