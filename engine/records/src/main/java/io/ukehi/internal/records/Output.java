package io.ukehi.internal.records;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.os.PerThread;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.agrona.BitUtil;

/**
 * The bytes of one value that is being encoded. It enforces the same limits as {@link Input}. The bytes gather in an
 * array of the thread, where records can still shrink and move, and reach the caller's buffer in one copy.
 */
public final class Output
{
    private static final PerThread<Output> OWN = new PerThread<>(Output::new);
    /** The defaults at the end of a record are written first, and taken back later. */
    private static final int MAX_CAPACITY = Limits.MAX_LENGTH + Limits.MAX_COMPONENTS * Long.BYTES;

    private final Thread thread = Thread.currentThread();
    /** It has a word to spare after the claimed bytes. */
    private byte[] bytes = new byte[Limits.FIRST_ARRAY_LENGTH + Long.BYTES];
    private int position;
    /** The end of the last component that is not its default. */
    private int kept;
    private int version;
    private int depth;
    private int elements;
    private int records;
    private boolean isOpen;
    /** Gets the components of later versions that have values; null if nobody asks. */
    ObjIntConsumer<String> onOmitted;

    /** @param known what this method has returned earlier, perhaps on another thread; or null. */
    public static Output ofThread(final Output known)
    {
        return null != known && Thread.currentThread() == known.thread ? known : OWN.get();
    }

    /** Begins a value in this output of the thread, or in a new one if the accessor of a record uses a codec. */
    Output open(final int newVersion)
    {
        final Output out = isOpen ? new Output() : this;
        out.position = 0;
        out.version = newVersion;
        out.depth = 0;
        out.elements = 0;
        out.records = 0;
        out.isOpen = true;
        return out;
    }

    /** Returns the output that has the whole value, until the thread encodes the next one. */
    Output end()
    {
        if (position > Limits.MAX_LENGTH)
        {
            throw tooLong();
        }
        if (!isTooLongToKeep())
        {
            return this;
        }
        final Output result = new Output();
        result.bytes = bytes;
        result.position = position;
        return result;
    }

    void close()
    {
        isOpen = false;
        if (null != onOmitted)
        {
            onOmitted = null;
        }
        if (isTooLongToKeep())
        {
            bytes = new byte[Limits.FIRST_ARRAY_LENGTH + Long.BYTES];
        }
    }

    private boolean isTooLongToKeep()
    {
        return bytes.length > Limits.KEPT_ARRAY_LENGTH + Long.BYTES;
    }

    /** The value lies at the beginning of this array. */
    public byte[] bytes()
    {
        return bytes;
    }

    public int length()
    {
        return position;
    }

    /** A {@link FlatWriter} has written the whole value. */
    Output withLength(final int length)
    {
        position = length;
        return this;
    }

    int version()
    {
        return version;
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
        final int index = claim(1);
        bytes[index] = (byte)value;
    }

    void putShort(final int value)
    {
        putFixed(value, Short.BYTES);
    }

    void putInt(final int value)
    {
        putFixed(value, Integer.BYTES);
    }

    void putLong(final long value)
    {
        putFixed(value, Long.BYTES);
    }

    void putSigned(final long value)
    {
        putUnsigned(Varints.zigzag(value));
    }

    void putUnsigned(final long value)
    {
        if (0 == value >>> 7)
        {
            putByte((int)value);
        }
        else
        {
            final int index = claim(Varints.lengthFor(value));
            Varints.put(bytes, index, value);
        }
    }

    void putBytes(final byte[] source)
    {
        final int index = claim(source.length);
        System.arraycopy(source, 0, bytes, index, source.length);
    }

    /** Writes a part of a string in UTF-8, without its length. */
    void putUtf8(final String text, final int from, final int to)
    {
        final int length = to - from;
        final int start = claim(length);
        if (!Ascii.narrow(text, from, to, bytes, start) || !Ascii.isAscii(bytes, start, length))
        {
            position = start;
            putCodePoints(text, from, to);
        }
    }

    private void putCodePoints(final String text, final int from, final int to)
    {
        for (int i = from; i < to; i++)
        {
            final int point = text.codePointAt(i);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE)
            {
                throw new Fault("the string has an unpaired surrogate at index " + i +
                    ". Do not cut a string within a character, and use byte[] for what is no text");
            }
            final int further = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
            putByte(0 == further ? point : 0xFF80 >> further | point >> 6 * further);
            for (int shift = 6 * (further - 1); shift >= 0; shift -= 6)
            {
                putByte(0x80 | point >> shift & 0x3F);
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

    /** Leaves one byte for the length of what follows, and returns the argument for {@link #endLength(int)}. */
    int beginLength()
    {
        return claim(1);
    }

    /** Moving the bytes after a long length is cheaper than measuring everything first. */
    void endLength(final int lengthIndex)
    {
        final int content = lengthIndex + 1;
        final int length = position - content;
        if (length > Byte.MAX_VALUE)
        {
            final int shift = Varints.lengthFor(length) - 1;
            claim(shift);
            System.arraycopy(bytes, content, bytes, content + shift, length);
            Varints.putExactly(bytes, lengthIndex, length);
        }
        else
        {
            bytes[lengthIndex] = (byte)length;
        }
    }

    /** Returns the argument for {@link #endRecord(int)}. */
    int beginRecord()
    {
        if (++depth > Limits.MAX_DEPTH)
        {
            throw new Fault(Limits.TOO_DEEP + ". Use a List in place of a long chain");
        }
        if (++records > Limits.MAX_RECORDS)
        {
            throw new Fault(Limits.TOO_MANY_RECORDS + ". Split the value");
        }
        final int lengthIndex = beginLength();
        keep();
        return lengthIndex;
    }

    /** Called after each component that is not its default. No default contains a record, so one mark is enough. */
    void keep()
    {
        kept = position;
    }

    void endRecord(final int lengthIndex)
    {
        depth--;
        position = kept;
        endLength(lengthIndex);
    }

    /** Writes the lowest one to eight bytes of a number, the highest of them first. */
    void putFixed(final long value, final int length)
    {
        final int index = claim(length);
        Memory.putWord(bytes, index, Long.reverseBytes(value << -length * Byte.SIZE));
    }

    /** Returns the index of the claimed bytes. It may replace the array. */
    private int claim(final int length)
    {
        final int index = position;
        if (length > bytes.length - Long.BYTES - index)
        {
            grow(length);
        }
        position = index + length;
        return index;
    }

    private void grow(final int length)
    {
        if (length > MAX_CAPACITY - position)
        {
            throw tooLong();
        }
        bytes = Arrays.copyOf(
            bytes, Math.min(MAX_CAPACITY, BitUtil.findNextPositivePowerOfTwo(position + length)) + Long.BYTES);
    }

    private static Fault tooLong()
    {
        return new Fault(Limits.TOO_LONG + ". Split the value");
    }
}
