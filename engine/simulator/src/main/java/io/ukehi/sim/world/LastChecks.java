package io.ukehi.sim.world;

import io.ukehi.check.LinearizabilityChecker;
import io.ukehi.internal.checks.Checks;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.sim.SimDisk;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.Violation;
import io.ukehi.sim.environment.Rule;
import io.ukehi.sim.environment.RunningMember;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.FinalCheck;
import io.ukehi.statemachine.StateMachine;
import java.util.function.BooleanSupplier;

/**
 * What has to be so at the end, when all faults are over.
 * <p>
 * The cluster must elect a leader and finish every command. Each user must get its next commands committed and its
 * reads answered, even after an idle period, and must receive its remaining messages. Once a user has received a reply
 * in this phase, none of its later commands may end as unknown, unless the state machine closes the session. A run
 * skips these last calls if its seed allows very few fencing tokens per term.
 */
final class LastChecks
{
    private static final int CHECK_STEPS = 200_000;
    private static final int LONG_COMMANDS = 3;

    /** A user may rest several times, wait for a timeout, and wait for the sessions of others to expire. */
    private static final long USERS_TIMEOUT_NS = 120_000 * SimClock.MS;

    private final SimWorld world;
    private final SimSettings settings;
    private final SimRandom random;
    private long targetIndex;

    LastChecks(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.settings = world.settings();
        this.random = random;
    }

    /**
     * More may be lost than the cluster can survive. Then no leader may be elected, because its answers could be wrong.
     */
    void checkHalt()
    {
        world.halt();
        final long committed = world.invariants().committedIndex();
        final long endNs = world.timeNs() + 20 * settings.electionMaxNs;
        while (world.timeNs() < endNs)
        {
            world.step();
        }
        Rule.check(
            world.invariants().committedIndex() == committed, "a group that has halted commits nothing", 0, committed);
        Rule.check(null == world.leader(), "a group of which a majority is in doubt has no leader", 0, committed);
        for (final SimNode node : world.nodes())
        {
            Rule.check(node.isUp(), "a node in doubt waits, and does not end", node.id(), 0);
        }
    }

    /**
     * Checks that there is a leader within a limited time, that all logs are equal, and that every command has ended
     * and every timer of the simulator's own state machine has fired.
     */
    void checkLiveness()
    {
        final long timeoutNs = timeoutNs();
        await(() -> world.workload().isQuiet() && world.readers().isQuiet() && isConverged(),
            world.timeNs() + timeoutNs, "the cluster comes to rest");
        world.users().onRest();
        await(world.users()::isQuiet, world.timeNs() + timeoutNs, "every call ends");
        if (settings.hasLastingTerms())
        {
            checkUsers(timeoutNs);
        }
        final boolean isPunctual = settings.isPunctual() && !isTicking();
        if (isPunctual)
        {
            // A new leader that still applies old entries comes to a long one later than the others.
            await(this::hasAppliedAll, world.timeNs() + timeoutNs, "all members apply what is committed");
            world.longCommands().begin(LONG_COMMANDS, random.nextLong(20 * settings.electionMaxNs));
        }
        // A term may have run out of tokens while the users' last calls ended.
        await(() -> null != world.leader(), world.timeNs() + timeoutNs, "there is a leader for the last reads");
        world.workload().readLast();
        world.readers().readLast();
        await(() -> world.workload().hasReadLast() && world.readers().hasReadLast() && (!isPunctual || isConverged()),
            world.timeNs() + timeoutNs + 2 * world.longCommands().allNs(), "commands are taken");
        if (isPunctual)
        {
            world.longCommands().check();
        }
        await(() -> isTicking() || hasAppliedAll(), world.timeNs() + timeoutNs, "all members apply what is committed");
        await(this::isVerified, world.timeNs() + timeoutNs, "all members verify the last command");
    }

    private long timeoutNs()
    {
        // A node may have to apply all of its log once more, an entry in each of its cycles.
        final long entryNs =
            10 * SimClock.MS + 4 * settings.cycleDelayNs + settings.idleNs / 4 + 2 * settings.farNs;
        final int elections = settings.isChanging ? 120 : 60;
        return elections * (settings.electionMaxNs + 4 * settings.farNs) +
            4 * settings.requestTimeoutNs + (1 + world.invariants().committedIndex()) * entryNs + USERS_TIMEOUT_NS;
    }

    /** Whether all members have passed a check after the last command, as far as their settings allow one. */
    private boolean isVerified()
    {
        final SimNode leader = world.leader();
        if (null == leader)
        {
            return false;
        }
        final Checks checks = leader.replica().checks();
        return !checks.areOn() || !checks.areAgreed() || world.nodes().stream()
            .filter(node -> leader.raft().configuration().isMember(node.id()))
            .allMatch(node -> node.isUp() && (!node.replica().checks().areOn() ||
            node.replica().checks().verifiedIndex() >= world.workload().lastAppliedIndex())) ||
            0 == leader.replica().stateDigest();
    }

    /** Each user makes its last calls, and gets the rest of its messages. Then the cluster comes to rest again. */
    private void checkUsers(final long timeoutNs)
    {
        // A leader that lowers its limit under a command in flight leaves its outcome unknown, as the manual says.
        await(this::knowsLimits, world.timeNs() + timeoutNs, "the leader learns the limit of each restarted member");
        world.users().finish();
        final long deadlineNs = world.timeNs() + 2 * timeoutNs;
        await(() ->
        {
            world.members().removeAbsentIfKeysWait();
            return world.users().areDone();
        }, deadlineNs, "every user gets its replies and messages");
        targetIndex = 0;
        await(this::isConverged, deadlineNs, "the cluster comes to rest after the users have left");
    }

    private boolean knowsLimits()
    {
        final SimNode leader = world.leader();
        return null != leader && world.nodes().stream()
            .filter(node -> node.isUp() && leader.raft().configuration().isMember(node.id()))
            .allMatch(node -> leader.raft().maxCommandLength() <= node.maxCommandLength());
    }

    private void await(final BooleanSupplier isSo, final long deadlineNs, final String what)
    {
        while (!isSo.getAsBoolean())
        {
            if (world.timeNs() > deadlineNs)
            {
                throw new Violation("liveness: without faults " + what);
            }
            world.step();
        }
    }

    /** Whether an application has timers. They may be due in a year or set each other, so it never comes to rest. */
    private boolean isTicking()
    {
        return !world.dialect().isKeyValue() && null != world.leader() && world.leader().replica().timerCount() > 0;
    }

    /** Whether all members have applied what was committed when this was first asked. */
    private boolean hasCaughtUp(final SimNode leader)
    {
        targetIndex = 0 == targetIndex ? world.invariants().committedIndex() : targetIndex;
        return world.nodes().stream().filter(node -> leader.raft().configuration().isMember(node.id())).allMatch(
            node -> node.isUp() && !node.isRecovering() && (!node.isDoubtful() || 0 == targetIndex) &&
                node.raft().leaderId() == leader.id() && node.replica().appliedIndex() >= targetIndex);
    }

    private boolean isConverged()
    {
        final SimNode leader = world.leader();
        if (null == leader || leader.raft().isReconfiguring() || !isVoter(leader))
        {
            return false;
        }
        if (leader.replica().timerCount() > 0)
        {
            return isTicking() && hasCaughtUp(leader);
        }
        if (settings.farNs > 0)
        {
            // Entries that keep sessions alive may follow each other faster than far members hear of them.
            return hasCaughtUp(leader);
        }
        final long lastIndex = leader.log().lastIndex();
        for (final SimNode node : world.nodes())
        {
            if (!leader.raft().configuration().isMember(node.id()))
            {
                continue;
            }
            if (!node.isUp() || node.isRecovering() || node.raft().leaderId() != leader.id() ||
                // A member that is alone stays new until something is asked of it.
                (node.isDoubtful() && lastIndex > 0) ||
                node.log().lastIndex() != lastIndex || node.raft().commitIndex() != lastIndex ||
                node.digestAt(lastIndex) != leader.digestAt(lastIndex))
            {
                return false;
            }
    }
        return true;
    }

    /** A removed node may wait for ever for the record of a failure. */
    private boolean hasAppliedAll()
    {
        final SimNode leader = world.leader();
        return null != leader && world.nodes().stream()
            .filter(node -> leader.raft().configuration().isMember(node.id()))
            .allMatch(node -> !node.isUp() || node.replica().appliedIndex() == node.raft().commitIndex());
    }

    private static boolean isVoter(final SimNode node)
    {
        return node.raft().configuration().isVoter(node.id());
    }

    /** Ends all nodes, and passes the members' disks to the {@link FinalCheck}. */
    void checkFinally()
    {
        await(() -> isConverged() && hasAppliedAll() && world.leader().log().lastIndex() > 0,
            world.timeNs() + timeoutNs(), "the cluster is at rest at the end");
        final SimNode leader = world.leader();
        final Configuration members = leader.raft().configuration();
        final long index = leader.replica().appliedIndex();
        final long state = leader.replica().stateDigest() - leader.replica().engineDigest();
        final FinalCheck check = new FinalCheck(world.seed(), new Program(),
            () -> settings.logConfig(world.dialect().maxCommandLength(), 0), settings.snapshotConfig(),
            SimDisk.UNBOUNDED);
        for (final SimNode node : world.nodes())
        {
            if (members.isMember(node.id()))
            {
                node.end(false);
                check.takeOver(node.id(), node.disk().storage(), node.bootId());
            }
        }
        check.run(index, state);
    }

    /** The state machine of the nodes, whose observers go on checking. */
    private final class Program implements FinalCheck.Program<StateMachine>
    {
        @Override
        public StateMachine newMachine()
        {
            final StateMachine machine = world.programs().startCurrent();
            return world.hasLongReplies() ? new LongReplies(machine, world) : machine;
        }

        @Override
        public long stateOf(final StateMachine machine)
        {
            return machine.stateDigest();
        }

        @Override
        public void onTurn(final RunningMember member)
        {
            world.nodeEvents().acting(member);
        }
    }

    /** Returns whether the history was too tangled to be judged. */
    boolean checkHistory()
    {
        LogOrder.check(world.workload().history());
        if (!world.dialect().isKeyValue())
        {
            return false;
        }
        final LinearizabilityChecker checker = new LinearizabilityChecker(world.workload().history(), CHECK_STEPS);
        final LinearizabilityChecker.Verdict verdict = checker.check(settings.keys);
        if (LinearizabilityChecker.Verdict.NOT_LINEARIZABLE == verdict)
        {
            throw new Violation("the clients' history is linearizable: not so for key " + checker.worstKey());
        }
        return LinearizabilityChecker.Verdict.UNDECIDED == verdict;
    }
}
