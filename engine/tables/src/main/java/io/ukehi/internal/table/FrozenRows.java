package io.ukehi.internal.table;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.bounded.StateMemory;
import io.ukehi.internal.os.NativeBlocks;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies of the records that were overwritten in place while a {@link SnapshotWalk} needed them. The copies are only
 * appended, and are all dropped at the next snapshot. The overwritten record gets a version that names its copy. So
 * nobody searches for a copy, the record may move, and an undo of the record forgets the copy.
 * <pre>
 *   63                                                     16 15      0
 *  +---------------------------------------------------------+---------+
 *  | first number of this snapshot + offset of the copy / 16 |  table  |    a version
 *  +---------------------------------------------------------+---------+
 * </pre>
 * The numbers never fall, so the next snapshot takes all of today's records for frozen ones. Only the records of tables
 * can have such versions: those of the store are the indexes that its clients see.
 */
public final class FrozenRows
{
    /** The lowest bits of a version, which have the number of the record's table. */
    public static final int TABLE_MASK = 0xFFFF;

    /** A longer record is kept in its own block, because the time to copy it outweighs that to insert it. */
    private static final int MAX_RECORD_LENGTH = 1024;
    private static final int UNIT = 16;
    private static final long STEP = TABLE_MASK + 1;

    final UnsafeBuffer block = new UnsafeBuffer(0, 0);
    private final NativeBlocks memory = new NativeBlocks();
    private int limit;
    private int used;
    private long firstVersion = STEP;

    public void limitBy(final long stateCapacity)
    {
        limit = StateMemory.copiesLength(MemoryRule.reachable(stateCapacity));
    }

    /** The version, without its table, of a record that is written now and has no copy. */
    public long usualVersion()
    {
        return firstVersion - STEP;
    }

    /** Drops all copies. Returns a version that is as high as all so far, and below all later ones. */
    public long begin()
    {
        final long highest = firstVersion + used / UNIT * STEP - 1;
        // That takes years of snapshots under the highest load, without one restart.
        Invariant.check(highest < Long.MAX_VALUE - Integer.MAX_VALUE * STEP, "versions have room", highest);
        firstVersion = highest + 1 + STEP;
        used = 0;
        return highest;
    }

    /** Whether a version names a copy. */
    boolean has(final long version)
    {
        return version >= firstVersion;
    }

    /** Where the copy that a version names begins in {@link #block}. */
    int offsetOf(final long version)
    {
        return (int)((version - firstVersion) / STEP) * UNIT;
    }

    /** Copies a record. Returns the version that names the copy, or -1 if there is no room for it. */
    long add(final UnsafeBuffer chunk, final int offset)
    {
        if (0 == block.capacity() && limit > 0)
        {
            // The operating system provides only the pages that get used.
            memory.allocate(block, limit);
        }
        final int length = TreeRecord.length(chunk, offset);
        if (length > MAX_RECORD_LENGTH || length > block.capacity() - used)
        {
            return -1;
        }
        final long version = firstVersion + used / UNIT * STEP | TreeRecord.version(chunk, offset) & TABLE_MASK;
        Memory.copyBlock(chunk, offset, block, used, length);
        used += BitUtil.align(length, UNIT);
        return version;
    }

    /** Frees the memory. */
    public void close()
    {
        memory.free(block);
    }
}
