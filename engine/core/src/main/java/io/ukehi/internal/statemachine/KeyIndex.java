package io.ukehi.internal.statemachine;

import io.ukehi.internal.os.NativeBlocks;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the records of request keys by the hash of the key. It is no part of the replicated state.
 * <p>
 * The index has {@value #SHARDS} hash tables with linear probing. Each is rebuilt by itself when it is two thirds
 * full, so growing never moves more than a thousandth of the keys at once. Keys are not removed: they are forgotten in
 * the order of their positions, so a slot with a position before the oldest key is dead, and the next rebuild drops it.
 * <pre>
 *   63                                             24 23            0
 *  +-------------------------------------------------+---------------+
 *  | 1 + (position - the shard's base position) / 8  | part of hash  |    0 is an empty slot
 *  +-------------------------------------------------+---------------+
 * </pre>
 * Duty-cycle thread.
 */
final class KeyIndex
{
    static final long NONE = -1;
    /** A rebuilt shard has so many slots for each key. */
    private static final int SLOTS_PER_KEY = KeyTable.INDEX_BYTES_PER_KEY / Long.BYTES;

    private static final int SHARD_BITS = 10;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final int HASH_BITS = 24;
    private static final long HASH_MASK = (1 << HASH_BITS) - 1;
    private static final long MAX_DISTANCE = Long.BYTES * ((1L << Long.SIZE - HASH_BITS) - 2);
    private static final int SPARE_SLOTS = 8;

    private static final class Shard
    {
        UnsafeBuffer slots = new UnsafeBuffer(0, 0);
        int capacity;
        /** Slots that are not empty, dead ones included. */
        int used;
        long base;
    }

    private final NativeBlocks memory;
    private final Shard[] shards = new Shard[SHARDS];
    private UnsafeBuffer rebuilt = new UnsafeBuffer(0, 0);

    // The present search.
    private Shard searched;
    private long searchedPart;
    private int searchedSlot;

    KeyIndex(final NativeBlocks memory)
    {
        this.memory = memory;
    }

    /** Reads the slot at which a search for a hash will begin, so that it is in the CPU's cache by then. */
    long touch(final long hash)
    {
        final Shard shard = shards[shardOf(hash)];
        return null == shard ? 0 : shard.slots.getLong(homeOf(hash & HASH_MASK, shard.capacity) * Long.BYTES);
    }

    /** Begins a search for the records that may have a hash. */
    void search(final long hash)
    {
        searched = shards[shardOf(hash)];
        searchedPart = hash & HASH_MASK;
        searchedSlot = null == searched ? 0 : homeOf(searchedPart, searched.capacity);
    }

    /** The position of the search's next record, at or after the oldest one; {@link #NONE} if there is no more. */
    long next(final long oldest)
    {
        long slot;
        while (null != searched && 0 != (slot = searched.slots.getLong(searchedSlot * Long.BYTES)))
        {
            searchedSlot = searchedSlot + 1 == searched.capacity ? 0 : searchedSlot + 1;
            if (searchedPart == (slot & HASH_MASK) && positionOf(slot, searched.base) >= oldest)
            {
                return positionOf(slot, searched.base);
            }
        }
        return NONE;
    }

    /** Adds the newest record. Its position and that of the oldest record are multiples of 8. */
    void add(final long hash, final long position, final long oldest)
    {
        Shard shard = shards[shardOf(hash)];
        if (null == shard)
        {
            shard = new Shard();
            shards[shardOf(hash)] = shard;
        }
        if (3L * shard.used >= 2L * shard.capacity || position - shard.base > MAX_DISTANCE)
        {
            rebuild(shard, oldest);
        }
        put(shard.slots, shard.capacity, hash & HASH_MASK, position - shard.base);
        shard.used++;
    }

    private void rebuild(final Shard shard, final long oldest)
    {
        final UnsafeBuffer old = shard.slots;
        // The live slots move to the front, without a branch that the CPU would mispredict for every second slot.
        final long lastDead = (oldest - shard.base) / Long.BYTES;
        int live = 0;
        for (int at = 0; at < old.capacity(); at += Long.BYTES)
        {
            final long slot = old.getLong(at);
            old.putLong(live * Long.BYTES, slot);
            live += (int)(lastDead - (slot >>> HASH_BITS) >>> Long.SIZE - 1);
        }

        final int capacity = SLOTS_PER_KEY * live + SPARE_SLOTS;
        memory.allocate(rebuilt, capacity * Long.BYTES);
        rebuilt.setMemory(0, rebuilt.capacity(), (byte)0);
        for (int i = 0; i < live; i++)
        {
            final long slot = old.getLong(i * Long.BYTES);
            put(rebuilt, capacity, slot & HASH_MASK, positionOf(slot, shard.base) - oldest);
        }

        memory.free(old);
        shard.slots = rebuilt;
        shard.capacity = capacity;
        shard.used = live;
        shard.base = oldest;
        rebuilt = old;
    }

    private static void put(final UnsafeBuffer slots, final int capacity, final long part, final long distance)
    {
        int slot = homeOf(part, capacity);
        while (0 != slots.getLong(slot * Long.BYTES))
        {
            slot = slot + 1 == capacity ? 0 : slot + 1;
        }
        slots.putLong(slot * Long.BYTES, 1 + distance / Long.BYTES << HASH_BITS | part);
    }

    /** Drops all keys, and frees all memory. */
    void clear()
    {
        for (int i = 0; i < SHARDS; i++)
        {
            if (null != shards[i])
            {
                memory.free(shards[i].slots);
                shards[i] = null;
            }
        }
        searched = null;
    }

    private static long positionOf(final long slot, final long base)
    {
        return base + ((slot >>> HASH_BITS) - 1) * Long.BYTES;
    }

    private static int shardOf(final long hash)
    {
        return (int)(hash >>> Long.SIZE - SHARD_BITS);
    }

    private static int homeOf(final long part, final int capacity)
    {
        return (int)(part * capacity >>> HASH_BITS);
    }
}
