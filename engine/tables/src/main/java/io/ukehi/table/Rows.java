package io.ukehi.table;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.bounded.ShortCopy;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.MemoryRule;
import io.ukehi.internal.table.SnapshotWalk;
import io.ukehi.internal.table.Tree;
import io.ukehi.internal.table.TreeRecord;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The rows of one table, as records in a tree. Every change goes into the size, the digest and the {@link UndoLog}.
 * The callers have checked their arguments and their right to the table. Allocates nothing on the heap.
 */
final class Rows
{
    /** Result of {@link #get} and {@link #valueLength}. */
    static final int NOT_FOUND = -1;

    final int number;
    final Tables tables;
    final Tree tree;
    final SnapshotWalk walk;
    /** Makes the digest depend on the table that has a row. It is odd, so that it loses no bit of a hash. */
    final long hashFactor;
    private final Arena arena;
    private final RowCache cache;
    private long layout;
    /** This table's part of the digest, and what that was before the last change of the tables that touched it. */
    private long hashSum;
    private long hashSumBefore;
    private long lastChange;

    Rows(final Tables tables, final int number)
    {
        this.number = number;
        this.tables = tables;
        this.arena = tables.arena;
        this.cache = tables.cache;
        this.tree = new Tree(arena);
        this.walk = new SnapshotWalk(arena, tree);
        this.hashFactor = mix(number) | 1;
    }

    /** With factors that are multiples of each other, equal rows of several tables would cancel in the digest. */
    private static long mix(final int number)
    {
        final long product = number * 0x9E3779B97F4A7C15L;
        return (product ^ product >>> 31) * 0xBF58476D1CE4E5B9L;
    }

    /** What a row counts against the limits. */
    static long size(final int keyLength, final int valueLength)
    {
        return (long)keyLength + valueLength + MemoryRule.RECORD_OVERHEAD;
    }

    /** A number that changes when a place in the tree may have become invalid. */
    long layout()
    {
        return layout;
    }

    int valueLength(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long record = cache.find(this, key, keyOffset, keyLength);
        return Arena.NULL == record ? NOT_FOUND : valueLength(record);
    }

    int get(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final MutableDirectBuffer value, final int valueOffset)
    {
        final long record = cache.find(this, key, keyOffset, keyLength);
        if (Arena.NULL == record)
        {
            return NOT_FOUND;
        }
        final int length = valueLength(record);
        ShortCopy.copy(
            arena.chunk(record), Arena.offset(record) + TreeRecord.KEY_OFFSET + keyLength, value, valueOffset, length);
        return length;
    }

    /** Returns whether the key is new. */
    boolean put(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        tables.charge(size(keyLength, valueLength));
        final long old = cache.find(this, key, keyOffset, keyLength);
        if (Arena.NULL != old && valueLength(old) == valueLength)
        {
            overwrite(old, keyLength, value, valueOffset, valueLength);
        }
        else
        {
            link(old, newRecord(key, keyOffset, keyLength, value, valueOffset, valueLength));
        }
        return Arena.NULL == old;
    }

    /** Puts a new record into the tree, in place of an old one or where the search has ended. */
    private void link(final long old, final long record)
    {
        if (Arena.NULL == old)
        {
            tree.insert(record);
        }
        else
        {
            tree.locate(old);
            tree.replace(record);
            onUnlinked(old);
        }
        cache.remember(this, record);
        layout++;
        tables.undo.add(old, record);
    }

    /** The record stays where it is, so the tree does not change. */
    private void overwrite(
        final long record, final int keyLength, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final int length = TreeRecord.length(keyLength, valueLength, false);
        if (walk.isNeeded(record) || !tables.undo.save(record, length))
        {
            final long old = arena.allocate(length);
            copy(record, old, length);
            tables.undo.add(old, record);
        }
        final long oldHash = arena.getLong(record, TreeRecord.HASH_OFFSET);
        count(0, (write(record, keyLength, value, valueOffset, valueLength) - oldHash) * hashFactor);
    }

    boolean remove(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long record = tree.locate(key, keyOffset, keyLength);
        if (Arena.NULL == record)
        {
            return false;
        }
        tables.charge(UndoLog.CHANGE_LENGTH);
        tree.remove();
        onUnlinked(record);
        layout++;
        tables.undo.add(record, Arena.NULL);
        return true;
    }

    /** Adds a row of a snapshot. Returns false if the table has its key already. */
    boolean load(final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueLength)
    {
        final boolean isNew = Arena.NULL == tree.locateRising(buffer, keyOffset, keyLength);
        if (isNew)
        {
            tree.insert(newRecord(buffer, keyOffset, keyLength, buffer, keyOffset + keyLength, valueLength));
            layout++;
        }
        return isNew;
    }

    /** Reverts the newest change of the {@link UndoLog}, except in the size and the digest. */
    void undo(final long old, final long current)
    {
        if (Arena.NULL != old && Arena.NULL != current && valueLength(old) == valueLength(current))
        {
            // Earlier changes of the log may name the overwritten record, so it keeps its address.
            copy(old, current, TreeRecord.length(arena, old));
            free(old);
            return;
        }
        final long located = tree.locate(Arena.NULL == old ? current : old);
        Invariant.check(located == current, "changes are undone in reverse order", located, current);
        cache.forget(this, Arena.NULL == old ? current : old);
        if (Arena.NULL == current)
        {
            tree.insert(old);
        }
        else if (Arena.NULL == old)
        {
            tree.remove();
            free(current);
        }
        else
        {
            tree.replace(old);
            free(current);
        }
        layout++;
    }

    private long newRecord(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final long record = arena.allocate(TreeRecord.length(keyLength, valueLength, false));
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        TreeRecord.putLengths(chunk, offset, keyLength, valueLength, 0);
        ShortCopy.copy(key, keyOffset, chunk, offset + TreeRecord.KEY_OFFSET, keyLength);
        final long hash = write(record, keyLength, value, valueOffset, valueLength);
        count(size(keyLength, valueLength), hash * hashFactor);
        return record;
    }

    /** Completes a record that has its lengths and its key, and returns its hash. */
    private long write(
        final long record, final int keyLength, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int keyOffset = Arena.offset(record) + TreeRecord.KEY_OFFSET;
        ShortCopy.copy(value, valueOffset, chunk, keyOffset + keyLength, valueLength);
        final long hash = TreeRecord.hashOf(chunk, keyOffset, keyLength, valueLength);
        arena.putLong(record, TreeRecord.VERSION_OFFSET, tables.version(number));
        arena.putLong(record, TreeRecord.HASH_OFFSET, hash);
        return hash;
    }

    private void count(final long bytes, final long hash)
    {
        hashSumBefore = lastChange == tables.changeNumber ? hashSumBefore : hashSum;
        lastChange = tables.changeNumber;
        hashSum += hash;
        tables.count(bytes, hash);
    }

    long hashSum()
    {
        return hashSum;
    }

    /** The present change of the tables is undone. */
    void undoHashSum()
    {
        hashSum = lastChange == tables.changeNumber ? hashSumBefore : hashSum;
    }

    /** A record has left the tree. */
    private void onUnlinked(final long record)
    {
        cache.forget(this, record);
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        count(
            -size(TreeRecord.keyLength(chunk, offset), TreeRecord.valueLength(chunk, offset)),
            -TreeRecord.hash(chunk, offset) * hashFactor);
    }

    private int valueLength(final long record)
    {
        return TreeRecord.valueLength(arena, record);
    }

    private void copy(final long from, final long to, final int length)
    {
        arena.chunk(to).putBytes(Arena.offset(to), arena.chunk(from), Arena.offset(from), length);
    }

    private void free(final long record)
    {
        arena.free(record, TreeRecord.length(arena, record));
    }

    /** As {@link Tree#onNodeMoved}, also for the rows that snapshots keep. */
    boolean onNodeMoved(final long from, final long to)
    {
        layout++;
        return tree.onNodeMoved(from, to) || walk.onNodeMoved(from, to);
    }

    void onRecordMoved(final long from, final long to)
    {
        layout++;
        if (from == tree.locate(from))
        {
            tree.replace(to);
            cache.forget(this, from);
        }
        else
        {
            walk.onRecordMoved(from, to);
        }
    }

    /** Starts again with an emptied arena. */
    void reset()
    {
        walk.forget();
        tree.reset();
        hashSum = 0;
        layout++;
    }
}
