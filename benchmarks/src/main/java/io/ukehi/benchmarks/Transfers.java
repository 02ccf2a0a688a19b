package io.ukehi.benchmarks;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/** A ledger in a table. A command reads and writes the balances of two accounts, and opens those that are new. */
final class Transfers extends TableMachine
{
    /** A command is the keys of both accounts. */
    static final int COMMAND_LENGTH = 2 * Long.BYTES;

    private final BufferTable accounts = table(1);
    private final UnsafeBuffer balance = new UnsafeBuffer(new byte[Long.BYTES]);

    Transfers()
    {
        super(Long.MAX_VALUE);
    }

    /** Writes a command, and returns its length. Neighbouring accounts get keys that are far apart. */
    static int encode(final MutableDirectBuffer buffer, final int offset, final long payer, final long receiver)
    {
        buffer.putLong(offset, payer * 0x9E3779B97F4A7C15L, BIG_ENDIAN);
        buffer.putLong(offset + Long.BYTES, receiver * 0x9E3779B97F4A7C15L, BIG_ENDIAN);
        return COMMAND_LENGTH;
    }

    long rowCount()
    {
        return accounts.size();
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        add(buffer, offset + Long.BYTES, 1);
        add(buffer, offset, -1);
        reply.put(balance, 0, Long.BYTES);
    }

    private void add(final DirectBuffer key, final int keyOffset, final long amount)
    {
        final boolean isOpen = BufferTable.NOT_FOUND != accounts.get(key, keyOffset, Long.BYTES, balance, 0);
        balance.putLong(0, (isOpen ? balance.getLong(0) : 0) + amount);
        accounts.put(key, keyOffset, Long.BYTES, balance, 0, Long.BYTES);
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        throw new IllegalStateException("a benchmark has no limit", refusal);
    }
}
