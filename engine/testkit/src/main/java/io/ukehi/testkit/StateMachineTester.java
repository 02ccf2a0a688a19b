package io.ukehi.testkit;

import io.ukehi.codecs.entry.KeyedCommandEntryEncoder;
import io.ukehi.codecs.entry.NumberedCommandEntryEncoder;
import io.ukehi.codecs.entry.SettleEntryEncoder;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.statemachine.PushReader;
import io.ukehi.internal.statemachine.Verdict;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.NumberedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.statemachine.QueryFailedException;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.testkit.Step.Kind;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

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
 * {@link AssertionError} if they differ. So it finds a state machine that depends on a clock or on randomness, a query
 * that changes the state, and the usual mistakes in snapshots: see {@link #restart()}. If the state machine throws, the
 * tester's method throws a {@link StateMachineException}. If it makes a {@link #reports() report}, such as that of a
 * refused timer, the step takes effect and then throws {@link AssertionError}.
 * <p>
 * A command may be up to 1023 KiB long. The log of all commands stays in memory. A tester is not thread-safe.
 * {@link #close()} stops its two instances. All further instances stop within the call that has started them.
 * <p>
 * The tester compares the snapshots of its two instances only if the state machine has no digest, as a cluster does. So
 * a snapshot in the order of a hash map is no mistake with a digest, but a weak digest hides what a loader forgets.
 * <p>
 * These are the mistakes in snapshots that a restart finds:
 * <ul>
 * <li>The snapshot leaves out part of the state: the digest or the replies differ after it is loaded.</li>
 * <li>The snapshot contains the time: two snapshots of one instance have different bytes.</li>
 * <li>The task ignores {@code false} from {@code write}: the tester's writer refuses each record once.</li>
 * <li>The loader does not clear the state, or keeps the buffer: one instance loads each snapshot over its older state,
 * from a buffer that is then overwritten.</li>
 * <li>The loader keeps a cache: two instances take turns, and load each other's snapshots. Their replies, or their
 * answers to the test's last 16 queries, differ from those of a third. That shows only if the test queries a row that
 * changes, or changes a row several times.</li>
 * <li>The task does not release the frozen state in {@code close}: tasks are abandoned before their end.</li>
 * <li>{@code isAppliedDuringSnapshot} returns true, but the state is not frozen: commands arrive while a task is
 * open.</li>
 * </ul>
 *
 * @param <M> the type of the state machine.
 */
public final class StateMachineTester<M extends StateMachine> implements AutoCloseable
{
    private final Supplier<M> factory;
    /** The first one restarts from snapshots, the second one replays the whole log. */
    private List<MemberInMemory<M>> members;
    /** All steps of the test, from the start on. */
    private final List<Step> steps = new ArrayList<>();
    private final Reports reports = new Reports();
    private final SnapshotDrill snapshotDrill;
    private final LagDrill lagDrill;
    private VersionDrill versionDrill;
    /** The number of steps up to and including the last start or restart. */
    private int drilledCount;
    private int maxVersion;
    private Function<byte[], String> commandTexts = LagDrill::hex;

    /**
     * Begins at the state machine's highest version, as a new cluster does.
     *
     * @param factory a supplier that returns a new state machine with an empty state at each call.
     */
    public StateMachineTester(final Supplier<M> factory)
    {
        this(factory, MemberInMemory.HIGHEST);
    }

    /**
     * Begins at a state machine version, and stays there until {@link #upgrade}, as a cluster with an older member
     * does.
     *
     * @throws IllegalArgumentException if the state machine does not run that version.
     */
    public StateMachineTester(final Supplier<M> factory, final int version)
    {
        Settings.checkJvm();
        this.factory = factory;
        snapshotDrill = new SnapshotDrill(() -> start(factory));
        lagDrill = new LagDrill(this::start, factory::get);
        begin(version);
        if (machine() == members.getLast().machine)
        {
            close();
            throw new IllegalArgumentException("the factory must make a new state machine at each call");
        }
    }

    private void begin(final int version)
    {
        maxVersion = version;
        reports.isStrict = MemberInMemory.HIGHEST != version;
        final MemberInMemory<M> first = start(factory);
        try
        {
            members = List.of(first, start(factory));
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietClose(first::stop);
            throw thrown;
        }
        versionDrill = new VersionDrill(factory, versionInForce());
        steps.clear();
        onStarted(Kind.START);
    }

    private void onStarted(final Kind kind)
    {
        steps.add(new Step(kind, versionInForce()));
        drilledCount = steps.size();
    }

    private <T extends StateMachine> MemberInMemory<T> start(final Supplier<T> machines)
    {
        return new MemberInMemory<>(machines).start(maxVersion);
    }

    /** Returns the state machine, so that the test can inspect it. Each {@link #restart()} creates a new one. */
    public M machine()
    {
        return members.getFirst().machine;
    }

    /** Applies a client's command, and returns the reply. The first command opens the client's session. */
    public byte[] apply(final byte[] command)
    {
        return send(Kind.COMMAND, new byte[0], command).reply();
    }

    /**
     * Applies a command only if its key is new, as a cluster does. The tester keeps a key for an hour of cluster time.
     *
     * @return the result of the one command with this key.
     * @throws IllegalStateException if a cluster would refuse the command: the key was used for other bytes, or is
     *                               barred.
     */
    public KeyedReply apply(final RequestKey key, final byte[] command)
    {
        final UnsafeBuffer head = new UnsafeBuffer(new byte[KeyedCommandEntryEncoder.BLOCK_LENGTH + key.length()]);
        new KeyedCommandEntryEncoder().wrap(head, 0).keyLength((short)key.length());
        key.putInto(head, KeyedCommandEntryEncoder.BLOCK_LENGTH);
        final MemberInMemory.Result result = send(Kind.KEYED, head.byteArray(), command);
        return switch (result.verdict())
        {
            case APPLIED, REPEATED ->
                new KeyedReply(result.index(), result.token(), result.reply(), Verdict.REPEATED == result.verdict());
            case KEY_REUSED -> throw new IllegalStateException("the key " + key + " was used for other bytes");
            case KEYS_FULL -> throw new IllegalStateException("the table of keys is full: advance the time");
            default -> throw new IllegalStateException("the key " + key + " is barred, because it was settled");
        };
    }

    /** Finds the final outcome of a key that was first sent within the last hour, and bars it if it is new. */
    public Settlement settle(final RequestKey key)
    {
        return settle(key, 0);
    }

    /** As {@link #settle(RequestKey)}, for a key that was first sent at a cluster time: see {@link #now()}. */
    public Settlement settle(final RequestKey key, final Instant firstSentAt)
    {
        return settle(key, Math.max(1, TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, firstSentAt))));
    }

    private Settlement settle(final RequestKey key, final long firstSentNs)
    {
        final UnsafeBuffer head = new UnsafeBuffer(new byte[SettleEntryEncoder.BLOCK_LENGTH + key.length()]);
        new SettleEntryEncoder().wrap(head, 0).firstSentNs(firstSentNs).ageNs(0);
        key.putInto(head, SettleEntryEncoder.BLOCK_LENGTH);
        final MemberInMemory.Result result = send(Kind.SETTLE, head.byteArray(), new byte[0]);
        return switch (result.verdict())
        {
            case REPEATED -> new Settlement.Applied(result.index(), result.token(), result.reply());
            case KEY_BARRED -> new Settlement.NeverApplied();
            case KEY_FORGOTTEN -> new Settlement.Forgotten();
            default -> throw new IllegalStateException("the table of keys is full: advance the time");
        };
    }

    /**
     * Ends the client's session, and lets a new client take a sender's name, as a process does after a restart. Later
     * commands come from that client.
     *
     * @throws IllegalArgumentException if no sender can have that name.
     */
    public Sender sender(final String name)
    {
        if (!Sender.isName(name))
        {
            throw new IllegalArgumentException("a sender's name has " + Sender.NAME_RULE + ": \"" + name + "\"");
        }
        members.getLast().takeName(name);
        steps.add(new Step(Kind.SENDER, 0, name.getBytes(StandardCharsets.UTF_8), Step.NONE));
        final List<NumberedReply> replies = members.getFirst().takeName(name).stream()
            .filter(kept -> Verdict.APPLIED == kept.verdict() && kept.number() > 0)
            .map(kept -> new NumberedReply(kept.number(), kept.index(), kept.token(), kept.reply())).toList();
        compareStates("after a sender has taken its name");
        reports.takeFrom(members);
        return new TestedSender(name, replies, members.getFirst());
    }

    private record TestedSender(String name, List<NumberedReply> newestReplies, MemberInMemory<?> member)
        implements Sender
    {
        @Override
        public long lastApplied()
        {
            return member.replica.sessions().senders().get(name).lastNumber();
        }
    }

    /**
     * Applies a command that the {@link #sender} numbers, and returns the reply.
     *
     * @throws IllegalStateException if the client has no name, or the number is not above the last applied one.
     */
    public byte[] apply(final long number, final byte[] command)
    {
        if (!members.getFirst().hasName())
        {
            throw new IllegalStateException("only a sender numbers its commands: call sender(name) first");
        }
        final UnsafeBuffer head = new UnsafeBuffer(new byte[NumberedCommandEntryEncoder.BLOCK_LENGTH]);
        new NumberedCommandEntryEncoder().wrap(head, 0).number(number);
        final MemberInMemory.Result result = send(Kind.NUMBERED, head.byteArray(), command);
        if (Verdict.APPLIED != result.verdict())
        {
            throw new IllegalStateException("the number " + number + " is not above the sender's last applied one");
        }
        return result.reply();
    }

    private MemberInMemory.Result send(final Kind kind, final byte[] head, final byte[] command)
    {
        final Step step = new Step(kind, 0, head, command.clone());
        final List<MemberInMemory.Result> results = new ArrayList<>();
        compared("replies to a command", member ->
        {
            results.add(step.sendTo(member));
            return List.of(results.getLast().reply());
        });
        steps.add(step);
        reports.takeFrom(members);
        return results.getFirst();
    }

    /**
     * Runs a query, and returns the answer of {@link StateMachine#onQuery}.
     *
     * @throws QueryFailedException if {@code onQuery} threw. The tester stays usable, as a member of a cluster does.
     */
    public byte[] query(final byte[] query)
    {
        final byte[] answer = compared("answers to a query", member -> List.of(member.query(query))).getFirst();
        lagDrill.remember(query);
        reports.takeFrom(members);
        return answer;
    }

    /** Returns the cluster time. It starts on 1 January 2030, and stands still unless {@link #advance} moves it. */
    public Instant now()
    {
        return Instant.EPOCH.plusNanos(members.getFirst().nowNs);
    }

    /**
     * Advances the cluster time, and fires the timers, including those that other timers set. A timer fires at its
     * deadline, unless others follow within 10 ms. As in a node, such timers fire in one entry and share its index and
     * its time, which is the last of their deadlines.
     */
    public void advance(final Duration time)
    {
        pass(Kind.ADVANCE, time);
    }

    /** Advances the cluster time at once, as an outage does. All timers that are due then fire late and together. */
    public void jump(final Duration time)
    {
        pass(Kind.JUMP, time);
    }

    private void pass(final Kind kind, final Duration time)
    {
        if (time.isNegative())
        {
            throw new IllegalArgumentException("time never goes back: " + time);
        }
        onAll(new Step(kind, time.toNanos()), "after timers");
    }

    /** Ends the client's session, as when the client closes or is lost. The next command opens another one. */
    public void closeSession()
    {
        onAll(new Step(Kind.CLOSE, 0), "after the end of a session");
    }

    private void onAll(final Step step, final String when)
    {
        members.forEach(step::runOn);
        steps.add(step);
        compareStates(when);
        reports.takeFrom(members);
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
     * <p>
     * Before that, the tester repeats the steps since the last restart on further instances, to test their snapshots.
     * Its writer refuses each record once, commands arrive while a task is open if the state machine allows that, and
     * instances that have missed some commands load a snapshot over their older state, and go on. These also get the
     * test's newest queries, before and after each load. Further instances repeat the steps at up to four older state
     * machine versions, to find a command that writes something newer and is refused for it.
     * <p>
     * The tester takes a snapshot at up to 32 of the steps since the last restart.
     *
     * @return false if the state machine has no snapshots. Then both apply all commands again.
     */
    public boolean restart()
    {
        return restartAt(maxVersion);
    }

    private boolean restartAt(final int version)
    {
        final List<Step> news = List.copyOf(steps.subList(drilledCount, steps.size()));
        final long digest = machine().stateDigest();
        withSnapshots(this::compareSnapshots);
        withSnapshots(() -> snapshotDrill.run(news, version));
        final boolean hasSnapshot = members.getFirst().takeSnapshot();
        members.forEach(member -> member.restart(version));
        if (digest != members.getFirst().recoveredDigest)
        {
            throw new AssertionError("the digest was " + digest + " before the restart, and is " +
                members.getFirst().recoveredDigest + " after it: " +
                (hasSnapshot ? "the snapshot leaves something out" : "the state depends on more than the commands"));
        }
        compareStates("after a restart");
        withSnapshots(this::compareSnapshots);
        // Last, because the other checks can name a mistake more exactly.
        withSnapshots(() -> lagDrill.run(news, version));
        maxVersion = version;
        onStarted(Kind.RESTART);
        members.getFirst().reports.addAll(versionDrill.run(news, machine().lowestRulesVersion()));
        reports.takeFrom(members);
        return hasSnapshot;
    }

    /** Returns the state machine version in force. */
    public int versionInForce()
    {
        return members.getFirst().version;
    }

    /**
     * Makes a {@link #restart()}, and then puts a higher state machine version in force.
     *
     * @throws IllegalArgumentException if the version is not higher, or the state machine does not run it.
     */
    public void upgrade(final int version)
    {
        members.getFirst().checkVersion(version);
        if (version <= versionInForce())
        {
            throw new IllegalArgumentException("the version " + versionInForce() + " is in force, so " + version +
                " is no upgrade: pass a lower version when you create the tester");
        }
        restartAt(version);
    }

    /**
     * Returns what a node would have passed to its error handler, such as refused events, oldest first.
     * <p>
     * A write that is dropped before its version, and a row that one timer replaces for another, fail only a test that
     * names a version or uses a history.
     */
    public List<Throwable> reports()
    {
        reports.takeFrom(members);
        return List.copyOf(reports.all);
    }

    /** From now on, a report does not fail the test if its text contains the given one. */
    public void allowReports(final String text)
    {
        reports.allowed.add(Objects.requireNonNull(text, "text"));
    }

    /** Sets how the failure of a history shows a command. The default shows its first bytes. */
    public void describeCommands(final Function<byte[], String> describer)
    {
        commandTexts = Objects.requireNonNull(describer, "describer");
    }

    /**
     * If the file does not exist, records the test's steps and their results in it, and fails once. Keep the file under
     * version control. If it exists, runs the file's steps at their recorded versions on a new state machine, and
     * compares the results. The file is never overwritten, and this tester's state does not change.
     * <p>
     * A replay compares the digest, or the snapshot if the machine had no digest, or the replies if it had neither.
     * {@code allowReports("only the reply differs")} accepts other replies. Queries are not recorded. The file is text
     * of up to 8 MiB with a checksum, in which line ends, blanks and a byte order mark do not matter.
     *
     * @throws AssertionError           with the first step that leaves another state, other timers or other messages.
     *                                  A step with only another reply is a {@link #reports() report}.
     * @throws IllegalArgumentException if the file is damaged.
     * @throws UncheckedIOException     if the file cannot be read or written.
     */
    public void checkHistory(final Path file)
    {
        if (Files.notExists(file))
        {
            HistoryFile.write(record(), file);
            throw new AssertionError(file + " did not exist and has now been written: " +
                "put it under version control, and run the test again");
        }
        final History.Findings findings = HistoryFile.read(file).replay(factory, file.toString(), commandTexts);
        reports.isStrict = true;
        reports.add(Stream.concat(findings.otherReplies().stream(), findings.reports().stream()).toList());
    }

    /**
     * Checks an existing file as {@link #checkHistory} does, and then continues from its last step and version. So a
     * test can {@link #upgrade} the state that an earlier release has left.
     *
     * @throws IllegalStateException if this tester has made a step already.
     */
    public void replay(final Path file)
    {
        if (steps.size() > 1)
        {
            throw new IllegalStateException("a history begins with an empty state: replay it in a new tester");
        }
        final History history = HistoryFile.read(file);
        reports.add(history.replay(factory, file.toString(), commandTexts).otherReplies());
        MemberInMemory.stopAll(members);
        history.results().forEach(result -> repeat(result.step()));
    }

    private void repeat(final Step step)
    {
        if (Kind.START == step.kind())
        {
            begin((int)step.number());
        }
        else if (Kind.RESTART != step.kind())
        {
            onAll(step, "in a replay");
        }
        else
        {
            restartAt((int)step.number());
        }
    }

    /**
     * Repeats the test's steps in new JVMs, and compares the states and the replies. That finds what differs only
     * between JVMs: the order of {@code Set.copyOf} or {@code Map.of}, the hash codes of enumerations, the locale and
     * the time zone.
     *
     * @param count the number of JVMs, 1 or more. A set of two elements has another order in half of them.
     * @throws AssertionError        with the first step that differs.
     * @throws IllegalStateException if the state machine's class has no constructor without parameters, or is not on
     *                               the class path.
     */
    public void checkInOtherJvms(final int count)
    {
        if (count < 1)
        {
            throw new IllegalArgumentException("the number of JVMs must be 1 or more, but is " + count);
        }
        OtherJvm.check(record(), machine().getClass(), count);
    }

    /**
     * Calls {@link StateMachine#onStop()} of both instances, which frees the memory of their tables. The tester takes
     * no further steps. Further calls do nothing.
     */
    @Override
    public void close()
    {
        MemberInMemory.stopAll(members);
    }

    private History record()
    {
        if (1 == steps.size())
        {
            throw new IllegalStateException("the test has made no step that could be recorded: apply commands first");
        }
        return History.of(steps, factory, 0 != machine().stateDigest());
    }

    /** These checks call the state machine past its replica, which would otherwise name what it throws. */
    private void withSnapshots(final Runnable check)
    {
        try
        {
            check.run();
        }
        catch (final StateMachineException ex)
        {
            throw ex;
        }
        catch (final RuntimeException ex)
        {
            throw new StateMachineException(
                "its snapshot task or loader", members.getFirst().replica.appliedIndex(), 0, ex);
        }
    }

    private void compareSnapshots()
    {
        final SnapshotRecords first = SnapshotRecords.of(machine());
        // A state machine that reads the wall clock in milliseconds must see another time from here on.
        final long nowMs = System.currentTimeMillis();
        while (nowMs == System.currentTimeMillis())
        {
            Thread.onSpinWait();
        }
        // Members compare the bytes of their snapshots only if they have no digest.
        final M other = 0 == machine().stateDigest() ? members.getLast().machine : machine();
        final String difference = null == first ? null : first.differenceTo(SnapshotRecords.of(other));
        if (null != difference)
        {
            throw new AssertionError("two snapshots after the same commands differ (" + difference + "), but their " +
                "bytes must depend on the state alone. Look for a clock, randomness, the order of a hash map, or a " +
                "query that changes the state");
        }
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
        return messages.stream().map(LagDrill::hex).toList();
    }

    private void compareStates(final String when)
    {
        final String text = members.getFirst().differenceTo(members.getLast());
        if (null != text)
        {
            throw difference(text + " " + when);
        }
    }

    private AssertionError difference(final String text)
    {
        return new AssertionError("two state machines got the same commands up to index " +
            members.getFirst().replica.appliedIndex() + ", but their " + text + ". Look for a clock, randomness, the " +
            "order of a hash map, a static field, or " + (members.getFirst().hasTables() ?
            "state outside the tables. " + MemberInMemory.KEEP_IN_TABLES : "a snapshot that leaves something out"));
    }
}
