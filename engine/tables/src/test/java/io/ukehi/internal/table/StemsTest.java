package io.ukehi.internal.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node leaves out the bytes with which all its keys begin. */
class StemsTest
{
    private final Arena arena = new Arena();
    private final Tree tree = new Tree(arena);
    private final TreeMap<byte[], Long> model = new TreeMap<>(Arrays::compareUnsigned);

    @AfterEach
    void close()
    {
        arena.close();
    }

    private void set(final byte[] key, final boolean isPresent)
    {
        final long old = tree.locate(new UnsafeBuffer(key), 0, key.length);
        assertEquals(model.getOrDefault(key, Arena.NULL), old);
        final int length = TreeRecord.length(key.length, 0, false);
        if (isPresent && Arena.NULL == old)
        {
            final long record = arena.allocate(length);
            final UnsafeBuffer chunk = arena.chunk(record);
            final int offset = Arena.offset(record);
            TreeRecord.putLengths(chunk, offset, key.length, 0, 0);
            chunk.putBytes(offset + TreeRecord.KEY_OFFSET, key);
            chunk.putLong(offset + TreeRecord.HASH_OFFSET, TreeRecord.hashOf(chunk, offset));
            tree.insert(record);
            model.put(key, record);
        }
        else if (!isPresent && Arena.NULL != old)
        {
            tree.remove();
            arena.free(model.remove(key), length);
        }
    }

    @Test
    void shouldTellTheCompositeKeysOfALeafApartWithoutTheirRecords()
    {
        for (int i = 0; i < 3000; i++)
        {
            set(ByteBuffer.allocate(16).putInt(1).putInt(2).putInt(i / 10).putInt(i % 10).array(), true);
        }
        for (long leaf = tree.nodes.child(tree.nodes.child(tree.root(), 0), 0); Arena.NULL != leaf;
            leaf = tree.nodes.next(leaf))
        {
            for (int slot = 1; slot < tree.nodes.count(leaf); slot++)
            {
                assertNotEquals(tree.nodes.prefix(leaf, slot - 1), tree.nodes.prefix(leaf, slot));
            }
        }
    }

    /** The tree grows to three levels and becomes empty, so that stems of all lengths meet in splits and merges. */
    @Test
    void shouldKeepTheOrderWhileStemsGrowAndShrink()
    {
        for (int seed = 0; seed < 12; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            byte[] key = new byte[9 + 3 * seed];
            for (int step = 0; step < 3000 || !model.isEmpty(); step++)
            {
                key = near(key, random);
                final byte[] sought = Arrays.copyOf(key, random.nextInt(60) > 0 ? key.length : random.nextInt(50));
                final Map.Entry<byte[], Long> next = model.ceilingEntry(sought);
                assertEquals(null == next ? Arena.NULL : next.getValue(),
                    tree.seek(new UnsafeBuffer(sought), 0, sought.length, false), "seed " + seed);
                final boolean isAdded = model.isEmpty() || step < 3000 == random.nextInt(6) > 0;
                set(isAdded ? sought : null == next ? model.firstKey() : next.getKey(), isAdded);
                if (0 == step % 200)
                {
                    TreeVerifier.verify(arena, tree);
                }
            }
        }
    }

    /** Changes one byte, which is usually one of the last two. */
    private static byte[] near(final byte[] key, final SplittableRandom random)
    {
        final byte[] changed = key.clone();
        changed[key.length - 1 - random.nextInt(random.nextInt(100) > 0 ? 2 : key.length)] =
            (byte)random.nextInt(-20, 20);
        return changed;
    }
}
