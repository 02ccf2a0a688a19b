package io.ukehi.internal.table;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.bounded.StateMemory;
import io.ukehi.internal.os.NativeBlocks;
import io.ukehi.internal.os.Shards;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The records that a machine has found or written, by the {@linkplain RowKey#hash hash} of their keys. A search in a
 * large tree waits for memory a dozen times if the keys begin alike, and a search here does so twice.
 * <pre>
 *   63              36 35                         0
 *  +------------------+--------------------------+
 *  | part of the hash | address of a record / 16 |  a slot; 0 is empty
 *  +------------------+--------------------------+
 * </pre>
 * The highest bits of a hash choose a shard, and the next ones a bucket of eight slots, which is one cache line. A
 * record goes into the next bucket if its own is full. If both are, it replaces another record, so colliding keys cost
 * only the usual search. No two slots of a shard have the same part. Each shard grows by itself, so that no command
 * waits for all of them. A small cache has only one shard, which is faster.
 * <p>
 * A record must be forgotten when it leaves its tree or moves. The content differs between members, and has no effect
 * on results.
 */
public final class RowCache
{
    /** The most hashes for one {@link #fetch()}. The CPU's cache keeps their rows until they are used. */
    public static final int MAX_FETCHED = 1024;

    private static final int SHARD_BITS = 10;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final int MAX_SHARD_BUCKETS = 1 << 16;
    private static final int MAX_UNDIVIDED_BUCKETS = 1 << 12;
    private static final int ALIGNMENT_BITS = 4;
    private static final int ADDRESS_BITS = 36;
    private static final long ADDRESS_MASK = (1L << ADDRESS_BITS) - 1;
    private static final int BUCKET_LENGTH = BitUtil.CACHE_LINE_LENGTH;
    /** A shard grows at so many records for each bucket. One record in forty has then found its bucket full. */
    private static final int MAX_MEAN_RECORDS = 5;
    private static final int NO_SLOT = -1;
    /** Most records that are longer than one cache line end within the one of this byte. */
    private static final int FETCHED_OFFSET = 40;
    /** Fewer bytes of rows stay in the CPU's cache. The tests have small states, and look ahead all the same. */
    private static final long MIN_FETCHED_BYTES = Memory.IS_CHECKED ? 0 : 2 << 20;

    private final Arena arena;
    private final NativeBlocks memory = new NativeBlocks();
    /** In each shard, one more bucket follows those that a hash can choose. */
    private final Shards shards = new Shards(SHARDS, memory);
    private final int[] bucketCounts = new int[SHARDS];
    private final int[] recordCounts = new int[SHARDS];
    private long limit = StateMemory.cacheLength(0);
    /** 0 while there is one shard, and then {@link #SHARD_BITS}. */
    private int shardBits;

    /** The hashes for the next fetch, and the addresses that it reads at once. */
    private final long[] wanted = new long[MAX_FETCHED];
    private final long[] addresses = new long[2 * MAX_FETCHED];
    private int wantedCount;
    /** Keeps the JIT from dropping the reads of {@link #fetch()}. */
    private long touched;

    public RowCache(final Arena arena)
    {
        this.arena = arena;
    }

    public void limitBy(final long stateCapacity)
    {
        limit = StateMemory.cacheLength(MemoryRule.reachable(stateCapacity));
    }

    /** Bytes of native memory. */
    public long length()
    {
        return memory.length();
    }

    /** Returns a record that has the key, or {@link Arena#NULL} if the tree must be asked. It may be of any table. */
    public long find(final RowKey key, final long hash)
    {
        final long record = 0 == bucketCounts[shardOf(hash)] ? Arena.NULL : recordOf(hash);
        return Arena.NULL != record && key.isKeyOf(arena.chunk(record), Arena.offset(record)) ? record : Arena.NULL;
    }

    /** The record in the slot of a hash, whose shard has buckets; {@link Arena#NULL} if there is no such slot. */
    private long recordOf(final long hash)
    {
        // Most records are in the slot that their hash chooses.
        final int shard = shardOf(hash);
        final int home = homeOf(shard, partOf(hash));
        final long rest = shards.getLong(shard, home) ^ partOf(hash);
        return 0 == rest >>> ADDRESS_BITS ? rest << ALIGNMENT_BITS : search(shard, home, partOf(hash));
    }

    private long search(final int shard, final int home, final long part)
    {
        final long record = recordIn(shard, home & -BUCKET_LENGTH, part);
        return Arena.NULL == record ? recordIn(shard, (home & -BUCKET_LENGTH) + BUCKET_LENGTH, part) : record;
    }

    /** The record of a bucket's slot with a part of a hash. It has no branch, which the CPU would mispredict. */
    private long recordIn(final int shard, final int bucket, final long part)
    {
        long address = 0;
        for (int at = 0; at < BUCKET_LENGTH; at += Long.BYTES)
        {
            // Only the slot with the part has nothing but its address left.
            final long rest = shards.getLong(shard, bucket + at) ^ part;
            address |= rest & (rest >>> ADDRESS_BITS) - 1 >> Long.SIZE - 1;
        }
        return address << ALIGNMENT_BITS;
    }

    /** Whether the rows are too many for the CPU's cache. */
    public boolean isWorthFetching()
    {
        return arena.allocatedBytes() >= MIN_FETCHED_BYTES;
    }

    /** Notes that the record with a hash will soon be used. */
    public void want(final long hash)
    {
        final int shard = shardOf(hash);
        if (wantedCount < MAX_FETCHED && bucketCounts[shard] > 0)
        {
            addresses[wantedCount] = shards.addressOf(shard, homeOf(shard, partOf(hash)));
            wanted[wantedCount++] = hash;
        }
    }

    /**
     * Brings the wanted buckets, and then their records, into the CPU's cache. The cache must not change between
     * {@link #want} and this.
     *
     * @return the number of records.
     */
    public int fetch()
    {
        touched += Memory.fetch(addresses, wantedCount);
        int found = 0;
        int lineCount = 0;
        for (int i = 0; i < wantedCount; i++)
        {
            final long record = recordOf(wanted[i]);
            if (Arena.NULL != record)
            {
                final int offset = Arena.offset(record);
                final int further = Math.min(offset + FETCHED_OFFSET, Arena.CHUNK_LENGTH - Long.BYTES);
                final long first = Memory.addressOf(arena.chunk(record), offset);
                final long second = Memory.addressOf(arena.chunk(record), further);
                addresses[lineCount] = first;
                addresses[lineCount + 1] = second;
                lineCount += (first ^ second) < BitUtil.CACHE_LINE_LENGTH ? 1 : 2;
                found++;
            }
        }
        touched += Memory.fetch(addresses, lineCount);
        wantedCount = 0;
        return found;
    }

    /** A record has come into its tree, or was found there. */
    public void remember(final long hash, final long record)
    {
        if (0 == shardBits && recordCounts[0] >= MAX_MEAN_RECORDS * MAX_UNDIVIDED_BUCKETS)
        {
            clear();
            shardBits = SHARD_BITS;
        }
        final int shard = shardOf(hash);
        if (recordCounts[shard] >= MAX_MEAN_RECORDS * bucketCounts[shard])
        {
            grow(shard);
        }
        // A slot has no room for an address beyond 1 TiB.
        if (bucketCounts[shard] > 0 && record >>> ALIGNMENT_BITS <= ADDRESS_MASK)
        {
            final int same = slotOf(shard, partOf(hash), partOf(hash));
            final long content = partOf(hash) | record >>> ALIGNMENT_BITS;
            shards.putLong(shard, NO_SLOT == same ? claim(shard, partOf(hash)) : same, content);
        }
    }

    /** Forgets the record with a hash, whichever it is. */
    public void forget(final long hash)
    {
        final int shard = shardOf(hash);
        final int slot = 0 == bucketCounts[shard] ? NO_SLOT : slotOf(shard, partOf(hash), partOf(hash));
        if (NO_SLOT != slot)
        {
            shards.putLong(shard, slot, 0);
            recordCounts[shard]--;
        }
    }

    /** Forgets all records, and frees the memory. */
    public void clear()
    {
        shards.clear();
        Arrays.fill(bucketCounts, 0);
        Arrays.fill(recordCounts, 0);
        shardBits = 0;
        wantedCount = 0;
    }

    /** The first slot in the two buckets of a part that has the sought part, which is 0 for an empty slot. */
    private int slotOf(final int shard, final long part, final long sought)
    {
        final int bucket = bucketOf(shard, part);
        for (int at = 0; at != 2 * BUCKET_LENGTH; at += Long.BYTES)
        {
            if (sought == (shards.getLong(shard, bucket + at) & ~ADDRESS_MASK))
            {
                return bucket + at;
            }
        }
        return NO_SLOT;
    }

    /** An empty slot for a part, or else the one that it chooses. */
    private int claim(final int shard, final long part)
    {
        final int home = homeOf(shard, part);
        final int empty = 0 == shards.getLong(shard, home) ? home : slotOf(shard, part, 0);
        recordCounts[shard] += NO_SLOT == empty ? 0 : 1;
        return NO_SLOT == empty ? home : empty;
    }

    /** The shards grow by different factors from 1.5 to 2, so that they do not all grow at the same time. */
    private void grow(final int shard)
    {
        final int oldCount = bucketCounts[shard];
        final int count = oldCount + 1 + oldCount * (SHARDS + shard) / (2 * SHARDS);
        final int length = (count + 1) * BUCKET_LENGTH;
        if (count > MAX_SHARD_BUCKETS || memory.length() + length > limit)
        {
            return;
        }
        final UnsafeBuffer old = shards.replace(shard, length);
        bucketCounts[shard] = count;
        recordCounts[shard] = 0;
        for (int at = 0; at < old.capacity(); at += Long.BYTES)
        {
            final long content = Memory.getLong(old, at);
            if (0 != content)
            {
                shards.putLong(shard, claim(shard, content & ~ADDRESS_MASK), content);
            }
        }
        shards.freeFormer();
    }

    /** The offset of the slot that a part chooses. */
    private int homeOf(final int shard, final long part)
    {
        final long slots = (long)bucketCounts[shard] * (BUCKET_LENGTH / Long.BYTES);
        return (int)((part >>> ADDRESS_BITS) * slots >>> Long.SIZE - ADDRESS_BITS) * Long.BYTES;
    }

    private int bucketOf(final int shard, final long part)
    {
        return homeOf(shard, part) & -BUCKET_LENGTH;
    }

    private int shardOf(final long hash)
    {
        return (int)(hash >>> Long.SIZE - SHARD_BITS) >>> SHARD_BITS - shardBits;
    }

    /** Never 0, which marks an empty slot. */
    private long partOf(final long hash)
    {
        return hash << shardBits & ~ADDRESS_MASK | 1L << ADDRESS_BITS;
    }
}
