package io.ukehi.internal.raft;

/**
 * The record of entries that a node may have acknowledged and lost. Recovery of the log writes it; it is durable until
 * the entries are back. Called by the duty-cycle thread.
 */
public interface DoubtStore
{
    /** Result of {@link #doubtfulTo()} if nothing can be missing. Indexes begin at 1. */
    long NO_DOUBT = 0;

    /** For a log that never loses durable entries. */
    DoubtStore NONE = new DoubtStore()
    {
        @Override
        public long doubtfulTo()
        {
            return NO_DOUBT;
        }

        @Override
        public void clear()
        {
        }
    };

    /**
     * Highest index that this node may have acknowledged in an earlier run without holding it now,
     * {@link Long#MAX_VALUE} if any may be, {@link #NO_DOUBT} if none.
     */
    long doubtfulTo();

    /**
     * Ends the doubt; durable on return. A failure stops the node before it votes or acknowledges anything.
     */
    void clear();

    /**
     * Records that this node may have lost any entry that it ever acknowledged; durable on return.
     *
     * @param storedTerm highest term that the node has stored.
     */
    default void raise(final long storedTerm)
    {
    }

    /**
     * Whether the doubt comes from a new data directory. Only the other members know whether the node has ever
     * acknowledged anything.
     */
    default boolean isNew()
    {
        return false;
    }
}
