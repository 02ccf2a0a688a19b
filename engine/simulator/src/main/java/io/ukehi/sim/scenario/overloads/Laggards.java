package io.ukehi.sim.scenario.overloads;

import io.ukehi.client.SteppedClient;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.raft.Role;
import io.ukehi.sim.environment.ChargedMachine;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.WorkCosts;
import io.ukehi.sim.stepped.SteppedMember;
import io.ukehi.statemachine.StateMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A client keeps a cluster busy whose members apply at unequal speeds. Leaders then crash, stand still, stop cleanly or
 * hand over, and members return after a long absence. The rules say how long clients wait:
 * <ul>
 *   <li>While a majority runs and a voter is up to date, commands are answered within a few election timeouts.</li>
 *   <li>A read for any member succeeds if one member could answer it.</li>
 *   <li>One follower is up to date even if all are slow, and a single slow one does not slow the cluster.</li>
 *   <li>A member that is behind gets the leadership only from an election.</li>
 * </ul>
 */
public final class Laggards extends BusyCluster
{
    private static final int IN_FLIGHT = 16;
    private static final int LOAD_STEPS = 4 * SECOND_STEPS;
    /** The most work that a member has before it if it is up to date. */
    private static final long UP_TO_DATE_NS = 400 * SimClock.MS;
    /** An election with two split votes, a handover, and the work of the new leader. */
    private static final long COMMAND_WAIT_NS = 2 * SECOND_NS;
    /** A client asks a third member only after five seconds, because the query itself may be slow. */
    private static final long READ_WAIT_NS = 6 * SECOND_NS;
    private static final byte[] COMMAND = OverloadMachine.bytesOf(0);

    private final long quickNs = STEP_NS * random.between(1, 2);
    private final long slowNs = quickNs * random.between(3, 6);
    /** Member 1 is quick, and leads first. The last member is slow. */
    private final boolean areAllSlow = 0 == random.nextInt(3);
    private final int preferredId = random.nextBoolean() ? 0 : random.between(1, size);

    private SteppedClient writer;
    private SteppedClient reader;
    private int inFlight;
    private long answeredCount;
    private CompletableFuture<?> read;
    /** The time since the last answer in which the cluster could have given one. */
    private long commandWaitNs;
    private long readWaitNs;
    private long committedIndex;

    public Laggards(final long seed)
    {
        super(seed, 29);
    }

    @Override
    protected String settings()
    {
        return size + " members, commands of " + quickNs / SimClock.MS + " ms, and of " + slowNs / SimClock.MS +
            " ms on " + (areAllSlow ? "all but the first" : "the last") + ", preferred member " + preferredId;
    }

    @Override
    StateMachine newMachine(final OverloadMember member)
    {
        return new ChargedMachine(
            new OverloadMachine(0, query -> {}), new WorkCosts(costOf(member), 0, 0, 0), member::charge);
    }

    private long costOf(final OverloadMember member)
    {
        return size == member.id || areAllSlow && member.id > 1 ? slowNs : quickNs;
    }

    /** The preferred member gets its priority at its first restart, so that member 1 leads first. */
    @Override
    int priorityOf(final int id)
    {
        return null == writer ? (1 == id ? 1 : 0) : (preferredId == id ? 2 : 0);
    }

    @Override
    protected void play()
    {
        startMembers();
        await(() -> members.getFirst() == leader(), 10 * SECOND_STEPS, "the first member leads");
        writer = connect();
        reader = connect();
        pass(LOAD_STEPS);
        check(members.stream().skip(1).anyMatch(this::isUpToDate), "a follower stays ready to take over", members);
        check(areAllSlow || answeredCount * quickNs > LOAD_STEPS * STEP_NS * 2 / 3,
            "one slow follower does not slow the cluster", answeredCount);
        for (int i = random.between(1, 3); i > 0; i--)
        {
            // A majority may still be replaying its log. The time in which one runs has its own limit.
            await(() -> null != leader(), 300 * SECOND_STEPS, "a member leads");
            disturb(leader());
            pass(random.between(SECOND_STEPS / 2, 3 * SECOND_STEPS));
        }
    }

    private void disturb(final OverloadMember leader)
    {
        final OverloadMember other = members.get((leader.id + random.nextInt(size - 1)) % size);
        switch (random.nextInt(5))
        {
            case 0 -> leader.end(false, random.nextLong(3 * SECOND_NS));
            case 1 ->
            {
                say(leader + " stands still");
                leader.clockNs = timeNs() + random.between(SECOND_NS / 2, 3 * SECOND_NS);
            }
            case 2 ->
            {
                leader.replica.raft().transferLeadership();
                watchHandover(leader);
                leader.end(false, random.nextLong(3 * SECOND_NS));
            }
            case 3 ->
            {
                leader.replica.raft().transferLeadership(other.id);
                watchHandover(leader);
            }
            default ->
            {
                // The other followers have the reads to themselves meanwhile.
                other.end(false, SteppedMember.NEVER);
                pass(random.between(2, 9) * SECOND_STEPS);
                other.start();
            }
        }
    }

    private void watchHandover(final OverloadMember leader)
    {
        final Raft raft = leader.replica.raft();
        final long term = raft.term();
        final OverloadMember target = isPaused(leader) ? null :
            members.stream().filter(member -> raft.isTransferringTo(member.id)).findAny().orElse(null);
        await(() -> !raft.isTransferring(), 10 * SECOND_STEPS, "a handover ends");
        final boolean hasStood = null != target && target.isReady() && target.replica.raft().term() > term &&
            Role.FOLLOWER != target.replica.raft().role();
        check(!hasStood || workBefore(target, leader.replica.appliedIndex()) < 2 * UP_TO_DATE_NS,
            "leadership is handed only to a member that is ready", target);
    }

    private long workBefore(final OverloadMember member, final long index)
    {
        return (index - member.replica.appliedIndex()) * costOf(member);
    }

    private boolean isPaused(final OverloadMember member)
    {
        return member.clockNs - timeNs() > 2 * slowNs;
    }

    private boolean isRunning(final OverloadMember member)
    {
        return member.isReady() && !isPaused(member) && 0 == member.replica.raft().doubtfulTo();
    }

    private boolean isUpToDate(final OverloadMember member)
    {
        return isRunning(member) && workBefore(member, committedIndex) <= UP_TO_DATE_NS;
    }

    @Override
    protected void afterStep()
    {
        if (null == writer)
        {
            return;
        }
        offer();
        super.afterStep();
        int runningCount = 0;
        boolean isAnyUpToDate = false;
        for (final OverloadMember member : members)
        {
            committedIndex = Math.max(committedIndex, member.isReady() ? member.replica.raft().commitIndex() : 0);
            runningCount += isRunning(member) ? 1 : 0;
            isAnyUpToDate |= isUpToDate(member);
        }
        final long couldNs = 2 * runningCount > size && isAnyUpToDate ? STEP_NS : 0;
        commandWaitNs += couldNs;
        readWaitNs += couldNs;
        check(commandWaitNs < COMMAND_WAIT_NS, "commands are answered soon while a voter is up to date", members);
        check(readWaitNs < size / 2 * READ_WAIT_NS + SECOND_NS,
            "a read for any member succeeds if one could answer it", members);
    }

    private void offer()
    {
        for (; inFlight < IN_FLIGHT; inFlight++)
        {
            writer.client.submit(COMMAND).whenComplete((reply, failure) ->
            {
                inFlight--;
                answeredCount++;
                commandWaitNs = null == failure ? 0 : commandWaitNs;
            });
        }
        if (null == read || read.isDone() && 0 == steps % 16)
        {
            final ReadConsistency consistency =
                random.nextBoolean() ? ReadConsistency.FOLLOWER : ReadConsistency.stale(Duration.ofSeconds(1));
            read = reader.client.query(consistency, COMMAND).thenRun(() -> readWaitNs = 0);
        }
    }
}
