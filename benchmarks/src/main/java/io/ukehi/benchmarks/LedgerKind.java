package io.ukehi.benchmarks;

import com.example.ledger.Ledger;
import com.example.ledger.RecordLedger;
import com.example.ledger.TableLedger;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The three ledgers of the examples, which do the same work, and the commands that a benchmark sends to them. */
public enum LedgerKind
{
    /** An array of balances, with its own code for snapshots and the digest. */
    HANDWRITTEN,

    /** A table of bytes. */
    FLYWEIGHTS,

    /** A typed machine. */
    RECORDS;

    /** Room for any command. */
    public static final int MAX_COMMAND_LENGTH = Ledger.COMMAND_LENGTH;

    private static final long FIRST_BALANCE = 1_000_000_000;
    private static final Codec<RecordLedger.Command> COMMANDS = Codec.of(RecordLedger.Command.class);
    private static final Codec<Long> REPLIES = Codec.of(Long.class);

    /** Returns an empty ledger. */
    public StateMachine create()
    {
        return switch (this)
        {
            case HANDWRITTEN -> new Ledger();
            case FLYWEIGHTS -> new TableLedger();
            case RECORDS -> new RecordLedger();
        };
    }

    /**
     * Writes a command, and returns its length. The first commands open the accounts and pay money in, two for each
     * account. All later ones are transfers between two random accounts.
     *
     * @param number counts the commands from 0.
     */
    public int encode(final long number, final int accounts, final MutableDirectBuffer buffer, final int offset)
    {
        if (number < 2L * accounts)
        {
            final boolean isOpen = 0 == number % 2;
            final long account = number / 2 + 1;
            return RECORDS != this ?
                put(buffer, offset, isOpen ? Ledger.OPEN : Ledger.DEPOSIT, account, 0, FIRST_BALANCE) :
                COMMANDS.encode(
                isOpen ? new RecordLedger.Open() : new RecordLedger.Deposit(account, FIRST_BALANCE), buffer, offset, 0);
        }
        final long product = number * 0x9E3779B97F4A7C15L;
        final long random = (product ^ product >>> 32) * 0xBF58476D1CE4E5B9L;
        final long payer = 1 + (random >>> 33) % accounts;
        final long receiver = 1 + (payer + (random & Integer.MAX_VALUE) % (accounts - 1)) % accounts;
        return RECORDS == this ? COMMANDS.encode(new RecordLedger.Transfer(payer, receiver, 1), buffer, offset, 0) :
            put(buffer, offset, Ledger.TRANSFER, payer, receiver, 1);
    }

    private static int put(
        final MutableDirectBuffer buffer, final int offset, final long operation, final long account,
        final long receiver, final long amount)
    {
        buffer.putLong(offset, operation, Ledger.ORDER);
        buffer.putLong(offset + Long.BYTES, account, Ledger.ORDER);
        buffer.putLong(offset + 2 * Long.BYTES, receiver, Ledger.ORDER);
        buffer.putLong(offset + 3 * Long.BYTES, amount, Ledger.ORDER);
        return Ledger.COMMAND_LENGTH;
    }

    /** Reads a reply, and throws if it is a refusal, which would cost less than a transfer. */
    public void check(final DirectBuffer reply, final int offset, final int length)
    {
        final boolean isApplied = RECORDS == this ?
            0 == reply.getByte(offset) && REPLIES.decode(reply, offset + 1, length - 1, 0) > 0 :
            reply.getLong(offset, Ledger.ORDER) > 0;
        if (!isApplied)
        {
            throw new IllegalStateException("the ledger " + this + " has refused a command");
        }
    }
}
