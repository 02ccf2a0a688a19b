package io.ukehi.testkit;

import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds what a loader keeps or forgets although neither the digest nor the snapshot shows it, such as a cache. The
 * drill repeats the test's steps on instances that {@link TakingTurns take turns}, and compares them with an instance
 * that never loads a snapshot.
 */
final class LagDrill
{
    private static final int MAX_TURNS = 32;
    private static final int MAX_QUERIES = 16;

    /** The test's newest queries. They are asked before and after each load, to fill a cache and then to read it. */
    private final SequencedSet<ByteBuffer> queries = new LinkedHashSet<>();
    private final Function<Supplier<StateMachine>, MemberInMemory<?>> starter;
    private final Supplier<StateMachine> factory;
    /** The pairs have turns of different lengths, or commands that alternate would always meet the same instance. */
    private final List<Pair> pairs = new ArrayList<>();
    private MemberInMemory<?> steady;
    /** The steady member and those of the pairs. */
    private final List<MemberInMemory<?>> members = new ArrayList<>();
    /** The version of the tester's last restart. */
    private int version;

    private record Pair(TakingTurns turns, MemberInMemory<?> member, int stridesPerTurn)
    {
    }

    /** @param starter starts a member whose state machines come from a given factory. */
    LagDrill(final Function<Supplier<StateMachine>, MemberInMemory<?>> starter, final Supplier<StateMachine> factory)
    {
        this.starter = starter;
        this.factory = factory;
    }

    void remember(final byte[] query)
    {
        queries.addLast(ByteBuffer.wrap(query.clone()));
        if (queries.size() > MAX_QUERIES)
        {
            queries.removeFirst();
        }
    }

    /**
     * Repeats the steps since the last drill. No instance runs between two drills.
     *
     * @param nextVersion at which the tester's members have restarted. The next drill begins with the same restart,
     *                    because all members must have the same terms and indexes.
     * @throws AssertionError with the state machine's mistake.
     */
    void run(final List<Step> steps, final int nextVersion)
    {
        try
        {
            startMembers();
            repeatSteps(steps);
        }
        finally
        {
            MemberInMemory.stopAll(members);
        }
        version = nextVersion;
    }

    private void startMembers()
    {
        members.forEach(member -> member.start(version));
        if (null == steady)
        {
            steady = starter.apply(factory);
            members.add(steady);
            for (final int stridesPerTurn : List.of(1, 2))
            {
                final TakingTurns turns = new TakingTurns();
                members.add(starter.apply(() -> turns.renew(factory)));
                pairs.add(new Pair(turns, members.getLast(), stridesPerTurn));
            }
        }
    }

    private void repeatSteps(final List<Step> steps)
    {
        final int stride = Math.ceilDiv(steps.size(), MAX_TURNS);
        long bytes = 0;
        for (int done = 1; done <= steps.size(); done++)
        {
            final Step step = steps.get(done - 1);
            final byte[] reply = step.runOn(steady);
            pairs.forEach(pair -> compare(pair, "replies to a command", reply, step.runOn(pair.member)));
            if (0 == done % stride && bytes <= SnapshotDrill.MAX_BYTES)
            {
                bytes += endTurns(done / stride);
            }
        }
    }

    /** Returns the bytes of the snapshots. */
    private long endTurns(final int strideCount)
    {
        final List<byte[]> answers = queries.stream().map(query -> answerOf(steady, query)).toList();
        long bytes = 0;
        for (final Pair pair : pairs)
        {
            if (0 == strideCount % pair.stridesPerTurn)
            {
                compareAnswers(pair, answers);
                bytes += pair.turns.swap();
                compareAnswers(pair, answers);
            }
        }
        return bytes;
    }

    private void compareAnswers(final Pair pair, final List<byte[]> answers)
    {
        final Iterator<byte[]> expected = answers.iterator();
        queries.forEach(query -> compare(pair, "answers to a query", expected.next(), answerOf(pair.member, query)));
    }

    /** Returns null if there is no answer. That is no mistake, because the test has asked in another state. */
    private static byte[] answerOf(final MemberInMemory<?> member, final ByteBuffer query)
    {
        try
        {
            return member.query(query.array());
        }
        catch (final QueryFailedException | AssertionError ignore)
        {
            return null;
        }
    }

    private void compare(final Pair pair, final String what, final byte[] expected, final byte[] found)
    {
        final String difference = Arrays.equals(expected, found) ?
            steady.differenceTo(pair.member) : what + " differ: [" + hex(expected) + "] and [" + hex(found) + "]";
        if (null != difference)
        {
            throw new AssertionError("one state machine has applied all commands up to index " +
                steady.replica.appliedIndex() + ", and another has caught up by loading a snapshot, but their " +
                difference + ". " + (steady.hasTables() ? MemberInMemory.KEEP_IN_TABLES :
                "Either the loader keeps some older state, such as a cache, or the snapshot leaves something out. A " +
                "follower that is behind loads a snapshot while it runs, so clear all state in onLoadSnapshot"));
        }
    }

    /** Shows the beginning of a reply or a message. */
    static String hex(final byte[] bytes)
    {
        return null == bytes ? "a failure" : HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 64));
    }
}
