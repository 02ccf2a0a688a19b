package io.ukehi.table;

import io.ukehi.internal.assertion.Invariant;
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
    private final Arena arena;
    /** Makes the digest depend on the table that has a row. It is odd, so that it loses no bit of a hash. */
    private final long hashFactor;
    private long layout;
    // The records that were found last, or NULL. A command usually writes what it has read, and saves the search.
    private long found = Arena.NULL;
    private long foundBefore = Arena.NULL;

    Rows(final Tables tables, final int number)
    {
        this.number = number;
        this.tables = tables;
        this.arena = tables.arena;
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

    private void onLayoutChanged()
    {
        layout++;
        found = Arena.NULL;
        foundBefore = Arena.NULL;
    }

    int valueLength(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long record = find(key, keyOffset, keyLength);
        return Arena.NULL == record ? NOT_FOUND : valueLength(record);
    }

    int get(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final MutableDirectBuffer value, final int valueOffset)
    {
        final long record = find(key, keyOffset, keyLength);
        if (Arena.NULL == record)
        {
            return NOT_FOUND;
        }
        final int length = valueLength(record);
        value.putBytes(
            valueOffset, arena.chunk(record), Arena.offset(record) + TreeRecord.KEY_OFFSET + keyLength, length);
        return length;
    }

    private long find(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long record = tree.locate(key, keyOffset, keyLength);
        if (Arena.NULL != record && found != record)
        {
            foundBefore = found;
            found = record;
        }
        return record;
    }

    /** Returns whether the key is new. */
    boolean put(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        tables.charge(size(keyLength, valueLength));
        final long old = fits(found, key, keyOffset, keyLength, valueLength) ? found :
            fits(foundBefore, key, keyOffset, keyLength, valueLength) ? foundBefore :
            tree.locate(key, keyOffset, keyLength);
        if (Arena.NULL != old && valueLength(old) == valueLength)
        {
            overwrite(old, keyLength, value, valueOffset, valueLength);
            return false;
        }
        final long record = newRecord(key, keyOffset, keyLength, value, valueOffset, valueLength);
        if (Arena.NULL == old)
        {
            tree.insert(record);
        }
        else
        {
            tree.replace(record);
            uncount(old);
        }
        onLayoutChanged();
        tables.undo.add(old, record);
        return Arena.NULL == old;
    }

    /** Whether a record has a key, and a value that can be overwritten by one of the given length. */
    private boolean fits(
        final long record, final DirectBuffer key, final int keyOffset, final int keyLength, final int valueLength)
    {
        return Arena.NULL != record && valueLength(record) == valueLength &&
            0 == TreeRecord.compare(key, keyOffset, keyLength, arena, record);
    }

    /** The record stays where it is, so the tree does not change. A copy of it serves the undo and the snapshot. */
    private void overwrite(
        final long record, final int keyLength, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final int length = TreeRecord.length(keyLength, valueLength, false);
        final long old = arena.allocate(length);
        copy(record, old, length);
        uncount(record);
        write(record, keyLength, value, valueOffset, valueLength);
        tables.undo.add(old, record);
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
        uncount(record);
        onLayoutChanged();
        tables.undo.add(record, Arena.NULL);
        return true;
    }

    /** Adds a row of a snapshot. Returns false if the table has its key already. */
    boolean load(final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueLength)
    {
        final boolean isNew = Arena.NULL == tree.locate(buffer, keyOffset, keyLength);
        if (isNew)
        {
            tree.insert(newRecord(buffer, keyOffset, keyLength, buffer, keyOffset + keyLength, valueLength));
            onLayoutChanged();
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
        onLayoutChanged();
    }

    private long newRecord(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final long record = arena.allocate(TreeRecord.length(keyLength, valueLength, false));
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        TreeRecord.putLengths(chunk, offset, keyLength, valueLength, 0);
        chunk.putBytes(offset + TreeRecord.KEY_OFFSET, key, keyOffset, keyLength);
        write(record, keyLength, value, valueOffset, valueLength);
        return record;
    }

    /** Completes a record that has its lengths and its key, and counts it. */
    private void write(
        final long record, final int keyLength, final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        chunk.putBytes(offset + TreeRecord.KEY_OFFSET + keyLength, value, valueOffset, valueLength);
        final long hash = TreeRecord.hashOf(chunk, offset + TreeRecord.KEY_OFFSET, keyLength, valueLength);
        chunk.putLong(offset + TreeRecord.VERSION_OFFSET, tables.version(number));
        chunk.putLong(offset + TreeRecord.HASH_OFFSET, hash);
        tables.count(size(keyLength, valueLength), hash * hashFactor);
    }

    private void uncount(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        tables.count(
            -size(TreeRecord.keyLength(chunk, offset), TreeRecord.valueLength(chunk, offset)),
            -TreeRecord.hash(chunk, offset) * hashFactor);
    }

    private int valueLength(final long record)
    {
        return TreeRecord.valueLength(arena.chunk(record), Arena.offset(record));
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
        onLayoutChanged();
        return tree.onNodeMoved(from, to) || walk.onNodeMoved(from, to);
    }

    void onRecordMoved(final long from, final long to)
    {
        onLayoutChanged();
        if (from == tree.locate(from))
        {
            tree.replace(to);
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
        onLayoutChanged();
    }
}
