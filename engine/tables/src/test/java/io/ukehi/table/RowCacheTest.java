package io.ukehi.table;

import static io.ukehi.table.ScriptedMachine.get;
import static io.ukehi.table.ScriptedMachine.put;
import static io.ukehi.table.ScriptedMachine.remove;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("compute")
class RowCacheTest
{
    private static final int ROWS = 150_000;

    private static byte[] name(final int number)
    {
        return ("account-" + number).getBytes(US_ASCII);
    }

    private static void fill(final ScriptedMachine machine, final IntFunction<byte[]> keys)
    {
        for (int i = 0; i < ROWS; i++)
        {
            final byte[] key = keys.apply(i);
            machine.command(() -> put(machine.table, key, key));
        }
    }

    /** Reads the value and the length of each row, and returns how often that needed the tree. */
    private static long searches(final ScriptedMachine machine, final IntFunction<byte[]> keys)
    {
        final long before = machine.tables().find(1).searchCount;
        for (int i = 0; i < ROWS; i++)
        {
            assertArrayEquals(keys.apply(i), get(machine.table, keys.apply(i)));
        }
        return machine.tables().find(1).searchCount - before;
    }

    @Test
    @Tag("long")
    void shouldFindNearlyAllRowsWithoutTheTreeInTheMemoryThatTheManualNames()
    {
        for (final IntFunction<byte[]> keys : new Keys[]{RowCacheTest::name, ScriptedMachine::key})
        {
            final ScriptedMachine machine = new ScriptedMachine();
            fill(machine, keys);
            // The cache has forgotten its first rows when it was divided.
            assertTrue(searches(machine, keys) < ROWS / 4);
            assertTrue(searches(machine, keys) < ROWS / 20);
            assertTrue(machine.tables().cache.length() <= 26L * ROWS);
            machine.close();
            assertEquals(0, machine.tables().cache.length());
        }
    }

    private interface Keys extends IntFunction<byte[]>
    {
    }

    @Test
    @Tag("long")
    void shouldStayWithinItsLimitAndStillFindEveryRow()
    {
        try (ScriptedMachine machine = new ScriptedMachine(8 << 20, 1))
        {
            fill(machine, RowCacheTest::name);
            assertTrue(searches(machine, RowCacheTest::name) > ROWS / 4);
            assertTrue(machine.tables().cache.length() <= 1 << 20);
        }
    }

    @Test
    void shouldForgetRowsThatAreRemovedOrUndone()
    {
        try (ScriptedMachine machine = new ScriptedMachine())
        {
            machine.command(() -> put(machine.table, name(1), name(1)));
            machine.command(() -> put(machine.table, name(2), name(2)));
            machine.command(() -> remove(machine.table, name(2)));
            machine.command(() ->
            {
                put(machine.table, name(1), name(1_000_000));
                put(machine.table, name(3), name(3));
                throw RefusedException.WRITE_LIMIT;
            });
            assertArrayEquals(name(1), get(machine.table, name(1)));
            assertNull(get(machine.table, name(2)));
            assertNull(get(machine.table, name(3)));
            assertNull(get(machine.all.get(1), name(1)));
        }
    }

    @Test
    void shouldSearchFromTheRootOnceForAMissingKeyThatIsThenPut()
    {
        try (ScriptedMachine machine = new ScriptedMachine())
        {
            machine.command(() -> IntStream.range(100, 1000).forEach(i -> put(machine.table, name(i), name(i))));
            final long before = machine.tables().find(1).tree.descents();
            IntStream.of(2005, 8005, 4005, 6005).forEach(i -> machine.command(() ->
            {
                assertEquals(BufferTable.NOT_FOUND, machine.table.valueLength(ScriptedMachine.wrap(name(i)), 1, 12));
                put(machine.table, name(i), name(i));
            }));
            assertEquals(before + 4, machine.tables().find(1).tree.descents());
        }
    }

    @Test
    void shouldInsertMostRowsOfARunWithoutASearchFromTheRoot()
    {
        try (ScriptedMachine machine = new ScriptedMachine())
        {
            machine.command(() -> put(machine.table, name(9), name(9)));
            machine.command(() -> IntStream.range(1000, 2000).forEach(i -> put(machine.table, name(i), name(i))));
            assertTrue(machine.tables().find(1).tree.descents() < 200);
        }
    }
}
