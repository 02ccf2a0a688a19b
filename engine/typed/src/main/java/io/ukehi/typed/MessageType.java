package io.ukehi.typed;

import io.ukehi.records.Codec;

/**
 * A type of message that a machine has declared with {@link TypedMachine#messages(int, Class)}. A message consists of
 * its codec's bytes alone. So a client reads it with {@code Codec.of(type).lenient()}.
 *
 * @param <M> the type of the messages.
 */
public final class MessageType<M>
{
    final Codec<M> codec;
    final FirstVersion since;

    MessageType(final Codec<M> codec, final FirstVersion since)
    {
        this.codec = codec;
        this.since = since;
    }

    /**
     * Marks messages that earlier builds of the program do not send. Call it where you declare the type. Below this
     * state machine version no such message is sent, as on an old member: {@link EventContext#push} and
     * {@link EventContext#publish} return 0.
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
}
