package io.ukehi.table;

import io.ukehi.internal.table.MemoryRule;
import io.ukehi.internal.table.TreeRecord;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A replicated map from bytes to bytes, which is ordered by the unsigned bytes of its keys and kept off the heap. A
 * {@link TableMachine} declares it. Keys and values may be empty. To order rows by a number, write it big-endian, and
 * flip its sign bit if it may be negative.
 * <p>
 * The table copies all bytes in and out, and never shows its own memory. So {@link #put} and {@link #remove} are the
 * only ways to change a row. They work only in the callbacks that every member makes, and not in a query.
 * <p>
 * Only the thread that calls the state machine may use the table, from the start of the machine until its stop. It may
 * also read between callbacks, as a unit test does. Any other use throws {@link IllegalStateException}. An offset or a
 * length that is outside its buffer throws {@link IndexOutOfBoundsException}. An operation takes O(log n) time plus the
 * time to copy its bytes, and allocates nothing on the heap, except a few objects for each 2 MiB of growth, and about a
 * thousand when 20,000 rows have been used.
 */
public final class BufferTable
{
    /** The result of {@link #get} and {@link #valueLength} if the table has no row with the key. */
    public static final int NOT_FOUND = Rows.NOT_FOUND;

    /** The maximum length of a key: 4,096 bytes. */
    public static final int MAX_KEY_LENGTH = TreeRecord.MAX_KEY_LENGTH;

    /** The maximum length of a value: 1,016 KiB. */
    public static final int MAX_VALUE_LENGTH = 1016 * 1024;

    /** The bytes that a row counts in {@link TableMachine#stateSize()} in addition to its key and its value. */
    public static final int ROW_OVERHEAD = MemoryRule.RECORD_OVERHEAD;

    private final Rows rows;
    private final TableAccess access;
    private final Fills fills;

    BufferTable(final Rows rows, final Fills fills)
    {
        this.fills = fills;
        this.rows = rows;
        this.access = rows.tables.access;
    }

    /**
     * Declares that this table is filled from the rows of another one, once a state machine version is in force. Call
     * it in a field initialiser or in the constructor, and keep the call in later builds.
     *
     * @param version 1 to the machine's {@code rulesVersion()}, and higher than every released version.
     * @param visitor gets the key and the value of each row of the source once, in the order of the keys, and writes
     *                the new rows. The capacity of each buffer is its length. If the visitor is refused, the step is
     *                undone, reported and repeated after 10 s.
     * @throws IllegalArgumentException if this table has a fill already, or is the source.
     * @throws IllegalStateException    if the machine has started.
     */
    public BufferFill fillFrom(
        final BufferTable source, final int version, final BiConsumer<DirectBuffer, DirectBuffer> visitor)
    {
        return fills.declare(rows.number, version, source, Objects.requireNonNull(visitor, "visitor"));
    }

    /** Returns the number with which the table was declared. */
    public int number()
    {
        return rows.number;
    }

    /** Returns the number of rows. */
    public long size()
    {
        access.checkReader();
        return rows.tree.size();
    }

    /**
     * Copies the value of a key into a buffer. To change the value, change the copy and {@link #put} it.
     *
     * @param value       the buffer that gets the value. It must have room, or be expandable.
     * @param valueOffset the offset in that buffer at which the value begins.
     * @return the length of the value in bytes; or {@link #NOT_FOUND}, and then the buffer is unchanged.
     */
    public int get(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final MutableDirectBuffer value, final int valueOffset)
    {
        access.checkReader();
        key.boundsCheck(keyOffset, keyLength);
        return rows.get(key, keyOffset, keyLength, value, valueOffset);
    }

    /** Returns the length of a key's value in bytes, or {@link #NOT_FOUND}. */
    public int valueLength(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        access.checkReader();
        key.boundsCheck(keyOffset, keyLength);
        return rows.valueLength(key, keyOffset, keyLength);
    }

    /**
     * Sets the value of a key. The limit of the state is checked when the callback ends.
     *
     * @return true if the key is new, and false if its value was replaced.
     * @throws RefusedException if the key or the value is too long, or the callback has written too much. The table is
     *                          then unchanged. Let the exception pass to refuse the whole command.
     */
    public boolean put(
        final DirectBuffer key, final int keyOffset, final int keyLength,
        final DirectBuffer value, final int valueOffset, final int valueLength)
    {
        access.checkWriter();
        key.boundsCheck(keyOffset, keyLength);
        value.boundsCheck(valueOffset, valueLength);
        Rows.checkLengths(keyLength, valueLength);
        return rows.put(key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    /** Removes the row of a key, and returns whether there was one. */
    public boolean remove(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        access.checkWriter();
        key.boundsCheck(keyOffset, keyLength);
        return rows.remove(key, keyOffset, keyLength);
    }

    /**
     * Begins a walk from the lowest key upwards. Limit its range if necessary, then call {@link TableCursor#next()}.
     *
     * @param cursor the cursor to use. It gives up its earlier walk and range.
     * @return the same cursor.
     */
    public TableCursor ascending(final TableCursor cursor)
    {
        access.checkReader();
        return cursor.begin(rows, true);
    }

    /** As {@link #ascending}, from the highest key downwards. */
    public TableCursor descending(final TableCursor cursor)
    {
        access.checkReader();
        return cursor.begin(rows, false);
    }

    /** Begins an ascending walk at the row with the lowest key. Returns false if the table is empty. */
    public boolean first(final TableCursor cursor)
    {
        return ascending(cursor).next();
    }

    /** Begins a descending walk at the row with the highest key. Returns false if the table is empty. */
    public boolean last(final TableCursor cursor)
    {
        return descending(cursor).next();
    }
}
