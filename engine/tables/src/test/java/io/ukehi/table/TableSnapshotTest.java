package io.ukehi.table;

import static io.ukehi.table.ScriptedMachine.remove;
import io.ukehi.internal.table.SnapshotWalk;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.StateMachine;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.ukehi.table.ScriptedMachine.key;
import static io.ukehi.table.ScriptedMachine.put;
import static io.ukehi.table.ScriptedMachine.wrap;
import static io.ukehi.table.TableMachineTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The bytes of snapshots, their errors, and the work of one cycle. {@link TableModelTest} checks their content. */
class TableSnapshotTest
{
    private static final int ROWS = 20_000;

    private final ScriptedMachine machine = new ScriptedMachine();

    @AfterEach
    void stop()
    {
        machine.close();
    }

    private static List<byte[]> records(final String... hex)
    {
        return Arrays.stream(hex).map(record -> HexFormat.of().parseHex(record.replace(" ", ""))).toList();
    }

    /** Released programs will have these bytes and this digest in their snapshots. */
    @Test
    void shouldKeepItsFormatAndItsDigest()
    {
        machine.during(machine.table::size, () -> machine.onSessionOpened(5, 0));
        machine.command(() ->
        {
            put(machine.all.getLast(), new byte[]{1, 2}, new byte[]{3});
            put(machine.table, new byte[0], new byte[0]);
            machine.services().schedule(9, 1);
            machine.services().publish(6, wrap(key(0)), 0, 1);
        });
        final List<byte[]> expected = records(
            "756b65686974626c 01000000",
            "fdff 0800 0000000000000006 0100000000000000",
            "feff 0800 0000000000000005 0000000000000000",
            "ffff 0800 0000000000000009",
            "0100 0000",
            "e803 0200 0102 03");
        final SlicedSnapshot snapshot = new SlicedSnapshot(machine);
        snapshot.complete();
        assertArrayEquals(expected.toArray(), snapshot.records.toArray());
        assertEquals(expected.stream().mapToInt(record -> record.length).sum(), snapshot.task.expectedLength());
        assertEquals(3679009603914837117L, machine.stateDigest());
    }

    @Test
    void shouldLoadASnapshotWhenTheProgramsDifferOnlyInEmptyTables()
    {
        machine.fill(0, 3, 1);
        try (ScriptedMachine other = new ScriptedMachine(Long.MAX_VALUE, 2, 1))
        {
            other.load(machine.snapshot());
            assertEquals(machine.stateDigest(), other.stateDigest());
            assertArrayEquals(machine.snapshot().toArray(), other.snapshot().toArray());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'756b65686974626c 01000000,0200 0100 00', 'rows of table 2, which this state machine does not declare'",
        "'756b65686974626c 01000000,ff7f 0100 00', 'rows of table 32767'",
        "'756b65686974626c 01000000,0080 0100 00', 'rows of table -32768'",
        "'756b65686974626c 01000000,0100 0100 00,0100 0100 00', repeats a key of table 1",
        "'756b65686974626c 01000000,0100 0200 00', is no row",
        "'756b65686974626c 01000000,0100 ffff 00', is no row",
        "'756b65686974626c 01000000,0100', is no row",
        "'756b65686974626c 02000000', have format 2",
        "'0100 0100 00', not written by a TableMachine",
        "'', not written by a TableMachine"})
    void shouldSayWhatIsWrongWithASnapshot(final String hex, final String words)
    {
        final List<byte[]> records = hex.isEmpty() ? List.of() : records(hex.split(","));
        assertFails(IllegalArgumentException.class, words, () -> machine.load(records));
    }

    @Test
    void shouldFreeTheRowsOfAbandonedSnapshotsInSmallSteps()
    {
        machine.fill(0, ROWS, 8);
        final long allocated = machine.allocatedBytes();
        final SnapshotTask task = machine.onTakeSnapshot();
        // A row that gets a block of another size leaves its old block to the snapshot.
        machine.fill(0, ROWS, 40);
        machine.fill(0, ROWS, 8);
        final long withKept = machine.allocatedBytes();
        task.close();
        assertTrue(withKept - machine.allocatedBytes() < 8192, "the end of the snapshot frees no rows");

        int cycles = 0;
        while (machine.doBackgroundWork(0) > 0)
        {
            cycles++;
        }
        assertEquals(ROWS / SnapshotWalk.DISCARDS_PER_CYCLE, cycles);
        assertEquals(allocated, machine.allocatedBytes());
        assertEquals(StateMachine.NO_BACKGROUND_WORK, machine.doBackgroundWork(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8 * 1000, Integer.MAX_VALUE})
    void shouldWriteRowsAsTheyWereWhetherOrNotThereIsRoomForTheirCopies(final int capacity)
    {
        try (ScriptedMachine limited = new ScriptedMachine(capacity, 1))
        {
            limited.fill(0, 100, 8);
            for (int length = 9; length < 12; length++)
            {
                final List<byte[]> expected = limited.snapshot();
                final SlicedSnapshot snapshot = new SlicedSnapshot(limited);
                final long allocated = limited.allocatedBytes();
                snapshot.writeSlice(200);
                limited.fill(0, 100, length + 5);
                limited.fill(0, 100, length);
                assertEquals(Integer.MAX_VALUE == capacity, allocated == limited.allocatedBytes());

                limited.fill(50, 60, 100);
                limited.command(() -> remove(limited.table, key(70)));
                snapshot.complete();
                assertArrayEquals(expected.toArray(), snapshot.records.toArray());
                limited.fill(0, 100, length);
            }
        }
    }

    /** Long values move many blocks in few commands, so that the abandoned rows are still there. */
    @Test
    void shouldFindTheRowsOfOpenAndAbandonedSnapshotsWhenTheArenaMovesThem()
    {
        final BufferTable large = machine.all.getLast();
        machine.fill(0, 4000, 4);
        final List<byte[]> expected = machine.snapshot();
        final SnapshotTask abandoned = machine.onTakeSnapshot();
        for (int i = 0; i < 40; i++)
        {
            final byte[] key = key(i);
            machine.fill(100 * i, 100 * i + 100, 40);
            machine.fill(100 * i, 100 * i + 100, 4);
            machine.command(() -> put(large, key, new byte[300_000]));
        }
        machine.command(() -> IntStream.range(0, 40).forEach(row -> remove(large, key(row))));
        abandoned.close();

        final SlicedSnapshot snapshot = new SlicedSnapshot(machine);
        final long layout = machine.tables().find(1).layout();
        machine.fill(0, 100, 4);
        IntStream.range(0, 16).forEach(row -> machine.command(() -> put(large, key(row), new byte[700_000])));
        final long moves = machine.tables().find(1).layout() - layout;
        assertTrue(moves > 500, "blocks that have moved: " + moves);
        snapshot.complete();
        assertArrayEquals(expected.toArray(), snapshot.records.toArray());
    }

    @Test
    void shouldSkipNewRowsInSmallSteps()
    {
        machine.fill(ROWS, ROWS + 1, 0);
        final SlicedSnapshot snapshot = new SlicedSnapshot(machine);
        machine.fill(0, ROWS, 0);
        assertTrue(snapshot.complete() > ROWS / 1024);
        assertEquals(2, snapshot.records.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MAX_VALUE})
    void shouldEndWhenCommandsKeepInsertingInFrontOfTheWalk(final int frozenKey)
    {
        machine.command(() -> put(machine.table, key(frozenKey), key(0)));
        final SlicedSnapshot snapshot = new SlicedSnapshot(machine);
        int cycle = 0;
        do
        {
            assertTrue(++cycle < 20, "the snapshot does not catch up");
            machine.fill(cycle * 600, (cycle + 1) * 600, 0);
        }
        while (!snapshot.writeSlice(1024));
        assertEquals(2, snapshot.records.size());
    }

    @Test
    void shouldMakeCommandsWaitWhenOldRowsFillTheMemory()
    {
        final int capacity = 16 << 20;
        try (ScriptedMachine small = new ScriptedMachine(capacity, 1))
        {
            small.fill(0, 160, 100_000);
            final SlicedSnapshot snapshot = new SlicedSnapshot(small);
            int waits = 0;
            for (int i = 0; i < 160; i++)
            {
                for (; !small.isAppliedDuringSnapshot(); waits++)
                {
                    snapshot.writeSlice(65_536);
                }
                small.fill(i, i + 1, 100_000);
            }
            assertTrue(waits > 0);
            assertTrue(small.memoryBytes() <= 2L * capacity, "taken: " + small.memoryBytes());
        }
    }

    @Test
    void shouldLoadIntoTheMemoryThatItHas()
    {
        machine.fill(0, 100, 100_000);
        final long memory = machine.memoryBytes();
        final List<byte[]> records = machine.snapshot();
        machine.onLoadSnapshot();
        assertEquals(memory, machine.memoryBytes());
        machine.load(records);
        assertEquals(memory, machine.memoryBytes());
    }
}
