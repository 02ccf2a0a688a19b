package io.ukehi.node;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableCursor;
import io.ukehi.table.TableMachine;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** As {@link PlainAccounts}, with a table, and with hooks for mistakes. */
final class TableAccounts extends TableMachine
{
    static final long TOPIC = 1;

    final BufferTable accounts;
    final TableCursor cursor = new TableCursor();
    Consumer<TableAccounts> inCommand = machine -> {};
    Consumer<TableAccounts> inRefusal = machine -> {};
    Consumer<TableAccounts> inQuery = machine -> {};
    Consumer<TableAccounts> inBackground = machine -> {};

    TableAccounts()
    {
        this(1);
    }

    /** @param number 0 for a build that has dropped the table. */
    TableAccounts(final int number)
    {
        accounts = 0 == number ? null : table(number);
    }

    void open()
    {
        final UnsafeBuffer id = new UnsafeBuffer(PlainAccounts.bytes(accounts.size()));
        accounts.put(id, 0, Long.BYTES, id, 0, Long.BYTES);
    }

    BufferTable declare(final int number)
    {
        return table(number);
    }

    void publish()
    {
        services().publish(TOPIC, new UnsafeBuffer(new byte[1]), 0, 1);
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        for (long left = buffer.getLong(offset); left > 0; left--)
        {
            open();
        }
        inCommand.accept(this);
        reply.put(PlainAccounts.bytes(accounts.size()));
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        inRefusal.accept(this);
    }

    @Override
    protected boolean query(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        inQuery.accept(this);
        reply.put(PlainAccounts.bytes(accounts.size()));
        return true;
    }

    @Override
    protected int onBackgroundWork(final long nowNs)
    {
        inBackground.accept(this);
        return NO_BACKGROUND_WORK;
    }
}
