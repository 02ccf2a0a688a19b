package io.ukehi.internal.table;

import io.ukehi.internal.bounded.Memory;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A key that is looked for. Its bytes lie in an array with a word to spare, so that they can be hashed and compared as
 * words. It also remembers its record, so a caller that keeps it searches only once. Allocates only for a longer key
 * than ever before.
 */
public final class RowKey
{
    /** In place of a layout: the record is not known. */
    public static final long UNKNOWN = -1;

    private static final int FIRST_LENGTH = 256;
    /** The golden ratio spreads numbers that follow each other evenly. */
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    /** The key's record or {@link Arena#NULL}, as long as its table has this layout. */
    public long record;
    public long layout = UNKNOWN;

    private byte[] bytes = new byte[FIRST_LENGTH];
    private final UnsafeBuffer view = new UnsafeBuffer(bytes);
    private int length;

    /** The array into which a caller may write a key, before it calls {@link #length(int)}. */
    public byte[] bytes()
    {
        return bytes;
    }

    /** The same bytes. */
    public DirectBuffer buffer()
    {
        return view;
    }

    public int length()
    {
        return length;
    }

    /** Makes this another key. If the array has no room for it and a further word, an empty one takes its place. */
    public RowKey length(final int newLength)
    {
        if (newLength > bytes.length - Long.BYTES)
        {
            bytes = new byte[BitUtil.findNextPositivePowerOfTwo(newLength + Long.BYTES)];
            view.wrap(bytes);
        }
        length = newLength;
        layout = UNKNOWN;
        return this;
    }

    /** Copies a key. Of one that is too long for any table, it takes only enough to keep it so. */
    public RowKey set(final DirectBuffer source, final int offset, final int keyLength)
    {
        length(Math.min(keyLength, TreeRecord.MAX_KEY_LENGTH + 1));
        Memory.read(source, offset, bytes, 0, length);
        return this;
    }

    /** The same, for the beginning of an array. */
    public void set(final byte[] source, final int keyLength)
    {
        length(Math.min(keyLength, TreeRecord.MAX_KEY_LENGTH + 1));
        System.arraycopy(source, 0, bytes, 0, length);
    }

    /** Copies the key of a record. */
    public RowKey setToKeyOf(final Arena arena, final long ofRecord)
    {
        final UnsafeBuffer chunk = arena.chunk(ofRecord);
        length(TreeRecord.keyLength(chunk, Arena.offset(ofRecord)));
        Memory.readBlock(chunk, Arena.offset(ofRecord) + TreeRecord.KEY_OFFSET, bytes, 0, length);
        return this;
    }

    /** A hash whose highest bits are spread evenly. Tables with different seeds have different hashes for a key. */
    public long hash(final long seed)
    {
        long hash = seed + length;
        final int last = Math.max(0, length - 1) & -Long.BYTES;
        for (int at = 0; at != last; at += Long.BYTES)
        {
            hash = (hash + Memory.getWord(bytes, at)) * FACTOR;
            hash ^= hash >>> Integer.SIZE;
        }
        // Keys that follow each other differ in their last bytes, which therefore become the lowest ones.
        return (hash + Long.reverseBytes(lastBytes(Memory.getWord(bytes, last)))) * FACTOR;
    }

    /** Whether a record has this key. Its block is a multiple of a word, so the last word lies within it. */
    boolean isKeyOf(final UnsafeBuffer chunk, final int offset)
    {
        if (length != TreeRecord.keyLength(chunk, offset))
        {
            return false;
        }
        final int keyOffset = offset + TreeRecord.KEY_OFFSET;
        final int last = Math.max(0, length - 1) & -Long.BYTES;
        long difference = lastBytes(Memory.getWord(bytes, last) ^ Memory.getWord(chunk, keyOffset + last));
        for (int at = 0; at != last; at += Long.BYTES)
        {
            difference |= Memory.getWord(bytes, at) ^ Memory.getWord(chunk, keyOffset + at);
        }
        return 0 == difference;
    }

    /** Shifts the bytes that follow the key out of its last word. */
    private long lastBytes(final long word)
    {
        return 0 == length ? 0 : word << -length * Byte.SIZE;
    }
}
