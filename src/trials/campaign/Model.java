package campaign;

import static campaign.Lines.FIRST_NUMBERED_OP;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A second bank, which shares no logic with {@link Bank}. It runs the commands in the order of the final lists. */
final class Model
{
    record Account(long balance, long length, long hash)
    {
        static Account of(final Line line, final int i)
        {
            return new Account(line.at(i), line.at(i + 1), line.at(i + 2));
        }
    }

    final Map<Long, Line> ops = new HashMap<>();
    /** The lines "item", by their steps. */
    final List<Line> items;
    final Map<Long, Long> stepOf = new HashMap<>();
    final Map<Long, Long> endOfHold = new HashMap<>();
    final List<Long> expiries = new ArrayList<>();

    /** For each key, its account after each step that has changed it. */
    private final List<TreeMap<Long, Account>> accounts = new ArrayList<>();
    private final Map<Long, Long> holds = new HashMap<>();
    private final Findings findings;

    Model(final Lines lines, final Findings findings)
    {
        this.findings = findings;
        lines.all("op").forEach(op -> ops.putIfAbsent(op.at(1), op));
        items = lines.all("item").stream().sorted(Comparator.comparingLong(it -> it.at(3))).toList();
        for (int key = 0; key < Bank.KEYS; key++)
        {
            accounts.add(new TreeMap<>(Map.of(0L, new Account(Bank.OPENING_BALANCE, 0, 0))));
        }
        long last = 0;
        long lastNumbered = FIRST_NUMBERED_OP;
        for (final Line item : items)
        {
            final long key = item.at(1);
            final long step = item.at(3);
            final long id = item.at(4);
            final Line op = ops.get(Math.abs(id));
            findings.check(step == last + 1 && item.at(2) == account(key, step).length, "gap", item);
            last = step;
            findings.check(null == stepOf.putIfAbsent(id, step), "applied twice", item);
            if (id > FIRST_NUMBERED_OP)
            {
                findings.check(id == lastNumbered + 1, "sender's order", item);
                lastNumbered = id;
            }
            if (findings.check(null != op && op.at(4) == key, "never sent", item))
            {
                apply(item, op);
            }
        }
        findings.check(holds.isEmpty(), "timer lost", holds.keySet());
    }

    Account account(final long key, final long step)
    {
        return accounts.get((int)key).floorEntry(step).getValue();
    }

    private void apply(final Line item, final Line op)
    {
        final long key = item.at(1);
        final long step = item.at(3);
        final long id = item.at(4);
        if (id < 0)
        {
            endHold(item, -id);
            expiries.add(step);
        }
        else if ("release".equals(op.word(3)))
        {
            endHold(item, op.at(5));
        }
        else if ("hold".equals(op.word(3)))
        {
            credit(key, step, -op.at(6));
            holds.put(id, op.at(6));
        }
        else if ("transfer".equals(op.word(3)))
        {
            credit(key, step, -op.at(6));
            credit(op.at(5), step, op.at(6));
        }
        final Account old = account(key, step);
        accounts.get((int)key).put(step, new Account(old.balance, old.length + 1, 31 * old.hash + id));
    }

    private void endHold(final Line item, final long hold)
    {
        findings.check(holds.containsKey(hold), "hold ended twice", item);
        credit(item.at(1), item.at(3), Objects.requireNonNullElse(holds.remove(hold), 0L));
        endOfHold.put(hold, item.at(3));
    }

    private void credit(final long key, final long step, final long amount)
    {
        final Account old = account(key, step);
        findings.check(old.balance + amount >= 0, "overdrawn", step);
        accounts.get((int)key).put(step, new Account(old.balance + amount, old.length, old.hash));
    }
}
