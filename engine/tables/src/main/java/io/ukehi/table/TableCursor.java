package io.ukehi.table;

import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.TreeRecord;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Walks through a range of a {@link BufferTable}, in either direction. Keep a cursor in a field, and use it for any
 * table, one walk after the other. Walks that overlap need a cursor each.
 * <pre>
 *   orders.ascending(cursor).withPrefix(account, 0, Long.BYTES);
 *   while (cursor.next())
 *   {
 *       if (cursor.value().getLong(EXPIRY_OFFSET) &lt;= nowNs)
 *       {
 *           cursor.remove();
 *       }
 *   }
 * </pre>
 * <b>The table may change during a walk.</b> Each step goes to the nearest key beyond the last one, in the table as it
 * is then. So the walk finds a row that was added ahead of it, and does not find a removed one.
 * <p>
 * <b>A walk ends with its callback</b>, because a cursor is in no snapshot. To continue in a later command, keep the
 * last key in a table. A cursor allocates only for a longer key or value than it has ever held. The rules of
 * {@link BufferTable} for threads apply.
 */
public final class TableCursor
{
    /** A walk that goes beyond its first row waits for the memory of so many rows at once. */
    private static final int FETCHED_ROWS = 8;

    private enum State
    {
        BEFORE_FIRST, AT_ROW, ENDED
    }

    private final KeyBound lower = new KeyBound(true);
    private final KeyBound upper = new KeyBound(false);
    private final CopiedBytes key = new CopiedBytes();
    private final CopiedBytes value = new CopiedBytes();
    private final CopiedBytes successor = new CopiedBytes();
    private Rows rows;
    private boolean isAscending;
    private long period;
    private State state = State.ENDED;
    // The place of the row in the tree, which is valid while the table has this layout.
    private long place;
    private long layout;
    private int stepCount;

    /** Creates a cursor, for {@link BufferTable#ascending} and the methods like it. */
    public TableCursor()
    {
    }

    TableCursor begin(final Rows table, final boolean isUpwards)
    {
        rows = table;
        isAscending = isUpwards;
        period = table.tables.access.period();
        state = State.BEFORE_FIRST;
        stepCount = 0;
        lower.isSet = false;
        upper.isSet = false;
        return this;
    }

    /**
     * Limits the range to the given key and higher ones. All limits of a walk apply together, in either direction. The
     * bytes are copied.
     *
     * @return this cursor.
     * @throws IllegalStateException if the walk has made its first step.
     */
    public TableCursor atLeast(final DirectBuffer buffer, final int offset, final int length)
    {
        return limit(lower, buffer, offset, length, false);
    }

    /** As {@link #atLeast}, without the key itself. */
    public TableCursor above(final DirectBuffer buffer, final int offset, final int length)
    {
        return limit(lower, buffer, offset, length, true);
    }

    /** As {@link #atLeast}, for the given key and lower ones. */
    public TableCursor atMost(final DirectBuffer buffer, final int offset, final int length)
    {
        return limit(upper, buffer, offset, length, false);
    }

    /** As {@link #atMost}, without the key itself. */
    public TableCursor below(final DirectBuffer buffer, final int offset, final int length)
    {
        return limit(upper, buffer, offset, length, true);
    }

    /** As {@link #atLeast}, for the keys that begin with the given bytes. */
    public TableCursor withPrefix(final DirectBuffer buffer, final int offset, final int length)
    {
        atLeast(buffer, offset, length);
        // The first key after the range is the prefix plus one. A prefix of bytes 0xFF has no key after its range.
        int last = length - 1;
        while (last >= 0 && (byte)0xFF == buffer.getByte(offset + last))
        {
            last--;
        }
        if (last >= 0)
        {
            successor.set(buffer, offset, last + 1);
            successor.buffer.putByte(last, (byte)(buffer.getByte(offset + last) + 1));
            below(successor.buffer, 0, last + 1);
        }
        return this;
    }

    private TableCursor limit(
        final KeyBound end, final DirectBuffer buffer, final int offset, final int length, final boolean isExclusive)
    {
        checkWalk();
        if (State.BEFORE_FIRST != state)
        {
            throw new IllegalStateException("the walk has made its first step: limit its range before next()");
        }
        buffer.boundsCheck(offset, length);
        end.narrow(buffer, offset, length, isExclusive);
        return this;
    }

    /**
     * Moves to the next row of the range, and copies its key and its value.
     *
     * @return false if there is none. The walk has then ended, and later calls return false too.
     * @throws IllegalStateException if no walk was begun in this callback.
     */
    public boolean next()
    {
        checkWalk();
        final long record = switch (state)
        {
            case BEFORE_FIRST -> seekFirst();
            case AT_ROW -> seekNext();
            case ENDED -> Arena.NULL;
        };
        state = Arena.NULL != record && take(record) ? State.AT_ROW : State.ENDED;
        return State.AT_ROW == state;
    }

    private long seekFirst()
    {
        final KeyBound start = isAscending ? lower : upper;
        if (start.isSet)
        {
            return seek(start.key, start.isExclusive);
        }
        return isAscending ? rows.tree.seek(0) : rows.tree.seekLast();
    }

    private long seekNext()
    {
        if (layout != rows.layout())
        {
            return seek(key, true);
        }
        rows.tree.resume(place);
        if (0 == stepCount++ % FETCHED_ROWS && rows.tables.cache.isWorthFetching())
        {
            rows.tree.fetchAhead(FETCHED_ROWS, isAscending);
        }
        return isAscending ? rows.tree.seekNext() : rows.tree.seekPrevious();
    }

    private long seek(final CopiedBytes from, final boolean isExclusive)
    {
        return isAscending ?
            rows.tree.seek(from.buffer, 0, from.length(), isExclusive) :
            rows.tree.seekBack(from.buffer, 0, from.length(), isExclusive);
    }

    /** Makes a record the current row, unless it is beyond the range. */
    private boolean take(final long record)
    {
        final UnsafeBuffer chunk = rows.tables.arena.chunk(record);
        final int offset = Arena.offset(record);
        final int keyLength = TreeRecord.keyLength(chunk, offset);
        if (!(isAscending ? upper : lower).admits(chunk, offset + TreeRecord.KEY_OFFSET, keyLength))
        {
            return false;
        }
        key.set(chunk, offset + TreeRecord.KEY_OFFSET, keyLength);
        value.set(chunk, TreeRecord.valueOffset(chunk, offset), TreeRecord.valueLength(chunk, offset));
        place = rows.tree.place();
        layout = rows.layout();
        return true;
    }

    /**
     * Returns a copy of the current row's key, from offset 0 to the buffer's capacity. The next step reuses the buffer.
     *
     * @throws IllegalStateException if the last call of {@link #next()} in this callback has not found a row.
     */
    public DirectBuffer key()
    {
        checkRow();
        return key.buffer;
    }

    /** As {@link #key()}, for the value that the row had when the cursor reached it. */
    public DirectBuffer value()
    {
        checkRow();
        return value.buffer;
    }

    /**
     * Removes the current row from the table, as {@link BufferTable#remove} does. Its key and value stay readable.
     *
     * @return false if the row was removed already.
     */
    public boolean remove()
    {
        checkRow();
        rows.tables.access.checkWriter();
        return rows.remove(key.buffer, 0, key.length());
    }

    private void checkRow()
    {
        checkWalk();
        if (State.AT_ROW != state)
        {
            throw new IllegalStateException("the cursor is at no row: use it only after next() has returned true");
        }
    }

    private void checkWalk()
    {
        if (null != rows)
        {
            rows.tables.access.checkReader();
        }
        if (null == rows || period != rows.tables.access.period())
        {
            throw new IllegalStateException("the cursor has no walk, because a walk ends with its callback: begin " +
                "one with a table's ascending, descending, first or last");
        }
    }
}
