package io.ukehi.typed;

import io.ukehi.once.RequestKey;
import io.ukehi.records.Codec;
import io.ukehi.records.Schema;
import io.ukehi.table.RefusedException.Reason;
import io.ukehi.testkit.StateMachineTester;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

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
public final class TypedTester<C, Q, R>
{
    private final StateMachineTester<TypedMachine<C, Q, R>> tester;

    private TypedTester(final Supplier<? extends TypedMachine<C, Q, R>> factory)
    {
        tester = new StateMachineTester<>(factory::get);
    }

    /** Creates a tester. The factory must return a new machine at each call. */
    public static <C, Q, R> TypedTester<C, Q, R> of(final Supplier<? extends TypedMachine<C, Q, R>> factory)
    {
        return new TypedTester<>(factory);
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
            () -> Envelope.open(tester.apply(key, codecs().commands().encode(command)), codecs().replies()));
    }

    /** Finds the outcome of a key that was first sent within the last hour, and bars the key if it is new. */
    public TypedSettlement<R> settle(final RequestKey key)
    {
        return Envelope.open(tester.settle(key), codecs().replies());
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

    /** Advances the cluster time. Each timer fires at its deadline. */
    public void advance(final Duration time)
    {
        tester.advance(time);
    }

    /** Replaces both machines. One loads a snapshot, and the other applies all commands again. */
    public void restart()
    {
        tester.restart();
    }

    /** Ends the client's session. The next command opens another one. */
    public void closeSession()
    {
        tester.closeSession();
    }

    /** Returns the messages to the client's current session, oldest first. */
    public <M> List<M> pushed(final Codec<M> codec)
    {
        return tester.pushed().stream().map(codec::decode).toList();
    }

    /** Returns the messages of a topic, oldest first. */
    public <M> List<M> published(final long topic, final Codec<M> codec)
    {
        return tester.published(topic).stream().map(codec::decode).toList();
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

    private Codecs<C, Q, R> codecs()
    {
        return tester.machine().codecs();
    }

    /** Adds the name of the component, which no reply may contain. */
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
            throw Reason.NOT_ENCODABLE == refusal.reason() && null != encoder.lastFailure ?
                new Refused(Reason.NOT_ENCODABLE, encoder.lastFailure.getMessage()) : refusal;
        }
    }
}
