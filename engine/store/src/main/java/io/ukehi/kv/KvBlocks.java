package io.ukehi.kv;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.table.Arena;
import io.ukehi.internal.table.SnapshotWalk;
import io.ukehi.internal.table.Tree;

/** Finds the references to a block that the arena moves: it is a node of one tree, or a record in up to three. */
record KvBlocks(Tree tree, KvFinder finder, KvLocks locks, KvExpiry expiry, SnapshotWalk walk) implements Arena.Owner
{
    @Override
    public int length(final long block)
    {
        return tree.blockLength(block);
    }

    @Override
    public void onMoved(final long from, final long to)
    {
        if (tree.isNode(from))
        {
            final boolean isFound = tree.onNodeMoved(from, to) || locks.index.onNodeMoved(from, to) ||
                expiry.index.onNodeMoved(from, to) || walk.onNodeMoved(from, to);
            Invariant.check(isFound, "a node belongs to a tree", from);
        }
        else if (from == tree.locate(from))
        {
            tree.replace(to);
            finder.forget(from);
            locks.onMoved(to);
            expiry.onMoved(to);
        }
        else
        {
            walk.onRecordMoved(from, to);
        }
    }
}
