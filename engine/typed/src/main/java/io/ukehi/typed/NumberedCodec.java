package io.ukehi.typed;

import io.ukehi.records.Codec;
import io.ukehi.records.MalformedBytesException;
import java.util.OptionalInt;
import java.util.function.ObjIntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * The bytes of a message that tells its type.
 * <pre>
 *  | 80 00 | number of the type, i32 big-endian | the value, as its codec writes it |
 * </pre>
 * The first two bytes are neither a valid varint nor a flag. So the derived codecs of all releases refuse them, except
 * those of a bare double or UUID.
 */
record NumberedCodec<M>(int number, Codec<M> content) implements Codec<M>
{
    private static final short MARK = (short)0x8000;
    private static final int HEAD_LENGTH = Short.BYTES + Integer.BYTES;

    static OptionalInt numberOf(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= HEAD_LENGTH && MARK == buffer.getShort(offset, BIG_ENDIAN) ?
            OptionalInt.of(buffer.getInt(offset + Short.BYTES, BIG_ENDIAN)) : OptionalInt.empty();
    }

    @Override
    public int encode(final M value, final MutableDirectBuffer buffer, final int offset, final int version)
    {
        return HEAD_LENGTH + content.encode(value, buffer, putHead(buffer, offset), version);
    }

    @Override
    public int encode(
        final M value,
        final MutableDirectBuffer buffer,
        final int offset,
        final int version,
        final ObjIntConsumer<String> onOmitted)
    {
        return HEAD_LENGTH + content.encode(value, buffer, putHead(buffer, offset), version, onOmitted);
    }

    /** Returns the offset of the value. */
    private int putHead(final MutableDirectBuffer buffer, final int offset)
    {
        buffer.putShort(offset, MARK, BIG_ENDIAN);
        buffer.putInt(offset + Short.BYTES, number, BIG_ENDIAN);
        return offset + HEAD_LENGTH;
    }

    @Override
    public M decode(final DirectBuffer buffer, final int offset, final int length, final int version)
    {
        final OptionalInt found = numberOf(buffer, offset, length);
        if (found.isEmpty() || number != found.getAsInt())
        {
            throw new MalformedBytesException("the codec reads messages of type " + number + ", but this one has " +
                (found.isEmpty() ? "no number" : "the type " + found.getAsInt()) +
                ": choose the codec by MessageType.numberOf");
        }
        return content.decode(buffer, offset + HEAD_LENGTH, length - HEAD_LENGTH, version);
    }

    @Override
    public int highestVersion()
    {
        return content.highestVersion();
    }

    @Override
    public Codec<M> lenient()
    {
        return new NumberedCodec<>(number, content.lenient());
    }
}
