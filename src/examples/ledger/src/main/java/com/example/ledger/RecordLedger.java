package com.example.ledger;

import io.ukehi.records.Tag;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;

/** The accounts of {@link Ledger} on records. A query is an account, and a reply is a balance or an account. */
public final class RecordLedger extends TypedMachine<RecordLedger.Command, Long, Long>
{
    /** What changes the ledger. */
    public sealed interface Command
    {
    }

    /** Opens the next account. */
    @Tag(1)
    public record Open() implements Command
    {
    }

    /** Pays money into an account. */
    @Tag(2)
    public record Deposit(long account, long amount) implements Command
    {
    }

    /** Moves money between two accounts. */
    @Tag(3)
    public record Transfer(long account, long receiver, long amount) implements Command
    {
    }

    private record Account(long balance)
    {
    }

    private final Table<Long, Account> accounts = table(1, Long.class, Account.class);

    @Override
    protected Long apply(final Command command, final Context context)
    {
        return switch (command)
        {
            case Open open -> open();
            case Deposit deposit -> credit(deposit.account(), deposit.amount());
            case Transfer transfer -> transfer(transfer.account(), transfer.receiver(), transfer.amount());
        };
    }

    @Override
    protected Long query(final Long account)
    {
        return balance(account);
    }

    private long open()
    {
        accounts.put(accounts.size() + 1, new Account(0));
        return accounts.size();
    }

    private long transfer(final long account, final long receiver, final long amount)
    {
        final long balance = balance(account);
        if (account == receiver || amount > balance)
        {
            throw new Refused(account == receiver ? "no such account" : "insufficient funds");
        }
        credit(receiver, amount);
        accounts.put(account, new Account(balance - amount));
        return balance - amount;
    }

    private long credit(final long account, final long amount)
    {
        final long balance = balance(account);
        if (amount <= 0 || amount > Long.MAX_VALUE - balance)
        {
            throw new Refused("bad amount");
        }
        accounts.put(account, new Account(balance + amount));
        return balance + amount;
    }

    private long balance(final long account)
    {
        return accounts.get(account).orElseThrow(() -> new Refused("no such account")).balance();
    }
}
