package io.ukehi.partition;

import org.agrona.DirectBuffer;

/**
 * A range of hashes that moves from one node to another when a ring changes: those greater than {@code after}, up to
 * and including {@code upTo}. Hashes are unsigned, and 0 follows the highest, so {@code upTo} may be the lower one. If
 * both are equal, the range is the whole ring.
 *
 * @param after the hash before the range.
 * @param upTo  the last hash of the range.
 * @param from  the node that had the range.
 * @param to    the node that gets the range.
 */
public record RingMove(long after, long upTo, RingNode from, RingNode to)
{
    private static final double RING = 0x1p64;

    /** Whether a numeric key moves with this range. */
    public boolean containsKey(final long key)
    {
        return containsHash(ConsistentHashRing.hashOf(key));
    }

    /** Whether a key, which is hashed as UTF-8, moves with this range. */
    public boolean containsKey(final String key)
    {
        return containsHash(ConsistentHashRing.hashOf(key));
    }

    /** Whether a key in a buffer moves with this range. */
    public boolean containsKey(final DirectBuffer buffer, final int offset, final int length)
    {
        return containsHash(ConsistentHashRing.hashOf(buffer, offset, length));
    }

    boolean containsHash(final long hash)
    {
        return Long.compareUnsigned(hash - after - 1, upTo - after - 1) <= 0;
    }

    /** Returns the fraction of the ring that moves: greater than 0, and at most 1. */
    public double share()
    {
        return share(after, upTo);
    }

    static double share(final long after, final long upTo)
    {
        // A long as an unsigned number; the last bit is beyond a double's precision anyway.
        final double length = ((upTo - after - 1) >>> 1) * 2.0;
        return (length + 1) / RING;
    }
}
