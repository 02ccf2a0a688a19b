package io.ukehi.benchmarks.apply;

import io.ukehi.records.Codec;
import io.ukehi.records.Tag;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.math.BigDecimal;
import java.time.Instant;

/** Payments between accounts, with the richer records that a bank would write. */
final class Bank extends TypedMachine<Bank.Command, Bank.AccountId, Bank.Money>
{
    private static final int BRANCHES = 100;

    enum Currency
    {
        @Tag(1) EUR,
        @Tag(2) USD
    }

    record Money(BigDecimal amount, Currency currency)
    {
    }

    record AccountId(int branch, String number)
    {
    }

    sealed interface Command
    {
    }

    @Tag(1)
    record Open(AccountId id, Money balance) implements Command
    {
    }

    @Tag(2)
    record Pay(AccountId from, AccountId to, Money money, Instant valueTime) implements Command
    {
    }

    record Account(Money balance, Instant changed, long payments)
    {
    }

    private final Table<AccountId, Account> accounts = table(1, AccountId.class, Account.class);

    static Commands commands(final int count)
    {
        final Codec<Command> codec = Codec.of(Command.class);
        return new Commands(Bank::new, (number, buffer, offset) -> codec.encode(number < count ?
            new Open(idOf((int)number), euros(1_000_000_000)) :
            new Pay(idOf(Commands.rowOf(number, 0, count)), idOf(Commands.rowOf(number, 1, count)),
            euros(1 + number % 10_000), Instant.ofEpochMilli(1_900_000_000_000L + number)), buffer, offset, 0));
    }

    private static AccountId idOf(final int row)
    {
        return new AccountId(row % BRANCHES, "DE-" + row / BRANCHES);
    }

    private static Money euros(final long cents)
    {
        return new Money(BigDecimal.valueOf(cents, 2), Currency.EUR);
    }

    @Override
    protected Money apply(final Command command, final Context context)
    {
        return switch (command)
        {
            case Open open ->
            {
                accounts.put(open.id(), new Account(open.balance(), context.time(), 0));
                yield open.balance();
            }
            case Pay pay ->
            {
                book(pay.to(), pay.money().amount(), pay);
                yield book(pay.from(), pay.money().amount().negate(), pay);
            }
        };
    }

    private Money book(final AccountId id, final BigDecimal amount, final Pay pay)
    {
        final Account old = accounts.get(id).orElseThrow(() -> new Refused("NO_SUCH_ACCOUNT"));
        Refused.unless(old.balance().currency() == pay.money().currency(), "OTHER_CURRENCY");
        final Money balance = new Money(old.balance().amount().add(amount), old.balance().currency());
        Refused.unless(balance.amount().signum() >= 0, "INSUFFICIENT_FUNDS");
        accounts.put(id, new Account(balance, pay.valueTime(), old.payments() + 1));
        return balance;
    }
}
