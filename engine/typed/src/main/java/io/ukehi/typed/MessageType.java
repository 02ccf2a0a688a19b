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

    MessageType(final Codec<M> codec)
    {
        this.codec = codec;
    }
}
