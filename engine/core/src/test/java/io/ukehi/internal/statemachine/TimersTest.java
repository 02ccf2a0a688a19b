package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.ukehi.statemachine.KeptRecords;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotTask;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pending timers of a state machine, beside a map that cannot be wrong. */
@Tag("compute")
class TimersTest
{
    private static final int MILLION = 1_000_000;

    private final Timers timers = new Timers();
    /** Deadlines by id. */
    private final TreeMap<Long, Long> model = new TreeMap<>();
    private final TreeSet<Timer> order = new TreeSet<>();
    private final KeptRecords records = new KeptRecords();

    /** A timer by its place in the order in which timers fire. */
    private record Timer(long deadlineNs, long id) implements Comparable<Timer>
    {
        @Override
        public int compareTo(final Timer other)
        {
            return deadlineNs == other.deadlineNs ? Long.compare(id, other.id) :
                Long.compare(deadlineNs, other.deadlineNs);
        }
    }

    /** One random change. Ids and deadlines often repeat, and include the extremes. */
    private void change(final Random random, final int range)
    {
        final int kind = random.nextInt(10);
        final long id = 0 == random.nextInt(50) ? (random.nextBoolean() ? Long.MIN_VALUE : Long.MAX_VALUE) :
            random.nextInt(range) - range / 2;
        if (kind < 6)
        {
            final long deadlineNs = random.nextInt(range / 2);
            assertTrue(timers.schedule(id, deadlineNs));
            forget(id);
            model.put(id, deadlineNs);
            order.add(new Timer(deadlineNs, id));
        }
        else if (kind < 8 || model.isEmpty())
        {
            assertEquals(model.containsKey(id), timers.cancel(id));
            forget(id);
        }
        else
        {
            final long first = order.getFirst().id;
            assertEquals(first, timers.removeFirst());
            forget(first);
        }
        assertEquals(model.size(), timers.count());
        assertEquals(model.getOrDefault(id, Timers.NEVER), timers.deadlineNs(id));
        assertEquals(order.isEmpty() ? Timers.NEVER : order.getFirst().deadlineNs, timers.earliestNs());
    }

    private void forget(final long id)
    {
        final Long deadlineNs = model.remove(id);
        if (null != deadlineNs)
        {
            order.remove(new Timer(deadlineNs, id));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void shouldWriteWhatWasPendingWhenItWasFrozenWhileTimersChange(final long seed)
    {
        final Random random = new Random(seed);
        final int range = 4 << random.nextInt(13);
        for (int round = 0; round < 8; round++)
        {
            for (int i = random.nextInt(2 * range); i > 0; i--)
            {
                change(random, range);
            }
            final TreeMap<Long, Long> expected = new TreeMap<>(model);
            final long digest = timers.digest();
            final SnapshotTask task = timers.freeze();
            assertEquals(expected.isEmpty(), null == task);
            while (null != task && !task.doWork(records))
            {
                records.room = random.nextInt(2);
                for (int i = random.nextInt(1000); i > 0; i--)
                {
                    change(random, range);
                }
            }
            if (null != task)
            {
                task.close();
            }
            final Timers loaded = new Timers();
            assertEquals(expected, load(loaded));
            assertEquals(digest, loaded.digest());
            final TreeSet<Timer> turns = new TreeSet<>();
            expected.forEach((id, deadlineNs) -> turns.add(new Timer(deadlineNs, id)));
            turns.forEach(timer -> assertEquals(timer.id, loaded.removeFirst(), "a loaded timer fires in its turn"));
            assertEquals(0, loaded.digest());
        }
    }

    private TreeMap<Long, Long> load(final Timers loaded)
    {
        final TreeMap<Long, Long> written = new TreeMap<>();
        for (final byte[] record : records.records)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(record);
            loaded.load(buffer, 0, record.length);
            for (int at = 0; at < record.length; at += Timers.ENCODED_LENGTH)
            {
                written.put(buffer.getLong(at, LITTLE_ENDIAN), buffer.getLong(at + Long.BYTES, LITTLE_ENDIAN));
            }
            assertTrue(FrozenTimers.RECORD_LENGTH == record.length || record == records.records.getLast(),
                "only the last one is shorter");
        }
        records.records.clear();
        return written;
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 256, 8192})
    void shouldShowAllDueTimersInTheirOrder(final int range)
    {
        final Random random = new Random(range);
        for (int round = 0; round < 50; round++)
        {
            for (int i = 0; i < range / 4; i++)
            {
                change(random, range);
            }
            final long timeNs = random.nextInt(range / 2);
            final List<Timer> due = new ArrayList<>();
            timers.visitDue(timeNs, Integer.MAX_VALUE, (id, deadlineNs) -> due.add(new Timer(deadlineNs, id)));
            assertEquals(List.copyOf(order.headSet(new Timer(timeNs, Long.MAX_VALUE), true)), due);
        }
    }

    @Test
    void shouldKeepNoTimerWhenASnapshotReplacesThem()
    {
        timers.schedule(1, 10);
        timers.schedule(2, 20);
        timers.clear();
        assertEquals(List.of(0L, 0L, Timers.NEVER), List.of(timers.count(), timers.digest(), timers.earliestNs()));
        assertFalse(timers.cancel(2));
    }

    /** A walk over many new timers must not hold up a cycle. */
    @Test
    void shouldWriteInShortStepsWhenMostTimersAreNewerThanTheSnapshot()
    {
        timers.schedule(MILLION, 1);
        final SnapshotTask task = timers.freeze();
        for (int id = 0; id < MILLION / 10; id++)
        {
            timers.schedule(id, id);
        }
        records.room = 1;
        int calls = 1;
        while (!task.doWork(records))
        {
            calls++;
        }
        assertEquals(Map.of((long)MILLION, 1L), load(new Timers()));
        assertTrue(calls > 10, "calls " + calls);
    }

    @Tag("long")
    @Tag("slow")
    @Test
    void shouldTakeFiftyBytesForATimerAndAllocateNothingLaterWhenAMillionArePending()
    {
        final Random random = new Random(7);
        for (int id = 0; id < MILLION; id++)
        {
            timers.schedule(id, random.nextInt(MILLION));
        }
        assertTrue(timers.memoryBytes() <= 50L * MILLION, "bytes " + timers.memoryBytes());
        turnOver(random, MILLION / 2);
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final long memory = timers.memoryBytes();
        final long before = threads.getCurrentThreadAllocatedBytes();
        turnOver(random, MILLION / 4);
        final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated <= 2 * (timers.memoryBytes() - memory) + 1024, "bytes " + allocated);
        assertTrue(timers.memoryBytes() <= 65L * MILLION, "bytes " + timers.memoryBytes());
        assertEquals(MILLION, timers.count());
    }

    /** As many timers end as begin: some fire, some are cancelled. */
    private void turnOver(final Random random, final int count)
    {
        long nextId = timers.count() + random.nextInt();
        for (int i = 0; i < count; i++)
        {
            final long deadlineNs = timers.earliestNs() + random.nextInt(MILLION);
            timers.schedule(timers.removeFirst(), deadlineNs);
            if (timers.schedule(++nextId, deadlineNs))
            {
                timers.cancel(nextId);
            }
        }
    }

    /** Time-outs: each request has one, and most are cancelled. */
    @Tag("long")
    @Test
    void shouldUseMemoryAgainWhenFewTimersOfManyStay()
    {
        final int kept = 100;
        for (int id = 0; id < 20 * MILLION / 10; id++)
        {
            timers.schedule(id, id);
            if (id >= 1_000 && 0 != (id - 1_000) % kept)
            {
                assertTrue(timers.cancel(id - 1_000));
            }
        }
        assertEquals(20 * MILLION / 10 / kept + 990, timers.count());
        assertTrue(timers.memoryBytes() < 200 * timers.count(), "bytes " + timers.memoryBytes());
    }

    @Test
    void shouldRefuseATimerBeyondTheLimitButMoveOneThatIsPending()
    {
        final Timers few = new Timers();
        few.limit(2);
        assertTrue(few.schedule(1, 10));
        assertTrue(few.schedule(2, 20));
        assertFalse(few.schedule(3, 5));
        assertTrue(few.schedule(2, 5));
        assertEquals(2, few.removeFirst());
        assertTrue(few.schedule(3, 5));
    }

    @Test
    void shouldRefuseBytesThatAreNoTimers()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[40]);
        final List<Integer> refused = new ArrayList<>();
        for (final int length : new int[]{8, 17, 32})
        {
            timers.clear();
            assertThrows(IllegalArgumentException.class, () -> timers.load(bytes, 0, length), "length " + length);
            refused.add(length);
        }
        assertEquals(3, refused.size());
    }

    @Test
    void shouldKeepAndMoveTimersAboveALoweredLimit()
    {
        for (int id = 1; id <= 3; id++)
        {
            timers.schedule(id, id);
        }
        timers.limit(1);
        assertTrue(timers.schedule(1, 9));
        assertTrue(timers.cancel(3));
        assertFalse(timers.schedule(3, 3));
        assertEquals(List.of(2L, 1L), List.of(timers.removeFirst(), timers.removeFirst()));
        assertTrue(timers.schedule(3, 3));
    }

    @Test
    void shouldLoadMoreTimersThanTheLimit()
    {
        timers.schedule(1, 10);
        timers.schedule(2, 20);
        records.room = 1;
        assertTrue(timers.freeze().doWork(records));
        final Timers loaded = new Timers();
        loaded.limit(1);
        load(loaded);
        assertEquals(2, loaded.count());
    }

    @Test
    void shouldSetTheSpareTimerAtTheLimit()
    {
        timers.limit(1);
        assertTrue(timers.schedule(1, 10));
        assertTrue(timers.schedule(Services.SPARE_TIMER_ID, 5));
        assertEquals(Services.SPARE_TIMER_ID, timers.removeFirst());
    }
}
