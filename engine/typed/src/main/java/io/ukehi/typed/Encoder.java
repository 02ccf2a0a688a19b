package io.ukehi.typed;

import io.ukehi.internal.bounded.ShortCopy;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.RefusedException.Reason;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes what a machine writes, at the state machine version in force. Input of a client can make a value too long or
 * too deep, and every member finds the same. So a value without an encoding refuses the command, and stops no node.
 */
final class Encoder
{
    /** No setting lowers this limit, so all members refuse the same replies. */
    static final int MAX_REPLY_LENGTH = 1023 * 1024;

    private static final Refused TOO_LONG = new Refused(Reason.REPLY_TOO_LONG, "");

    final Scratch key = new Scratch();
    /** For a row's value, a message or the reply. */
    final Scratch value = new Scratch();
    /** For a value that is read. A codec gets only the value's bytes, so nothing has to be cleared. */
    final ExpandableArrayBuffer row = new ExpandableArrayBuffer();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    int version;
    /** Whether the machine has told its highest version, which no declaration may raise from then on. */
    boolean isVersionKnown;
    /** For the tester. Its message has names that can differ between builds, so it goes into no reply. */
    RuntimeException lastFailure;

    /** Returns the length. The text {@code what} goes into replies, so it must never change. */
    <T> int encode(final Codec<T> codec, final T object, final Scratch scratch, final String what)
    {
        try
        {
            return scratch.used(codec.encode(object, scratch.cleared(), 0, version));
        }
        catch (final RuntimeException ex)
        {
            throw refusal(ex, what);
        }
    }

    /** Gives the codec only its own bytes, because a flyweight would read past the end of a short command. */
    <T> T decode(final Codec<T> codec, final DirectBuffer buffer, final int offset, final int length)
    {
        view.wrap(buffer, offset, length);
        return codec.decode(view, 0, length, version);
    }

    Refused refusal(final RuntimeException cause, final String what)
    {
        lastFailure = cause;
        return new Refused(Reason.NOT_ENCODABLE, what);
    }

    /** Encodes a message into {@link #value}, and returns its length. */
    <M> int message(final Codec<M> codec, final M message)
    {
        return checked(encode(codec, message, value, "a message"));
    }

    <R> void reply(final Codec<R> codec, final R result, final Reply reply)
    {
        final int length = encode(codec, result, value, "the reply");
        final MutableDirectBuffer buffer = reply.buffer(checked(Envelope.HEAD_LENGTH + length));
        buffer.putByte(0, Envelope.VALUE);
        ShortCopy.copy(value.bytes, 0, buffer, Envelope.HEAD_LENGTH, length);
        reply.length(Envelope.HEAD_LENGTH + length);
    }

    private static int checked(final int length)
    {
        if (length > MAX_REPLY_LENGTH)
        {
            throw TOO_LONG;
        }
        return length;
    }
}
