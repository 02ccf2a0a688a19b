package io.ukehi.internal.records;

import io.ukehi.internal.bounded.ShortCopy;
import io.ukehi.internal.os.PerThread;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The position in the bytes of one value that is being decoded. Every read is checked against the end of the innermost
 * record, so no length or count in the bytes is trusted.
 */
final class Input
{
    private static final PerThread<Input> OWN = new PerThread<>(Input::new);

    private byte[] bytes = new byte[Limits.FIRST_ARRAY_LENGTH];
    private final UnsafeBuffer view = new UnsafeBuffer(bytes);
    private int position;
    private int limit;
    private int version;
    private int depth;
    private int elements;
    private int records;
    private boolean isLenient;
    /** The thread's own input, which knows the innermost open one. */
    private Input own;
    private Input innermost;
    /** The input of the record whose constructor has opened this one; null for none. */
    private Input outer;

    /** One copy of all bytes costs less than a call of the buffer for each of them. */
    static Input open(
        final DirectBuffer buffer, final int offset, final int length, final int version, final boolean isLenient)
    {
        final Input own = OWN.get();
        // The constructor of a record may itself use a codec. That must escape neither the limits nor the version.
        final Input outer = own.innermost;
        final Input in = null != outer || length > Limits.KEPT_ARRAY_LENGTH ? new Input() : own;
        if (length > in.bytes.length)
        {
            in.bytes = new byte[in == own ? BitUtil.findNextPositivePowerOfTwo(length) : length];
            in.view.wrap(in.bytes);
        }
        ShortCopy.copy(buffer, offset, in.view, 0, length);
        in.position = 0;
        in.limit = length;
        in.version = null == outer ? version : Math.min(version, outer.version);
        in.depth = null == outer ? 0 : outer.depth;
        in.elements = null == outer ? 0 : outer.elements;
        in.records = null == outer ? 0 : outer.records;
        in.isLenient = isLenient;
        in.own = own;
        in.outer = outer;
        own.innermost = in;
        return in;
    }

    void close()
    {
        own.innermost = outer;
        if (null != outer)
        {
            outer.elements = elements;
            outer.records = records;
        }
    }

    int version()
    {
        return version;
    }

    int remaining()
    {
        return limit - position;
    }

    /** The reason must not mention names or versions, so that old and new members give the same one. */
    Fault fault(final String reason)
    {
        return fault(reason, null);
    }

    Fault fault(final String reason, final Throwable cause)
    {
        return new Fault("after " + position + " bytes, " + reason, cause);
    }

    byte getByte()
    {
        return bytes[take(1)];
    }

    /** A byte ahead of the position, which stays where it is. */
    byte peek(final int distance)
    {
        require(distance + 1);
        return bytes[position + distance];
    }

    boolean getFlag()
    {
        final byte flag = getByte();
        if (0 != (flag & ~1))
        {
            throw fault("a flag is neither 0 nor 1");
        }
        return 1 == flag;
    }

    /** A number of up to eight bytes in two's complement, with its highest byte first. */
    long getFixed(final int length)
    {
        final int index = take(length);
        long value = bytes[index];
        for (int i = 1; i < length; i++)
        {
            value = value << Byte.SIZE | Byte.toUnsignedInt(bytes[index + i]);
        }
        return value;
    }

    short getShort()
    {
        return (short)getFixed(Short.BYTES);
    }

    int getInt()
    {
        return (int)getFixed(Integer.BYTES);
    }

    long getLong()
    {
        return view.getLong(take(Long.BYTES), BIG_ENDIAN);
    }

    long getSigned(final long min, final long max)
    {
        final long zigzag = getVarint();
        return within((zigzag >>> 1) ^ -(zigzag & 1), min, max);
    }

    int getUnsigned(final int max)
    {
        return (int)within(getVarint(), 0, max);
    }

    long within(final long number, final long min, final long max)
    {
        if (number < min || number > max)
        {
            throw fault("a number is not from " + min + " to " + max);
        }
        return number;
    }

    /** A length or a count, which cannot exceed the bytes that are left. */
    int getLength()
    {
        final long length = getVarint();
        if (length < 0 || length > remaining())
        {
            throw fault("a length or count of " + Long.toUnsignedString(length) + " exceeds the bytes that are left");
        }
        return (int)length;
    }

    byte[] getBytes(final int length)
    {
        final int index = take(length);
        return Arrays.copyOfRange(bytes, index, index + length);
    }

    String getString(final int length)
    {
        return toString(bytes, take(length), length);
    }

    String toString(final byte[] utf8, final int index, final int length)
    {
        // The JDK's decoder is fast, and turns all invalid bytes into U+FFFD. But a valid string may contain that too.
        final String text = new String(utf8, index, length, UTF_8);
        if (text.indexOf(0xFFFD) >= 0)
        {
            final byte[] again = text.getBytes(UTF_8);
            if (!Arrays.equals(utf8, index, index + length, again, 0, again.length))
            {
                throw fault("a string is not valid UTF-8");
            }
        }
        return text;
    }

    /**
     * Reads the count of a collection, and sets one byte aside for each element until {@link #beginElement()}. So
     * nested collections cannot each claim the same bytes, and all their counts together stay within the length.
     */
    int beginCollection()
    {
        final int count = getLength();
        elements += count;
        if (elements > Limits.MAX_ELEMENTS)
        {
            throw fault(Limits.TOO_MANY);
        }
        limit -= count;
        return count;
    }

    void beginElement()
    {
        limit++;
    }

    /** Reads the length of a record, and returns the argument for {@link #endRecord(int)}. */
    int beginRecord()
    {
        if (++depth > Limits.MAX_DEPTH)
        {
            throw fault(Limits.TOO_DEEP);
        }
        if (++records > Limits.MAX_RECORDS)
        {
            throw fault(Limits.TOO_MANY_RECORDS);
        }
        final int length = getLength();
        final int outerLimit = limit;
        limit = position + length;
        return outerLimit;
    }

    /** Called after the last component that the version knows. */
    void endComponents()
    {
        if (position < limit && !isLenient)
        {
            throw fault("a record has more components than this version knows");
        }
        position = limit;
    }

    void endRecord(final int outerLimit)
    {
        depth--;
        limit = outerLimit;
    }

    private long getVarint()
    {
        final byte first = getByte();
        return first >= 0 ? first : getLongVarint(first);
    }

    private long getLongVarint(final byte first)
    {
        byte next = first;
        long value = next & 0x7F;
        for (int shift = 7; next < 0; shift += 7)
        {
            next = getByte();
            if (0 == next)
            {
                throw fault("a number is not in its shortest form");
            }
            if (Long.SIZE - 1 == shift && 1 != next)
            {
                throw fault("a number has more than 64 bits");
            }
            value |= (long)(next & 0x7F) << shift;
        }
        return value;
    }

    private int take(final int length)
    {
        require(length);
        final int index = position;
        position = index + length;
        return index;
    }

    private void require(final int length)
    {
        if (length > limit - position)
        {
            throw fault("the bytes end within a value");
        }
    }
}
