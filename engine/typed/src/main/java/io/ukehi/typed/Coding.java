package io.ukehi.typed;

import io.ukehi.internal.records.Format;
import io.ukehi.internal.records.Input;
import io.ukehi.internal.records.Output;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.DirectRows;
import io.ukehi.internal.table.RowKey;
import io.ukehi.records.Codec;
import org.agrona.DirectBuffer;

/**
 * A codec as its machine uses it, at the state machine version in force. A derived codec works on the arrays of its
 * thread, without a buffer in between. Any other one gets buffers that hide all but its own bytes.
 *
 * @param <T> the type of the values.
 */
final class Coding<T>
{
    final Codec<T> codec;
    /** Both are null if the codec is not derived. */
    final Format format;
    private final Format.Derived<T> derived;
    private final Encoder encoder;
    /** Of the bytes that {@link #encode} has returned last. */
    private int length;

    @SuppressWarnings("unchecked")
    Coding(final Codec<T> codec, final Encoder encoder)
    {
        this.codec = codec;
        this.encoder = encoder;
        derived = codec instanceof Format.Derived<?> ? (Format.Derived<T>)codec : null;
        format = null == derived ? null : derived.format();
    }

    /**
     * Returns an array that begins with the bytes of a value, until the next value is encoded. See {@link #length()}.
     *
     * @param scratch for a codec that is not derived.
     * @throws Refused if the value has no encoding.
     */
    byte[] encode(final T value, final Scratch scratch, final Place place)
    {
        if (null == derived)
        {
            length = encoder.encode(codec, value, scratch, place);
            scratch.bytes.boundsCheck(0, length);
            return scratch.bytes.byteArray();
        }
        try
        {
            final Output out = format.write(encoder.output(), value, encoder.version, place);
            length = out.length();
            return out.bytes();
        }
        catch (final RuntimeException ex)
        {
            throw encoder.onNotEncodable(codec, value, ex, place);
        }
    }

    int length()
    {
        return length;
    }

    T decode(final DirectBuffer buffer, final int offset, final int bytes)
    {
        return null == derived ? encoder.decode(codec, buffer, offset, bytes) :
            derived.decode(encoder.input(), buffer, offset, bytes, encoder.version);
    }

    /** Decodes all bytes of a buffer, which the codec may keep reading while it reads a table. */
    T decode(final DirectBuffer whole)
    {
        return null == derived ?
            codec.decode(whole, 0, whole.capacity(), encoder.version) : decode(whole, 0, whole.capacity());
    }

    /** Decodes the value of a key; null if the table has no such row. */
    T decode(final DirectRows rows, final RowKey key)
    {
        final long record = rows.find(key);
        if (Arena.NULL == record)
        {
            return null;
        }
        final int valueLength = rows.valueLength(record);
        if (null == derived)
        {
            rows.copyValue(key, encoder.rowWithRoomFor(valueLength));
            return encoder.decode(codec, encoder.row, 0, valueLength);
        }
        final Input in = encoder.input().withRoomFor(valueLength);
        rows.copyValue(key, in.bytes());
        return derived.read(in, valueLength, encoder.version);
    }
}
