package io.ukehi.internal.raft;

import java.util.HashMap;
import java.util.Map;

/** What a directory remembers of its cluster, in memory. */
public final class InMemoryCluster implements ClusterMemory
{
    private final Map<Integer, long[]> lives = new HashMap<>();
    private final Map<Long, Long> ownLives = new HashMap<>();
    private long identity;
    private long foundIdentity;
    private long lifeNumber;
    private boolean isCopy;

    /** As an older copy of the directory has it. */
    public InMemoryCluster copy()
    {
        final InMemoryCluster copy = new InMemoryCluster();
        copy.lives.putAll(lives);
        copy.ownLives.putAll(ownLives);
        copy.identity = identity;
        copy.foundIdentity = foundIdentity;
        copy.lifeNumber = lifeNumber;
        copy.isCopy = isCopy;
        return copy;
    }

    @Override
    public long identity()
    {
        return identity;
    }

    @Override
    public void identity(final long newIdentity)
    {
        identity = newIdentity;
        foundIdentity = 0;
    }

    @Override
    public long foundIdentity()
    {
        return foundIdentity;
    }

    @Override
    public void foundIdentity(final long newIdentity)
    {
        foundIdentity = newIdentity;
    }

    @Override
    public long lifeNumber()
    {
        return lifeNumber;
    }

    @Override
    public void beginLife(final long number, final long life)
    {
        lifeNumber = number;
        ownLives.put(number, life);
    }

    @Override
    public long ownLife(final long number)
    {
        return ownLives.getOrDefault(number, 0L);
    }

    @Override
    public long lifeOf(final int memberId)
    {
        return lives.getOrDefault(memberId, new long[2])[0];
    }

    @Override
    public long lifeNumberOf(final int memberId)
    {
        return lives.getOrDefault(memberId, new long[2])[1];
    }

    @Override
    public void lifeOf(final int memberId, final long life, final long number)
    {
        lives.put(memberId, new long[]{life, number});
    }

    @Override
    public boolean isCopy()
    {
        return isCopy;
    }

    @Override
    public void isCopy(final boolean value)
    {
        isCopy = value;
    }
}
