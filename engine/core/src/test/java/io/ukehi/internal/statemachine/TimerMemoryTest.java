package io.ukehi.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.SnapshotTask;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No order of ids and deadlines makes a timer take more heap than the limit of timers assumes. */
@Tag("compute")
@Tag("slow")
class TimerMemoryTest
{
    private static final int LEAF = 63;
    private static final int LEAST_OF_LEAF = 22;
    private static final int COUNT = LEAST_OF_LEAF * 10_000;
    /** A set grows by this much at a time. */
    private static final int CHUNK_LENGTH = 64 * 1024;

    private final PairSet set = new PairSet();
    private final Timers timers = new Timers();

    private void assertSetIsWithinItsBound()
    {
        assertTrue(set.memoryBytes() <= set.size() * PairSet.MAX_PAIR_LENGTH + CHUNK_LENGTH,
            set.memoryBytes() / set.size() + " bytes for a pair");
    }

    @Test
    void shouldStayWithinTheBoundWhenPairsFallTowardsAFullLeaf()
    {
        for (int i = 0; i < LEAF; i++)
        {
            set.add(i, 0);
        }
        for (int i = COUNT / 10; i >= LEAF; i--)
        {
            set.add(i, 0);
        }
        assertSetIsWithinItsBound();
    }

    /** A leaf between two full ones can join neither, and those then shrink to just above a third. */
    @Test
    void shouldStayWithinTheBoundWhenEverySecondLeafIsNearlyEmptied()
    {
        for (long base = 0; set.size() < COUNT; base += 2 * LEAF)
        {
            for (int i = 0; i < 2 * LEAF; i++)
            {
                set.add(base + i, 0);
            }
            for (int i = 1; i < LEAF; i++)
            {
                set.remove(base - i, 0);
            }
            for (int i = LEAST_OF_LEAF; i < LEAF; i++)
            {
                set.remove(base - 2 * LEAF + i, 0);
            }
        }
        assertSetIsWithinItsBound();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepItsOrderWhenRangesAreFilledAndThinnedOut(final long seed)
    {
        final Random random = new Random(seed);
        final TreeSet<Long> model = new TreeSet<>();
        for (int round = 0; round < 200; round++)
        {
            final long from = random.nextInt(COUNT);
            final int step = random.nextBoolean() ? 1 : -1;
            final int addedPercent = random.nextBoolean() ? 100 : random.nextInt(10);
            for (long i = random.nextInt(20_000); i > 0; i--)
            {
                final long key = from + i * step;
                final boolean isAdded = random.nextInt(100) < addedPercent;
                assertEquals(
                    isAdded ? model.add(key) : model.remove(key), isAdded ? set.add(key, 0) : set.remove(key, 0));
            }
        }
        boolean isFound = set.seek(Long.MIN_VALUE, 0);
        for (final long key : model)
        {
            assertTrue(isFound);
            assertEquals(key, set.first());
            isFound = set.next();
        }
        assertFalse(isFound);
    }

    /** Leaves as few timers in each leaf as it may hold. A timer is in no leaf while it is a recent one. */
    private void scheduleThinly(final long firstId)
    {
        final int lag = (RecentTimers.CAPACITY / LEAF + 2) * LEAF;
        for (long base = firstId; timers.count() < COUNT; base += LEAF)
        {
            for (int i = 0; i < LEAF; i++)
            {
                timers.schedule(base + i, base + i);
            }
            for (int i = LEAST_OF_LEAF; i < LEAF; i++)
            {
                timers.cancel(base - lag + i);
            }
        }
    }

    @Tag("long")
    @Test
    void shouldComeCloseToTheBoundWhenAllTimersAreReplacedDuringASnapshot()
    {
        scheduleThinly(0);
        final SnapshotTask task = timers.freeze();
        assertFalse(task.doWork((buffer, offset, length) -> false));
        // In falling order, the removed timers fill their leaves only by half.
        for (long id = COUNT / LEAST_OF_LEAF * LEAF; id >= 0; id--)
        {
            timers.cancel(id);
        }
        scheduleThinly(1L << 32);
        final long length = timers.memoryBytes() / timers.count();
        assertTrue(length <= Timers.MAX_HEAP_LENGTH && length > Timers.MAX_HEAP_LENGTH * 0.85, "bytes " + length);
    }

    @Test
    @Tag("long")
    void shouldForgetNewTimersThatASnapshotHasPassed()
    {
        final int count = 10_000;
        timers.schedule(Long.MAX_VALUE, 1);
        final SnapshotTask task = timers.freeze();
        long nextId = 0;
        for (int round = 0; round < 100; round++)
        {
            while (timers.count() < count)
            {
                timers.schedule(nextId++, 0);
            }
            assertFalse(task.doWork((buffer, offset, length) -> true));
            for (int i = 0; i < 4096; i++)
            {
                timers.removeFirst();
            }
        }
        assertTrue(timers.memoryBytes() <= count * Timers.MAX_HEAP_LENGTH, "bytes " + timers.memoryBytes());
    }
}
