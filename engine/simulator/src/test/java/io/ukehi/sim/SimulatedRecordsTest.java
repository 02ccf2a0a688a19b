package io.ukehi.sim;

import io.ukehi.records.Codec;
import io.ukehi.records.Tag;
import io.ukehi.sim.environment.Rule;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.typed.Context;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs a typed machine through the simulator's faults. The members fetch other rows ahead and take other snapshots, and
 * the simulator compares their replies and digests. The machine itself checks that no money is lost.
 */
class SimulatedRecordsTest
{
    private static final long SEED = Long.getLong("ukehi.sim.seed", 1);
    private static final long SEEDS = Long.getLong("ukehi.sim.seeds", 3);
    private static final int ACCOUNTS = 40;
    private static final int KEPT_PAYMENTS = 5;
    private static final long FIRST_BALANCE = 200;

    private sealed interface Command
    {
    }

    @Tag(1)
    private record Transfer(String from, String to, long amount) implements Command
    {
    }

    @Tag(2)
    private record Audit(boolean isDescending) implements Command
    {
    }

    private record Account(long balance, int payments)
    {
    }

    private record PaymentId(String from, int number)
    {
    }

    private record Payment(Transfer transfer, BigDecimal euros, Instant time)
    {
    }

    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    private final class Bank extends TypedMachine<Command, Long, Long>
    {
        private final Table<String, Account> accounts = table(1, String.class, Account.class);
        private final Table<PaymentId, Payment> payments = table(2, PaymentId.class, Payment.class);

        @Override
        protected Long apply(final Command command, final Context context)
        {
            return switch (command)
            {
                case final Transfer transfer -> pay(transfer, context.time());
                case final Audit audit -> audit(audit.isDescending());
            };
        }

        /** The refusal comes last, so that it undoes changes. A balance changes the length of its row. */
        private long pay(final Transfer transfer, final Instant time)
        {
            change(transfer.to(), transfer.amount(), 0);
            final Account payer = change(transfer.from(), -transfer.amount(), 1);
            payments.put(new PaymentId(transfer.from(), payer.payments()),
                new Payment(transfer, BigDecimal.valueOf(transfer.amount(), 2), time));
            final long oldest = payments.take(new PaymentId(transfer.from(), payer.payments() - KEPT_PAYMENTS))
                .map(payment -> payment.transfer().amount()).orElse(0L);
            seen.add(payer.balance() < 0 ? "refused" : 0 == oldest ? "paid" : "forgotten");
            Refused.unless(payer.balance() >= 0, "insufficient funds");
            return payer.balance() + oldest;
        }

        private Account change(final String name, final long amount, final int paymentCount)
        {
            final Account old = accounts.get(name).orElse(new Account(FIRST_BALANCE, 0));
            final Account account = new Account(old.balance() + amount, old.payments() + paymentCount);
            accounts.put(name, account);
            return account;
        }

        private long audit(final boolean isDescending)
        {
            final long sum = (isDescending ? accounts.descending() : accounts.ascending()).stream()
                .mapToLong(row -> row.value().balance()).sum();
            Rule.check(FIRST_BALANCE * accounts.size() == sum, "no money is made or lost", 0, sum);
            seen.add("audited");
            return payments.values().mapToLong(payment -> payment.time().getNano()).sum();
        }
    }

    private final class Customers implements SimApplication
    {
        @Override
        public StateMachine newStateMachine()
        {
            return new Bank();
        }

        /** One command in twenty has a damaged byte. */
        @Override
        public int encodeCommand(final RandomGenerator random, final MutableDirectBuffer buffer, final int offset)
        {
            final Command command = 0 == random.nextInt(10) ?
                new Audit(random.nextBoolean()) : new Transfer(name(random), name(random), random.nextInt(150));
            final int length = Codec.of(Command.class).encode(command, buffer, offset, 0);
            if (0 == random.nextInt(20))
            {
                buffer.putByte(offset + random.nextInt(length), (byte)random.nextInt());
            }
            return length;
        }

        private static String name(final RandomGenerator random)
        {
            final int number = random.nextInt(ACCOUNTS);
            return (0 == number % 8 ? "Z\u00fcrich-" : "account-") + number;
        }
    }

    @Test
    void shouldGiveTheSameResultsOnAllMembers()
    {
        Simulate.check(new Customers(), SEED, SEEDS, 20_000);
        assertEquals(Set.of("paid", "refused", "forgotten", "audited"), seen);
    }
}
