package io.ukehi.internal.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** Checks every invariant of a tree, node by node. */
public final class TreeVerifier
{
    private final Arena arena;
    private final Tree tree;
    private final TreeNodes nodes;
    private long records;
    private long lastRecord;
    private long lastLeaf;
    private long hashSum;

    private TreeVerifier(final Arena arena, final Tree tree)
    {
        this.arena = arena;
        this.tree = tree;
        nodes = tree.nodes;
    }

    /** Gives the sum of the hashes, computed anew from keys and values. */
    public static long verify(final Arena arena, final Tree tree)
    {
        final TreeVerifier verifier = new TreeVerifier(arena, tree);
        final long root = verifier.tree.root();
        if (verifier.nodes.level(root) > 0)
        {
            assertTrue(verifier.nodes.count(root) >= 2, "an inner root has two slots");
        }
        verifier.verifyNode(root, true);
        assertEquals(verifier.tree.size(), verifier.records, "every record is reached");
        if (Arena.NULL != verifier.lastLeaf)
        {
            assertEquals(Arena.NULL, verifier.nodes.next(verifier.lastLeaf), "the last leaf has no next");
        }
        return verifier.hashSum;
    }

    private void verifyNode(final long node, final boolean isRoot)
    {
        final int count = nodes.count(node);
        assertTrue(count <= TreeNodes.MAX_COUNT && (isRoot || count >= TreeNodes.MIN_COUNT), "fill of a node");
        final int level = nodes.level(node);
        if (0 == level && Arena.NULL != lastLeaf)
        {
            assertEquals(node, nodes.next(lastLeaf), "leaves are linked from left to right");
        }
        if (0 == level)
        {
            lastLeaf = node;
        }
        for (int i = count; i < TreeNodes.MAX_COUNT; i++)
        {
            assertEquals(-1, nodes.prefix(node, i), "an unused slot has the highest prefix");
        }
        for (int i = 0; i < count; i++)
        {
            final long record = nodes.record(node, i);
            final int stemLength = nodes.stemLength(node);
            assertArrayEquals(
                beginning(nodes.record(node, 0), stemLength), beginning(record, stemLength), "each key has the stem");
            assertEquals(ByteBuffer.wrap(beginning(record, stemLength + Long.BYTES)).getLong(stemLength),
                nodes.prefix(node, i), "the prefix follows the stem");
            if (0 == level)
            {
                verifyRecord(record);
            }
            else
            {
                final long child = nodes.child(node, i);
                assertEquals(level - 1, nodes.level(child), "all leaves have the same depth");
                assertEquals(nodes.record(child, 0), record, "a slot names the least record below it");
                verifyNode(child, false);
            }
        }
    }

    private void verifyRecord(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        final int keyLength = TreeRecord.keyLength(chunk, offset);
        if (0 != records)
        {
            final UnsafeBuffer lastChunk = arena.chunk(lastRecord);
            final int lastOffset = Arena.offset(lastRecord);
            assertTrue(TreeRecord.compare(
                lastChunk, lastOffset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(lastChunk, lastOffset),
                chunk, offset + TreeRecord.KEY_OFFSET, keyLength) < 0, "keys rise");
        }
        final long hash = TreeRecord.hashOf(chunk, offset);
        assertEquals(hash, TreeRecord.hash(chunk, offset), "the hash is that of the content");
        hashSum += hash;
        lastRecord = record;
        records++;
    }

    private byte[] beginning(final long record, final int length)
    {
        return Arrays.copyOf(TreeRecord.copyOfKey(arena.chunk(record), Arena.offset(record)), length);
    }
}
