package io.ukehi.sim;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small simulation of a cluster with a large state, long commands, slow disks and a node's default policy for
 * snapshots. Under a steady load a member reboots or joins, and must catch up. {@link RebootRules} judges each step.
 */
final class Reboots
{
    static final long STEP_NS = 25 * SimSettings.MS;
    static final int SECOND_STEPS = 40;

    /** A run costs about half as much as a {@link World}, so only one of this many seeds has one. */
    private static final int SEEDS_PER_RUN = 10;

    final List<RebootMember> members = new ArrayList<>();
    final RebootSettings settings;
    final RebootRules rules;
    /** Bytes of the commands that any member has applied. */
    long position;

    private final long seed;
    private final SimRandom random;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[RebootSettings.MAX_PAYLOAD_LENGTH]);
    private final StringBuilder story = new StringBuilder();
    private int steps = 1;
    private long dueBytes;

    Reboots(final long seed)
    {
        this.seed = seed;
        random = new SimRandom(seed).split(12);
        settings = RebootSettings.of(random);
        rules = new RebootRules(this);
    }

    /** Runs one seed, also for a {@link MutantHunt}. */
    static void simulate(final long seed)
    {
        new Reboots(seed).run();
    }

    /** @throws Violation if a rule is broken. */
    void run()
    {
        if (0 != seed % SEEDS_PER_RUN)
        {
            return;
        }
        try
        {
            play();
        }
        catch (final RuntimeException | AssertionError thrown)
        {
            members.forEach(member -> say(member.toString()));
            // The engine wraps what the state machine throws.
            throw thrown instanceof Violation violation ? violation :
                thrown.getCause() instanceof Violation cause ? cause : new Violation(thrown.toString(), thrown);
        }
    }

    private void play()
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
        await(() -> rules.hasSnapshotAfter(member, index), 12, "a member that is back takes snapshots like the others");
    }

    private RebootMember reboot()
    {
        final RebootMember member = members.get(random.nextInt(members.size()));
        member.losePower();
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
        await(() -> null != leader() && add(leader().replica.raft(), member.id), 2, "a member is added");
        return member;
    }

    private static boolean add(final Raft raft, final int id)
    {
        if (!raft.configuration().isMember(id))
        {
            raft.changeConfiguration(raft.configuration().plusLearner(id, "member:" + id));
        }
        return raft.configurationAt(raft.commitIndex()).isMember(id);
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
        await(isSo, 6 + settings.skippedIntervals(), "a member catches up under load");
    }

    private boolean isBack(final RebootMember member)
    {
        return !member.replica.isRecovering() && member.replica.snapshotLoadedPercent() < 0 &&
            position - member.machine.position < settings.interval() / 16;
    }

    /** Null if no member leads. */
    RebootMember leader()
    {
        return members.stream().filter(RebootMember::isLeader).findAny().orElse(null);
    }

    private void write(final long bytes)
    {
        final long end = position + bytes;
        await(() -> position >= end, 2 + 2 * bytes / settings.interval(), "the load goes on");
    }

    private void await(final BooleanSupplier isSo, final long intervals, final String what)
    {
        final long lastStep = steps + intervals * settings.intervalSteps();
        while (!isSo.getAsBoolean())
        {
            if (++steps > lastStep)
            {
                throw new Violation("liveness: " + what);
            }
            members.forEach(member -> member.step(steps));
            rules.afterStep();
        }
    }

    /** Proposes the commands of a step. Nobody repeats those that the leader refuses. */
    void offerLoad(final Replica leader)
    {
        dueBytes += settings.interval() / settings.intervalSteps();
        while (dueBytes > 0)
        {
            final int length = random.between(settings.commandLength() * 3 / 4, settings.commandLength());
            dueBytes -= Ballast.frameLength(length);
            leader.propose(command, 0, length);
        }
    }

    long timeNs()
    {
        return steps * STEP_NS;
    }

    void say(final String text)
    {
        story.append("\n  ").append(timeNs() / SimSettings.MS).append(" ms: ").append(text);
    }

    /** What has happened, for a failure. */
    String describe()
    {
        return "seed " + seed + ", " + settings + story;
    }
}
