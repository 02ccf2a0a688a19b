package io.ukehi.typed;

import io.ukehi.internal.bounded.ShortCopy;
import io.ukehi.internal.protocol.CommandLength;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.table.RefusedException;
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
    static final int MAX_REPLY_LENGTH = CommandLength.DEFAULT;

    private static final Refused TOO_LONG = new Refused(Reason.REPLY_TOO_LONG, "");

    final Services services;
    final Scratch key = new Scratch();
    /** For a row's value, a message or the reply. */
    final Scratch value = new Scratch();
    /** For a value that is read. A codec gets only the value's bytes, so nothing has to be cleared. */
    final ExpandableArrayBuffer row = new ExpandableArrayBuffer();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final Place replies = new Place(this, "the reply");

    int version;
    /** Whether the machine has told its highest version, which no declaration may raise from then on. */
    boolean isVersionKnown;
    /** For tests and reports. Its message has names that differ between builds, so it goes into no reply. */
    RuntimeException lastFailure;

    /** The text whose bytes are in {@link #key}, and how it was encoded; null if they are those of another key. */
    private String lastKey;
    private Codec<?> lastKeyCodec;
    private int lastKeyVersion;
    private int lastKeyLength;

    Encoder(final Services services)
    {
        this.services = services;
    }

    /** Returns the length. */
    <T> int encode(final Codec<T> codec, final T object, final Scratch scratch, final Place place)
    {
        try
        {
            return scratch.used(codec.encode(object, scratch.cleared(), 0, version, place));
        }
        catch (final RuntimeException ex)
        {
            place.onNotEncodable(codec, object, ex);
            throw refusal(ex, place);
        }
    }

    /** Encodes a key into {@link #key}, and returns its length. A command often uses one key several times in a row. */
    <K> int encodeKey(final Codec<K> codec, final K object, final Place place)
    {
        if (null != lastKey && object == lastKey && codec == lastKeyCodec && version == lastKeyVersion)
        {
            return lastKeyLength;
        }
        lastKey = null;
        final int length;
        try
        {
            length = encode(codec, object, key, place);
        }
        finally
        {
            // The codec may itself have read a table.
            lastKey = null;
        }
        // Other keys may be mutable, or are cheap to encode.
        if (object instanceof final String text)
        {
            lastKey = text;
            lastKeyCodec = codec;
            lastKeyVersion = version;
            lastKeyLength = length;
        }
        return length;
    }

    /** Gives the codec only its own bytes, because a flyweight would read past the end of a short command. */
    <T> T decode(final Codec<T> codec, final DirectBuffer buffer, final int offset, final int length)
    {
        view.wrap(buffer, offset, length);
        return codec.decode(view, 0, length, version);
    }

    Refused refusal(final RuntimeException cause, final Place place)
    {
        lastFailure = cause;
        return new Refused(Reason.NOT_ENCODABLE, place.inReplies);
    }

    /** Adds the name of the component, which no reply may contain. */
    RefusedException explained(final RefusedException refusal)
    {
        return Reason.NOT_ENCODABLE == refusal.reason() && null != lastFailure ?
            new Refused(Reason.NOT_ENCODABLE, lastFailure.getMessage()) : refusal;
    }

    /** Encodes a message into {@link #value}, and returns its length. */
    <M> int message(final MessageType<M> type, final M message)
    {
        return checked(encode(type.codec, message, value, type.place));
    }

    <R> void reply(final Codec<R> codec, final R result, final Reply reply)
    {
        final int length = encode(codec, result, value, replies);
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
