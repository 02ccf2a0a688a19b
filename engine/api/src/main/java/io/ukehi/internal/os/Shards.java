package io.ukehi.internal.os;

import io.ukehi.internal.bounded.Memory;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The native blocks of a hash table that is divided into shards. Each lookup uses another shard, and a thousand buffer
 * objects do not stay in the CPU's cache. So an access takes the block's address from one dense array instead.
 * <p>
 * Offsets are checked as those of {@link Memory} are. For one thread.
 */
public final class Shards
{
    private final NativeBlocks memory;
    /** Null for a shard that has never had a block. */
    private final UnsafeBuffer[] blocks;
    private final long[] addresses;
    private UnsafeBuffer former = new UnsafeBuffer(0, 0);

    public Shards(final int count, final NativeBlocks memory)
    {
        this.memory = memory;
        blocks = new UnsafeBuffer[count];
        addresses = new long[count];
    }

    /** Reads a number of a shard's block, in the machine's byte order. */
    public long getLong(final int shard, final int offset)
    {
        return Memory.getLong(blocks, addresses, shard, offset);
    }

    /** Writes a number into a shard's block, in the machine's byte order. */
    public void putLong(final int shard, final int offset, final long value)
    {
        Memory.putLong(blocks, addresses, shard, offset, value);
    }

    /** Where a number lies, for {@link Memory#fetch(long[], int)}. */
    public long addressOf(final int shard, final int offset)
    {
        return Memory.addressOf(blocks, addresses, shard, offset);
    }

    /**
     * Gives a shard a new block of zeros.
     *
     * @return the block that it had, which may be empty. The caller reads it, and then calls {@link #freeFormer()}.
     * @throws OutOfMemoryError if the operating system has no memory for the new one.
     */
    public UnsafeBuffer replace(final int shard, final int length)
    {
        final UnsafeBuffer old = null == blocks[shard] ? new UnsafeBuffer(0, 0) : blocks[shard];
        memory.allocate(former, length);
        former.setMemory(0, length, (byte)0);
        blocks[shard] = former;
        addresses[shard] = former.addressOffset();
        former = old;
        return old;
    }

    /** Frees the block that {@link #replace} has returned. */
    public void freeFormer()
    {
        memory.free(former);
    }

    /** Frees all blocks. */
    public void clear()
    {
        for (final UnsafeBuffer block : blocks)
        {
            if (null != block)
            {
                memory.free(block);
            }
        }
        Arrays.fill(addresses, 0);
    }
}
