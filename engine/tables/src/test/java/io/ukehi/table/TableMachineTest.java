package io.ukehi.table;

import com.sun.management.ThreadMXBean;
import io.ukehi.internal.table.Arena;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.RefusedException.Reason;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static io.ukehi.table.ScriptedMachine.bytes;
import static io.ukehi.table.ScriptedMachine.get;
import static io.ukehi.table.ScriptedMachine.key;
import static io.ukehi.table.ScriptedMachine.put;
import static io.ukehi.table.ScriptedMachine.remove;
import static io.ukehi.table.ScriptedMachine.wrap;
import static java.nio.ByteOrder.BIG_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Declaring tables, who may use them, and their limits. */
class TableMachineTest
{
    private static final long ROW = Integer.BYTES + 10 + BufferTable.ROW_OVERHEAD;

    private final ScriptedMachine machine = new ScriptedMachine();
    private final BufferTable table = machine.table;
    private final TableCursor cursor = new TableCursor();

    @AfterEach
    void stop()
    {
        machine.close();
    }

    static void assertFails(final Class<? extends Exception> type, final String words, final Executable call)
    {
        final String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void shouldRefuseATableWhenItsNumberIsTakenOrOutOfRangeOrTheMachineHasStarted()
    {
        assertFails(IllegalArgumentException.class, "table 2 is declared twice", () -> new ScriptedMachine(0, 2, 2));
        assertFails(IllegalArgumentException.class, "1 to 1000: 0", () -> new ScriptedMachine(0, 0));
        assertFails(IllegalArgumentException.class, "1 to 1000: 1001", () -> new ScriptedMachine(0, 1001));
        assertFails(IllegalStateException.class, "table 2 is declared after the start", () -> machine.table(2));
        assertFails(IllegalStateException.class, "started before", () -> machine.onStart(machine.engine));
    }

    @Test
    void shouldLetASubclassOverrideNothingThatBypassesTheTables() throws NoSuchMethodException
    {
        final Set<String> open = new TreeSet<>();
        for (final Method method : StateMachine.class.getMethods())
        {
            final Method own = TableMachine.class.getMethod(method.getName(), method.getParameterTypes());
            if (!Modifier.isFinal(own.getModifiers()))
            {
                open.add(method.getName() + method.getParameterCount());
            }
        }
        assertEquals(Set.of("maxReplyLength0", "onRoleChange2", "onRulesVersion1", "onStart0", "rulesVersion0",
                "lowestRulesVersion0"), open);
    }

    @Test
    void shouldRefuseChangesWhenOnlyOneMemberWouldMakeThem()
    {
        machine.fill(0, 1, 10);
        final long digest = machine.stateDigest();
        final List<Runnable> changes = List.of(
            () -> put(table, key(1), key(1)),
            () -> remove(table, key(0)),
            () -> assertTrue(table.first(cursor) && cursor.remove()),
            () -> machine.services().schedule(1, 1),
            () -> machine.services().cancel(1),
            () -> machine.services().publish(1, wrap(key(0)), 0, 1),
            () -> machine.services().push(1, wrap(key(0)), 0, 1),
            () -> machine.services().close(1));
        for (final Runnable change : changes)
        {
            final Executable refused = () -> machine.during(change, () -> machine.onQuery(1, null, 0, 0, null));
            assertFails(IllegalStateException.class, "not in a query", refused);
            assertFails(IllegalStateException.class, "at another time", change::run);
            machine.afterRefusal = change;
            assertFails(IllegalStateException.class, "at another time", () -> machine.command(() ->
            {
                throw new RefusedException("no");
            }));
        }
        assertEquals(digest, machine.stateDigest());
        assertArrayEquals(new byte[10], get(table, key(0)));
    }

    @Test
    void shouldRefuseAThreadWhenAnotherOneCallsTheMachine()
    {
        assertEquals(0, CompletableFuture.supplyAsync(table::size, task -> new Thread(task).start()).join(),
            "another thread may run the duty cycle than the one that launched the node");
        assertNull(machine.command(() ->
        {
            for (final Runnable use : List.<Runnable>of(table::size, () -> put(table, key(1), key(1))))
            {
                assertFails(CompletionException.class, "send a query from other threads",
                    CompletableFuture.runAsync(use, task -> new Thread(task).start())::join);
            }
        }));
    }

    @Test
    void shouldFreeItsMemoryAndRefuseReadsWhenItHasStopped()
    {
        machine.fill(0, 1, 10);
        assertTrue(table.first(cursor));
        machine.onStop();
        assertEquals(0, machine.memoryBytes());
        assertFails(IllegalStateException.class, "has stopped", () -> get(table, key(0)));
        assertFails(IllegalStateException.class, "has stopped", cursor::next);
    }

    @Test
    void shouldPassOnAnyOtherExceptionAndApplyNothingAfterIt()
    {
        assertThrows(ArithmeticException.class, () -> machine.command(() ->
        {
            put(table, key(1), key(1));
            throw new ArithmeticException();
        }));
        assertFails(IllegalStateException.class, "an earlier callback", () -> machine.command(table::size));
        assertFails(IllegalStateException.class, "an earlier callback", machine::onTakeSnapshot);
    }

    @Test
    void shouldTakeKeysAndValuesFromEmptyToTheLongest()
    {
        final byte[] key = new byte[BufferTable.MAX_KEY_LENGTH];
        final byte[] longKey = new byte[key.length + 1];
        final byte[] value = new byte[BufferTable.MAX_VALUE_LENGTH];
        assertNull(machine.command(() -> assertTrue(put(table, key, value) && put(table, new byte[0], new byte[0]))));
        assertEquals(Reason.KEY_TOO_LONG, machine.command(() -> put(table, longKey, key)));
        assertEquals(Reason.VALUE_TOO_LONG, machine.command(() -> put(table, key, new byte[value.length + 1])));
        assertNull(machine.command(() -> assertFalse(remove(table, longKey))));

        machine.load(machine.snapshot());
        assertArrayEquals(value, get(table, key));
        assertArrayEquals(new byte[0], get(table, new byte[0]));
        assertNull(get(table, longKey));
    }

    @Test
    void shouldChangeNothingWhenAPutIsOutsideItsBuffers()
    {
        machine.fill(0, 1, 4);
        final long digest = machine.stateDigest();
        final UnsafeBuffer zeros = new UnsafeBuffer(new byte[4]);
        assertNull(machine.command(() ->
        {
            assertThrows(IndexOutOfBoundsException.class, () -> table.put(zeros, 0, 4, zeros, 1, 4));
            assertThrows(IndexOutOfBoundsException.class, () -> table.put(zeros, 0, -1, zeros, 0, 4));
        }));
        assertEquals(digest, machine.stateDigest());
    }

    @Test
    void shouldRefuseOnlyGrowthWhenTheStateIsAtOrAboveItsLimit()
    {
        machine.onStateLimit(3 * ROW);
        machine.fill(0, 3, 10);
        assertEquals(Reason.STATE_LIMIT, machine.command(() -> put(table, key(0), new byte[11])));
        machine.onStateLimit(ROW);
        assertNull(machine.command(() -> assertTrue(put(table, key(3), new byte[10]) && remove(table, key(0)))));
        assertNull(machine.command(() -> put(table, key(3), new byte[9])));
        assertEquals(Reason.STATE_LIMIT, machine.command(() -> put(table, key(3), new byte[10])));
        assertEquals(3 * ROW - 1, machine.stateSize());
    }

    @Test
    void shouldHaveNoLimitBeforeTheMembersAgree()
    {
        try (ScriptedMachine small = new ScriptedMachine(ROW, 1))
        {
            small.onMemoryPlan(4, 1 << 20);
            assertEquals(ROW, small.stateCapacity());
            small.fill(0, 2, 10);
        }
    }

    @Test
    void shouldUndoACommandWhenItWritesWithoutEnd()
    {
        final long empty = machine.allocatedBytes();
        final int[] count = {0};
        assertEquals(Reason.WRITE_LIMIT, machine.command(() ->
        {
            while (put(table, key(count[0]), new byte[65_536 - Integer.BYTES - BufferTable.ROW_OVERHEAD]))
            {
                count[0]++;
            }
        }));
        assertEquals(TableMachine.MAX_WRITE_LENGTH / 65_536, count[0]);
        assertEquals(empty, machine.allocatedBytes());
        machine.fill(0, 1, 10);
    }

    /** More changes than the undo log keeps on the heap. */
    @Test
    void shouldUndoAndCommitABulkCommand()
    {
        final int count = 40_000;
        machine.fill(0, count, 10);
        final long digest = machine.stateDigest();
        final Runnable change = () -> IntStream.range(0, count)
            .forEach(i -> assertTrue(0 == i % 2 ? remove(table, key(i)) : put(table, key(count + i), key(i))));
        assertEquals(Reason.BY_STATE_MACHINE, machine.command(() ->
        {
            change.run();
            throw new RefusedException("no");
        }));
        assertEquals(digest, machine.stateDigest());

        assertNull(machine.command(change));
        assertEquals(count, table.size());
        assertArrayEquals(key(count - 1), get(table, key(2 * count - 1)));
    }

    @Test
    void shouldGiveTheHookTheOldStateAndAnEmptyReply()
    {
        machine.afterRefusal = () -> assertEquals(0, table.size() + machine.engine.length());
        assertEquals(Reason.BY_STATE_MACHINE, machine.command(() ->
        {
            put(table, key(1), key(1));
            machine.engine.put(key(1));
            throw new RefusedException("no");
        }));
    }

    @Test
    void shouldHaveAnotherDigestWhenARowIsInAnotherTable()
    {
        machine.command(() -> put(table, key(1), key(1)));
        final long digest = machine.stateDigest();
        machine.command(() -> assertTrue(remove(table, key(1)) && put(machine.all.getLast(), key(1), key(1))));
        assertNotEquals(digest, machine.stateDigest());
    }

    @Test
    void shouldKeepARowWhenItsCopyIsChanged()
    {
        machine.fill(0, 1, 10);
        assertTrue(table.first(cursor));
        ((MutableDirectBuffer)cursor.value()).putByte(0, (byte)1);
        assertArrayEquals(new byte[10], get(table, key(0)));
    }

    /** The cache of rows hashes a key's words, and fills the last one with zeros. So these keys share a slot. */
    @Test
    void shouldTellKeysApartWhenTheyDifferOnlyInZerosAtTheEnd()
    {
        machine.command(() -> IntStream.range(0, 18).forEach(length -> put(table, new byte[length], key(length))));
        IntStream.range(0, 18).forEach(length -> assertArrayEquals(key(length), get(table, new byte[length])));
    }

    @Test
    void shouldTellTablesApartWhenAKeyHasTheSameHashInBoth() throws ReflectiveOperationException
    {
        final BufferTable other = machine.all.getLast();
        final Field factor = Rows.class.getDeclaredField("hashFactor");
        factor.setAccessible(true);
        factor.setLong(machine.tables().find(other.number()), machine.tables().find(1).hashFactor);
        machine.fill(0, 1, 10);
        assertArrayEquals(new byte[10], get(table, key(0)));
        assertNull(get(other, key(0)));
    }

    /** The old block stays readable here. In an arena, a later value can fill it with any bytes. */
    @Test
    void shouldChangeTheCopyWhenACachedRowHasMoved()
    {
        machine.fill(0, 1, 4);
        get(table, key(0));
        final Arena arena = machine.tables().arena;
        final long from = machine.tables().find(1).tree.seekLast();
        final int length = machine.tables().length(from);
        final long to = arena.allocate(length);
        arena.chunk(to).putBytes(Arena.offset(to), arena.chunk(from), Arena.offset(from), length);
        machine.tables().onMoved(from, to);

        machine.command(() -> put(table, key(0), key(7)));
        assertTrue(table.first(cursor));
        assertArrayEquals(key(7), bytes(cursor.value()));
    }

    @Test
    void shouldRefuseACursorWhenItHasNoWalkOrNoRow()
    {
        assertFails(IllegalStateException.class, "has no walk", cursor::next);
        machine.fill(0, 2, 10);
        assertFails(IllegalStateException.class, "at no row", table.ascending(cursor)::key);
        assertTrue(table.last(cursor));
        assertFails(IllegalStateException.class, "before next()", () -> cursor.below(wrap(key(0)), 1, 4));
        assertTrue(cursor.next());
        assertFalse(cursor.next() || cursor.next());
        assertFails(IllegalStateException.class, "at no row", cursor::value);

        machine.command(() -> table.first(cursor));
        assertFails(IllegalStateException.class, "ends with its callback", () -> machine.command(cursor::next));
    }

    @Test
    void shouldAllocateNothingInTheSteadyState()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final RefusedException no = new RefusedException("no");
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
        final int[] step = {0};
        final Runnable command = () ->
        {
            buffer.putInt(0, ++step[0] % 500, BIG_ENDIAN);
            table.get(buffer, 0, 4, buffer, 8);
            table.put(buffer, 0, 4, buffer, 8, 8 + step[0] % 3);
            table.put(buffer, 0, 4, buffer, 8, 8 + step[0] % 3);
            table.descending(cursor).withPrefix(buffer, 0, 3);
            if (cursor.next() && cursor.next() && 0 == step[0] % 5)
            {
                cursor.remove();
            }
            machine.services().schedule(step[0] % 7, 1);
            machine.services().cancel(step[0] % 11);
            machine.services().publish(1, buffer, 0, 64);
            machine.services().push(5, buffer, 0, 64);
            if (0 == step[0] % 4)
            {
                throw no;
            }
        };
        machine.engine.calls = null;
        machine.during(table::size, () -> machine.onSessionOpened(5, 0));
        machine.fill(0, 500, 8);
        final SnapshotTask task = machine.onTakeSnapshot();
        final SnapshotWriter writer = (record, offset, length) -> 0 == ++step[0] % 2 && 0 == step[0] % 13;
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 4; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 1000; i++)
            {
                machine.command(command);
                machine.doBackgroundWork(0);
                assertFalse(0 == i % 3 && task.doWork(writer));
            }
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertEquals(0, least);
    }
}
