package io.ukehi.table;

import io.ukehi.internal.observe.StateView;
import io.ukehi.internal.os.DirectBuffers;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;

/** Shows the tables of a machine to a replay, and to its schema. */
record TableView(Tables tables) implements StateView
{
    @Override
    public boolean hasRows(final int table)
    {
        final Rows rows = tables.find(table);
        return null != rows && rows.tree.size() > 0;
    }

    @Override
    public boolean visit(final int table, final BiConsumer<byte[], byte[]> visitor)
    {
        final Rows rows = table > 0 ? tables.find(table) : null;
        if (null == rows)
        {
            return false;
        }
        for (final TableCursor cursor = new TableCursor().begin(rows, true); cursor.next();)
        {
            visitor.accept(copyOf(cursor.key()), copyOf(cursor.value()));
        }

        return true;
    }

    private static byte[] copyOf(final DirectBuffer buffer)
    {
        return DirectBuffers.copyOf(buffer, 0, buffer.capacity());
    }
}
