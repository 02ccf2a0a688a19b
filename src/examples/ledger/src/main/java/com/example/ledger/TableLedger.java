package com.example.ledger;

import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The accounts of {@link Ledger} in a table, with the same commands and replies. */
public final class TableLedger extends TableMachine
{
    private static final RefusedException NO_SUCH_ACCOUNT = new Declined(Ledger.NO_SUCH_ACCOUNT);
    private static final RefusedException BAD_AMOUNT = new Declined(Ledger.BAD_AMOUNT);
    private static final RefusedException INSUFFICIENT_FUNDS = new Declined(Ledger.INSUFFICIENT_FUNDS);
    private static final RefusedException BAD_MESSAGE = new Declined(Ledger.BAD_MESSAGE);

    private final BufferTable accounts = table(1);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);

    private static final class Declined extends RefusedException
    {
        private static final long serialVersionUID = 1L;

        private final long code;

        Declined(final long code)
        {
            super("declined with " + code);
            this.code = code;
        }
    }

    @Override
    protected void apply(
        final CommandHeader header, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        if (Ledger.COMMAND_LENGTH != length)
        {
            throw BAD_MESSAGE;
        }
        answer(reply, execute(
            buffer.getLong(offset, Ledger.ORDER),
            buffer.getLong(offset + Long.BYTES, Ledger.ORDER),
            buffer.getLong(offset + 2 * Long.BYTES, Ledger.ORDER),
            buffer.getLong(offset + 3 * Long.BYTES, Ledger.ORDER)));
    }

    @Override
    protected void onRefused(
        final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
        final int length, final Reply reply)
    {
        answer(reply, refusal instanceof Declined declined ? declined.code : Ledger.LEDGER_FULL);
    }

    @Override
    protected boolean query(
        final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
    {
        final boolean isOpen = Ledger.QUERY_LENGTH == length && read(buffer.getLong(offset, Ledger.ORDER));
        answer(reply, isOpen ? value.getLong(0, Ledger.ORDER) : Ledger.NO_SUCH_ACCOUNT);
        return true;
    }

    private static void answer(final Reply reply, final long result)
    {
        reply.buffer(Ledger.REPLY_LENGTH).putLong(0, result, Ledger.ORDER);
        reply.length(Ledger.REPLY_LENGTH);
    }

    private long execute(final long operation, final long account, final long receiver, final long amount)
    {
        if (Ledger.OPEN == operation)
        {
            write(accounts.size() + 1, 0);
            return accounts.size();
        }
        if (Ledger.DEPOSIT == operation)
        {
            return credit(account, amount);
        }
        if (Ledger.TRANSFER != operation)
        {
            throw BAD_MESSAGE;
        }
        if (account == receiver)
        {
            throw NO_SUCH_ACCOUNT;
        }
        final long balance = balance(account);
        credit(receiver, amount);
        if (amount > balance)
        {
            throw INSUFFICIENT_FUNDS;  // undoes the credit
        }
        return write(account, balance - amount);
    }

    private long credit(final long account, final long amount)
    {
        final long balance = balance(account);
        if (amount <= 0 || amount > Long.MAX_VALUE - balance)
        {
            throw BAD_AMOUNT;
        }
        return write(account, balance + amount);
    }

    private long balance(final long account)
    {
        if (!read(account))
        {
            throw NO_SUCH_ACCOUNT;
        }
        return value.getLong(0, Ledger.ORDER);
    }

    private boolean read(final long account)
    {
        key.putLong(0, account, ByteOrder.BIG_ENDIAN);
        return BufferTable.NOT_FOUND != accounts.get(key, 0, Long.BYTES, value, 0);
    }

    private long write(final long account, final long balance)
    {
        key.putLong(0, account, ByteOrder.BIG_ENDIAN);
        value.putLong(0, balance, Ledger.ORDER);
        accounts.put(key, 0, Long.BYTES, value, 0, Long.BYTES);
        return balance;
    }
}
