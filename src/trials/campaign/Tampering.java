package campaign;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Changes a right journal as faults of a cluster or of the clients would. The {@link Checker} must notice each. */
record Tampering(Lines lines, Model model, int kills)
{
    boolean isAllNoticed()
    {
        // These come from the end of the run, so they show that the checks still work after all kills.
        final Line read = last("read", it -> Calls.Read.FOLLOWER.name().equals(it.word(1)));
        final Line done = last("done", it -> it.at(2) < read.at(2) && Calls.SESSION_CLIENT == it.at(9));
        final Line item = last("item", it -> it.at(4) == done.at(1));
        final Line op = model.ops.get(done.at(1));
        final Line again =
            item.with(2, model.account(item.at(1), Long.MAX_VALUE).length()).with(3, model.items.size() + 1);
        final Model.Account old = model.account(read.at(4), done.at(3) - 1);
        final Line oldRead =
            read.with(5, done.at(3) - 1).with(6, old.balance()).with(7, old.length()).with(8, old.hash());
        // A command that begins in the microsecond in which the read ends overlaps it, so the read may see it.
        final Line opAfterRead = op.with(2, read.at(3) + 1);

        return notices("a lost command", "acknowledged write lost", "item", it -> it.remove(item)) &
            notices("a doubled command", "applied twice", "item", it -> it.add(again)) &
            notices("new money", "money", "read", it -> it.add(read.with(9, read.at(9) + 1))) &
            notices("a wrong balance", "wrong read", "read", it -> it.add(read.with(6, read.at(6) + 1))) &
            notices("an old read", "not linearizable", "read", it -> it.add(oldRead)) &
            notices("an early command", "not linearizable", "op", it -> it.addFirst(opAfterRead)) &
            notices("a false denial", "applied after a no", "never", it -> it.add(done)) &
            notices("a doubled message", "messages", "message", it -> it.add(it.getFirst())) &
            notices("a lost reply", "left open", "done", it -> it.remove(done)) &
            notices("reads that all fail", "no read", "read", it -> it.removeIf(any -> "LEASE".equals(any.word(1)))) &
            notices("a lost process", "journal of a process lost", "start", List::removeFirst) &
            notices("clients that give up", "too many unknown outcomes", "unknown", it -> it.addAll(lines.all("op")));
    }

    private Line last(final String kind, final Predicate<Line> condition)
    {
        return lines.all(kind).reversed().stream().filter(condition).findFirst().orElseThrow();
    }

    private boolean notices(final String what, final String rule, final String kind, final Consumer<List<Line>> change)
    {
        final boolean isNoticed = new Checker(lines.changed(kind, change), kills).findings.has(rule);
        System.out.println((isNoticed ? "good: the checker notices " : "BAD: the checker misses ") + what);
        return isNoticed;
    }
}
