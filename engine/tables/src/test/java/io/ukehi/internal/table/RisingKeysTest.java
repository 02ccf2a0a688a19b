package io.ukehi.internal.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteOrder;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A snapshot has its keys in order, and the tree takes them without a search. */
class RisingKeysTest
{
    private static final int COUNT = 20_000;
    private static final int RECORD_LENGTH = TreeRecord.length(Long.BYTES, 0, false);

    private final Arena arena = new Arena();
    private final Tree tree = new Tree(arena);
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);

    @AfterEach
    void close()
    {
        arena.close();
    }

    /** Returns whether the key was new. */
    private boolean add(final long number)
    {
        key.putLong(0, number, ByteOrder.BIG_ENDIAN);
        if (Arena.NULL != tree.locateRising(key, 0, Long.BYTES))
        {
            return false;
        }
        final long record = arena.allocate(RECORD_LENGTH);
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        TreeRecord.putLengths(chunk, offset, Long.BYTES, 0, 0);
        chunk.putBytes(offset + TreeRecord.KEY_OFFSET, key, 0, Long.BYTES);
        chunk.putLong(offset + TreeRecord.HASH_OFFSET, TreeRecord.hashOf(chunk, offset));
        tree.insert(record);
        return true;
    }

    @Test
    void shouldFillTheLeavesWhenKeysRise()
    {
        for (long number = 0; number < COUNT; number++)
        {
            assertTrue(add(number));
        }
        TreeVerifier.verify(arena, tree);
        // A slot of a full leaf takes 17 bytes, and one of a half-full leaf 34.
        final long bytesPerKey = arena.allocatedBytes() / COUNT - RECORD_LENGTH;
        assertTrue(bytesPerKey < 20, bytesPerKey + " bytes of nodes for each key");
    }

    @Test
    void shouldKeepEveryKeyWhenSomeDoNotRise()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final TreeSet<Long> added = new TreeSet<>();
        for (long i = 1; i <= COUNT; i++)
        {
            final long number = 3 * i - (0 == random.nextInt(4) ? random.nextLong(Math.min(3 * i, 200)) : 0);
            assertEquals(added.add(number), add(number));
        }
        TreeVerifier.verify(arena, tree);
        assertEquals(added.size(), tree.size());
        for (final long number : added)
        {
            key.putLong(0, number, ByteOrder.BIG_ENDIAN);
            assertNotEquals(Arena.NULL, tree.locate(key, 0, Long.BYTES));
        }
    }
}
