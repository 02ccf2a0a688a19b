package io.ukehi.internal.checks;

import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.BufferTable;
import io.ukehi.table.RefusedException;
import io.ukehi.table.TableMachine;
import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Builds in which the fields of tables and messages have other numbers. */
@Tag("compute")
class MovedTablesTest extends ThreeMembers
{
    /** The integer 1 for a typed machine. */
    private static final String COMMAND = "\2";
    private static final String EXCHANGED = "had the values of table 1, and now has the values of table 2";

    abstract static class Typed extends TypedMachine<Integer, Integer, Long>
    {
        Table<Integer, Long> amounts(final int number)
        {
            return table(number, Integer.class, Long.class);
        }

        abstract List<Table<Integer, Long>> written();

        @Override
        protected Long apply(final Integer key, final Context context)
        {
            written().forEach(table -> table.put(key, 500L));
            return 0L;
        }
    }

    static final class Books extends Typed
    {
        private final Table<Integer, Long> credits;
        private final Table<Integer, Long> debts;
        final MessageType<Long> paid;
        final MessageType<Long> refunded;

        Books(final int ofCredits, final int ofPaid)
        {
            credits = amounts(ofCredits);
            debts = amounts(3 - ofCredits);
            paid = messages(ofPaid, Long.class).numbered();
            refunded = messages(3 - ofPaid, Long.class).numbered();
        }

        @Override
        List<Table<Integer, Long>> written()
        {
            return List.of(credits, debts);
        }
    }

    /** It renames one table, and gives the name of the other to a table of version 1. */
    static final class NextBooks extends Typed
    {
        private final Table<Integer, Long> oldCredits = amounts(1);
        private final Table<Integer, Long> loans = amounts(2);
        private final Table<Integer, Long> credits = amounts(3).since(1);

        @Override
        List<Table<Integer, Long>> written()
        {
            return 0 == versionInForce() ? List.of(oldCredits, loans) : List.of(oldCredits, loans, credits);
        }
    }

    abstract static class Untyped extends TableMachine
    {
        abstract BufferTable written();

        @Override
        protected void apply(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            written().put(buffer, at, length, buffer, at, length);
        }

        @Override
        protected void onRefused(
            final RefusedException refusal, final CommandHeader header, final DirectBuffer buffer, final int offset,
            final int length, final Reply reply)
        {
            throw refusal;
        }
    }

    record Side(BufferTable orders)
    {
    }

    static final class Market extends Untyped
    {
        private final Map<String, Side> sides;

        Market(final int ofBids)
        {
            sides = Map.of("to buy", new Side(table(ofBids)), "to sell", new Side(table(3 - ofBids)));
        }

        @Override
        BufferTable written()
        {
            return sides.get("to buy").orders();
        }
    }

    /** It gives the name of a table to the one that is filled from it. */
    static final class Shop extends Untyped
    {
        private final BufferTable oldOrders;
        private final BufferTable orders;

        Shop(final boolean isNext)
        {
            oldOrders = isNext ? table(1) : null;
            orders = table(isNext ? 2 : 1);
            if (isNext)
            {
                orders.fillFrom(oldOrders, 1, (key, value) -> orders.put(key, 0, key.capacity(), value, 0, 0));
            }
        }

        @Override
        public int rulesVersion()
        {
            return null == oldOrders ? 0 : 1;
        }

        @Override
        BufferTable written()
        {
            return null == oldOrders ? orders : oldOrders;
        }
    }

    private void beginWithASnapshot(final Supplier<StateMachine> build)
    {
        snapshots = SnapshotPolicy.BY_HAND.keeping(0, 0);
        begin(build);
        send(COMMAND);
        takeSnapshots();
    }

    private void takeSnapshots()
    {
        all.forEach(member -> member.replica.takeSnapshot());
        run(500);
    }

    private void assertRefused(final StateMachine machine, final String... parts)
    {
        three.start(machine);
        run(1500);
        three.assertStopped(parts);
    }

    private void assertRuns(final Member member, final StateMachine machine)
    {
        member.start(machine);
        run(2000);
        send(COMMAND);
        assertNull(member.failure);
        assertEquals(leader().replica.stateDigest(), member.replica.stateDigest());
    }

    @Test
    void shouldRefuseExchangedTablesAndLetTheEarlierBuildReturn()
    {
        beginWithASnapshot(() -> new Books(1, 1));
        assertRefused(new Books(2, 1), "The field credits " + EXCHANGED, "The field debts had");
        assertFalse(three.hasTakenPart);
        assertRuns(three, new Books(1, 1));
    }

    @Test
    void shouldRefuseExchangedTablesInAReceivedSnapshot()
    {
        beginWithASnapshot(() -> new Books(1, 1));
        for (int i = 0; i < 2000; i++)
        {
            offer(COMMAND);
            run(1);
        }
        takeSnapshots();
        assertTrue(one.replica.log().firstIndex() > 1, "a new member needs a snapshot");
        three.loseDisk();
        assertRefused(new Books(2, 1), "the snapshot at index", EXCHANGED);
    }

    @Test
    void shouldRefuseExchangedTypesOfMessages()
    {
        beginWithASnapshot(() -> new Books(1, 1));
        assertRefused(new Books(1, 2), "The field paid had the numbered messages of type 1");
    }

    @Test
    void shouldRefuseExchangedUntypedTablesWithinOtherObjects()
    {
        beginWithASnapshot(() -> new Market(1));
        assertRefused(new Market(2), "The field sides[to_buy].orders " + EXCHANGED);
        assertRuns(three, new Market(1));
    }

    @Test
    void shouldAllowNewNamesAndAnOldNameForATableOfANewVersion()
    {
        beginWithASnapshot(() -> new Books(1, 1));
        assertRuns(three, new NextBooks());
        takeSnapshots();
        assertRuns(three, new Books(1, 1));
        all.forEach(member -> assertRuns(member, new NextBooks()));
        assertRuns(three, new NextBooks());
    }

    @Test
    void shouldAllowAnUntypedTableToTakeTheNameOfItsSource()
    {
        beginWithASnapshot(() -> new Shop(false));
        assertRuns(three, new Shop(true));
        takeSnapshots();
        assertRuns(three, new Shop(false));
        all.forEach(member -> assertRuns(member, new Shop(true)));
        assertRuns(three, new Shop(true));
    }

    @Test
    void shouldFindMovedFieldsInATestOfTheSchema()
    {
        final String stored = new Books(1, 1).schema().toString();
        assertEquals(List.of(), new Books(1, 1).schema().conflictsWith(stored));
        assertContains(new Books(2, 1).schema().conflictsWith(stored), "The field credits " + EXCHANGED);
        assertContains(new Books(1, 2).schema().conflictsWith(stored), "The field paid had");
        assertFalse(new NextBooks().schema().conflictsWith(stored).toString().contains("The field"));
    }
}
