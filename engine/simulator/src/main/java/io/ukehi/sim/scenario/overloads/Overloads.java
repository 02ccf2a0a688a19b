package io.ukehi.sim.scenario.overloads;

import io.ukehi.client.CommandReply;
import io.ukehi.client.SteppedClient;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.sim.environment.ChargedMachine;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.environment.WorkCosts;
import io.ukehi.statemachine.StateMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Clients give a cluster seconds of work at once: commands, queries, timers and a snapshot. The seed says what each
 * call costs, and none takes more than a fifth of an election timeout. There are no faults, and members and clients
 * have their default timeouts. The rules are:
 * <ul>
 *   <li>No election happens, and every call gets its result.</li>
 *   <li>Retries do not multiply the work, not even that of a report which takes seconds ({@link OverloadReader}).</li>
 *   <li>A modest client waits only behind a few commands of the greedy one.</li>
 *   <li>All members have the same state, wherever their cycles have ended.</li>
 *   <li>A member that loads and replays that state has no long cycle either.</li>
 * </ul>
 */
public final class Overloads extends BusyCluster
{
    private static final long MAX_CALL_NS = 30 * SimClock.MS;
    private static final int MAX_STEPS = 40 * SECOND_STEPS;
    private static final byte[] COMMAND = OverloadMachine.bytesOf(0);
    private static final List<ReadConsistency> CONSISTENCIES =
        List.of(ReadConsistency.LINEARIZABLE, ReadConsistency.LEASE, ReadConsistency.FOLLOWER, ReadConsistency.ANY_AGE);

    private final WorkCosts costs = WorkCosts.upTo(MAX_CALL_NS, random);
    private OverloadReader reader;
    /** Whether free commands precede the slow ones, so that the leader cannot know what it accepts. */
    private final boolean isSurprise = 0 == random.nextInt(3);
    private int openCommands;
    /** The member that must stay the leader, and its term; null while an election may happen. */
    private OverloadMember keptLeader;
    private long keptTerm;

    public Overloads(final long seed)
    {
        super(seed, 17);
    }

    /** The number of calls of a cost that make a burst. */
    private static int countOf(final long costNs)
    {
        return (int)Math.min(1_500, 2 * SECOND_NS / costNs);
    }

    @Override
    protected String settings()
    {
        return size + " busy members, " + costs + (isSurprise ? ", after free commands" : "");
    }

    @Override
    StateMachine newMachine(final OverloadMember member)
    {
        final StateMachine machine =
            new OverloadMachine(countOf(costs.recordNs()) / 4, query -> reader.onRun(member, (int)query));
        return new ChargedMachine(machine, costs, member::charge);
    }

    @Override
    protected void play()
    {
        startMembers();
        final SteppedClient greedy = connect();
        final SteppedClient modest = connect();
        reader = new OverloadReader(this, connect());
        submit(modest, new byte[0], 1);
        submit(greedy, isSurprise ? new byte[0] : COMMAND, 16);
        awaitRest();

        keptLeader = leader();
        keptTerm = keptLeader.replica.raft().term();
        overload(greedy, modest);
        keptLeader = null;
        if (random.nextBoolean())
        {
            say("a client asks for a long report");
            reader.ask(anyConsistency(), random.between(SECOND_NS / 4, 3 * SECOND_NS));
            awaitRest();
        }
        clients.forEach(client -> check(0 == client.stats().sessionsLost(), "no session is lost", client.stats()));
        clients.forEach(SteppedClient::close);
        clients.clear();
        restart(members.get(leader().id % size));
    }

    private void overload(final SteppedClient greedy, final SteppedClient modest)
    {
        say("the load begins");
        // The followers' clocks stand still while they are busy, so each kind of work must also come alone.
        final int kinds = random.between(1, 15);
        submit(greedy, OverloadMachine.bytesOf(countOf(costs.timerNs()) / 2), kinds & 1);
        submit(greedy, new byte[0], isSurprise ? random.between(16, 64) : 0);
        submit(greedy, COMMAND, 0 == (kinds & 2) ? 0 : countOf(costs.commandNs()));
        final ReadConsistency consistency = anyConsistency();
        for (int i = 0 == (kinds & 4) ? 0 : countOf(costs.queryNs()); i > 0; i--)
        {
            reader.ask(0 == random.nextInt(8) ? anyConsistency() : consistency, 0);
        }
        pass(random.nextInt(SECOND_STEPS / 2));
        reader.cancelSome(random);
        for (final OverloadMember member : members)
        {
            if (0 != (kinds & 8) && (member == keptLeader || random.nextBoolean()))
            {
                member.replica.takeSnapshot();
            }
        }

        final long appliedIndex = keptLeader.replica.appliedIndex();
        final CompletableFuture<CommandReply> reply = modest.client.submit(COMMAND);
        await(reply::isDone, MAX_STEPS, "a modest client gets its reply");
        final long ahead = reply.join().index() - appliedIndex;
        check(isSurprise || ahead * costs.commandNs() < SECOND_NS, "a greedy client starves nobody", ahead);
        awaitRest();
    }

    private void restart(final OverloadMember member)
    {
        member.end(false, 0);
        await(() ->
        {
            check(member.clockNs - timeNs() < 3 * MAX_CALL_NS, "a start has no long cycle", member);
            return member.isReady();
        }, MAX_STEPS, "a member starts");
        awaitRest();
    }

    private ReadConsistency anyConsistency()
    {
        return CONSISTENCIES.get(random.nextInt(CONSISTENCIES.size()));
    }

    private void submit(final SteppedClient sender, final byte[] command, final int count)
    {
        openCommands += count;
        for (int i = 0; i < count; i++)
        {
            sender.client.submit(command).whenComplete((reply, failure) ->
            {
                openCommands--;
                check(null == failure, "each command gets its reply", failure);
            });
        }
    }

    private void awaitRest()
    {
        await(() -> 0 == openCommands && reader.isDone() && null != leader() && 0 == leader().replica.timerCount() &&
            members.stream().allMatch(member -> !member.isBusy() && member.isLevelWith(leader())),
            MAX_STEPS, "all work ends");
        check(1 == members.stream().map(member -> member.replica.stateDigest()).distinct().count(),
            "the state does not depend on where a cycle ends", members);
    }

    @Override
    protected void afterStep()
    {
        super.afterStep();
        check(null == keptLeader || keptLeader == leader() && keptTerm == keptLeader.replica.raft().term(),
            "no election happens while each call is short", keptLeader);
    }
}
