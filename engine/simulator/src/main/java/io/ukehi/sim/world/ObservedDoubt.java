package io.ukehi.sim.world;

import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.sim.environment.Rule;
import java.util.Arrays;

/**
 * Passes a node's doubt to Raft, and checks it. This class knows, over all runs of the node, which durable
 * entries are really lost. The node must be in doubt about at least these until it has the committed ones again.
 */
final class ObservedDoubt implements DoubtStore
{
    private final SimNode node;
    private DoubtStore store;
    /**
     * Highest index that the node had made durable and has lost; {@link #NO_DOUBT} if it has lost nothing, or has
     * vouched for nothing yet: in doubt since its directory was new, it owes nobody anything.
     */
    private long lostTo = NO_DOUBT;
    private long[] lostDigests = new long[16];
    /** Who has never lived is new, and counts as little. */
    private boolean isDoubtful = true;
    private boolean isWriting;

    ObservedDoubt(final SimNode node)
    {
        this.node = node;
    }

    /** A run begins; before the log is told. */
    void attach(final DoubtStore found)
    {
        store = found;
        isDoubtful = NO_DOUBT != store.doubtfulTo();
        isWriting = false;
        Rule.check(store.doubtfulTo() >= lostTo, "a doubt is kept until it is healed", node.id(), lostTo);
    }

    void detach()
    {
        store = null;
    }

    /**
     * The log that was found lacks entries that had been durable: right only if the node knows.
     *
     * @param digests by index, of what was in the log.
     * @param index   the last that had been durable.
     */
    void lost(final long[] digests, final int index)
    {
        if (lostDigests.length < digests.length)
        {
            lostDigests = Arrays.copyOf(lostDigests, digests.length);
        }
        System.arraycopy(digests, 0, lostDigests, 0, digests.length);
        Rule.check(store.doubtfulTo() >= index, "what was durable is there after a restart, or in doubt",
            node.id(), index);
        if (!store.isNew())
        {
            lostTo = Math.max(lostTo, index);
        }
    }

    /** Whether an entry, with all before it, was lost and may be found again: a disk may give back what it had not. */
    boolean wasLost(final int index, final long digest)
    {
        return index < lostDigests.length && lostDigests[index] == digest;
    }

    /** The highest index that was lost and is not known to be made good; {@link #NO_DOUBT} if there is none. */
    long lostTo()
    {
        return lostTo;
    }

    /** Whether the node is in doubt, or was at the end of its last run. */
    boolean isDoubtful()
    {
        return isDoubtful;
    }

    /** Whether the node died while it began or ended a doubt: only its next start tells which of the two it has. */
    boolean isUnclear()
    {
        return isWriting;
    }

    @Override
    public long doubtfulTo()
    {
        return store.doubtfulTo();
    }

    @Override
    public boolean isNew()
    {
        return store.isNew();
    }

    @Override
    public void raise(final long storedTerm)
    {
        isWriting = true;
        store.raise(storedTerm);
        isWriting = false;
        isDoubtful = true;
    }

    @Override
    public void clear()
    {
        if (NO_DOUBT != lostTo)
        {
            node.world().invariants().onHealed(node, lostDigests, lostTo);
            // Made good from here on, even if the node dies over forgetting the doubt and is in doubt of less later.
            lostTo = NO_DOUBT;
        }
        isWriting = true;
        store.clear();
        isWriting = false;
        isDoubtful = false;
    }
}
