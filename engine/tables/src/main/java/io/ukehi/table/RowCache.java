package io.ukehi.table;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.TreeRecord;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * The records that the tables of a machine have found lately, by the hash of table and key. It saves the search in the
 * tree for rows that are used often, and for a command that writes what it has read.
 * <pre>
 *   31                  addressBits                     0
 *  +--------------------------+--------------------------+
 *  | further bits of the hash | address of a record / 16 |     a slot, which the highest bits of the hash choose
 *  +--------------------------+--------------------------+
 * </pre>
 * The slots are short, and their number grows with the arena, so that they take little room in the CPU's cache. A hash
 * has one slot, so colliding keys cost only the usual search. A record must be forgotten when it leaves its tree or
 * moves. The content differs between members, and has no effect on results.
 */
final class RowCache
{
    private static final int ALIGNMENT_BITS = 4;
    /** There is one slot for 128 bytes of addresses. The arena's first 2 MiB then get 32,768 slots. */
    private static final int ADDRESSES_PER_SLOT_BITS = 3;
    /** The slots take at most 1 MiB of heap. */
    private static final int MAX_SLOT_BITS = 18;
    /** The golden ratio spreads numbers that follow each other evenly over the slots. */
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    private final Arena arena;
    private int[] slots = new int[2];
    private int slotShift = Long.SIZE - 1;
    private int addressMask = 0;

    RowCache(final Arena arena)
    {
        this.arena = arena;
    }

    /** Returns the record of a key, or {@link Arena#NULL}. If there is none, the tree has located the key's place. */
    long find(final Rows rows, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long prefix = TreeRecord.prefix(key, keyOffset, keyLength);
        final long hash = hash(rows, prefix, key, keyOffset, keyLength);
        final int content = slots[slot(hash)];
        final long record = (long)(content & addressMask) << ALIGNMENT_BITS;
        if (tag(hash) == (content & ~addressMask) && Arena.NULL != record &&
            rows.number == Tables.numberOf(arena, record) &&
            TreeRecord.hasKey(arena, record, prefix, key, keyOffset, keyLength))
        {
            return record;
        }
        return search(rows, hash, key, keyOffset, keyLength);
    }

    private long search(
        final Rows rows, final long hash, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long highest = Math.min(arena.highestAddress() >>> ALIGNMENT_BITS, Integer.MAX_VALUE);
        if (highest > addressMask)
        {
            grow(Long.SIZE - Long.numberOfLeadingZeros(highest));
        }
        final long record = rows.tree.locate(key, keyOffset, keyLength);
        final long address = record >>> ALIGNMENT_BITS;
        // A slot has no room for an address beyond 32 GiB.
        if (Arena.NULL != record && address <= addressMask)
        {
            slots[slot(hash)] = tag(hash) | (int)address;
        }
        return record;
    }

    private void grow(final int addressBits)
    {
        final int slotBits = Math.min(MAX_SLOT_BITS, addressBits - ADDRESSES_PER_SLOT_BITS);
        if (slots.length < 1 << slotBits)
        {
            slots = new int[1 << slotBits];
        }
        clear();
        slotShift = Long.SIZE - slotBits;
        addressMask = (1 << addressBits) - 1;
    }

    void forget(final Rows rows, final long record)
    {
        final DirectBuffer chunk = arena.chunk(record);
        final int keyOffset = Arena.offset(record) + TreeRecord.KEY_OFFSET;
        final int keyLength = TreeRecord.keyLength(chunk, Arena.offset(record));
        slots[slot(hash(rows, TreeRecord.prefix(chunk, keyOffset, keyLength), chunk, keyOffset, keyLength))] = 0;
    }

    void clear()
    {
        Arrays.fill(slots, 0);
    }

    private static long hash(
        final Rows rows, final long prefix, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        long hash = (rows.hashFactor + prefix) * FACTOR;
        for (int at = Long.BYTES; at < keyLength; at += Long.BYTES)
        {
            hash = ((hash ^ hash >>> 32) + TreeRecord.prefix(key, keyOffset + at, keyLength - at)) * FACTOR;
        }
        return hash;
    }

    private int slot(final long hash)
    {
        return (int)(hash >>> slotShift);
    }

    private int tag(final long hash)
    {
        return (int)(hash >>> Integer.SIZE - MAX_SLOT_BITS) & ~addressMask;
    }
}
