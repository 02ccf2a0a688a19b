package io.ukehi.typed;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.AsyncSubscription;
import io.ukehi.client.ClientContext;
import io.ukehi.client.CommandReply;
import io.ukehi.client.QueryAnswer;
import io.ukehi.internal.client.link.ClientAccess;
import io.ukehi.once.KeyedReply;
import io.ukehi.once.RequestKey;
import io.ukehi.once.Sender;
import io.ukehi.once.Settlement;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.records.Codec;
import io.ukehi.records.MalformedBytesException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends records to a {@link TypedMachine} through an {@link AsyncClient}, whose rules for order, back pressure,
 * callbacks and giving up apply. Any number of threads can share it.
 * <pre>{@code
 * var wallet = new TypedClient<>(node.client(), Codecs.of(Command.class, Query.class, Result.class));
 * Result result = wallet.submit(RequestKey.of(key), new Transfer("alice", "bob", 30)).join().value();
 * }</pre>
 * A call throws {@link IllegalArgumentException} and sends nothing if its record cannot be encoded. A future fails as
 * that of the {@code AsyncClient} does, or with one of these:
 * <ul>
 * <li>{@link Refused}: the state machine has changed nothing. This is also the result of a command that uses a new tag
 * or fills a new component before its version is in force, because the client never leaves anything out.</li>
 * <li>{@link MalformedBytesException}: the command <b>was applied</b>, but this program cannot decode the reply. The
 * client skips components that it does not know, but it cannot read a new tag.</li>
 * </ul>
 *
 * @param <C> the type of the commands.
 * @param <Q> the type of the queries.
 * @param <R> the type of the replies.
 */
public final class TypedClient<C, Q, R>
{
    private static final ClientAccess<ClientContext, AsyncClient> ACCESS =
        ClientAccess.of(ClientContext.class, AsyncClient.class);

    private final AsyncClient client;
    private final Codec<C> commands;
    private final Codec<Q> queries;
    private final Codec<R> replies;

    /**
     * Creates a typed view of a client.
     *
     * @param client stays the caller's, who closes it.
     * @param codecs those of the state machine, or of an older or newer build of it.
     */
    public TypedClient(final AsyncClient client, final Codecs<C, Q, R> codecs)
    {
        this.client = Objects.requireNonNull(client, "client");
        this.commands = codecs.commands();
        this.queries = codecs.queries();
        this.replies = codecs.replies().lenient();
    }

    /** Sends a command, as {@link AsyncClient#submit(byte[])} does. */
    public CompletableFuture<TypedReply<R>> submit(final C command)
    {
        return ConvertedCall.of(client.submit(commands.encode(command)), this::reply);
    }

    /** Sends a command, with a timeout for the whole call. */
    public CompletableFuture<TypedReply<R>> submit(final C command, final Duration timeout)
    {
        return ConvertedCall.of(client.submit(commands.encode(command), timeout), this::reply);
    }

    /** Sends a command that is applied only if its key is new. See {@link AsyncClient#submit(RequestKey, byte[])}. */
    public CompletableFuture<TypedReply<R>> submit(final RequestKey key, final C command)
    {
        return ConvertedCall.of(client.submit(key, commands.encode(command)), this::keyed);
    }

    /** Sends a command with a key, and with a timeout for the whole call. */
    public CompletableFuture<TypedReply<R>> submit(final RequestKey key, final C command, final Duration timeout)
    {
        return ConvertedCall.of(client.submit(key, commands.encode(command), timeout), this::keyed);
    }

    /** Sends a command that the client's sender numbers. See {@link AsyncClient#submit(long, byte[])}. */
    public CompletableFuture<TypedReply<R>> submit(final long number, final C command)
    {
        return ConvertedCall.of(client.submit(number, commands.encode(command)), this::reply);
    }

    /** Sends a command with a number, and with a timeout for the whole call. */
    public CompletableFuture<TypedReply<R>> submit(final long number, final C command, final Duration timeout)
    {
        return ConvertedCall.of(client.submit(number, commands.encode(command), timeout), this::reply);
    }

    /** Finds the outcome of a key that was first sent within the retention, and bars the key if it is new. */
    public CompletableFuture<TypedSettlement<R>> settle(final RequestKey key)
    {
        return ConvertedCall.of(client.settle(key), this::settlement);
    }

    /** Finds the outcome of a key, as {@link AsyncClient#settle(RequestKey, Instant)} does. */
    public CompletableFuture<TypedSettlement<R>> settle(final RequestKey key, final Instant firstSentAt)
    {
        return ConvertedCall.of(client.settle(key, firstSentAt), this::settlement);
    }

    /** Finds the outcome of a key, with a timeout for the whole call. */
    public CompletableFuture<TypedSettlement<R>> settle(
        final RequestKey key, final Instant firstSentAt, final Duration timeout)
    {
        return ConvertedCall.of(client.settle(key, firstSentAt, timeout), this::settlement);
    }

    /** Sends a query whose answer includes all that was committed before. */
    public CompletableFuture<TypedAnswer<R>> query(final Q query)
    {
        return ConvertedCall.of(client.query(ReadConsistency.LINEARIZABLE, queries.encode(query)), this::answer);
    }

    /** Sends a query, as {@link AsyncClient#query(ReadConsistency, byte[])} does. */
    public CompletableFuture<TypedAnswer<R>> query(final ReadConsistency consistency, final Q query)
    {
        return ConvertedCall.of(client.query(consistency, queries.encode(query)), this::answer);
    }

    /** Sends a query, with a timeout for the whole call. */
    public CompletableFuture<TypedAnswer<R>> query(
        final ReadConsistency consistency, final Q query, final Duration timeout)
    {
        return ConvertedCall.of(client.query(consistency, queries.encode(query), timeout), this::answer);
    }

    /** Receives the messages to this client's session, if all have one type. See {@link AsyncClient#receive}. */
    public <M> AsyncSubscription receive(final Class<M> type, final MessageListener<? super M> listener)
    {
        return receive(decoderOf(type), listener);
    }

    /** As {@link #receive(Class, MessageListener)}, with a function that decodes messages of any types. */
    public <M> AsyncSubscription receive(final Function<byte[], M> decoder, final MessageListener<? super M> listener)
    {
        return client.receive(new Decoding<>(decoder, listener));
    }

    /**
     * Receives the messages of a topic, if all have one type that is not {@link MessageType#numbered()}. See
     * {@link AsyncClient#subscribe}. A message that this program cannot decode ends the subscription before it.
     */
    public <M> AsyncSubscription subscribe(
        final long topic, final Position from, final Class<M> type, final MessageListener<? super M> listener)
    {
        return subscribe(topic, from, decoderOf(type), listener);
    }

    /** As {@link #subscribe(long, Position, Class, MessageListener)}, with a function that decodes any types. */
    public <M> AsyncSubscription subscribe(
        final long topic,
        final Position from,
        final Function<byte[], M> decoder,
        final MessageListener<? super M> listener)
    {
        return client.subscribe(topic, from, new Decoding<>(decoder, listener));
    }

    private static <M> Function<byte[], M> decoderOf(final Class<M> type)
    {
        final Codec<M> codec = Codec.of(type).lenient();
        return bytes -> codec.decode(new UnsafeBuffer(bytes), 0, bytes.length, codec.highestVersion());
    }

    private record Decoding<M>(Function<byte[], M> decoder, MessageListener<? super M> listener)
        implements MessageListener<byte[]>
    {
        Decoding
        {
            Objects.requireNonNull(decoder, "decoder");
            Objects.requireNonNull(listener, "listener");
        }

        @Override
        public void onMessage(final byte[] message, final long index, final Position next)
        {
            listener.onMessage(decoder.apply(message), index, next);
        }

        @Override
        public void onMissed(final long fromNumber, final long toNumber)
        {
            listener.onMissed(fromNumber, toNumber);
        }

        @Override
        public void onOtherHistory(final Position position)
        {
            listener.onOtherHistory(position);
        }
    }

    /**
     * Decodes a reply that came another way, such as one of {@link Sender#newestReplies()}.
     *
     * @throws Refused                 if the reply is a refusal.
     * @throws MalformedBytesException if this program cannot decode the reply.
     */
    public R decode(final byte[] reply)
    {
        return Envelope.open(reply, replies, ACCESS.limitCauses(client));
    }

    private TypedReply<R> reply(final CommandReply reply)
    {
        return new TypedReply<>(reply.index(), reply.fencingToken(), decode(reply.reply()), false);
    }

    private TypedReply<R> keyed(final KeyedReply reply)
    {
        return Envelope.open(reply, replies, ACCESS.limitCauses(client));
    }

    private TypedSettlement<R> settlement(final Settlement settlement)
    {
        return Envelope.open(settlement, replies);
    }

    private TypedAnswer<R> answer(final QueryAnswer answer)
    {
        return new TypedAnswer<>(answer.index(), answer.memberId(), decode(answer.reply()));
    }
}
