package io.ukehi.table;

import io.ukehi.internal.table.Arena;
import java.util.Arrays;

/**
 * The changes of one callback, each as the addresses of a key's old record and its current one. A new key has no old
 * record, and a removed key has no current one. No block is freed or moved before the callback has ended.
 * <p>
 * A snapshot learns of an old record only at the commit. So an undo does the same whether or not a snapshot is open,
 * and puts back the old record with its version, which tells the snapshot that it is frozen.
 */
final class UndoLog
{
    /** The bytes of heap that a change takes. */
    static final int CHANGE_LENGTH = 2 * Long.BYTES;

    private static final int INITIAL_LENGTH = 256;
    /** A longer array is given up after its callback. Only the removal of very many rows needs one. */
    private static final int MAX_KEPT_LENGTH = 1 << 19;

    private final Tables tables;
    private long[] records = new long[INITIAL_LENGTH];
    private int length;

    UndoLog(final Tables tables)
    {
        this.tables = tables;
    }

    void add(final long old, final long current)
    {
        if (length == records.length)
        {
            records = Arrays.copyOf(records, 2 * length);
        }
        records[length++] = old;
        records[length++] = current;
    }

    /** Gives up the old records. Returns the number of changes. */
    int commit()
    {
        for (int i = 0; i < length; i += 2)
        {
            final long old = records[i];
            if (Arena.NULL != old)
            {
                tables.tableOf(old).walk.release(old);
            }
        }
        return clear();
    }

    /** Puts the old records back. Returns the number of changes. */
    int rollBack()
    {
        for (int i = length - 2; i >= 0; i -= 2)
        {
            final long old = records[i];
            final long current = records[i + 1];
            tables.tableOf(Arena.NULL == old ? current : old).undo(old, current);
        }
        return clear();
    }

    private int clear()
    {
        final int changes = length / 2;
        length = 0;
        if (records.length > MAX_KEPT_LENGTH)
        {
            records = new long[INITIAL_LENGTH];
        }
        return changes;
    }
}
