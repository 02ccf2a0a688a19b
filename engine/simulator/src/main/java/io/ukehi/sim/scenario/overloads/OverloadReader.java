package io.ukehi.sim.scenario.overloads;

import io.ukehi.client.QueryAnswer;
import io.ukehi.client.SteppedClient;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.sim.SimRandom;
import io.ukehi.sim.environment.SimClock;
import io.ukehi.sim.stepped.SteppedMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client of {@link Overloads} that sends queries. It checks where and when the members run them. */
final class OverloadReader
{
    /** A member that has read no cancellation for so long has ignored it. */
    private static final long CANCEL_NS = 200 * SimClock.MS;
    /** The answer is lost if a member was silent for longer. Aeron bears ten seconds, which would make long runs. */
    private static final long STREAM_TIMEOUT_NS = 2_000 * SimClock.MS;

    private static final class Query
    {
        CompletableFuture<QueryAnswer> future;
        long extraNs;
        long endedNs = SteppedMember.NEVER;
        /** When the first member had its answer. */
        long answeredNs = SteppedMember.NEVER;
        final BitSet runners = new BitSet();
    }

    final SteppedClient stepped;

    private final Overloads world;
    private final List<Query> queries = new ArrayList<>();
    private int openCount;

    OverloadReader(final Overloads world, final SteppedClient stepped)
    {
        this.world = world;
        this.stepped = stepped;
    }

    /** @param extraNs what the query costs beyond the seed's other ones. */
    void ask(final ReadConsistency consistency, final long extraNs)
    {
        final Query query = new Query();
        final byte[] bytes = OverloadMachine.bytesOf(queries.size());
        final long leastIndex = ReadConsistency.ANY_AGE == consistency ? 0 : world.leader().replica.appliedIndex();
        queries.add(query);
        openCount++;
        query.extraNs = extraNs;
        query.future = stepped.client.query(consistency, bytes);
        query.future.whenComplete((answer, failure) ->
        {
            openCount--;
            query.endedNs = world.timeNs();
            world.check(query.future.isCancelled() ||
                null == failure && answer.index() >= leastIndex && Arrays.equals(bytes, answer.reply()),
                "each query gets its own answer, as fresh as promised", failure);
            world.check(query.endedNs - query.answeredNs < CANCEL_NS, "the first answer ends a query", consistency);
        });
    }

    void cancelSome(final SimRandom random)
    {
        queries.stream().filter(query -> 0 == random.nextInt(4)).forEach(query -> query.future.cancel(false));
    }

    void onRun(final OverloadMember member, final int number)
    {
        final Query query = queries.get(number);
        world.check(!query.runners.get(member.id), "retries do not multiply the work: a member runs a copy", number);
        query.runners.set(member.id);
        world.check(query.runners.cardinality() <= 2, "retries do not multiply the work: three members run it", number);
        world.check(world.timeNs() - query.endedNs < CANCEL_NS, "no member runs a query that was given up", number);
        member.charge(query.extraNs);
        member.port.losesAnswer = query.extraNs > STREAM_TIMEOUT_NS;
        query.answeredNs = member.port.losesAnswer ? query.answeredNs : Math.min(query.answeredNs, member.clockNs);
    }

    boolean isDone()
    {
        return 0 == openCount;
    }
}
