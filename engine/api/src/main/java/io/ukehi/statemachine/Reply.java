package io.ukehi.statemachine;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The answer to one command. Reused: empty at the start of each {@link StateMachine#onCommand}, and built on every
 * replica, though only the leader sends it.
 */
public interface Reply
{
    /**
     * A buffer for a reply that is written in place, from offset 0.
     *
     * @param capacity bytes needed at most.
     * @return a buffer of at least this capacity, with undefined content.
     * @throws IllegalArgumentException if this is more than the longest reply.
     */
    MutableDirectBuffer buffer(int capacity);

    /** Sets the length of the reply in bytes, at most the capacity given to {@link #buffer(int)} before. */
    void length(int length);

    /** The length set so far in bytes, 0 at first. */
    int length();

    /** Copies an answer. */
    default void put(final DirectBuffer source, final int offset, final int length)
    {
        buffer(length).putBytes(0, source, offset, length);
        length(length);
    }

    /** Copies an answer. */
    default void put(final byte[] bytes)
    {
        buffer(bytes.length).putBytes(0, bytes);
        length(bytes.length);
    }
}
