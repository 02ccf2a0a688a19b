package io.ukehi.typed;

import io.ukehi.records.Codec;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * A type of message that a machine has declared with {@link TypedMachine#messages(int, Class)}. A message consists of
 * its codec's bytes alone, and a client reads it with {@code Codec.of(type).lenient()}. Those bytes do not tell the
 * type, so all further types of a machine should be {@link #numbered()}.
 *
 * @param <M> the type of the messages.
 */
public final class MessageType<M>
{
    final int number;
    final FirstVersion since;
    final Place place;
    /** Whether the type's codec may take a numbered message for one of its own. Nothing is known of a user's codec. */
    final boolean acceptsAnyBytes;
    Codec<M> codec;
    private final TypedMachine<?, ?, ?> machine;

    MessageType(final int number, final Codec<M> codec, final FirstVersion since, final TypedMachine<?, ?, ?> machine)
    {
        this.number = number;
        this.machine = machine;
        this.place = new Place(machine.encoder, "a message of type " + number, "a message");
        this.acceptsAnyBytes = codec.getClass().getPackage() != Codec.class.getPackage() ||
            Stream.of(UUID.class, Double.class, double.class).anyMatch(type -> codec.equals(Codec.of(type)));
        this.codec = codec;
        this.since = since;
    }

    /**
     * Marks messages that earlier builds of the program do not send. Call it where you declare the type. Below this
     * state machine version no such message is sent, as on an old member: {@link EventContext#push} and
     * {@link EventContext#publish} return 0, and the node reports the first such call.
     *
     * @param version 1 or more. It must never change.
     * @return this.
     * @throws IllegalStateException if the machine has started.
     */
    public MessageType<M> since(final int version)
    {
        since.set(version);
        return this;
    }

    /**
     * Puts the type's number before each message, so that it can share a topic or a session with other types. Call it
     * where you declare the type. It changes the bytes, so never add it to a released type, and never remove it.
     * <p>
     * To number a released type, declare a new type and send it in place of the old one. A derived codec of a type
     * without a number refuses a numbered message, also in an older client, unless its type is a bare {@code double} or
     * {@code UUID}. {@link TypedTester#checkSchema} fails if a new type lacks a number beside another such type. If two
     * types that a reader can confuse meet on a topic or in a session, the node sends both and reports it.
     *
     * @return this.
     * @throws IllegalStateException if the machine has started.
     */
    public MessageType<M> numbered()
    {
        if (!isNumbered())
        {
            machine.declareNumbered(this);
            codec = numberedCodec(number, codec);
        }
        return this;
    }

    /** Returns the codec with which a client reads a {@link #numbered()} type. It refuses all other messages. */
    public static <M> Codec<M> numberedCodec(final int number, final Codec<M> content)
    {
        return new NumberedCodec<>(number, Objects.requireNonNull(content, "content"));
    }

    /** Returns the number of a message's type, if that type is {@link #numbered()}. */
    public static OptionalInt numberOf(final DirectBuffer buffer, final int offset, final int length)
    {
        return NumberedCodec.numberOf(buffer, offset, length);
    }

    boolean isNumbered()
    {
        return codec instanceof NumberedCodec;
    }

    /** Returns whether a message may be sent, and reports the first one that may not. */
    boolean admit()
    {
        if (!since.isInForce())
        {
            place.onDropped(since.get());
        }
        return since.isInForce();
    }
}
