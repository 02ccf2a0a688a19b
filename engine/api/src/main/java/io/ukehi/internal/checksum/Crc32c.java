package io.ukehi.internal.checksum;

import io.ukehi.internal.assertion.Invariant;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * Computes the CRC32C (Castagnoli, RFC 3720 appendix B.4) of ranges of Agrona buffers, with the JDK's intrinsic,
 * without a copy and without allocating.
 * <p>
 * An instance belongs to one thread. While a direct buffer is being summed, position and limit of the
 * {@link ByteBuffer} that it wraps are moved, so no other thread may use the position or limit of that
 * {@code ByteBuffer} (Agrona and Aeron do not).
 */
public final class Crc32c
{
    private static final int KNOWN = 256;
    /** Longer ranges have too many lengths for the cache, and a miss reads them twice. */
    private static final int MAX_KNOWN_LENGTH = 2 * KNOWN;
    /** Castagnoli's, with the lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82F6_3B78;

    private final CRC32C crc = new CRC32C();
    /**
     * A cache for {@link #compute(int, DirectBuffer, int, int)}. A key is a number with a length, and its difference is
     * the bits that this number changes in the checksum.
     */
    private final long[] keys = new long[KNOWN];
    private final int[] differences = new int[KNOWN];

    /** Begins a new checksum. */
    public Crc32c reset()
    {
        crc.reset();
        return this;
    }

    /**
     * Adds a range to the checksum.
     *
     * @param buffer over a byte array or a {@link ByteBuffer}.
     * @param offset in bytes.
     * @param length in bytes, 0 or more.
     */
    public Crc32c update(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] array = buffer.byteArray();
        if (null != array)
        {
            crc.update(array, buffer.wrapAdjustment() + offset, length);
        }
        else
        {
            final ByteBuffer bytes = buffer.byteBuffer();
            Invariant.check(null != bytes, "a checksummed buffer stands on an array or a ByteBuffer");
            final int from = buffer.wrapAdjustment() + offset;
            bytes.limit(from + length).position(from);
            crc.update(bytes);
            bytes.clear();
        }
        return this;
    }

    /** The checksum of what was added since the last {@link #reset()}, as a signed 32-bit value. */
    public int value()
    {
        return (int)crc.getValue();
    }

    /** The checksum of one range. */
    public int compute(final DirectBuffer buffer, final int offset, final int length)
    {
        return reset().update(buffer, offset, length).value();
    }

    /**
     * The checksum of a number, as four little-endian bytes, and one range after it. The number changes the checksum of
     * all ranges of one length by the same bits, which are remembered. So a short one takes one call instead of five.
     *
     * @param number not 0.
     */
    public int compute(final int number, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length > MAX_KNOWN_LENGTH)
        {
            return begin(number).update(buffer, offset, length).value();
        }
        final int ofRange = compute(buffer, offset, length);
        final long key = (long)number << Integer.SIZE | length;
        final int slot = length & KNOWN - 1;
        if (keys[slot] != key)
        {
            differences[slot] = ofRange ^ begin(number).update(buffer, offset, length).value();
            keys[slot] = key;
        }
        return ofRange ^ differences[slot];
    }

    /** Goes on with a sum that has had this {@link #value()}. */
    public Crc32c resume(final int value)
    {
        // The JDK cannot set a sum. So this runs it backwards, to the four bytes that lead to the value.
        int state = ~value;
        for (int bit = 0; bit < Integer.SIZE; bit++)
        {
            state = state < 0 ? (state ^ POLYNOMIAL) << 1 | 1 : state << 1;
        }
        return begin(~state);
    }

    /** Begins a new checksum with a number, as four little-endian bytes. */
    private Crc32c begin(final int number)
    {
        crc.reset();
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE)
        {
            crc.update(number >>> shift);
        }
        return this;
    }
}
