package io.ukehi.typed;

import io.ukehi.internal.settings.LimitCauses;
import io.ukehi.once.RequestKey;
import io.ukehi.records.Codec;
import io.ukehi.records.Schema;
import io.ukehi.testkit.StateMachineTester;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs a {@link TypedMachine} in a unit test. It gives records to a {@link StateMachineTester}, so it compares two
 * replicas after each step, and needs no files, network or waiting. It is not thread-safe.
 * <pre>{@code
 * var wallet = TypedTester.of(Wallet::new);
 * wallet.apply(new Deposit("alice", 100));
 * assertThrows(Refused.class, () -> wallet.apply(new Transfer("alice", "bob", 101)));
 * wallet.restart();
 * }</pre>
 *
 * @param <C> the type of the commands.
 * @param <Q> the type of the queries.
 * @param <R> the type of the replies.
 */
public final class TypedTester<C, Q, R> implements AutoCloseable
{
    private final StateMachineTester<TypedMachine<C, Q, R>> tester;

    private TypedTester(final StateMachineTester<TypedMachine<C, Q, R>> tester)
    {
        this.tester = tester;
        tester.describeCommands(this::describe);
    }

    /** Creates a tester at the highest version. The factory must return a new machine at each call. */
    public static <C, Q, R> TypedTester<C, Q, R> of(final Supplier<? extends TypedMachine<C, Q, R>> factory)
    {
        return new TypedTester<>(new StateMachineTester<TypedMachine<C, Q, R>>(factory::get));
    }

    /** Creates a tester that stays at a state machine version until {@link #upgrade}. */
    public static <C, Q, R> TypedTester<C, Q, R> of(
        final Supplier<? extends TypedMachine<C, Q, R>> factory, final int version)
    {
        return new TypedTester<>(new StateMachineTester<TypedMachine<C, Q, R>>(factory::get, version));
    }

    /**
     * Applies a client's command, and returns the reply.
     *
     * @throws Refused if the command is refused.
     */
    public R apply(final C command)
    {
        return explained(() -> Envelope.open(tester.apply(codecs().commands().encode(command)), codecs().replies()));
    }

    /**
     * Applies a command only if its key is new, as {@link StateMachineTester#apply(RequestKey, byte[])} does.
     *
     * @throws Refused if the one command with this key was refused.
     */
    public TypedReply<R> apply(final RequestKey key, final C command)
    {
        return explained(
            () -> Envelope.open(
                tester.apply(key, codecs().commands().encode(command)), codecs().replies(), LimitCauses.UNKNOWN));
    }

    /** Finds the outcome of a key of unknown age, and bars the key if it is new. */
    public TypedSettlement<R> settle(final RequestKey key)
    {
        return Envelope.open(tester.settle(key), codecs().replies());
    }

    /** As {@link #settle(RequestKey)}, for a key that was first sent at a cluster time: see {@link #now()}. */
    public TypedSettlement<R> settle(final RequestKey key, final Instant firstSentAt)
    {
        return Envelope.open(tester.settle(key, firstSentAt), codecs().replies());
    }

    /**
     * Runs a query, and returns the answer.
     *
     * @throws Refused if the query is refused.
     */
    public R query(final Q query)
    {
        return explained(() -> Envelope.open(tester.query(codecs().queries().encode(query)), codecs().replies()));
    }

    /** Returns the cluster time. It stands still unless {@link #advance} moves it. */
    public Instant now()
    {
        return tester.now();
    }

    /** Advances the cluster time, and fires timers as {@link StateMachineTester#advance} does. */
    public void advance(final Duration time)
    {
        tester.advance(time);
    }

    /** Advances the cluster time at once, as an outage does. All timers that are due then fire late and together. */
    public void jump(final Duration time)
    {
        tester.jump(time);
    }

    /** Replaces both machines. One loads a snapshot, and the other applies all commands again. */
    public void restart()
    {
        tester.restart();
    }

    /** Restarts, and puts a higher state machine version in force. See {@link StateMachineTester#upgrade}. */
    public void upgrade(final int version)
    {
        tester.upgrade(version);
    }

    /** Returns what a node would have reported, such as refused events and dropped writes, oldest first. */
    public List<Throwable> reports()
    {
        return tester.reports();
    }

    /** From now on, a report does not fail the test if its text contains the given one. */
    public void allowReports(final String text)
    {
        tester.allowReports(text);
    }

    /** Records the test in a new file, or checks an existing one. See {@link StateMachineTester#checkHistory}. */
    public void checkHistory(final Path file)
    {
        tester.checkHistory(file);
    }

    /** Checks a recorded history, and continues from its end. See {@link StateMachineTester#replay}. */
    public void replay(final Path file)
    {
        tester.replay(file);
    }

    /** Repeats the test's steps in new JVMs. See {@link StateMachineTester#checkInOtherJvms}. */
    public void checkInOtherJvms(final int count)
    {
        tester.checkInOtherJvms(count);
    }

    /** Ends the client's session. The next command opens another one. */
    public void closeSession()
    {
        tester.closeSession();
    }

    /** Returns the messages to the client's current session, as {@link #published} does for a topic. */
    public <M> List<M> pushed(final Codec<M> codec)
    {
        return select(tester.pushed(), codec);
    }

    /**
     * Returns the messages of a topic, oldest first. A {@link MessageType#numberedCodec} selects those of its type, and
     * any other codec selects those without a number.
     */
    public <M> List<M> published(final long topic, final Codec<M> codec)
    {
        return select(tester.published(topic), codec);
    }

    private <M> List<M> select(final List<byte[]> messages, final Codec<M> codec)
    {
        return messages.stream().filter(message ->
        {
            final IntStream number = MessageType.numberOf(new UnsafeBuffer(message), 0, message.length).stream();
            return codec instanceof final NumberedCodec<M> numbered ?
                number.anyMatch(found -> found == numbered.number()) : number.noneMatch(tester.machine()::hasNumbered);
        }).map(codec::decode).toList();
    }

    /**
     * Compares the machine's types with the description in a file, as {@link Schema#check(Path)} does. Keep the file
     * under version control.
     *
     * @throws AssertionError if a change would misread old bytes, or if the file was missing and is now written.
     */
    public void checkSchema(final Path file)
    {
        tester.machine().schema().check(file);
    }

    /** Returns the state machine, so that the test can read its tables. Each {@link #restart()} creates a new one. */
    public <M extends TypedMachine<C, Q, R>> M machine(final Class<M> type)
    {
        return type.cast(tester.machine());
    }

    /** Returns the tester below this one, for senders with names, and for bytes that are no record. */
    public StateMachineTester<TypedMachine<C, Q, R>> untyped()
    {
        return tester;
    }

    /** Stops both machines, and frees the memory of their tables. See {@link StateMachineTester#close()}. */
    @Override
    public void close()
    {
        tester.close();
    }

    private Codecs<C, Q, R> codecs()
    {
        return tester.machine().codecs();
    }

    private String describe(final byte[] command)
    {
        try
        {
            return String.valueOf(codecs().commands().decode(command));
        }
        catch (final RuntimeException ex)
        {
            return "that this build cannot decode (" + ex.getMessage() + ")";
        }
    }

    private <T> T explained(final Supplier<T> step)
    {
        final Encoder encoder = tester.machine().encoder;
        encoder.lastFailure = null;
        try
        {
            return step.get();
        }
        catch (final Refused refusal)
        {
            throw encoder.explained(refusal);
        }
    }
}
