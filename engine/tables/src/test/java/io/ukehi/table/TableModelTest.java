package io.ukehi.table;

import static io.ukehi.table.ScriptedMachine.bytes;
import static io.ukehi.table.ScriptedMachine.get;
import static io.ukehi.table.ScriptedMachine.key;
import static io.ukehi.table.ScriptedMachine.put;
import static io.ukehi.table.ScriptedMachine.remove;
import static io.ukehi.table.ScriptedMachine.wrap;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.table.TreeVerifier;
import io.ukehi.table.RefusedException.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares tables with {@link TreeMap}s under random commands, refusals and limits. Meanwhile one machine writes
 * snapshots in slices, abandons some and loads others. A second one gets the same commands and is never disturbed.
 */
@Tag("compute")
class TableModelTest
{
    private static final RefusedException NO = new RefusedException("no");

    private final List<TreeMap<byte[], byte[]>> model = new ArrayList<>();
    private final TableCursor cursor = new TableCursor();
    private ScriptedMachine machine;
    private ScriptedMachine calm;
    private int keyCount;
    private boolean areKeysComposite;
    private int valueLength;
    private long limit;
    private long modelSize;
    private final ArrayDeque<Runnable> modelUndo = new ArrayDeque<>();
    private SlicedSnapshot snapshot;
    private List<byte[]> frozenRecords;
    private long frozenDigest;
    private final Map<String, Integer> seen = new TreeMap<>();

    @Test
    void shouldDoWhatTreeMapsDo()
    {
        for (int seed = 1; seed <= 5; seed++)
        {
            run(seed, 1 << 2 * seed, 40, 300);
        }
        assertEquals(Set.of("null", "BY_STATE_MACHINE", "STATE_LIMIT", "abandoned", "completed", "loaded"),
            seen.keySet());
    }

    @Test
    void shouldDoWhatTreeMapsDoWithCompositeKeys()
    {
        areKeysComposite = true;
        shouldDoWhatTreeMapsDo();
    }

    @Tag("long")
    @Tag("slow")
    @Test
    void shouldDoWhatTreeMapsDoWhileTheArenaMovesBlocks()
    {
        for (int seed = 1; seed <= 3; seed++)
        {
            areKeysComposite = 3 == seed;
            run(seed, 200 * seed, 120_000 / seed, 500);
        }
        assertTrue(seen.containsKey("moved during a snapshot"), seen::toString);
    }

    private void run(final long seed, final int keys, final int longestValue, final int commands)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        model.clear();
        Arrays.stream(ScriptedMachine.NUMBERS).forEach(number -> model.add(new TreeMap<>(Arrays::compareUnsigned)));
        keyCount = keys;
        limit = Long.MAX_VALUE;
        modelSize = 0;
        snapshot = null;
        // With a small capacity, only some of the rows that a snapshot needs get copies.
        machine = new ScriptedMachine(0 == seed % 2 ? 4000 : Long.MAX_VALUE, ScriptedMachine.NUMBERS);
        calm = new ScriptedMachine();
        try
        {
            for (int i = 0; i < commands; i++)
            {
                // Values grow, so that free blocks become useless and the arena has to compact.
                valueLength = 2 + longestValue * i / commands;
                changeLimit(random);
                command(random.nextLong());
                disturb(random, longestValue);
                if (0 == (i + 1) % 100)
                {
                    verify();
                }
            }
            assertNoLeak();
        }
        catch (final AssertionError | RuntimeException ex)
        {
            throw new AssertionError("seed " + seed, ex);
        }
        finally
        {
            machine.close();
            calm.close();
        }
    }

    private void changeLimit(final SplittableRandom random)
    {
        if (0 == random.nextInt(30))
        {
            limit = random.nextInt(3) > 0 ? Long.MAX_VALUE : modelSize + random.nextInt(-500, 500);
            machine.onStateLimit(limit);
            calm.onStateLimit(limit);
        }
    }

    private void command(final long seed)
    {
        final long sizeBefore = modelSize;
        final boolean isRefused = 0 == new SplittableRandom(~seed).nextInt(6);
        final long layoutsBefore = layouts(machine) - layouts(calm);
        // Both machines are compared with the model, which is put back between them.
        final Reason calmReason = calm.command(() -> script(calm, seed, isRefused));
        undoModel();
        final Reason reason = machine.command(() -> script(machine, seed, isRefused));
        final boolean isFull = modelSize > limit && modelSize > sizeBefore;
        assertEquals(isRefused ? Reason.BY_STATE_MACHINE : isFull ? Reason.STATE_LIMIT : null, reason);
        assertEquals(reason, calmReason);
        if (null != reason)
        {
            undoModel();
        }
        modelUndo.clear();
        assertEquals(modelSize, machine.stateSize());
        assertEquals(calm.stateDigest(), machine.stateDigest());
        seen.merge(String.valueOf(reason), 1, Integer::sum);
        if (null != snapshot && layouts(machine) - layouts(calm) > layoutsBefore)
        {
            // The command changes the layouts of both machines equally often, unless an arena moves blocks.
            seen.merge("moved during a snapshot", 1, Integer::sum);
        }
    }

    private void undoModel()
    {
        while (!modelUndo.isEmpty())
        {
            modelUndo.removeLast().run();
        }
    }

    private static long layouts(final ScriptedMachine on)
    {
        return on.tables().all.stream().mapToLong(Rows::layout).sum();
    }

    private void script(final ScriptedMachine on, final long seed, final boolean isRefused)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        byte[] key = randomKey(random);
        int index = 0;
        for (int i = random.nextInt(40); i > 0; i--)
        {
            if (random.nextInt(3) > 0)
            {
                key = randomKey(random);
                index = Math.max(0, random.nextInt(-2, model.size()));
            }
            final BufferTable table = on.all.get(index);
            switch (random.nextInt(12))
            {
                case 0, 1 -> assertArrayEquals(model.get(index).get(key), get(table, key));
                case 2, 3 -> assertEquals(null != set(index, key, null), remove(table, key));
                case 4 -> walk(table, index, random);
                case 5 -> putRun(table, index, random);
                default -> putRandom(table, index, key, random);
            }
        }
        if (isRefused)
        {
            throw NO;
        }
    }

    /** Puts composite keys that follow each other, as the lines of an order do. */
    private void putRun(final BufferTable table, final int index, final SplittableRandom random)
    {
        final int first = random.nextInt(keyCount);
        final int count = areKeysComposite ? random.nextInt(12) : 1;
        for (int i = 0; i < count; i++)
        {
            putRandom(table, index, keyOf((first + i) % keyCount), random);
        }
    }

    private void putRandom(final BufferTable table, final int index, final byte[] key, final SplittableRandom random)
    {
        final byte[] old = model.get(index).get(key);
        final byte[] value = new byte[null != old && random.nextBoolean() ? old.length : random.nextInt(valueLength)];
        Arrays.fill(value, (byte)random.nextInt());
        assertEquals(null == set(index, key, value), put(table, key, value));
    }

    /** Changes the model. A value of null removes the row. Returns the old value. */
    private byte[] set(final int index, final byte[] key, final byte[] value)
    {
        final byte[] old = write(index, key, value);
        modelUndo.add(() -> write(index, key, old));
        return old;
    }

    private byte[] write(final int index, final byte[] key, final byte[] value)
    {
        final byte[] old = null == value ? model.get(index).remove(key) : model.get(index).put(key, value);
        modelSize += size(key, value) - size(key, old);
        return old;
    }

    private static long size(final byte[] key, final byte[] value)
    {
        return null == value ? 0 : key.length + value.length + BufferTable.ROW_OVERHEAD;
    }

    private byte[] randomKey(final SplittableRandom random)
    {
        return keyOf(random.nextInt(keyCount));
    }

    /** Keys are often prefixes of each other, have the lowest and the highest byte, or differ after eight bytes. */
    private byte[] keyOf(final int number)
    {
        if (areKeysComposite)
        {
            final ByteBuffer parts =
                ByteBuffer.allocate(20).putInt(-1).putInt(number / 300).putLong(number / 45).putInt(number % 45);
            return Arrays.copyOf(parts.array(), 0 == number % 50 ? number / 50 % 20 : 20);
        }
        final String digits = 0 == number ? "" : (0 == number % 3 ? "111111111" : "") + Integer.toString(number - 1, 4);
        final byte[] key = new byte[digits.length()];
        for (int i = 0; i < key.length; i++)
        {
            key[i] = (byte)(0x55 * (digits.charAt(i) - '0'));
        }
        return key;
    }

    /** Walks through a random range, and changes the table meanwhile. */
    private void walk(final BufferTable table, final int index, final SplittableRandom random)
    {
        final boolean isAscending = random.nextBoolean();
        final NavigableMap<byte[], byte[]> rows = isAscending ? model.get(index) : model.get(index).descendingMap();
        assertSame(cursor, isAscending ? table.ascending(cursor) : table.descending(cursor));
        Predicate<byte[]> isInRange = key -> true;
        for (int i = random.nextInt(3); i > 0; i--)
        {
            isInRange = isInRange.and(limitCursor(random.nextInt(5), randomKey(random)));
        }
        Map.Entry<byte[], byte[]> row = null;
        for (int steps = random.nextInt(50); steps > 0; steps--)
        {
            row = null == row ? rows.firstEntry() : rows.higherEntry(row.getKey());
            while (null != row && !isInRange.test(row.getKey()))
            {
                row = rows.higherEntry(row.getKey());
            }
            assertEquals(null != row, cursor.next());
            if (null == row)
            {
                return;
            }
            switch (random.nextInt(30))
            {
                case 0, 1 -> assertEquals(null != set(index, row.getKey(), null), cursor.remove());
                case 2 -> putRandom(table, index, row.getKey(), random);
                case 3 -> putRandom(table, index, randomKey(random), random);
                default -> assertEquals(!rows.isEmpty(), table.last(new TableCursor()));
            }
            assertArrayEquals(row.getKey(), bytes(cursor.key()));
            assertArrayEquals(row.getValue(), bytes(cursor.value()));
        }
    }

    private Predicate<byte[]> limitCursor(final int kind, final byte[] bound)
    {
        switch (kind)
        {
            case 0 -> cursor.atLeast(wrap(bound), 1, bound.length);
            case 1 -> cursor.above(wrap(bound), 1, bound.length);
            case 2 -> cursor.atMost(wrap(bound), 1, bound.length);
            case 3 -> cursor.below(wrap(bound), 1, bound.length);
            default -> cursor.withPrefix(wrap(bound), 1, bound.length);
        }
        return key -> switch (kind)
        {
            case 0 -> Arrays.compareUnsigned(key, bound) >= 0;
            case 1 -> Arrays.compareUnsigned(key, bound) > 0;
            case 2 -> Arrays.compareUnsigned(key, bound) <= 0;
            case 3 -> Arrays.compareUnsigned(key, bound) < 0;
            default -> key.length >= bound.length && Arrays.equals(key, 0, bound.length, bound, 0, bound.length);
        };
    }

    private void disturb(final SplittableRandom random, final int longestValue)
    {
        if (null == snapshot)
        {
            if (0 == random.nextInt(5))
            {
                frozenRecords = calm.snapshot();
                frozenDigest = calm.stateDigest();
                snapshot = new SlicedSnapshot(machine);
            }
            else if (0 == random.nextInt(10 + keyCount / 50))
            {
                machine.load(calm.snapshot());
                seen.merge("loaded", 1, Integer::sum);
            }
        }
        else if (0 == random.nextInt(40))
        {
            snapshot.task.close();
            snapshot = null;
            seen.merge("abandoned", 1, Integer::sum);
        }
        else if (snapshot.writeSlice(random.nextInt(50 + keyCount * longestValue / 100)))
        {
            snapshot.task.close();
            assertArrayEquals(frozenRecords.toArray(), snapshot.records.toArray());
            try (ScriptedMachine loaded = new ScriptedMachine())
            {
                loaded.load(snapshot.records);
                assertEquals(frozenDigest, loaded.stateDigest());
            }
            snapshot = null;
            seen.merge("completed", 1, Integer::sum);
        }
    }

    private void verify()
    {
        for (int i = 0; i < model.size(); i++)
        {
            final BufferTable table = machine.all.get(i);
            TreeVerifier.verify(machine.tables().arena, machine.tables().find(table.number()).tree);
            assertEquals(model.get(i).size(), table.size());
            table.descending(cursor);
            for (final Map.Entry<byte[], byte[]> row : model.get(i).descendingMap().entrySet())
            {
                assertTrue(cursor.next());
                assertArrayEquals(row.getKey(), bytes(cursor.key()));
                assertArrayEquals(row.getValue(), bytes(cursor.value()));
            }
            assertFalse(cursor.next());
        }
    }

    private void assertNoLeak()
    {
        if (null != snapshot)
        {
            snapshot.task.close();
        }
        assertNull(machine.command(() -> machine.all.forEach(table ->
        {
            while (table.first(cursor))
            {
                cursor.remove();
            }
        })));
        while (machine.doBackgroundWork(0) > 0)
        {
            assertEquals(0, machine.stateSize());
        }
        try (ScriptedMachine empty = new ScriptedMachine())
        {
            assertEquals(empty.allocatedBytes(), machine.allocatedBytes());
            assertEquals(empty.stateDigest(), machine.stateDigest());
        }
    }
}
