package io.ukehi.table;

import io.ukehi.internal.os.NativeBlocks;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.MemoryRule;
import io.ukehi.internal.table.TreeRecord;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The records that the tables of a machine have found or written, by the hash of table and key. A search in a large
 * tree waits for memory a dozen times if the keys begin alike, and a search here does so twice.
 * <pre>
 *   63              36 35                         0
 *  +------------------+--------------------------+
 *  | part of the hash | address of a record / 16 |  a slot; 0 is empty
 *  +------------------+--------------------------+
 * </pre>
 * The highest bits of a hash choose a shard, and the next ones a bucket of eight slots, which is one cache line. A
 * record replaces another one if its bucket is full, so colliding keys cost only the usual search. Each shard grows by
 * itself, so that no command waits for all of them. A small cache has only one shard, which is faster.
 * <p>
 * A record must be forgotten when it leaves its tree or moves. The content differs between members, and has no effect
 * on results.
 */
final class RowCache
{
    /** The cache may take an eighth of the machine's capacity, but at least {@link #MIN_LIMIT}. */
    private static final int CAPACITY_DIVISOR = 8;
    private static final long MIN_LIMIT = 1 << 20;

    private static final int SHARD_BITS = 10;
    private static final int SHARDS = 1 << SHARD_BITS;
    private static final int MAX_SHARD_BUCKETS = 1 << 16;
    private static final int MAX_UNDIVIDED_BUCKETS = 1 << 12;
    private static final int ALIGNMENT_BITS = 4;
    private static final int ADDRESS_BITS = 36;
    private static final long ADDRESS_MASK = (1L << ADDRESS_BITS) - 1;
    private static final int BUCKET_LENGTH = BitUtil.CACHE_LINE_LENGTH;
    private static final int BUCKET_SLOTS = BUCKET_LENGTH / Long.BYTES;
    /** A shard grows at so many records for each bucket. One record in forty has then found its bucket full. */
    private static final int MAX_MEAN_RECORDS = 5;
    /** The golden ratio spreads numbers that follow each other evenly over the slots. */
    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    /** How often the tree was searched instead. */
    long searchCount;
    private final Arena arena;
    private final NativeBlocks memory = new NativeBlocks();
    /** By shard. They are separate arrays, so that a search reads little memory. */
    private final UnsafeBuffer[] blocks = new UnsafeBuffer[SHARDS];
    private final long[] pointers = new long[SHARDS];
    private final int[] bucketCounts = new int[SHARDS];
    private final int[] recordCounts = new int[SHARDS];
    private UnsafeBuffer spare = new UnsafeBuffer(0, 0);
    private long limit = MIN_LIMIT;
    /** 0 while there is one shard, and then {@link #SHARD_BITS}. */
    private int shardBits;

    RowCache(final Arena arena)
    {
        this.arena = arena;
    }

    void limitBy(final long stateCapacity)
    {
        limit = Math.max(MIN_LIMIT, Math.min(stateCapacity, MemoryRule.direct() / 2) / CAPACITY_DIVISOR);
    }

    /** Bytes of native memory. */
    long length()
    {
        return memory.length();
    }

    /** Returns the record of a key, or {@link Arena#NULL}. If there is none, the tree has located the key's place. */
    long find(final Rows rows, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long prefix = TreeRecord.prefix(key, keyOffset, keyLength);
        final long hash = hash(rows, prefix, key, keyOffset, keyLength);
        // Most records are in the first slot. This method stays short, so that the JIT inlines it.
        final long home = homeOf(shardOf(hash), partOf(hash));
        final long content = 0 == home ? 0 : UnsafeApi.getLong(home);
        return partOf(hash) == (content & ~ADDRESS_MASK) &&
            isRecordOf(recordIn(content), rows, prefix, key, keyOffset, keyLength) ?
            recordIn(content) : search(rows, hash, key, keyOffset, keyLength);
    }

    private boolean isRecordOf(
        final long record, final Rows rows, final long prefix, final DirectBuffer key, final int keyOffset,
        final int keyLength)
    {
        return rows.number == Tables.numberOf(arena, record) &&
            TreeRecord.hasKey(arena, record, prefix, key, keyOffset, keyLength);
    }

    private static long recordIn(final long content)
    {
        return (content & ADDRESS_MASK) << ALIGNMENT_BITS;
    }

    /** Looks in the rest of the bucket, and then in the tree. */
    private long search(
        final Rows rows, final long hash, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long pointer = slotOf(shardOf(hash), partOf(hash));
        final long known = 0 == pointer ? Arena.NULL : recordIn(UnsafeApi.getLong(pointer));
        if (Arena.NULL != known &&
            isRecordOf(known, rows, TreeRecord.prefix(key, keyOffset, keyLength), key, keyOffset, keyLength))
        {
            return known;
        }
        searchCount++;
        final long record = rows.tree.locate(key, keyOffset, keyLength);
        if (Arena.NULL != record)
        {
            add(hash, record);
        }
        return record;
    }

    /** A record has come into its tree. */
    void remember(final Rows rows, final long record)
    {
        add(hash(rows, record), record);
    }

    /** Forgets the record that has the key of this one, whichever it is. */
    void forget(final Rows rows, final long record)
    {
        final long hash = hash(rows, record);
        final long pointer = slotOf(shardOf(hash), partOf(hash));
        if (0 != pointer)
        {
            UnsafeApi.putLong(pointer, 0);
            recordCounts[shardOf(hash)]--;
        }
    }

    /** Forgets all records, and frees the memory. */
    void clear()
    {
        for (int shard = 0; shard < SHARDS; shard++)
        {
            if (null != blocks[shard])
            {
                memory.free(blocks[shard]);
            }
        }
        Arrays.fill(pointers, 0);
        Arrays.fill(bucketCounts, 0);
        Arrays.fill(recordCounts, 0);
        shardBits = 0;
    }

    /** Where the slot with this part of a hash is; 0 if there is none. No two slots of a shard have the same part. */
    private long slotOf(final int shard, final long part)
    {
        if (0 == bucketCounts[shard])
        {
            return 0;
        }
        long pointer = homeOf(shard, part);
        for (int i = 0; i < BUCKET_SLOTS; i++, pointer = nextInBucket(pointer))
        {
            if (part == (UnsafeApi.getLong(pointer) & ~ADDRESS_MASK))
            {
                return pointer;
            }
        }
        return 0;
    }

    /** Where a search begins; 0 if the shard has no buckets. */
    private long homeOf(final int shard, final long part)
    {
        return pointers[shard] +
            Math.unsignedMultiplyHigh(part, (long)bucketCounts[shard] * BUCKET_SLOTS) * Long.BYTES;
    }

    private static long nextInBucket(final long pointer)
    {
        return pointer & -BUCKET_LENGTH | pointer + Long.BYTES & BUCKET_LENGTH - 1;
    }

    private void add(final long hash, final long record)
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
            final long same = slotOf(shard, partOf(hash));
            final long content = partOf(hash) | record >>> ALIGNMENT_BITS;
            UnsafeApi.putLong(0 == same ? claim(shard, content) : same, content);
        }
    }

    /** An empty slot of the bucket, or else the one at which a search begins. */
    private long claim(final int shard, final long content)
    {
        long pointer = homeOf(shard, content & ~ADDRESS_MASK);
        for (int i = 0; i < BUCKET_SLOTS; i++, pointer = nextInBucket(pointer))
        {
            if (0 == UnsafeApi.getLong(pointer))
            {
                recordCounts[shard]++;
                break;
            }
        }
        return pointer;
    }

    /** The shards grow by different factors from 1.5 to 2, so that they do not all grow at the same time. */
    private void grow(final int shard)
    {
        final int oldCount = bucketCounts[shard];
        final int count = oldCount + 1 + oldCount * (SHARDS + shard) / (2 * SHARDS);
        // One more bucket leaves room to begin at a cache line.
        final int length = (count + 1) * BUCKET_LENGTH;
        if (count > MAX_SHARD_BUCKETS || memory.length() + length > limit)
        {
            return;
        }
        final UnsafeBuffer block = spare;
        memory.allocate(block, length);
        block.setMemory(0, length, (byte)0);
        final long oldPointer = pointers[shard];
        pointers[shard] = BitUtil.align(block.addressOffset(), BUCKET_LENGTH);
        bucketCounts[shard] = count;
        recordCounts[shard] = 0;
        for (int at = 0; at < oldCount * BUCKET_LENGTH; at += Long.BYTES)
        {
            final long content = UnsafeApi.getLong(oldPointer + at);
            if (0 != content)
            {
                UnsafeApi.putLong(claim(shard, content), content);
            }
        }
        spare = null == blocks[shard] ? new UnsafeBuffer(0, 0) : blocks[shard];
        memory.free(spare);
        blocks[shard] = block;
    }

    private long hash(final Rows rows, final long record)
    {
        final DirectBuffer chunk = arena.chunk(record);
        final int keyOffset = Arena.offset(record) + TreeRecord.KEY_OFFSET;
        final int keyLength = TreeRecord.keyLength(chunk, Arena.offset(record));
        return hash(rows, TreeRecord.prefix(chunk, keyOffset, keyLength), chunk, keyOffset, keyLength);
    }

    private static long hash(
        final Rows rows, final long prefix, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        long hash = (rows.hashFactor + prefix) * FACTOR;
        if (Long.BYTES == keyLength)
        {
            return hash;
        }
        for (int at = Long.BYTES; at < keyLength; at += Long.BYTES)
        {
            hash = ((hash ^ hash >>> 32) + key.getLong(keyOffset + Math.min(at, keyLength - Long.BYTES))) * FACTOR;
        }
        return ((hash ^ hash >>> 32) + keyLength) * FACTOR;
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
