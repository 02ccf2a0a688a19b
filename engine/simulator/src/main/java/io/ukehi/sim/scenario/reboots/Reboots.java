package io.ukehi.sim.scenario.reboots;

import io.ukehi.internal.checks.CheckPolicy;
import io.ukehi.internal.replica.Replica;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.SmallStorage;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.sim.stepped.PaddedStateMachine;
import io.ukehi.sim.stepped.SteppedCluster;
import io.ukehi.sim.stepped.SteppedMember;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small simulation of a cluster with a large state, long commands, slow disks and a node's default policy for
 * snapshots. Under a steady load a member reboots or joins, and must catch up. {@link RebootRules} judges each step.
 * <p>
 * It has 3 or 5 members, and a state of up to 20 segments. The state machine may lack a digest, or pause during a
  * snapshot. The leader may change during the transfer. About a fifth of the {@code SimWorld}s use the default policy
  * too, with smaller lengths, so their rules also cover it.
 */
public final class Reboots extends SteppedCluster<RebootMember>
{
    static final long STEP_NS = 25 * SimClock.MS;
    static final int SECOND_STEPS = 40;

    final CheckPolicy checks;
    final RebootSettings settings;
    final RebootRules rules;
    /** Bytes of the commands that any member has applied. */
    long position;
    /** Runs after each step, so that a test can see which situations its seed reaches. */
    Runnable observer = () -> {};

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[SmallStorage.MAX_PAYLOAD_LENGTH]);
    private boolean isLoaded = true;
    private long dueBytes;

    public Reboots(final long seed)
    {
        super(seed, 12, STEP_NS);
        settings = RebootSettings.of(random);
        rules = new RebootRules(this);
        checks = !settings.hasDigest() && 0 == random.nextInt(3) ?
            CheckPolicy.OFF : CheckPolicy.every(1000 * SimClock.MS);
    }

    @Override
    protected void play()
    {
        final boolean isJoining = RebootSettings.Absence.NEW == settings.absence();
        for (int id = 1; id <= settings.size() + (isJoining ? 1 : 0); id++)
        {
            members.add(new RebootMember(this, id, random.split(id)));
        }
        members.subList(0, settings.size()).forEach(RebootMember::start);
        write(random.between(3 * settings.interval(), (6 + settings.skippedIntervals()) * settings.interval()));
        rules.endCalm();

        final RebootMember member = isJoining ? join() : reboot();
        if (settings.isTransferCut())
        {
            cutTransfer(member);
        }
        awaitCatchingUp(() -> isBack(member));
        say(member + " has caught up");
        rules.checkReturn(member);

        final long index = member.replica.appliedIndex();
        awaitIntervals(() -> rules.hasSnapshotAfter(member, index), 12,
            "a member that is back takes snapshots like the others");
        isLoaded = false;
        awaitIntervals(() -> null != leader() && leader().isLevelWith(leader()), 12, "the cluster comes to rest");
        FinalCheck.after(this, PaddedStateMachine.program(settings.machine()), null, position);
    }

    private RebootMember reboot()
    {
        final RebootMember member = members.get(random.nextInt(members.size()));
        member.end(true, SteppedMember.NEVER);
        rules.onAway(leader());
        write(RebootSettings.Absence.SHORT == settings.absence() ?
            random.nextLong(settings.lag() * 3 / 4) : random.between(settings.lag(), 10 * settings.interval()));
        member.start();
        return member;
    }

    private RebootMember join()
    {
        final RebootMember member = members.getLast();
        member.start();
        order(raft -> raft.reconfigure(raft.configuration().plusLearner(member.id, SteppedMember.addressOf(member.id))),
            now -> now.isMember(member.id), 2L * settings.intervalSteps(), "a member is added");
        return member;
    }

    /** The leader changes in the middle of the transfer, if there is one. */
    private void cutTransfer(final RebootMember member)
    {
        final int percent = random.between(10, 90);
        awaitCatchingUp(() -> isBack(member) || member.replica.snapshotReceivedPercent() >= percent);
        if (!isBack(member) && null != leader())
        {
            say(leader() + " hands over");
            leader().replica.raft().transferLeadership();
        }
    }

    /** A member gains at least an interval in each. It has more to apply if the leader has skipped snapshots. */
    private void awaitCatchingUp(final BooleanSupplier isSo)
    {
        awaitIntervals(isSo, 6 + settings.skippedIntervals(), "a member catches up under load");
    }

    private boolean isBack(final RebootMember member)
    {
        return !member.replica.isRecovering() && member.replica.snapshotLoadedPercent() < 0 &&
            position - member.machine.position < settings.interval() / 16;
    }

    private void write(final long bytes)
    {
        final long end = position + bytes;
        awaitIntervals(() -> position >= end, 2 + 2 * bytes / settings.interval(), "the load goes on");
    }

    private void awaitIntervals(final BooleanSupplier isSo, final long intervals, final String what)
    {
        await(isSo, intervals * settings.intervalSteps(), what);
    }

    @Override
    protected void afterStep()
    {
        rules.afterStep();
        observer.run();
    }

    /** Proposes the commands of a step. Nobody repeats those that the leader refuses. */
    void offerLoad(final Replica leader)
    {
        dueBytes += isLoaded ? settings.interval() / settings.intervalSteps() : 0;
        while (dueBytes > 0)
        {
            final int length = random.between(settings.commandLength() * 3 / 4, settings.commandLength());
            dueBytes -= PaddedStateMachine.frameLength(length);
            leader.propose(command, 0, length);
        }
    }

    @Override
    protected String settings()
    {
        return settings + (CheckPolicy.OFF == checks ? ", no checks" : "");
    }
}
