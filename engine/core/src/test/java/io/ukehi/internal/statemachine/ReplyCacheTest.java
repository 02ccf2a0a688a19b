package io.ukehi.internal.statemachine;

import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReplyCacheTest
{
    private static final int MAX_LENGTH = 300;

    private final ReplyCache cache = new ReplyCache();
    private final TreeMap<Long, byte[]> model = new TreeMap<>();

    /** Beside a map, which cannot be wrong: however long replies are, and however many are kept at a time. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldKeepEachReplyUntilItIsReleased(final long seed)
    {
        final Random random = new Random(seed);
        final int mostKept = 1 + random.nextInt(60);
        long next = 1;
        for (int i = 0; i < 5_000; i++)
        {
            if (model.size() < mostKept && random.nextInt(3) > 0)
            {
                final byte[] reply = new byte[random.nextInt(4) > 0 ? random.nextInt(20) : random.nextInt(MAX_LENGTH)];
                random.nextBytes(reply);
                final int offset = cache.add(indexOf(next), tokenOf(next), reply.length);
                cache.ring.buffer().putBytes(offset, reply);
                model.put(next++, reply);
            }
            else
            {
                final long below = next - random.nextInt(1 + model.size());
                cache.releaseBelow(below);
                model.headMap(below).clear();
            }
            check(next);
        }
    }

    private static long indexOf(final long sequence)
    {
        return sequence + 10 * (sequence / 7);
    }

    private static long tokenOf(final long sequence)
    {
        return sequence - 100 * (sequence / 11);
    }

    private void check(final long next)
    {
        final long first = model.isEmpty() ? next : model.firstKey();
        assertFalse(cache.contains(first - 1));
        assertFalse(cache.contains(next));
        long bytes = 0;
        for (long sequence = next - 1; sequence >= first; sequence--)
        {
            final byte[] expected = model.get(sequence);
            final byte[] found = new byte[cache.ring.length(sequence)];
            cache.ring.buffer().getBytes(cache.ring.offset(sequence), found);
            assertTrue(cache.contains(sequence) && Arrays.equals(expected, found), "reply " + sequence);
            assertEquals(indexOf(sequence), cache.index(sequence));
            assertEquals(tokenOf(sequence), cache.token(sequence));
            assertEquals(Math.min(next, Math.min(sequence / 7 * 7 + 7, sequence / 11 * 11 + 11)),
                cache.endOfRun(sequence));
            if (sequence + 1 < cache.ring.endOfPiece(sequence))
            {
                assertEquals(cache.ring.offset(sequence) + (expected.length + 7 & -8), cache.ring.offset(sequence + 1));
            }
            bytes += expected.length;
            assertEquals(bytes, cache.bytesFrom(sequence));
        }
        assertEquals(bytes, cache.bytes());
    }
}
