package io.ukehi.internal.raft;

/** What a node may have lost, in memory: outlives its process. */
public final class InMemoryDoubt implements DoubtStore
{
    private long doubtfulTo;
    private boolean isNew;
    private int clearCount;

    /** Entries up to an index may have been acknowledged and are gone; a second doubt adds to the first. */
    public InMemoryDoubt raiseTo(final long index)
    {
        doubtfulTo = Math.max(doubtfulTo, index);
        return this;
    }

    /** A data directory that was never used, or lost. */
    public InMemoryDoubt raiseNew()
    {
        isNew = true;
        return raiseTo(Long.MAX_VALUE);
    }

    /** How often the doubt was cleared. */
    public int clearCount()
    {
        return clearCount;
    }

    @Override
    public long doubtfulTo()
    {
        return doubtfulTo;
    }

    @Override
    public void raise(final long storedTerm)
    {
        raiseTo(Long.MAX_VALUE);
    }

    @Override
    public void clear()
    {
        clearCount++;
        doubtfulTo = NO_DOUBT;
        isNew = false;
    }

    @Override
    public boolean isNew()
    {
        return isNew;
    }
}
