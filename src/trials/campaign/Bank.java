package campaign;

import io.ukehi.records.Tag;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The campaign's state machine.
 * <p>
 * Each key has a balance and an append-only list. Every change gets the next <b>step</b> number, and appends itself to
 * the list of its key. So the final lists show the order of all changes.
 */
public final class Bank extends TypedMachine<Bank.Command, Bank.Query, Bank.Answer>
{
    static final int KEYS = 16;
    static final long OPENING_BALANCE = 1000;
    static final long TOPIC = 1;

    public sealed interface Command {}
    @Tag(1) public record Append(long op, int key, String padding) implements Command {}
    @Tag(2) public record Transfer(long op, int key, int to, long amount) implements Command {}
    /** Takes money from the key, until a timer or a {@link Release} gives it back. */
    @Tag(3) public record Hold(long op, int key, int millis, long amount) implements Command {}
    @Tag(4) public record Release(long op, int key, long hold) implements Command {}

    public sealed interface Query {}
    @Tag(1) public record Look(int key) implements Query {}
    @Tag(2) public record Page(int key, long from) implements Query {}

    public sealed interface Answer {}
    @Tag(1) public record View(long step, Account account, long total, long holds) implements Answer {}
    @Tag(2) public record Items(List<Item> items) implements Answer {}

    public record Account(long balance, long length, long hash) {}
    public record Place(int key, long position) {}
    /** The expiry of a hold has the negative number of that hold's operation. */
    public record Item(long step, long op) {}
    public record Held(int key, long amount, Instant deadline) {}
    public record Expired(long step, long lateNs) {}

    private final Table<Integer, Account> accounts = table(1, Integer.class, Account.class);
    private final Table<Place, Item> lists = table(2, Place.class, Item.class);
    private final Table<Long, Held> holds = table(3, Long.class, Held.class);
    private final Table<Integer, Long> steps = table(4, Integer.class, Long.class);
    private final MessageType<Expired> expired = messages(1, Expired.class);

    @Override
    protected Answer apply(final Command command, final Context context)
    {
        return switch (command)
        {
            case Append(long op, int key, String padding) -> append(key, op);
            case Transfer(long op, int key, int to, long amount) ->
            {
                credit(to, amount);  // A refusal must undo this.
                credit(key, -amount);
                yield append(key, op);
            }
            case Hold(long op, int key, int millis, long amount) ->
            {
                holds.put(op, new Held(key, amount, context.time().plusMillis(millis)));
                context.schedule(op, Duration.ofMillis(millis));
                credit(key, -amount);
                yield append(key, op);
            }
            case Release(long op, int key, long hold) ->
            {
                credit(key, holds.take(hold).orElseThrow(this::refusal).amount());
                context.cancel(hold);
                yield append(key, op);
            }
        };
    }

    @Override
    protected void applyTimer(final long hold, final Context context)
    {
        final Held held = holds.take(hold).orElseThrow();
        credit(held.key(), held.amount());
        final long lateNs = Duration.between(held.deadline(), context.time()).toNanos();
        context.publish(TOPIC, expired, new Expired(append(held.key(), -hold).step(), lateNs));
    }

    @Override
    protected Answer query(final Query query)
    {
        return switch (query)
        {
            case Look(int key) ->
            {
                long total = holds.values().mapToLong(Held::amount).sum();
                for (int i = 0; i < KEYS; i++)
                {
                    total += account(i).balance();
                }
                yield new View(step(), account(key), total, holds.size());
            }
            case Page(int key, long from) -> new Items(lists.ascending().atLeast(new Place(key, from))
                .below(new Place(key + 1, 0)).stream().limit(500).map(row -> row.value()).toList());
        };
    }

    private long step()
    {
        return steps.get(0).orElse(0L);
    }

    private Account account(final int key)
    {
        return accounts.get(key).orElse(new Account(OPENING_BALANCE, 0, 0));
    }

    private Refused refusal()
    {
        return new Refused(Long.toString(step()));
    }

    private void credit(final int key, final long amount)
    {
        final Account old = account(key);
        if (old.balance() + amount < 0)
        {
            throw refusal();
        }
        accounts.put(key, new Account(old.balance() + amount, old.length(), old.hash()));
    }

    private View append(final int key, final long op)
    {
        final Account old = account(key);
        final Account account = new Account(old.balance(), old.length() + 1, 31 * old.hash() + op);
        final long step = step() + 1;
        steps.put(0, step);
        accounts.put(key, account);
        lists.put(new Place(key, old.length()), new Item(step, op));
        return new View(step, account, 0, 0);
    }
}
