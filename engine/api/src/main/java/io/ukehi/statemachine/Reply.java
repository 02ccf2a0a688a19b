package io.ukehi.statemachine;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The answer to one command. The node reuses this object, and empties it before each {@link StateMachine#onCommand}.
 * Every replica builds the reply, but only the leader sends it.
 * <p>
 * Fill it before the call returns, and keep neither it nor its buffer. A later use has no effect on that answer, and
 * during a later call it changes the answer to another client. The node reports a use of this object between two calls.
 * It reports a use during a later call only if the object comes from a call that it checks, such as its first 256
 * commands. It cannot see a write into a kept buffer.
 */
public interface Reply
{
    /**
     * Returns a buffer in which you write the reply in place, from offset 0.
     *
     * @param capacity the greatest number of bytes that you will write.
     * @return a buffer of at least this capacity, without any byte of an earlier reply.
     * @throws IllegalArgumentException if the capacity exceeds the maximum length of a reply.
     */
    MutableDirectBuffer buffer(int capacity);

    /** Sets the length of the reply in bytes. It must not exceed the capacity given to {@link #buffer(int)}. */
    void length(int length);

    /** The length of the reply in bytes. It is 0 until you set it. */
    int length();

    /** Sets the reply to a copy of the given bytes. */
    default void put(final DirectBuffer source, final int offset, final int length)
    {
        buffer(length).putBytes(0, source, offset, length);
        length(length);
    }

    /** Sets the reply to a copy of the given bytes. */
    default void put(final byte[] bytes)
    {
        buffer(bytes.length).putBytes(0, bytes);
        length(bytes.length);
    }
}
