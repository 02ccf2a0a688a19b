package io.ukehi.internal.table;

import io.ukehi.internal.assertion.Invariant;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A B+ tree over the records of an {@link Arena}, in unsigned byte order of their keys, on {@link TreeNodes}.
 * <p>
 * Each node has eight bytes of each of its keys, so that most steps of a search stay within the node. An inner node
 * has no copies of keys. It refers to the least record below each child, and is updated when the first slot of a leaf
 * changes. An index has a number in place of these bytes, and so orders records by number, then by key.
 * <p>
 * Invariants: every node but the root has at least {@link TreeNodes#MIN_COUNT} slots, an inner root two; all leaves
 * have the same depth. The order of records depends on the keys alone. The shape of the tree also depends on the
 * history, but has no effect on results.
 * <p>
 * An operation begins with {@link #locate}, which remembers the path; {@link #insert}, {@link #replace} and
 * {@link #remove} act where it ended. While searches keep ending in the same leaf, as for the lines of one order, the
 * next one tries that leaf first. O(log n); allocates nothing on the heap. Owned by one thread.
 */
public final class Tree
{
    // With at least 15 slots in a node, 16 levels would have more records than there are addresses.
    private static final int MAX_DEPTH = 16;

    // Instead of a depth: the tree has changed since the last search.
    private static final int NOT_LOCATED = -1;

    /** The result of a search in a node, for a key that belongs before its first slot. */
    private static final int BELOW_ALL = ~0;

    /** After so many searches that have ended in another leaf than the one before, all begin at the root. */
    private static final int MAX_LEAF_CHANGES = 2;

    private static final int SLOT_BITS = Integer.SIZE - Integer.numberOfLeadingZeros(TreeNodes.MAX_COUNT);

    private static final DirectBuffer NO_KEY = new UnsafeBuffer(new byte[0]);

    private final Arena arena;
    final TreeNodes nodes;
    private final long[] pathNodes = new long[MAX_DEPTH];
    private final int[] pathSlots = new int[MAX_DEPTH];
    private int leafDepth = NOT_LOCATED;
    /** The depth of the leaf to which the path leads; {@link #NOT_LOCATED} if nodes were split, joined or moved. */
    private int pathDepth = NOT_LOCATED;
    /** How many more searches try that leaf first. */
    private int leafTries;
    private long descents;
    private boolean isFound;
    private long locatedHead;
    /** Whether the sought key has the stem of the node that was searched last, and if so, its next eight bytes. */
    private boolean hasStem;
    private long soughtWord;
    private long root;
    private long size = 0;
    private long insertions = 0;
    private long scanLeaf;
    private int scanSlot;
    /** Keeps the JIT from dropping the reads of {@link #seekNextOfMany} and {@link #fetchAhead}. */
    private long touched;

    public Tree(final Arena arena)
    {
        this(arena, false);
    }

    private Tree(final Arena arena, final boolean isIndex)
    {
        this.arena = arena;
        this.nodes = new TreeNodes(arena, isIndex);
        this.root = nodes.newNode(0);
    }

    /** Returns an empty index, whose records are located with {@link #locate(long, long)}. */
    public static Tree newIndex(final Arena arena)
    {
        return new Tree(arena, true);
    }

    /** Starts again with an emptied arena. */
    public void reset()
    {
        root = nodes.newNode(0);
        size = 0;
        forgetPath();
    }

    private void forgetPath()
    {
        leafDepth = NOT_LOCATED;
        pathDepth = NOT_LOCATED;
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

    /** Number of searches that have begun at the root. */
    public long descents()
    {
        return descents;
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
        return locate(TreeRecord.keyWord(key, keyOffset, keyLength, 0), key, keyOffset, keyLength);
    }

    /** As {@link #locate(DirectBuffer, int, int)}. It needs no search for a key above all others, as in a snapshot. */
    public long locateRising(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final long head = TreeRecord.keyWord(key, keyOffset, keyLength, 0);
        if (NOT_LOCATED == pathDepth || Arena.NULL != nodes.next(pathNodes[pathDepth]))
        {
            return locate(head, key, keyOffset, keyLength);
        }
        final long leaf = pathNodes[pathDepth];
        final int count = nodes.count(leaf);
        if (0 == count || Long.compareUnsigned(head, nodes.head(leaf, count - 1)) <= 0 &&
            TreeRecord.compare(key, keyOffset, keyLength, arena, nodes.record(leaf, count - 1)) <= 0)
        {
            return locate(head, key, keyOffset, keyLength);
        }
        locatedHead = head;
        isFound = false;
        pathSlots[pathDepth] = TreeNodes.MAX_COUNT == count && pathDepth > 0 ? fillLeftLeaf(leaf) : count;
        leafDepth = pathDepth;
        return Arena.NULL;
    }

    /**
     * Moves slots of the full last leaf to its neighbour, and returns how many stay. No rising key reaches the left
     * half of a split, so the leaves would otherwise take twice the memory.
     */
    private int fillLeftLeaf(final long leaf)
    {
        final long parent = pathNodes[pathDepth - 1];
        final int slot = pathSlots[pathDepth - 1];
        final long left = nodes.child(parent, slot - 1);
        if (nodes.count(left) < TreeNodes.MAX_COUNT)
        {
            nodes.shift(left, leaf, TreeNodes.MAX_COUNT);
            nodes.putSlot(parent, slot, nodes.head(leaf, 0), nodes.record(leaf, 0));
        }
        return nodes.count(leaf);
    }

    /** Locates the least record, without a comparison of keys. Returns it; {@link Arena#NULL} if the tree is empty. */
    long locateFirst()
    {
        pathDepth = NOT_LOCATED;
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
        if (leafDepth >= 0 && record == located())
        {
            return record;
        }
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return locate(chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset));
    }

    /** Looks for the key of a record among those with a head, which is the number in an index. */
    public long locate(final long head, final long record)
    {
        final UnsafeBuffer chunk = arena.chunk(record);
        final int offset = Arena.offset(record);
        return locate(head, chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset));
    }

    /** Locates a key if it belongs to the leaf where the last searches have ended, and returns whether it does. */
    public boolean locateNearby(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        return locateNearby(TreeRecord.keyWord(key, keyOffset, keyLength, 0), key, keyOffset, keyLength);
    }

    /** The record of the key that was just located, or {@link Arena#NULL}. */
    public long located()
    {
        return isFound ? nodes.record(pathNodes[leafDepth], pathSlots[leafDepth]) : Arena.NULL;
    }

    private boolean locateNearby(final long head, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        // A key that was just missing is often inserted next.
        final boolean isLikely = leafTries > 0 || head == locatedHead && leafDepth >= 0 && !isFound;
        locatedHead = head;
        leafDepth = NOT_LOCATED;
        if (isLikely && pathDepth > 0)
        {
            final long leaf = pathNodes[pathDepth];
            final long next = nodes.next(leaf);
            final int found = search(leaf, 0, key, keyOffset, keyLength);
            if (BELOW_ALL != found && (~found < nodes.count(leaf) || Arena.NULL == next ||
                BELOW_ALL == search(next, 0, key, keyOffset, keyLength)))
            {
                leafTries = leafTries > 0 ? MAX_LEAF_CHANGES : 0;
                endSearch(leaf, pathDepth, found);
            }
        }
        return NOT_LOCATED != leafDepth;
    }

    private long locate(final long head, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        if (!locateNearby(head, key, keyOffset, keyLength))
        {
            descend(key, keyOffset, keyLength);
        }
        return located();
    }

    private void descend(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        descents++;
        long node = root;
        int known = 0;
        for (int depth = 0; ; depth++)
        {
            final int found = search(node, known, key, keyOffset, keyLength);
            if (0 == nodes.level(node))
            {
                leafTries = node == pathNodes[depth] ? MAX_LEAF_CHANGES : Math.max(0, leafTries - 1);
                endSearch(node, depth, found);
                return;
            }
            // Continues in the last child whose least key is not above the key. A key below all others belongs to the
            // leftmost leaf.
            final int slot = found >= 0 ? found : Math.max(0, ~found - 1);
            known = hasStem ? nodes.stemLength(node) + TreeNodes.equalBytes(soughtWord, nodes.prefix(node, slot)) : 0;
            pathNodes[depth] = node;
            pathSlots[depth] = slot;
            node = nodes.child(node, slot);
        }
    }

    /**
     * As {@link TreeNodes#search}, for any key.
     *
     * @param known the number of bytes that the key is known to share with the node's least key. The parent's slot
     *              usually shows the whole stem, so that no record has to be read.
     */
    private int search(
        final long node, final int known, final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        final int stemLength = nodes.stemLength(node);
        final int order = known >= stemLength ? 0 : nodes.compareWithStem(node, known, key, keyOffset, keyLength);
        hasStem = 0 == order;
        if (!hasStem)
        {
            return order < 0 ? BELOW_ALL : ~nodes.count(node);
        }
        soughtWord = 0 == stemLength ? locatedHead : TreeRecord.keyWord(key, keyOffset, keyLength, stemLength);
        return nodes.search(node, soughtWord, key, keyOffset, keyLength);
    }

    private void endSearch(final long leaf, final int depth, final int found)
    {
        isFound = found >= 0;
        pathNodes[depth] = leaf;
        pathSlots[depth] = isFound ? found : ~found;
        leafDepth = depth;
        pathDepth = depth;
    }

    /** Inserts a record whose key {@link #locate} did not find. */
    public void insert(final long record)
    {
        Invariant.check(leafDepth >= 0 && !isFound, "only a key located in vain is inserted");
        long head = locatedHead;
        long least = record;
        long child = Arena.NULL;
        int depth = leafDepth;
        int slot = pathSlots[depth];
        if (0 == slot)
        {
            // Only a key below all others gets the first slot of a leaf. It is then the least of every node above.
            for (int i = 0; i < depth; i++)
            {
                nodes.putSlot(pathNodes[i], 0, head, record);
            }
        }
        while (TreeNodes.MAX_COUNT == nodes.count(pathNodes[depth]))
        {
            pathDepth = NOT_LOCATED;
            final long left = pathNodes[depth];
            final long right = nodes.split(left);
            final int leftCount = nodes.count(left);
            // The new slot is never the first one on the right, whose least key is known already.
            if (slot > leftCount)
            {
                nodes.insertSlot(right, slot - leftCount, head, least, child);
            }
            else
            {
                nodes.insertSlot(left, slot, head, least, child);
            }
            head = nodes.head(right, 0);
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
        nodes.insertSlot(pathNodes[depth], slot, head, least, child);
        size++;
        insertions++;
        leafDepth = NOT_LOCATED;
    }

    /** Replaces the record just located by another one with the same key. */
    public void replace(final long record)
    {
        Invariant.check(leafDepth >= 0 && isFound, "only a located key is replaced");
        nodes.putRecord(pathNodes[leafDepth], pathSlots[leafDepth], record);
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
            pathDepth = NOT_LOCATED;
            final long parent = pathNodes[depth - 1];
            final int leftSlot = Math.max(0, pathSlots[depth - 1] - 1);
            final long left = nodes.child(parent, leftSlot);
            final long right = nodes.child(parent, leftSlot + 1);
            if (nodes.count(left) + nodes.count(right) > TreeNodes.MAX_COUNT)
            {
                nodes.shift(left, right, (nodes.count(left) + nodes.count(right)) / 2);
                nodes.putSlot(parent, leftSlot + 1, nodes.head(right, 0), nodes.record(right, 0));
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

    /** The first record whose head is not below the given one, unsigned; or {@link Arena#NULL}. */
    public long seek(final long head)
    {
        locate(head, NO_KEY, 0, 0);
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
        forgetPath();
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
        locate(nodes.head(from, 0), nodes.record(from, 0));
        forgetPath();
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
            nodes.putSlot(pathNodes[depth - 1], pathSlots[depth - 1], nodes.head(node, 0), nodes.record(node, 0));
        }
    }

    private void growRoot(final long left)
    {
        final long newRoot = nodes.newNode(nodes.level(left) + 1);
        nodes.insertSlot(newRoot, 0, nodes.head(left, 0), nodes.record(left, 0), left);
        root = newRoot;
        pathNodes[0] = newRoot;
    }
}
