package io.ukehi.replay;

import io.ukehi.records.Tag;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.time.Duration;
import java.util.stream.IntStream;

/** A typed machine with refusals, timers and messages, in several builds. */
public final class Bank extends TypedMachine<Bank.Command, String, Long>
{
    static final long TOPIC = 9;

    /** A build that charges a fee, for commands that name a class. */
    public static final class WithFee extends ForwardingStateMachine
    {
        public WithFee()
        {
            super(new Bank(Change.FEE));
        }
    }

    /** A build that gives other reasons, for commands that name a class. */
    public static final class WithWords extends ForwardingStateMachine
    {
        public WithWords()
        {
            super(new Bank(Change.WORDS));
        }
    }

    /** The commands. */
    public sealed interface Command
    {
    }

    @Tag(1)
    public record Pay(String account, long amount) implements Command
    {
    }

    /** Closes the account a little later. */
    @Tag(2)
    public record Close(String account) implements Command
    {
    }

    /** The first build throws. */
    @Tag(3)
    public record Audit(String account) implements Command
    {
    }

    /** Opens many accounts, writes each of them twice, and closes every third again. */
    @Tag(4)
    public record Open(int count) implements Command
    {
    }

    public record Paid(String account, long balance)
    {
    }

    /** How a build differs from the first one. */
    enum Change
    {
        NONE, FEE, WORDS, AUDITS, THROWS
    }

    private final Table<String, Long> balances = table(1, String.class, Long.class);
    private final Table<Long, String> closing = table(2, Long.class, String.class);
    private final MessageType<Paid> paid = messages(1, Paid.class);
    private final Change change;

    public Bank()
    {
        this(Change.NONE);
    }

    Bank(final Change change)
    {
        this.change = change;
    }

    @Override
    protected Long apply(final Command command, final Context context)
    {
        switch (command)
        {
            case Pay pay ->
            {
                final long balance = balances.get(pay.account).orElse(0L) + pay.amount - (Change.FEE == change ? 1 : 0);
                balances.put(pay.account, 0L);
                balances.put(pay.account, Change.THROWS == change ? balance / (balance - balance) : balance);
                context.publish(TOPIC, paid, new Paid(pay.account, balance));
                Refused.unless(balance >= 0, Change.WORDS == change ? "too little" : "overdrawn");

                return balance;
            }
            case Close close ->
            {
                closing.put(context.index(), close.account);
                context.schedule(context.index(), Duration.ofMillis(1));
            }
            case Open open ->
            {
                IntStream.range(0, 2 * open.count).forEach(i -> balances.put("n" + i % open.count, (long)i));
                IntStream.range(0, open.count / 3).forEach(i -> balances.remove("n" + 3 * i));
            }
            case Audit audit ->
            {
                balances.put(audit.account, -1L);
                if (Change.AUDITS != change)
                {
                    throw new IllegalStateException("a test");
                }
            }
        }

        return 0L;
    }

    @Override
    protected void applyTimer(final long timerId, final Context context)
    {
        balances.remove(closing.take(timerId).orElseThrow());
    }

    @Override
    protected Long query(final String account)
    {
        return balances.get(account).orElse(0L);
    }

    @Override
    protected boolean failsAlone()
    {
        return true;
    }
}
