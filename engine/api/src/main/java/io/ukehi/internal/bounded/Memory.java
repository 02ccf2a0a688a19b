package io.ukehi.internal.bounded;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.Reference;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The unchecked accesses to memory of rows, keys and runs. An Agrona buffer may lie on the heap or off it, so the JIT
 * must assume that each of its accesses changes any field. Here the JIT knows which memory is meant.
 * <p>
 * A <b>block</b> is a buffer off the heap that Ukehi has allocated. Its offsets follow from Ukehi's own layouts, and
 * are checked only if assertions are on, as in the tests and the simulator. Arrays and other buffers are always
 * checked. The loops have forms that the JIT does not prepare for long ranges, which would cost more than they do.
 */
public final class Memory
{
    /** Whether each access to a block is checked. */
    public static final boolean IS_CHECKED = Memory.class.desiredAssertionStatus();

    /** The highest bit of each byte of a word. */
    public static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    /** Above this length, the JVM's routine is worth its call. */
    private static final int MAX_SHORT_LENGTH = 128;
    private static final int STRIPE_LENGTH = 4 * Long.BYTES;
    private static final long ARRAY_BASE = UnsafeApi.arrayBaseOffset(byte[].class);
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Memory()
    {
    }

    /** Reads a little-endian word of an array. */
    public static long getWord(final byte[] bytes, final int index)
    {
        return (long)WORDS.get(bytes, index);
    }

    /** Writes a little-endian word into an array. */
    public static void putWord(final byte[] bytes, final int index, final long word)
    {
        WORDS.set(bytes, index, word);
    }

    /** Reads a little-endian word of a block. */
    public static long getWord(final UnsafeBuffer block, final int offset)
    {
        return littleEndian(getLong(block, offset));
    }

    /** Writes a little-endian word into a block. */
    public static void putWord(final UnsafeBuffer block, final int offset, final long word)
    {
        putLong(block, offset, littleEndian(word));
    }

    private static long littleEndian(final long word)
    {
        return ByteOrder.LITTLE_ENDIAN == ByteOrder.nativeOrder() ? word : Long.reverseBytes(word);
    }

    /** Reads a number of a block, in the machine's byte order. */
    public static long getLong(final UnsafeBuffer block, final int offset)
    {
        return UnsafeApi.getLong(addressIn(block, offset, Long.BYTES));
    }

    /** Writes a number into a block, in the machine's byte order. */
    public static void putLong(final UnsafeBuffer block, final int offset, final long value)
    {
        UnsafeApi.putLong(addressIn(block, offset, Long.BYTES), value);
    }

    /** As {@link #getLong(UnsafeBuffer, int)}. */
    public static int getInt(final UnsafeBuffer block, final int offset)
    {
        return UnsafeApi.getInt(addressIn(block, offset, Integer.BYTES));
    }

    /** As {@link #putLong(UnsafeBuffer, int, long)}. */
    public static void putInt(final UnsafeBuffer block, final int offset, final int value)
    {
        UnsafeApi.putInt(addressIn(block, offset, Integer.BYTES), value);
    }

    /** Copies bytes of a block into an array. */
    public static void readBlock(
        final UnsafeBuffer block, final int offset, final byte[] target, final int index, final int length)
    {
        move(null, addressIn(block, offset, length), target, addressIn(target, index, length), length);
    }

    /** Copies bytes of an array into a block. */
    public static void writeBlock(
        final byte[] source, final int index, final UnsafeBuffer block, final int offset, final int length)
    {
        move(source, addressIn(source, index, length), null, addressIn(block, offset, length), length);
    }

    /** Copies bytes of any buffer into a block. */
    public static void writeBlock(
        final DirectBuffer source, final int from, final UnsafeBuffer block, final int offset, final int length)
    {
        move(source, from, addressIn(block, offset, length), length);
    }

    private static void move(final DirectBuffer source, final int from, final long address, final int length)
    {
        source.boundsCheck(from, length);
        final byte[] array = source.byteArray();
        if (null == array)
        {
            move(null, source.addressOffset() + from, null, address, length);
        }
        else
        {
            move(array, source.addressOffset() + from, null, address, length);
        }
        Reference.reachabilityFence(source);
    }

    /** Copies bytes from one block to another. */
    public static void copyBlock(
        final UnsafeBuffer source, final int from, final UnsafeBuffer target, final int to, final int length)
    {
        move(null, addressIn(source, from, length), null, addressIn(target, to, length), length);
    }

    /** As {@link DirectBuffer#getBytes(int, byte[], int, int)}, but faster for a few bytes. */
    public static void read(
        final DirectBuffer source, final int offset, final byte[] target, final int index, final int length)
    {
        source.boundsCheck(offset, length);
        final byte[] array = source.byteArray();
        if (null == array)
        {
            move(null, source.addressOffset() + offset, target, addressIn(target, index, length), length);
        }
        else
        {
            move(array, source.addressOffset() + offset, target, addressIn(target, index, length), length);
        }
        Reference.reachabilityFence(source);
    }

    /** As {@link MutableDirectBuffer#putBytes(int, byte[], int, int)}, but faster for a few bytes. */
    public static void write(
        final byte[] source, final int index, final MutableDirectBuffer target, final int offset, final int length)
    {
        makeRoom(target, offset, length);
        final byte[] array = target.byteArray();
        if (null == array)
        {
            move(source, addressIn(source, index, length), null, target.addressOffset() + offset, length);
        }
        else
        {
            move(source, addressIn(source, index, length), array, target.addressOffset() + offset, length);
        }
        Reference.reachabilityFence(target);
    }

    /** As {@link MutableDirectBuffer#putBytes(int, DirectBuffer, int, int)}, for ranges that do not overlap. */
    public static void copy(
        final DirectBuffer source, final int from, final MutableDirectBuffer target, final int to, final int length)
    {
        makeRoom(target, to, length);
        final byte[] array = target.byteArray();
        if (null == array)
        {
            move(source, from, target.addressOffset() + to, length);
        }
        else
        {
            read(source, from, array, target.wrapAdjustment() + to, length);
        }
        Reference.reachabilityFence(target);
    }

    private static void makeRoom(final MutableDirectBuffer target, final int offset, final int length)
    {
        if ((offset | length) < 0 || length > target.capacity() - offset)
        {
            // An expandable buffer grows, and any other one throws.
            target.checkLimit(offset + length);
            target.boundsCheck(offset, length);
        }
    }

    /** The last word may overlap the one before, so no byte beyond the two ranges is touched. */
    private static void move(final byte[] source, final long from, final byte[] target, final long to, final int length)
    {
        if (length > MAX_SHORT_LENGTH)
        {
            UnsafeApi.copyMemory(source, from, target, to, length);
        }
        else if (length >= 2 * STRIPE_LENGTH)
        {
            moveStripes(source, from, target, to, length);
        }
        else if (length >= Long.BYTES)
        {
            // The CPU can fetch the first word while it still waits for the length.
            UnsafeApi.putLong(target, to, UnsafeApi.getLong(source, from));
            for (int at = length; at > Long.BYTES; at = at - 1 & -Long.BYTES)
            {
                UnsafeApi.putLong(target, to + at - Long.BYTES, UnsafeApi.getLong(source, from + at - Long.BYTES));
            }
        }
        else if (length >= Integer.BYTES)
        {
            final int last = length - Integer.BYTES;
            UnsafeApi.putInt(target, to, UnsafeApi.getInt(source, from));
            UnsafeApi.putInt(target, to + last, UnsafeApi.getInt(source, from + last));
        }
        else
        {
            for (int at = 0; at != length; at++)
            {
                UnsafeApi.putByte(target, to + at, UnsafeApi.getByte(source, from + at));
            }
        }
    }

    /**
     * Copies two to four stripes. A loop would make the JIT save its registers for a safepoint. Short rows must not
     * come here, because tables are slower once this code is part of all their copies.
     */
    private static void moveStripes(
        final byte[] source, final long from, final byte[] target, final long to, final int length)
    {
        final int last = length - STRIPE_LENGTH;
        moveStripe(source, from, target, to);
        if (last > STRIPE_LENGTH)
        {
            moveStripe(source, from + STRIPE_LENGTH, target, to + STRIPE_LENGTH);
        }
        if (last > 2 * STRIPE_LENGTH)
        {
            moveStripe(source, from + 2 * STRIPE_LENGTH, target, to + 2 * STRIPE_LENGTH);
        }
        moveStripe(source, from + last, target, to + last);
    }

    private static void moveStripe(final byte[] source, final long from, final byte[] target, final long to)
    {
        UnsafeApi.putLong(target, to, UnsafeApi.getLong(source, from));
        UnsafeApi.putLong(target, to + Long.BYTES, UnsafeApi.getLong(source, from + Long.BYTES));
        UnsafeApi.putLong(target, to + 2 * Long.BYTES, UnsafeApi.getLong(source, from + 2 * Long.BYTES));
        UnsafeApi.putLong(target, to + 3 * Long.BYTES, UnsafeApi.getLong(source, from + 3 * Long.BYTES));
    }

    /** Where a word of a block lies, for {@link #fetch(long[], int)}. */
    public static long addressOf(final UnsafeBuffer block, final int offset)
    {
        return addressIn(block, offset, Long.BYTES);
    }

    /**
     * As {@link #addressOf(UnsafeBuffer, int)}, for one of more blocks than the CPU's cache has room for as objects.
     *
     * @param addresses where each block begins.
     */
    public static long addressOf(final UnsafeBuffer[] blocks, final long[] addresses, final int which, final int offset)
    {
        if (IS_CHECKED)
        {
            check(blocks[which], offset, Long.BYTES);
        }
        return addresses[which] + offset;
    }

    /** As {@link #getLong(UnsafeBuffer, int)}, for such a block. */
    public static long getLong(final UnsafeBuffer[] blocks, final long[] addresses, final int which, final int offset)
    {
        return UnsafeApi.getLong(addressOf(blocks, addresses, which, offset));
    }

    /** As {@link #putLong(UnsafeBuffer, int, long)}, for such a block. */
    public static void putLong(
        final UnsafeBuffer[] blocks, final long[] addresses, final int which, final int offset, final long value)
    {
        UnsafeApi.putLong(addressOf(blocks, addresses, which, offset), value);
    }

    /**
     * Brings the words at some addresses into the CPU's cache, and returns a number without a meaning. The loop does
     * nothing else, so the CPU has room to wait for many of them at once. No block may have been freed meanwhile.
     */
    public static long fetch(final long[] addresses, final int count)
    {
        long sum = 0;
        for (int i = 0; i < count; i++)
        {
            sum += UnsafeApi.getLong(addresses[i]);
        }
        return sum;
    }

    /** As {@link #fetch(long[], int)}, for each cache line in a range of any buffer. */
    public static long fetch(final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.boundsCheck(offset, length);
        final byte[] array = buffer.byteArray();
        final long address = buffer.addressOffset() + offset;
        long sum = 0;
        for (int at = 0; at < length; at += BitUtil.CACHE_LINE_LENGTH)
        {
            sum += UnsafeApi.getByte(array, address + at);
        }
        Reference.reachabilityFence(buffer);
        return sum;
    }

    private static long addressIn(final UnsafeBuffer block, final int offset, final int length)
    {
        if (IS_CHECKED)
        {
            check(block, offset, length);
        }
        return block.addressOffset() + offset;
    }

    /** A method of its own keeps its caller short enough for the JVM's first compiler to inline. */
    private static void check(final UnsafeBuffer block, final int offset, final int length)
    {
        Objects.checkFromIndexSize(offset, length, null == block.byteArray() ? block.capacity() : -1);
    }

    private static long addressIn(final byte[] bytes, final int index, final int length)
    {
        return ARRAY_BASE + Objects.checkFromIndexSize(index, length, bytes.length);
    }
}
