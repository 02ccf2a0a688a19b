package com.example.wallet;

import io.ukehi.records.Tag;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.time.Duration;
import org.springframework.stereotype.Component;

@Component
class Wallet extends TypedMachine<Wallet.Command, Wallet.Query, Wallet.Result>
{
    sealed interface Command
    {
        String key();
    }

    @Tag(1) record Deposit(String key, String account, long amount) implements Command {}
    @Tag(2) record Transfer(String key, String from, String to, long amount) implements Command {}
    @Tag(3) record Hold(String key, String account, long amount, long ttlMs) implements Command {}
    @Tag(4) record Capture(String key, long holdId, String to) implements Command {}

    sealed interface Query {}
    @Tag(1) record Balance(String account) implements Query {}
    @Tag(2) record Totals() implements Query {}

    record Result(long value, long held) {}
    record Account(long available, long held) {}

    private static final long MAX_AMOUNT = 1_000_000_000_000L, MAX_TTL_MS = Duration.ofDays(30).toMillis();
    private final Table<String, Account> accounts = table(1, String.class, Account.class);
    private final Table<Long, Hold> holds = table(2, Long.class, Hold.class);

    @Override
    protected Result apply(final Command command, final Context context)
    {
        return switch (command)
        {
            case Deposit c -> change(c.account(), within(c.amount(), MAX_AMOUNT), 0);
            case Transfer c ->
            {
                change(existing(c.from()), -within(c.amount(), MAX_AMOUNT), 0);
                change(existing(c.to()), c.amount(), 0);  // A refusal here undoes the line above.
                yield query(new Balance(c.from()));
            }
            case Hold c ->
            {
                final long holdId = context.newUniqueId();
                context.schedule(holdId, Duration.ofMillis(within(c.ttlMs(), MAX_TTL_MS)));
                holds.put(holdId, c);
                change(existing(c.account()), -within(c.amount(), MAX_AMOUNT), c.amount());
                yield new Result(holdId, c.amount());
            }
            case Capture c -> release(c.holdId(), existing(c.to()), context);
        };
    }

    @Override
    protected void applyTimer(final long holdId, final Context context)
    {
        release(holdId, holds.get(holdId).orElseThrow().account(), context);
    }

    @Override
    protected Result query(final Query query)
    {
        return switch (query)
        {
            case Balance q -> accounts.get(existing(q.account())).map(a -> new Result(a.available(), a.held())).get();
            case Totals q -> new Result(accounts.values().mapToLong(a -> a.available() + a.held()).sum(), 0);
        };
    }

    @Override
    protected boolean failsAlone()
    {
        return true;
    }

    private Result release(final long holdId, final String to, final Context context)
    {
        final Hold hold = holds.take(holdId).orElseThrow(() -> new Refused("NO_SUCH_HOLD"));
        context.cancel(holdId);
        change(hold.account(), 0, -hold.amount());
        return change(to, hold.amount(), 0);
    }

    private Result change(final String id, final long available, final long held)
    {
        Refused.unless(!id.isEmpty(), "BAD_REQUEST");
        final Account old = accounts.get(id).orElse(new Account(0, 0));
        Refused.unless(old.available() + available >= 0, "INSUFFICIENT_FUNDS");
        accounts.put(id, new Account(old.available() + available, old.held() + held));
        return new Result(old.available() + available, old.held() + held);
    }

    private String existing(final String id)
    {
        Refused.unless(accounts.contains(id), "NO_SUCH_ACCOUNT");
        return id;
    }

    private static long within(final long number, final long max)
    {
        Refused.unless(number > 0 && number <= max, "BAD_REQUEST");
        return number;
    }
}
