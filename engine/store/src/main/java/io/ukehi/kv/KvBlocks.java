package io.ukehi.kv;

import io.ukehi.internal.assertion.Invariant;

/** Finds the references to a block that the arena moves: it is a node of one tree, or a record in up to three. */
record KvBlocks(KvArena arena, KvTree tree, KvLocks locks, KvExpiry expiry, KvSnapshot snapshot)
    implements KvArena.Owner
{
    @Override
    public int length(final long block)
    {
        return tree.nodes.isNode(block) ? tree.nodes.length(block) : KvRecord.length(arena, block);
    }

    @Override
    public void onMoved(final long from, final long to)
    {
        final KvTree kept = snapshot.kept();
        if (tree.nodes.isNode(from))
        {
            final boolean isFound = tree.onNodeMoved(from, to) || locks.index.onNodeMoved(from, to) ||
                expiry.index.onNodeMoved(from, to) || null != kept && kept.onNodeMoved(from, to);
            Invariant.check(isFound, "a node belongs to a tree", from);
        }
        else if (from == tree.locate(from))
        {
            tree.replace(to);
            locks.onMoved(to);
            expiry.onMoved(to);
        }
        else
        {
            final boolean isKept = null != kept && from == kept.locate(from);
            Invariant.check(isKept, "a record is in the store or kept for a snapshot", from);
            kept.replace(to);
        }
    }
}
