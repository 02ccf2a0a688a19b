package io.ukehi.table;

import java.nio.ByteOrder;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Fills a table from the rows of another one, in short steps between commands. {@link BufferTable#fillFrom} declares
 * it. Its progress is replicated state, so it continues after a restart and under a new leader. The rules of tables
 * for threads apply.
 * <p>
 * The fill begins at the entry that raises the state machine version, and needs no commands. It proceeds as follows:
 * <ul>
 * <li>A step ends after 256 rows, or once it has read and written 256 KiB. The next one follows 1 ms later at the
 * earliest. A node cannot interrupt a step, so keep the visitor below about 100 us for a row.</li>
 * <li>A refused step, as at the limit of the state, is undone, reported, and repeated after 10 s.</li>
 * <li>After a step that has thrown, all fills wait for the next version. Correct the visitor in that version.</li>
 * <li>A fill also visits rows that are added ahead of it. It does not end while commands add such rows faster than it
 * visits them.</li>
 * <li>Several fills run one after the other, by version and then by table. Together they take one timer with the lowest
 * free id, such as {@link Long#MIN_VALUE}. The machine can neither set nor cancel that id meanwhile.</li>
 * </ul>
 */
public final class BufferFill
{
    // All members must make the same steps, also in a replay. So these two limits must never change.
    private static final int MAX_STEP_ROWS = 256;
    private static final int MAX_STEP_LENGTH = 256 * 1024;

    /** The row of progress has one byte and then the last visited key. It is empty when the fill is complete. */
    private static final int LAST_KEY_OFFSET = 1;

    final int table;
    final int version;
    final BufferTable source;
    private final BiConsumer<DirectBuffer, DirectBuffer> visitor;
    private final Rows progress;
    private final UnsafeBuffer progressKey = new UnsafeBuffer(new byte[Long.BYTES]);
    private final ExpandableArrayBuffer row = new ExpandableArrayBuffer();
    private final TableCursor cursor = new TableCursor();
    private final KeyBound passed = new KeyBound(false);

    BufferFill(
        final int table,
        final int version,
        final BufferTable source,
        final BiConsumer<DirectBuffer, DirectBuffer> visitor,
        final Rows progress)
    {
        this.table = table;
        this.version = version;
        this.source = source;
        this.visitor = visitor;
        this.progress = progress;
        progressKey.putLong(0, table, ByteOrder.BIG_ENDIAN);
    }

    /** Returns whether the fill has visited all rows. Until then, do not answer from the new table. */
    public boolean isComplete()
    {
        progress.tables.access.checkReader();
        return 0 == progress.valueLength(progressKey, 0, Long.BYTES);
    }

    /**
     * Returns whether the fill has passed a key of its source, or is complete. A command that adds, changes or removes
     * the row of that key must then update the new table itself. Otherwise it leaves that row to the fill.
     */
    public boolean hasPassed(final DirectBuffer key, final int offset, final int length)
    {
        progress.tables.access.checkReader();
        key.boundsCheck(offset, length);
        final int rowLength = progress.get(progressKey, 0, Long.BYTES, row, 0);
        if (rowLength < LAST_KEY_OFFSET)
        {
            return 0 == rowLength;
        }
        passed.isSet = false;
        passed.narrow(row, LAST_KEY_OFFSET, rowLength - LAST_KEY_OFFSET, false);
        return passed.admits(key, offset, length);
    }

    boolean isSourceEmpty()
    {
        return 0 == source.size();
    }

    /** Visits the next rows of an incomplete fill. */
    void step()
    {
        source.ascending(cursor);
        final int rowLength = progress.get(progressKey, 0, Long.BYTES, row, 0);
        if (Rows.NOT_FOUND != rowLength)
        {
            cursor.above(row, LAST_KEY_OFFSET, rowLength - LAST_KEY_OFFSET);
        }
        long read = 0;
        for (int count = 0; count < MAX_STEP_ROWS && read + progress.tables.written() < MAX_STEP_LENGTH; count++)
        {
            if (!cursor.next())
            {
                progress.put(progressKey, 0, Long.BYTES, row, 0, 0);
                return;
            }
            // First, because the visitor may share code with commands, which asks whether the fill has passed the key.
            final int keyLength = cursor.key().capacity();
            row.putBytes(LAST_KEY_OFFSET, cursor.key(), 0, keyLength);
            progress.put(progressKey, 0, Long.BYTES, row, 0, LAST_KEY_OFFSET + keyLength);
            read += cursor.value().capacity();
            visitor.accept(cursor.key(), cursor.value());
        }
    }
}
