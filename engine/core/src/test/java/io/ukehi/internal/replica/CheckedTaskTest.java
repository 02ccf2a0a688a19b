package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.log.StorageException;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases that depend on where a node's writer refuses a record, which a test with real nodes cannot choose. */
class CheckedTaskTest implements CheckedTask.Target
{
    private static final int ROOM = 7;
    private static final int LENGTH = 1000;

    private final ArrayDeque<Long> rows = new ArrayDeque<>(LongStream.range(0, 100).boxed().toList());
    private final List<Long> written = new ArrayList<>();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[LENGTH]);
    /** The records differ only here. */
    private int valueOffset;
    private boolean keepsParts;
    private boolean hasRefused;
    private boolean isDiskBroken;
    private Runnable inWrite = () -> {};
    private int room;
    private int callCount;
    private boolean hashesEachRecord;

    @Override
    public boolean write(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isDiskBroken)
        {
            throw new StorageException("broken");
        }
        inWrite.run();
        hasRefused = room-- <= 0;
        return !hasRefused && written.add(buffer.getLong(offset + valueOffset));
    }

    @Override
    public boolean isWithinRecord()
    {
        return keepsParts && hasRefused;
    }

    private boolean offer(final SnapshotWriter writer, final long row)
    {
        record.putLong(valueOffset, row);
        return writer.write(record, 0, LENGTH);
    }

    /** Returns the task's mistake. */
    private String run(final SnapshotTask task)
    {
        final CheckedTask checked = new CheckedTask(task, this, hashesEachRecord);
        do
        {
            room = ROOM;
        }
        while (!checked.doWork() && !checked.hasFailed());
        checked.close();
        hashesEachRecord = checked.needsEachHash();
        return checked.mistake();
    }

    private static void assertNames(final String rule, final String text)
    {
        assertTrue(String.valueOf(text).contains(rule), text);
    }

    /** A task that takes each refused row out of its turn, and puts it last or drops it. */
    private SnapshotTask passingOver(final boolean isPutLast)
    {
        return writer ->
        {
            while (!rows.isEmpty())
            {
                final long row = rows.remove();
                if (!offer(writer, row))
                {
                    rows.addAll(isPutLast ? List.of(row) : List.of());
                    return false;
                }
            }
            return true;
        };
    }

    @Test
    void shouldAcceptATaskWhenItWritesRefusedRecordsLast()
    {
        final List<Long> all = List.copyOf(rows);
        assertNull(run(passingOver(true)));
        assertEquals(all, written.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LENGTH - Long.BYTES})
    void shouldFailWhenAnotherRecordWouldContinueABegunOne(final int differingOffset)
    {
        keepsParts = true;
        valueOffset = differingOffset;
        assertTrue(run(passingOver(true)).contains("offered other bytes"));
    }

    @Test
    void shouldAcceptEqualRecordsWhenATaskWritesARefusedOneLast()
    {
        rows.clear();
        rows.addAll(List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 6L, 0L));
        assertNull(run(passingOver(true)));
        assertEquals(11, written.size());
    }

    @Test
    void shouldFailWhenEqualRecordsWouldHideTheDroppedOnes()
    {
        rows.clear();
        LongStream.range(0, 100).forEach(place -> rows.add(place % (ROOM + 2)));
        assertNames("offered other bytes", run(passingOver(false)));
    }

    @Test
    void shouldFailWhenATaskRepeatsOnlyTheFirstOfSeveralRefusedRecords()
    {
        final String mistake = run(writer ->
        {
            final List<Long> refused = rows.stream().filter(row -> !offer(writer, row)).toList();
            rows.clear();
            refused.stream().limit(1).forEach(rows::add);
            return rows.isEmpty();
        });
        assertTrue(mistake.contains("said that it was done"), mistake);
    }

    /** A task that writes its rows in pages, and moves on only after a whole page. */
    private SnapshotTask inPages(final int pageLength)
    {
        return writer ->
        {
            while (!rows.isEmpty() && rows.stream().limit(pageLength).allMatch(row -> offer(writer, row)))
            {
                List.copyOf(rows).stream().limit(pageLength).forEach(rows::remove);
            }
            return rows.isEmpty();
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldFailWhenATaskRepeatsAcceptedRecordsAfterARefusal(final int pageLength)
    {
        assertNames("written an accepted record again", run(inPages(pageLength)));
    }

    @Test
    void shouldFailWhenTheRepeatedRecordIsRefusedAtFirst()
    {
        final SnapshotTask task = inPages(2);
        rows.removeIf(row -> row > ROOM);
        assertNames("written an accepted record again", run(writer ->
        {
            room = 2 == ++callCount ? 0 : ROOM;
            return task.doWork(writer);
        }));
    }

    @Test
    void shouldFailWhenATaskRepeatsAcceptedRecordsOnlyInLaterCalls()
    {
        hashesEachRecord = true;
        final SnapshotTask task = inPages(2);
        assertNames("written an accepted record again", run(writer ->
        {
            room = ++callCount < 4 ? 6 : ROOM;
            return task.doWork(writer);
        }));
    }

    /** Only the fourth call has room for an odd number of records. */
    private String runWithOneOddCall(final SnapshotTask task)
    {
        rows.clear();
        LongStream.range(0, 100).forEach(rows::add);
        callCount = 0;
        return run(writer ->
        {
            room = 4 == ++callCount ? ROOM : 6;
            return task.doWork(writer);
        });
    }

    @Test
    void shouldFailAtBothAttemptsWhenTheOnlyRepeatedRecordWasNotHashedAtFirst()
    {
        assertNames("may have written before", runWithOneOddCall(inPages(2)));
        assertNames("written an accepted record again", runWithOneOddCall(inPages(2)));
    }

    @Test
    void shouldAcceptTheSecondAttemptWhenATaskPutsOnlyALaterRefusedRecordLast()
    {
        final SnapshotTask task = writer -> (4 == callCount ? passingOver(true) : inPages(1)).doWork(writer);
        assertNames("may have written before", runWithOneOddCall(task));
        assertNull(runWithOneOddCall(task));
    }

    @Test
    void shouldFailWhenATaskRepeatsAcceptedRecordsAfterANewHeader()
    {
        final SnapshotTask task = inPages(4);
        assertNames("written an accepted record again",
            run(writer -> offer(writer, 1000 + ++callCount) && task.doWork(writer)));
    }

    @Test
    void shouldAcceptATaskWhenItBeginsEachCallWithANewHeader()
    {
        final SnapshotTask task = inPages(1);
        assertNull(run(writer -> offer(writer, 1000 + ++callCount) && task.doWork(writer)));
        assertEquals(100 + callCount, written.size());
    }

    @Test
    void shouldAcceptATaskWhenItOffersALongRecordAgainAfterItsLastPiece()
    {
        final int pieceLength = 3 << 20;
        final UnsafeBuffer whole = new UnsafeBuffer(new byte[2 * pieceLength]);
        assertNull(run(writer ->
        {
            assertThrows(IllegalArgumentException.class, () -> writer.write(whole, 0, whole.capacity()));
            if (1 == ++callCount)
            {
                assertTrue(writer.write(whole, 0, pieceLength) && writer.write(whole, pieceLength, pieceLength));
                room = 0;
            }
            return offer(writer, 1);
        }));
        assertEquals(2, callCount);
    }

    @Test
    void shouldFailWhenASecondThreadWritesDuringAWrite()
    {
        assertNames("two threads at once", run(writer ->
        {
            inWrite = () ->
            {
                inWrite = () -> {};
                CompletableFuture.runAsync(() -> offer(writer, 2)).join();
            };
            return offer(writer, 1);
        }));
    }

    @Test
    void shouldNameNoMistakeWhenATaskGivesUpAfterARefusal()
    {
        assertNull(run(new SnapshotTask()
        {
            @Override
            public boolean doWork(final SnapshotWriter writer)
            {
                assertFalse(rows.stream().allMatch(row -> offer(writer, row)));
                return true;
            }

            @Override
            public boolean hasFailed()
            {
                return true;
            }
        }));
    }

    @Test
    void shouldThrowTheFailureOfTheDiskWhenATaskHasCaughtIt()
    {
        isDiskBroken = true;
        assertThrows(StorageException.class,
            () -> run(writer -> null != assertThrows(StorageException.class, () -> offer(writer, 1))));
    }
}
