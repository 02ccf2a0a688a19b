package io.ukehi.internal.raft;

import org.agrona.collections.LongHashSet;

/** What can go wrong with the disk of an {@link InMemoryLog}. */
public abstract sealed class FaultyLog implements RaftLog permits InMemoryLog
{
    /** The disk has failed: the node has to end. */
    public static final class FailedException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        FailedException()
        {
            super("the log cannot be written");
        }
    }

    static final int UNLIMITED = Integer.MAX_VALUE;

    final LongHashSet damaged = new LongHashSet();
    long damagedIndex;
    int room = UNLIMITED;
    boolean isFull;
    boolean isFlushHeld;
    int callsUntilFailure = UNLIMITED;

    /** Whether a flush waits for {@link InMemoryLog#completeFlush()}; otherwise it is complete at once. */
    public void holdFlushes(final boolean isHeld)
    {
        isFlushHeld = isHeld;
    }

    /** Whether the disk is full: appends get {@link Refusal#STORAGE_FULL}. */
    public void full(final boolean isFullNow)
    {
        isFull = isFullNow;
    }

    @Override
    public boolean hasRoom()
    {
        return room > 0 && !isFull;
    }

    @Override
    public boolean isFull()
    {
        return isFull;
    }

    /** For how many more entries there is room, then {@link Refusal#BACK_PRESSURED}. */
    public void room(final int entries)
    {
        room = entries;
    }

    /** Takes back every limit of {@link #room}. */
    public void ampleRoom()
    {
        room = UNLIMITED;
    }

    /** After so many more changes the disk fails, before the change is made or after it; a crash ends that. */
    public void failAfter(final int changes)
    {
        callsUntilFailure = changes;
    }

    final void touchDisk()
    {
        if (UNLIMITED != callsUntilFailure && 0 == callsUntilFailure--)
        {
            throw new FailedException();
        }
    }

    /**
     * Until a crash an entry can be read no more, as if memory had forgotten it; the log knows it once somebody tries,
     * or {@link #scrub} comes by.
     */
    public void damage(final long index)
    {
        damaged.add(index);
    }

    /** Whether any entry can be read no more, known or not. */
    public boolean isDamaged()
    {
        return !damaged.isEmpty();
    }

    /** Looks for damage that nobody has come across. */
    public void scrub()
    {
        damagedIndex = damaged.stream().mapToLong(Long::longValue).min().orElse(0);
    }

    @Override
    public long damagedIndex()
    {
        return damagedIndex;
    }
}
