package io.ukehi.testkit;

import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.statemachine.PushReader;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs a state machine in a unit test, on the calling thread, without files, network or waiting.
 * <pre>
 *   var tester = new StateMachineTester&lt;&gt;(Counter::new);
 *   tester.apply("add 5".getBytes());
 *   tester.advance(Duration.ofHours(1));
 *   tester.restart();
 *   assertEquals(5, tester.machine().total());
 * </pre>
 * The tester runs <b>two</b> instances of the state machine, each on the engine's own replica, and gives both the same
 * input. After each step it compares their replies, {@link StateMachine#stateDigest() digests} and messages, and throws
 * {@link AssertionError} if they differ. So it finds a state machine that depends on a clock or on randomness, and a
 * snapshot that leaves something out. If the state machine throws, the tester's method throws a
 * {@link StateMachineException}.
 * <p>
 * A command may be up to 1023 KiB long. The log of all commands stays in memory. A tester is not thread-safe.
 *
 * @param <M> the type of the state machine.
 */
public final class StateMachineTester<M extends StateMachine>
{
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    /** The first one restarts from snapshots, the second one replays the whole log. */
    private final List<MemberInMemory<M>> members;

    /** @param factory a supplier that returns a new state machine with an empty state at each call. */
    public StateMachineTester(final Supplier<M> factory)
    {
        Settings.checkJvm();
        final long epochNs = ChronoUnit.NANOS.between(Instant.EPOCH, START);
        members = List.of(new MemberInMemory<>(factory, epochNs), new MemberInMemory<>(factory, epochNs));
        members.forEach(MemberInMemory::start);
        if (machine() == members.getLast().machine)
        {
            throw new IllegalArgumentException("the factory must make a new state machine at each call");
        }
    }

    /** Returns the state machine, so that the test can inspect it. Each {@link #restart()} creates a new one. */
    public M machine()
    {
        return members.getFirst().machine;
    }

    /** Applies a client's command, and returns the reply. The first command opens the client's session. */
    public byte[] apply(final byte[] command)
    {
        return compared("replies to a command", member -> List.of(member.apply(command))).getFirst();
    }

    /**
     * Runs a query, and returns the answer of {@link StateMachine#onQuery}.
     *
     * @throws QueryFailedException if {@code onQuery} threw. The tester stays usable, as a member of a cluster does.
     */
    public byte[] query(final byte[] query)
    {
        return compared("answers to a query", member -> List.of(member.query(query))).getFirst();
    }

    /** Returns the cluster time. It starts on 1 January 2030, and stands still unless {@link #advance} moves it. */
    public Instant now()
    {
        return Instant.EPOCH.plusNanos(members.getFirst().nowNs);
    }

    /** Advances the cluster time. Each timer fires at its deadline, including timers that other timers set. */
    public void advance(final Duration time)
    {
        if (time.isNegative())
        {
            throw new IllegalArgumentException("time never goes back: " + time);
        }
        final long untilNs = Math.addExact(members.getFirst().nowNs, time.toNanos());
        members.forEach(member -> member.advanceTo(untilNs));
        compareStates("after timers");
    }

    /** Ends the client's session, as when the client closes or is lost. The next command opens another one. */
    public void closeSession()
    {
        members.forEach(MemberInMemory::closeSession);
        compareStates("after the end of a session");
    }

    /** Returns the messages that the state machine has pushed to the client's current session, oldest first. */
    public List<byte[]> pushed()
    {
        return compared("messages to the client", member -> 0 == member.sessionId ?
            List.of() : read(PushReader.ofSession(member.replica.pushes(), member.sessionId, 1)));
    }

    /**
     * Returns the messages that the state machine has published on a topic, oldest first. The tester keeps only the
     * newest 16 MiB of messages, over all topics and sessions.
     */
    public List<byte[]> published(final long topic)
    {
        return compared("messages of topic " + topic,
            member -> read(PushReader.ofTopic(member.replica.pushes(), topic, 1)));
    }

    /**
     * Takes a snapshot, and replaces both state machines. One loads the snapshot, and the other applies all commands
     * again. Timers, the session and messages survive the restart, and a new term begins, as in a cluster.
     *
     * @return false if the state machine has no snapshots. Then both apply all commands again.
     */
    public boolean restart()
    {
        final boolean hasSnapshot = members.getFirst().takeSnapshot();
        final long digest = machine().stateDigest();
        for (final MemberInMemory<M> member : members)
        {
            member.replica.stop();
            member.start();
        }
        if (digest != members.getFirst().recoveredDigest)
        {
            throw new AssertionError("the digest was " + digest + " before the restart, and is " +
                members.getFirst().recoveredDigest + " after it: " +
                (hasSnapshot ? "the snapshot leaves something out" : "the state depends on more than the commands"));
        }
        compareStates("after a restart");
        return hasSnapshot;
    }

    private static List<byte[]> read(final PushReader reader)
    {
        final List<byte[]> messages = new ArrayList<>();
        for (int found = reader.poll(); PushReader.NONE != found; found = reader.poll())
        {
            if (PushReader.MESSAGE == found)
            {
                messages.add(new byte[reader.length()]);
                reader.buffer().getBytes(reader.offset(), messages.getLast());
            }
            if (PushReader.LATER != found)
            {
                reader.next();
            }
        }
        return messages;
    }

    private List<byte[]> compared(final String what, final Function<MemberInMemory<M>, List<byte[]>> step)
    {
        final List<byte[]> first = step.apply(members.getFirst());
        final List<byte[]> second = step.apply(members.getLast());
        if (!Arrays.deepEquals(first.toArray(), second.toArray()))
        {
            throw difference(what + " differ: " + hex(first) + " and " + hex(second));
        }
        compareStates("after equal " + what);
        return first;
    }

    private static List<String> hex(final List<byte[]> messages)
    {
        return messages.stream().map(bytes -> HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 64))).toList();
    }

    private void compareStates(final String when)
    {
        final Replica first = members.getFirst().replica;
        final Replica second = members.getLast().replica;
        if (first.engineDigest() != second.engineDigest())
        {
            throw difference("messages or timers differ " + when);
        }
        if (first.stateDigest() != second.stateDigest())
        {
            throw difference("states differ " + when);
        }
    }

    private AssertionError difference(final String text)
    {
        return new AssertionError("two state machines got the same commands up to index " +
            members.getFirst().replica.appliedIndex() + ", but their " + text + ". Look for a clock, randomness, the " +
            "order of a hash map, a static field, or a snapshot that leaves something out");
    }
}
