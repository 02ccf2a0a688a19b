package io.ukehi.internal.bounded;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordRingTest
{
    private final RecordRing ring = new RecordRing(1, 64);
    private final TreeMap<Long, byte[]> model = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldHoldEachRecordUntilItIsReleasedAndGrowOnlyWhenItHasNoRoom(final long seed)
    {
        final Random random = new Random(seed);
        final int mostHeld = 1 + random.nextInt(40);
        for (int i = 0; i < 5_000; i++)
        {
            if (model.size() < mostHeld && random.nextInt(3) > 0)
            {
                add(random);
            }
            else
            {
                final long below = ring.next() - random.nextInt(1 + model.size());
                ring.releaseBelow(below);
                model.headMap(below).clear();
            }
            model.forEach(this::check);
        }
    }

    private void add(final Random random)
    {
        final byte[] record = new byte[random.nextInt(random.nextInt(4) > 0 ? 20 : 300)];
        random.nextBytes(record);
        final int capacity = ring.capacity();
        final boolean hadRoom = ring.hasRoom(record.length);
        model.put(ring.next(), record);
        final int at = ring.add(record.length);
        ring.buffer().putBytes(at, record);
        assertEquals(hadRoom, capacity == ring.capacity(), "it grows when it has no room, and only then");
    }

    private void check(final long sequence, final byte[] expected)
    {
        final byte[] found = new byte[ring.length(sequence)];
        ring.buffer().getBytes(ring.offset(sequence), found);
        assertArrayEquals(expected, found, "record " + sequence);
    }
}
