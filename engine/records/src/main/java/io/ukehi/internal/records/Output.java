package io.ukehi.internal.records;

import java.util.Objects;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * The position in the bytes of one value that is being encoded. It enforces the same limits as {@link Input}, and never
 * touches a byte beyond the final length.
 */
final class Output
{
    private static final ThreadLocal<Output> OWN = ThreadLocal.withInitial(Output::new);

    private MutableDirectBuffer buffer;
    private int start;
    private int position;
    private int version;
    private int depth;
    private int elements;

    static Output open(final MutableDirectBuffer buffer, final int offset, final int version)
    {
        final Output own = OWN.get();
        // The accessor of a record may itself use a codec.
        final Output out = null == own.buffer ? own : new Output();
        out.buffer = Objects.requireNonNull(buffer, "buffer");
        out.start = offset;
        out.position = offset;
        out.version = version;
        out.depth = 0;
        out.elements = 0;
        return out;
    }

    void close()
    {
        buffer = null;
    }

    int version()
    {
        return version;
    }

    int length()
    {
        return position - start;
    }

    static Object notNull(final Object value)
    {
        if (null == value)
        {
            throw new Fault("it is null. Pass a value, or declare an Optional for what may be absent");
        }
        return value;
    }

    void requireVersion(final int since, final String name)
    {
        if (since > version)
        {
            throw new Fault(name + " needs the version " + since + ", but the version in force is " + version +
                ". Use it only once the state machine has that version");
        }
    }

    void putByte(final int value)
    {
        buffer.putByte(claim(1), (byte)value);
    }

    void putShort(final int value)
    {
        buffer.putShort(claim(Short.BYTES), (short)value, BIG_ENDIAN);
    }

    void putInt(final int value)
    {
        buffer.putInt(claim(Integer.BYTES), value, BIG_ENDIAN);
    }

    void putLong(final long value)
    {
        buffer.putLong(claim(Long.BYTES), value, BIG_ENDIAN);
    }

    void putSigned(final long value)
    {
        putUnsigned((value << 1) ^ (value >> 63));
    }

    void putUnsigned(final long value)
    {
        putVarint(claim(varintLength(value)), value);
    }

    void putBytes(final byte[] bytes)
    {
        buffer.putBytes(claim(bytes.length), bytes);
    }

    /** The length of a string in UTF-8. */
    static long utf8Length(final String text)
    {
        long length = text.length();
        for (int i = 0; i < text.length(); i++)
        {
            final char c = text.charAt(i);
            if (c >= 0x80)
            {
                length += c < 0x800 ? 1 : 2;
                if (Character.isSurrogate(c) && !Character.isSupplementaryCodePoint(text.codePointAt(i++)))
                {
                    throw new Fault("the string has an unpaired surrogate at index " + (i - 1) +
                        ". Do not cut a string within a character, and use byte[] for what is no text");
                }
            }
        }
        return length;
    }

    /** Writes a string without its length, which must be the result of {@link #utf8Length(String)}. */
    void putUtf8(final String text, final long length)
    {
        int index = claim(length);
        if (length == text.length())
        {
            buffer.putStringWithoutLengthAscii(index, text);
            return;
        }
        for (int i = 0; i < text.length(); i++)
        {
            final int point = text.codePointAt(i);
            final int further = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
            buffer.putByte(index++, (byte)(0 == further ? point : 0xFF80 >> further | point >> 6 * further));
            for (int shift = 6 * (further - 1); shift >= 0; shift -= 6)
            {
                buffer.putByte(index++, (byte)(0x80 | point >> shift & 0x3F));
            }
            i += Character.charCount(point) - 1;
        }
    }

    void beginCollection(final int count)
    {
        if (count > Limits.MAX_ELEMENTS - elements)
        {
            throw new Fault(Limits.TOO_MANY + ". Split the value");
        }
        elements += count;
        putUnsigned(count);
    }

    /** Leaves one byte for the length of a record, and returns the argument for {@link #endRecord(int)}. */
    int beginRecord()
    {
        if (++depth > Limits.MAX_DEPTH)
        {
            throw new Fault(Limits.TOO_DEEP + ". Use a List in place of a long chain");
        }
        return claim(1);
    }

    void endRecord(final int lengthIndex)
    {
        depth--;
        final int content = lengthIndex + 1;
        final int length = position - content;
        final int shift = varintLength(length) - 1;
        if (shift > 0)
        {
            // Moving a long record is cheaper than measuring every record first. An expandable buffer must grow before
            // it is the source of the copy.
            buffer.putByte(claim(shift) + shift - 1, (byte)0);
            buffer.putBytes(content + shift, buffer, content, length);
        }
        putVarint(lengthIndex, length);
    }

    private static int varintLength(final long value)
    {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    private void putVarint(final int firstIndex, final long value)
    {
        int index = firstIndex;
        long rest = value;
        while (0 != (rest & ~0x7FL))
        {
            buffer.putByte(index++, (byte)(rest | 0x80));
            rest >>>= 7;
        }
        buffer.putByte(index, (byte)rest);
    }

    private int claim(final long length)
    {
        final int index = position;
        if (length > Limits.MAX_LENGTH - (index - start))
        {
            throw new Fault(Limits.TOO_LONG + ". Split the value");
        }
        position = index + (int)length;
        return index;
    }
}
