package io.ukehi.internal.table;

import io.ukehi.internal.assertion.Invariant;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A B+ tree over the records of an {@link Arena}, in unsigned byte order of their keys, on {@link TreeNodes}.
 * <p>
 * Each node has the first eight bytes of its keys, so that most steps of a search stay within the node. An inner node
 * has no copies of keys. It refers to the least record below each child, and is updated when the first slot of a leaf
 * changes. An index has a number in place of these bytes, and so orders records by number, then by key.
 * <p>
 * Invariants: every node but the root has at least {@link TreeNodes#MIN_COUNT} slots, an inner root two; all leaves
 * have the same depth. The order of records depends on the keys alone. The shape of the tree also depends on the
 * history, but has no effect on results.
 * <p>
 * An operation begins with {@link #locate}, which remembers the path; {@link #insert}, {@link #replace} and
 * {@link #remove} act where it ended. O(log n); allocates nothing on the heap. Owned by one thread.
 */
public final class Tree
{
    // With at least 15 slots in a node, 16 levels would have more records than there are addresses.
    private static final int MAX_DEPTH = 16;

    // Instead of a depth: the tree has changed since the last search.
    private static final int NOT_LOCATED = -1;

    private static final int SLOT_BITS = Integer.SIZE - Integer.numberOfLeadingZeros(TreeNodes.MAX_COUNT);

    private static final DirectBuffer NO_KEY = new UnsafeBuffer(new byte[0]);

    private final Arena arena;
    final TreeNodes nodes;
    private final long[] pathNodes = new long[MAX_DEPTH];
    private final int[] pathSlots = new int[MAX_DEPTH];
    private int leafDepth = NOT_LOCATED;
    /** Depth of the last leaf while the path still leads to it; otherwise {@link #NOT_LOCATED}. */
    private int lastLeafDepth = NOT_LOCATED;
    private boolean isFound;
    private long locatedPrefix;
    private long root;
    private long size = 0;
    private long insertions = 0;
    private long scanLeaf;
    private int scanSlot;
    /** Keeps the JIT from dropping the reads of {@link #seekNextOfMany} and {@link #fetchAhead}. */
    private long touched;

    public Tree(final Arena arena)
    {
        this.arena = arena;
        this.nodes = new TreeNodes(arena);
        this.root = nodes.newNode(0);
    }

    /** Starts again with an emptied arena. */
    public void reset()
    {
        root = nodes.newNode(0);
        size = 0;
        leafDepth = NOT_LOCATED;
        lastLeafDepth = NOT_LOCATED;
    }

    /** Frees the memory of an empty tree, which is not used again. */
    public void release()
    {
        Invariant.check(0 == size, "a tree that is given back is empty", size);
        nodes.free(root);
        root = Arena.NULL;
    }

    /** Number of records. */
    public long size()
    {
        return size;
    }

    /** Number of records that were ever inserted. */
    long insertions()
    {
        return insertions;
    }

    /** Whether a block of the arena is a node, of this tree or another one. Otherwise it is a record. */
    public boolean isNode(final long block)
    {
        return nodes.isNode(block);
    }

    /** Length of a node or a record of any tree in the arena. */
    public int blockLength(final long block)
    {
        return nodes.isNode(block) ? nodes.length(block) : TreeRecord.length(arena, block);
    }

    /** The least record below a node of any tree in the arena; {@link Arena#NULL} for the root of an empty tree. */
    public long leastRecord(final long node)
    {
        return 0 == nodes.count(node) ? Arena.NULL : nodes.record(node, 0);
    }

    /**
     * Looks for a key, and remembers the place.
     *
     * @return its record, or {@link Arena#NULL}.
     */
    public long locate(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        return locate(TreeRecord.prefix(key, keyOffset, keyLength), key, keyOffset, keyLength);
    }

    /** As {@link #locate(DirectBuffer, int, int)}. It needs no search for a key above all others, as in a snapshot. */
    public long locateRising(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        if (NOT_LOCATED == lastLeafDepth)
        {
            locateLastLeaf();
        }
        final long leaf = pathNodes[lastLeafDepth];
        final int count = nodes.count(leaf);
        final long prefix = TreeRecord.prefix(key, keyOffset, keyLength);
        if (0 == count || Long.compareUnsigned(prefix, nodes.prefix(leaf, count - 1)) <= 0 &&
            TreeRecord.compare(key, keyOffset, keyLength, arena, nodes.record(leaf, count - 1)) <= 0)
        {
            return locate(prefix, key, keyOffset, keyLength);
        }
        locatedPrefix = prefix;
        isFound = false;
        pathSlots[lastLeafDepth] = TreeNodes.MAX_COUNT == count && lastLeafDepth > 0 ? fillLeftLeaf(leaf) : count;
        leafDepth = lastLeafDepth;
        return Arena.NULL;
    }

    /**
     * Moves slots of the full last leaf to its neighbour, and returns how many stay. No rising key reaches the left
     * half of a split, so the leaves would otherwise take twice the memory.
     */
    private int fillLeftLeaf(final long leaf)
    {
        final long parent = pathNodes[lastLeafDepth - 1];
        final int slot = pathSlots[lastLeafDepth - 1];
        final long left = nodes.child(parent, slot - 1);
        if (nodes.count(left) < TreeNodes.MAX_COUNT)
        {
            nodes.shift(left, leaf, TreeNodes.MAX_COUNT);
            nodes.putSlot(parent, slot, nodes.prefix(leaf, 0), nodes.record(leaf, 0));
        }
        return nodes.count(leaf);
    }

    private void locateLastLeaf()
    {
        long node = root;
        int depth = 0;
        for (; nodes.level(node) > 0; depth++)
        {
            pathNodes[depth] = node;
            pathSlots[depth] = nodes.count(node) - 1;
            node = nodes.child(node, pathSlots[depth]);
        }
        pathNodes[depth] = node;
        lastLeafDepth = depth;
    }

    /** Locates the least record, without a comparison of keys. Returns it; {@link Arena#NULL} if the tree is empty. */
    long locateFirst()
    {
        lastLeafDepth = NOT_LOCATED;
        long node = root;
        for (leafDepth = 0; nodes.level(node) > 0; leafDepth++)
        {
            pathNodes[leafDepth] = node;
            pathSlots[leafDepth] = 0;
            node = nodes.child(node, 0);
        }
        pathNodes[leafDepth] = node;
        pathSlots[leafDepth] = 0;
        isFound = size > 0;
        leafDepth = isFound ? leafDepth : NOT_LOCATED;
        return isFound ? nodes.record(node, 0) : Arena.NULL;
    }

    /** Looks for the key of a record. */
    public long locate(final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return locate(chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset));
    }

    /** Looks for the key of a record among those with a prefix. */
    public long locate(final long prefix, final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return locate(prefix, chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset));
    }

    private long locate(final long prefix, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        lastLeafDepth = NOT_LOCATED;
        locatedPrefix = prefix;
        long node = root;
        int depth = 0;
        while (nodes.level(node) > 0)
        {
            final int found = nodes.search(node, prefix, key, keyOffset, keyLength);
            // Continues in the last child whose least key is not above the key. A key below all others belongs to the
            // leftmost leaf.
            final int slot = found >= 0 ? found : Math.max(0, ~found - 1);
            pathNodes[depth] = node;
            pathSlots[depth] = slot;
            node = nodes.child(node, slot);
            depth++;
        }
        final int found = nodes.search(node, prefix, key, keyOffset, keyLength);
        isFound = found >= 0;
        pathNodes[depth] = node;
        pathSlots[depth] = isFound ? found : ~found;
        leafDepth = depth;
        return isFound ? nodes.record(node, found) : Arena.NULL;
    }

    /** Inserts a record whose key {@link #locate} did not find. */
    public void insert(final long record)
    {
        Invariant.check(leafDepth >= 0 && !isFound, "only a key located in vain is inserted");
        long prefix = locatedPrefix;
        long least = record;
        long child = Arena.NULL;
        int depth = leafDepth;
        int slot = pathSlots[depth];
        if (0 == slot)
        {
            // Only a key below all others gets the first slot of a leaf. It is then the least of every node above.
            for (int i = 0; i < depth; i++)
            {
                nodes.putSlot(pathNodes[i], 0, prefix, record);
            }
        }
        while (TreeNodes.MAX_COUNT == nodes.count(pathNodes[depth]))
        {
            lastLeafDepth = NOT_LOCATED;
            final long left = pathNodes[depth];
            final long right = nodes.split(left);
            final int leftCount = nodes.count(left);
            // The new slot is never the first one on the right, whose least key is known already.
            if (slot > leftCount)
            {
                nodes.insertSlot(right, slot - leftCount, prefix, least, child);
            }
            else
            {
                nodes.insertSlot(left, slot, prefix, least, child);
            }
            prefix = nodes.prefix(right, 0);
            least = nodes.record(right, 0);
            child = right;
            if (0 == depth)
            {
                growRoot(left);
                slot = 1;
                break;
            }
            depth--;
            slot = pathSlots[depth] + 1;
        }
        nodes.insertSlot(pathNodes[depth], slot, prefix, least, child);
        size++;
        insertions++;
        leafDepth = NOT_LOCATED;
    }

    /** Replaces the record just located by another one with the same key. */
    public void replace(final long record)
    {
        Invariant.check(leafDepth >= 0 && isFound, "only a located key is replaced");
        final int slot = pathSlots[leafDepth];
        final long leaf = pathNodes[leafDepth];
        nodes.putSlot(leaf, slot, nodes.prefix(leaf, slot), record);
        carryLeastUp();
    }

    /** Removes the record just located. The caller frees its block. */
    public void remove()
    {
        Invariant.check(leafDepth >= 0 && isFound, "only a located key is removed");
        nodes.removeSlot(pathNodes[leafDepth], pathSlots[leafDepth]);
        size--;
        if (leafDepth > 0)
        {
            carryLeastUp();
        }
        for (int depth = leafDepth; depth > 0 && nodes.count(pathNodes[depth]) < TreeNodes.MIN_COUNT; depth--)
        {
            final long parent = pathNodes[depth - 1];
            final int leftSlot = Math.max(0, pathSlots[depth - 1] - 1);
            final long left = nodes.child(parent, leftSlot);
            final long right = nodes.child(parent, leftSlot + 1);
            if (nodes.count(left) + nodes.count(right) > TreeNodes.MAX_COUNT)
            {
                nodes.shift(left, right, (nodes.count(left) + nodes.count(right)) / 2);
                nodes.putSlot(parent, leftSlot + 1, nodes.prefix(right, 0), nodes.record(right, 0));
                break;
            }
            nodes.merge(left, right);
            nodes.removeSlot(parent, leftSlot + 1);
        }
        if (nodes.level(root) > 0 && 1 == nodes.count(root))
        {
            final long oldRoot = root;
            root = nodes.child(oldRoot, 0);
            nodes.free(oldRoot);
        }
        leafDepth = NOT_LOCATED;
    }

    /**
     * Begins a walk in order of keys, at the given key or after it. It is valid until the tree changes.
     *
     * @param isAfter whether to skip the key itself.
     * @return the first record, or {@link Arena#NULL} at the end.
     */
    public long seek(final DirectBuffer key, final int keyOffset, final int keyLength, final boolean isAfter)
    {
        locate(key, keyOffset, keyLength);
        return beginWalk(isAfter);
    }

    /** The first record whose prefix is not below the given one, unsigned; or {@link Arena#NULL}. */
    public long seek(final long prefix)
    {
        locate(prefix, NO_KEY, 0, 0);
        return beginWalk(false);
    }

    private long beginWalk(final boolean isAfter)
    {
        scanLeaf = pathNodes[leafDepth];
        scanSlot = pathSlots[leafDepth] + (isFound && isAfter ? 1 : 0);
        return scanRecord();
    }

    /** The next record of the walk; {@link Arena#NULL} at the end. */
    public long seekNext()
    {
        scanSlot++;
        return scanRecord();
    }

    /**
     * As {@link #seekNext}, for a long walk. The records of a leaf lie anywhere in the arena. If they are read at once,
     * the CPU waits for all of them together, and not for one after the other.
     */
    long seekNextOfMany()
    {
        final long record = seekNext();
        if (0 == scanSlot)
        {
            touched += nodes.touch(scanLeaf);
        }
        return record;
    }

    /**
     * Begins a walk against the order of keys, at the given key or before it. It is valid until the tree changes.
     *
     * @param isBefore whether to skip the key itself.
     * @return the first record, or {@link Arena#NULL} if there is none.
     */
    public long seekBack(final DirectBuffer key, final int keyOffset, final int keyLength, final boolean isBefore)
    {
        locate(key, keyOffset, keyLength);
        scanLeaf = pathNodes[leafDepth];
        scanSlot = pathSlots[leafDepth] - (isFound && !isBefore ? 0 : 1);
        if (scanSlot >= 0)
        {
            return nodes.record(scanLeaf, scanSlot);
        }
        for (int depth = leafDepth - 1; depth >= 0; depth--)
        {
            if (pathSlots[depth] > 0)
            {
                return seekLastBelow(nodes.child(pathNodes[depth], pathSlots[depth] - 1));
            }
        }
        return Arena.NULL;
    }

    /** Begins a walk at the last record, and returns it; {@link Arena#NULL} if the tree is empty. */
    public long seekLast()
    {
        return 0 == size ? Arena.NULL : seekLastBelow(root);
    }

    private long seekLastBelow(final long node)
    {
        scanLeaf = node;
        while (nodes.level(scanLeaf) > 0)
        {
            scanLeaf = nodes.child(scanLeaf, nodes.count(scanLeaf) - 1);
        }
        scanSlot = nodes.count(scanLeaf) - 1;
        return nodes.record(scanLeaf, scanSlot);
    }

    /** The previous record of the walk; {@link Arena#NULL} before the first one. */
    public long seekPrevious()
    {
        if (scanSlot > 0)
        {
            return nodes.record(scanLeaf, --scanSlot);
        }
        // A leaf has no link to its left neighbour.
        final long record = nodes.record(scanLeaf, 0);
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return seekBack(chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset), true);
    }

    /** The place of the walk, so that several walks can take turns. It is valid until the tree changes. */
    public long place()
    {
        return scanLeaf << SLOT_BITS | scanSlot;
    }

    /** Reads up to so many further records of the walk's leaf at once, in its direction, as in a long walk. */
    public void fetchAhead(final int count, final boolean isAscending)
    {
        final int from = isAscending ? scanSlot + 1 : Math.max(0, scanSlot - count);
        final int to = isAscending ? Math.min(nodes.count(scanLeaf), from + count) : scanSlot;
        touched += nodes.touchRecords(scanLeaf, from, to);
    }

    /** Continues a walk at its {@link #place()}. */
    public void resume(final long place)
    {
        scanLeaf = place >>> SLOT_BITS;
        scanSlot = (int)place & (1 << SLOT_BITS) - 1;
    }

    /** A node was copied. Refers to the copy if the node belongs to this tree, and returns whether it does. */
    public boolean onNodeMoved(final long from, final long to)
    {
        lastLeafDepth = NOT_LOCATED;
        if (from == root)
        {
            root = to;
            return true;
        }
        final int depth = nodes.level(root) - nodes.level(from);
        if (depth <= 0 || 0 == nodes.count(from))
        {
            return false;
        }
        locate(nodes.prefix(from, 0), nodes.record(from, 0));
        leafDepth = NOT_LOCATED;
        if (from != pathNodes[depth])
        {
            return false;
        }
        nodes.putChild(pathNodes[depth - 1], pathSlots[depth - 1], to);
        long left = Arena.NULL;
        for (int i = 0; i < depth; i++)
        {
            if (pathSlots[i] > 0)
            {
                left = nodes.child(pathNodes[i], pathSlots[i] - 1);
            }
            else if (Arena.NULL != left)
            {
                left = nodes.child(left, nodes.count(left) - 1);
            }
        }
        if (Arena.NULL != left)
        {
            nodes.putNext(left, to);
        }
        return true;
    }

    long root()
    {
        return root;
    }

    private long scanRecord()
    {
        // Only an empty root has no slots, so this is at most one step.
        while (scanSlot >= nodes.count(scanLeaf))
        {
            final long next = nodes.next(scanLeaf);
            if (Arena.NULL == next)
            {
                return Arena.NULL;
            }
            scanLeaf = next;
            scanSlot = 0;
        }
        return nodes.record(scanLeaf, scanSlot);
    }

    /** Updates the slots above a leaf, if its first slot has changed. */
    private void carryLeastUp()
    {
        for (int depth = leafDepth; depth > 0 && 0 == pathSlots[depth]; depth--)
        {
            final long node = pathNodes[depth];
            nodes.putSlot(pathNodes[depth - 1], pathSlots[depth - 1], nodes.prefix(node, 0), nodes.record(node, 0));
        }
    }

    private void growRoot(final long left)
    {
        final long newRoot = nodes.newNode(nodes.level(left) + 1);
        nodes.insertSlot(newRoot, 0, nodes.prefix(left, 0), nodes.record(left, 0), left);
        root = newRoot;
        pathNodes[0] = newRoot;
    }
}
