package io.ukehi.testkit;

import io.ukehi.internal.checksum.XxHash64;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The steps of a test, each with hashes of its results.
 *
 * @param hasDigest whether the hash of the state is the machine's digest, or else the hash of its snapshot.
 */
record History(boolean hasDigest, List<Result> results)
{
    record Result(Step step, long state, long timersAndMessages, long reply)
    {
    }

    /** What a replay with equal states has found: the steps with other replies, and the machine's reports. */
    record Findings(List<Throwable> otherReplies, List<Throwable> reports)
    {
    }

    /** Runs steps, of which the first is the start, on a new state machine. */
    static History of(final List<Step> steps, final Supplier<? extends StateMachine> factory, final boolean hasDigest)
    {
        final History history = new History(hasDigest, new ArrayList<>());
        final MemberInMemory<?> member = new MemberInMemory<>(factory);
        try
        {
            steps.forEach(step -> history.results.add(history.run(step, member)));
            return history;
        }
        finally
        {
            member.stop();
        }
    }

    private Result run(final Step step, final MemberInMemory<?> member)
    {
        final long reply = hash(step.runOn(member));
        return new Result(step, stateOf(member.machine), member.digestOfTimersAndMessages(), reply);
    }

    private long stateOf(final StateMachine machine)
    {
        if (hasDigest)
        {
            return machine.stateDigest();
        }
        final SnapshotRecords records = SnapshotRecords.of(machine);
        return null == records ? 0 : records.hash();
    }

    static long hash(final byte[] bytes)
    {
        return 0 == bytes.length ? 0 : XxHash64.hash(new UnsafeBuffer(bytes), 0, bytes.length, 0);
    }

    /**
     * Runs the steps on a new state machine.
     *
     * @param name     of this history, for messages.
     * @param commands describes a command.
     * @throws AssertionError at the first step that fails or leaves another state.
     */
    Findings replay(
        final Supplier<? extends StateMachine> factory, final String name, final Function<byte[], String> commands)
    {
        final List<Throwable> otherReplies = new ArrayList<>();
        final MemberInMemory<?> member = new MemberInMemory<>(factory);
        int done = 0;
        try
        {
            for (; done < results.size(); done++)
            {
                final Result recorded = results.get(done);
                final Result found = run(recorded.step, member);
                // Without a digest and snapshots, the replies are all that shows the state.
                final boolean isShown = hasDigest || 0 != recorded.state;
                final boolean isStateSame = isShown ? recorded.state == found.state : recorded.reply == found.reply;
                if (!isStateSame || recorded.timersAndMessages != found.timersAndMessages)
                {
                    throw new AssertionError((isStateSame ? "the timers or messages differ" : "the state differs") +
                        " after " + describe(done, name, commands, member) + ". A member that replays its log would " +
                        "change what has happened. If the logic has changed, keep the old logic below a new state " +
                        "machine version. Otherwise look for what differs between JVMs: the order of Set.of, " +
                        "Set.copyOf or a hash map, identity hash codes, the locale or the time zone");
                }
                if (recorded.reply != found.reply)
                {
                    otherReplies.add(new IllegalStateException("only the reply differs at " +
                        describe(done, name, commands, member) + ". The state is the same"));
                }
            }
            return new Findings(otherReplies, member.reports);
        }
        catch (final StateMachineException | IllegalArgumentException ex)
        {
            throw new AssertionError(
                "this build cannot replay " + describe(done, name, commands, member) + ": " + ex.getMessage(), ex);
        }
        finally
        {
            member.stop();
        }
    }

    private String describe(
        final int index, final String name, final Function<byte[], String> commands, final MemberInMemory<?> member)
    {
        final Step step = results.get(index).step;
        return "step " + index + " of " + name + ", " + step.describe(commands) + " at version " +
            (step.isStart() ? step.number() : member.version);
    }
}
