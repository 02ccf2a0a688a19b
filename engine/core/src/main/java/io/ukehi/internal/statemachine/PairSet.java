package io.ukehi.internal.statemachine;

import io.ukehi.internal.assertion.Invariant;
import java.util.Arrays;

/**
 * An ordered set of pairs of numbers: by the first, then by the second. Order and content depend on the pairs alone,
 * not on the history.
 * <p>
 * It is a B+ tree. Its nodes are pieces of long arrays, and are named by their numbers:
 * <pre>
 *   0       1       2
 *  +-------+-------+--------------------------------------------+
 *  | count | level | a leaf (level 0): 63 pairs                 |
 *  |       |       | another node: 42 children, each as a pair  |
 *  |       |       | that is not above any pair below, a number |
 *  +-------+-------+--------------------------------------------+
 * </pre>
 * The pair of a node's first child does not count: everything below the second one is there. A node that is at most a
 * third full joins a neighbour if both fit into one, and otherwise evens out with it. A full node splits in halves,
 * except at the right end of the tree, because pairs often come in rising order. So every node but the last one of its
 * level is more than a third full.
 * <p>
 * O(log n). Allocates only to grow beyond its greatest size so far, 64 KiB at a time. Owned by one thread.
 */
final class PairSet
{
    /**
     * Most bytes for each pair of the greatest size so far, apart from 64 KiB for the whole set. A leaf of 1 KiB has at
     * least 22 pairs, and another node at least 15 children: 1024 / 22 * 15 / 14 is just below this.
     */
    static final int MAX_PAIR_LENGTH = 50;

    private static final int NODE_SHIFT = 7;
    private static final int CHUNK_SHIFT = 6;
    private static final int CHUNK_MASK = (1 << CHUNK_SHIFT) - 1;
    private static final int LEVEL = 1;
    private static final int SLOTS = 2;
    private static final int LEAF_STRIDE = 2;
    private static final int INNER_STRIDE = 3;
    /** Even if each node had two children only, there would be more leaves than numbers. */
    private static final int MAX_DEPTH = 32;
    private static final int NONE = -1;

    private long[][] chunks = new long[4][];
    private int chunkCount;
    private int nodeCount;
    private int firstFree = NONE;
    private int root = NONE;
    private long size;
    private final int[] pathNodes = new int[MAX_DEPTH];
    private final int[] pathSlots = new int[MAX_DEPTH];
    private int leafDepth;

    /** Number of pairs. */
    long size()
    {
        return size;
    }

    /** Bytes of memory that the set has taken. */
    long memoryBytes()
    {
        return (long)chunkCount * Long.BYTES << CHUNK_SHIFT + NODE_SHIFT;
    }

    /** Removes all pairs, and keeps the memory. */
    void clear()
    {
        nodeCount = 0;
        firstFree = NONE;
        root = NONE;
        size = 0;
    }

    /**
     * Goes to the first pair that is not below the given one. The place is valid until the set changes.
     *
     * @return false if there is none.
     */
    boolean seek(final long first, final long second)
    {
        if (0 == size)
        {
            return false;
        }
        locate(first, second);
        return pathSlots[leafDepth] < count(pathNodes[leafDepth]) || nextLeaf();
    }

    /** Goes to the next pair. Returns false if there is none. */
    boolean next()
    {
        return ++pathSlots[leafDepth] < count(pathNodes[leafDepth]) || nextLeaf();
    }

    /** The first number of the pair found. */
    long first()
    {
        return get(pathNodes[leafDepth], SLOTS + pathSlots[leafDepth] * LEAF_STRIDE);
    }

    /** The second number of the pair found. */
    long second()
    {
        return get(pathNodes[leafDepth], SLOTS + pathSlots[leafDepth] * LEAF_STRIDE + 1);
    }

    private boolean nextLeaf()
    {
        int depth = leafDepth - 1;
        while (depth >= 0 && pathSlots[depth] + 1 == count(pathNodes[depth]))
        {
            depth--;
        }
        if (depth < 0)
        {
            return false;
        }
        pathSlots[depth]++;
        while (depth < leafDepth)
        {
            pathNodes[depth + 1] = child(pathNodes[depth], pathSlots[depth]);
            pathSlots[++depth] = 0;
        }
        return true;
    }

    /** Adds a pair. Returns false if it is there already. */
    boolean add(final long first, final long second)
    {
        if (NONE == root)
        {
            root = newNode(0);
        }
        if (locate(first, second))
        {
            return false;
        }
        size++;
        long newFirst = first;
        long newSecond = second;
        int newChild = NONE;
        for (int depth = leafDepth; depth >= 0; depth--)
        {
            final int node = pathNodes[depth];
            // Among children the new one follows the one that was split.
            final int slot = pathSlots[depth] + (depth < leafDepth ? 1 : 0);
            final int count = count(node);
            if (count < capacity(node))
            {
                insert(node, slot, newFirst, newSecond, newChild);
                return true;
            }
            final int right = newNode(level(node));
            final int leftCount = slot == count && isAtRightEnd(depth) ? count : count / 2;
            moveSlots(node, leftCount, right, 0, count - leftCount);
            putCount(node, leftCount);
            putCount(right, count - leftCount);
            if (slot < leftCount || slot == leftCount && leftCount < count)
            {
                insert(node, slot, newFirst, newSecond, newChild);
            }
            else
            {
                insert(right, slot - leftCount, newFirst, newSecond, newChild);
            }
            newFirst = get(right, SLOTS);
            newSecond = get(right, SLOTS + 1);
            newChild = right;
        }
        growRoot(newFirst, newSecond, newChild);
        return true;
    }

    /** Whether the node at a depth of the path is the last one of its level. */
    private boolean isAtRightEnd(final int depth)
    {
        for (int i = 0; i < depth; i++)
        {
            if (pathSlots[i] + 1 < count(pathNodes[i]))
            {
                return false;
            }
        }
        return true;
    }

    private void growRoot(final long first, final long second, final int right)
    {
        final int left = root;
        root = newNode(level(left) + 1);
        insert(root, 0, get(left, SLOTS), get(left, SLOTS + 1), left);
        insert(root, 1, first, second, right);
    }

    /** Removes a pair. Returns false if it is not there. */
    boolean remove(final long first, final long second)
    {
        if (0 == size || !locate(first, second))
        {
            return false;
        }
        size--;
        removeSlot(pathNodes[leafDepth], pathSlots[leafDepth]);
        int depth = leafDepth;
        while (depth > 0 && join(pathNodes[depth - 1], pathSlots[depth - 1]))
        {
            depth--;
        }
        while (level(root) > 0 && 1 == count(root))
        {
            final int old = root;
            root = child(root, 0);
            free(old);
        }
        return true;
    }

    /** Joins or evens out a child that has become small. Returns whether the parent has lost a child. */
    private boolean join(final int parent, final int slot)
    {
        final int node = child(parent, slot);
        final int count = count(node);
        final int capacity = capacity(node);
        if (count > capacity / 3)
        {
            return false;
        }
        if (0 == count && 1 == count(parent))
        {
            free(node);
            removeSlot(parent, slot);
            return true;
        }
        if (slot + 1 < count(parent) && count + count(child(parent, slot + 1)) <= capacity)
        {
            join(parent, slot, node, child(parent, slot + 1));
            return true;
        }
        if (slot > 0 && count + count(child(parent, slot - 1)) <= capacity)
        {
            join(parent, slot - 1, child(parent, slot - 1), node);
            return true;
        }
        if (count(parent) > 1)
        {
            evenOut(parent, Math.max(0, slot - 1));
        }
        return false;
    }

    private void join(final int parent, final int leftSlot, final int left, final int right)
    {
        final int leftCount = count(left);
        final int rightCount = count(right);
        restoreFirstPair(parent, leftSlot + 1);
        moveSlots(right, 0, left, leftCount, rightCount);
        putCount(left, leftCount + rightCount);
        free(right);
        removeSlot(parent, leftSlot + 1);
    }

    /** Gives each of two neighbours, which do not fit into one node, half of their slots. */
    private void evenOut(final int parent, final int leftSlot)
    {
        final int left = child(parent, leftSlot);
        final int right = child(parent, leftSlot + 1);
        final int leftCount = count(left);
        final int rightCount = count(right);
        final int half = (leftCount + rightCount) / 2;
        final int moved = Math.abs(leftCount - half);
        restoreFirstPair(parent, leftSlot + 1);
        if (leftCount < half)
        {
            moveSlots(right, 0, left, leftCount, moved);
            moveSlots(right, moved, right, 0, rightCount - moved);
        }
        else
        {
            moveSlots(right, 0, right, moved, rightCount);
            moveSlots(left, half, right, 0, moved);
        }
        putCount(left, half);
        putCount(right, leftCount + rightCount - half);
        copyPair(right, SLOTS, parent, SLOTS + (leftSlot + 1) * INNER_STRIDE);
    }

    /** The first child of a node is about to get another slot, in which its pair counts. The parent has that pair. */
    private void restoreFirstPair(final int parent, final int slot)
    {
        final int node = child(parent, slot);
        if (level(node) > 0)
        {
            copyPair(parent, SLOTS + slot * INNER_STRIDE, node, SLOTS);
        }
    }

    private void copyPair(final int from, final int fromAt, final int to, final int toAt)
    {
        put(to, toAt, get(from, fromAt));
        put(to, toAt + 1, get(from, fromAt + 1));
    }

    /** Remembers the path to where a pair is or belongs. Returns whether it is there. */
    private boolean locate(final long first, final long second)
    {
        int node = root;
        int depth = 0;
        while (level(node) > 0)
        {
            final int found = search(node, INNER_STRIDE, first, second);
            final int slot = found >= 0 ? found : Math.max(0, ~found - 1);
            pathNodes[depth] = node;
            pathSlots[depth] = slot;
            node = child(node, slot);
            depth++;
        }
        final int found = search(node, LEAF_STRIDE, first, second);
        pathNodes[depth] = node;
        pathSlots[depth] = found >= 0 ? found : ~found;
        leafDepth = depth;
        return found >= 0;
    }

    /** As {@link Arrays#binarySearch}. */
    private int search(final int node, final int stride, final long first, final long second)
    {
        final long[] chunk = chunks[node >> CHUNK_SHIFT];
        final int slots = base(node) + SLOTS;
        int low = 0;
        int high = (int)chunk[base(node)];
        while (low < high)
        {
            final int middle = (low + high) >>> 1;
            final int at = slots + middle * stride;
            final int order = chunk[at] == first ?
                Long.compare(chunk[at + 1], second) : Long.compare(chunk[at], first);
            if (0 == order)
            {
                return middle;
            }
            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return ~low;
    }

    private void insert(final int node, final int slot, final long first, final long second, final int child)
    {
        final int count = count(node);
        final int stride = stride(node);
        moveSlots(node, slot, node, slot + 1, count - slot);
        final int at = SLOTS + slot * stride;
        put(node, at, first);
        put(node, at + 1, second);
        if (INNER_STRIDE == stride)
        {
            put(node, at + 2, child);
        }
        putCount(node, count + 1);
    }

    private void removeSlot(final int node, final int slot)
    {
        final int count = count(node);
        moveSlots(node, slot + 1, node, slot, count - slot - 1);
        putCount(node, count - 1);
    }

    private void moveSlots(final int from, final int fromSlot, final int to, final int toSlot, final int count)
    {
        final int stride = stride(from);
        System.arraycopy(
            chunks[from >> CHUNK_SHIFT], base(from) + SLOTS + fromSlot * stride,
            chunks[to >> CHUNK_SHIFT], base(to) + SLOTS + toSlot * stride, count * stride);
    }

    private int newNode(final int level)
    {
        int node = firstFree;
        if (NONE == node)
        {
            node = nodeCount++;
            final int chunk = node >> CHUNK_SHIFT;
            if (chunk == chunks.length)
            {
                chunks = Arrays.copyOf(chunks, 2 * chunk);
            }
            if (null == chunks[chunk])
            {
                chunks[chunk] = new long[1 << CHUNK_SHIFT + NODE_SHIFT];
                chunkCount++;
            }
        }
        else
        {
            firstFree = (int)get(node, 0);
        }
        putCount(node, 0);
        put(node, LEVEL, level);
        return node;
    }

    private void free(final int node)
    {
        Invariant.check(node != firstFree, "a node is freed once", node);
        put(node, 0, firstFree);
        firstFree = node;
    }

    private static int base(final int node)
    {
        return (node & CHUNK_MASK) << NODE_SHIFT;
    }

    private long get(final int node, final int at)
    {
        return chunks[node >> CHUNK_SHIFT][base(node) + at];
    }

    private void put(final int node, final int at, final long value)
    {
        chunks[node >> CHUNK_SHIFT][base(node) + at] = value;
    }

    private int count(final int node)
    {
        return (int)get(node, 0);
    }

    private void putCount(final int node, final int count)
    {
        put(node, 0, count);
    }

    private int level(final int node)
    {
        return (int)get(node, LEVEL);
    }

    private int stride(final int node)
    {
        return 0 == level(node) ? LEAF_STRIDE : INNER_STRIDE;
    }

    private int capacity(final int node)
    {
        return ((1 << NODE_SHIFT) - SLOTS) / stride(node);
    }

    private int child(final int node, final int slot)
    {
        return (int)get(node, SLOTS + slot * INNER_STRIDE + 2);
    }
}
