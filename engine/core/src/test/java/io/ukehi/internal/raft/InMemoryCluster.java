package io.ukehi.internal.raft;

import java.util.HashMap;
import java.util.Map;

/** What a directory remembers of its cluster, in memory. */
public final class InMemoryCluster implements ClusterMemory
{
    private final Map<Integer, long[]> runIds = new HashMap<>();
    private final Map<Long, Long> ownRunIds = new HashMap<>();
    private long identity;
    private long foundIdentity;
    private long runNumber;
    private boolean isCopy;

    /** As an older copy of the directory has it. */
    public InMemoryCluster copy()
    {
        final InMemoryCluster copy = new InMemoryCluster();
        copy.runIds.putAll(runIds);
        copy.ownRunIds.putAll(ownRunIds);
        copy.identity = identity;
        copy.foundIdentity = foundIdentity;
        copy.runNumber = runNumber;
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
    public long runNumber()
    {
        return runNumber;
    }

    @Override
    public void beginRun(final long number, final long runId)
    {
        runNumber = number;
        ownRunIds.put(number, runId);
    }

    @Override
    public void forgetRunsUpTo(final long number)
    {
        ownRunIds.keySet().removeIf(earlier -> earlier <= number);
    }

    @Override
    public long ownRunId(final long number)
    {
        return ownRunIds.getOrDefault(number, 0L);
    }

    @Override
    public long runIdOf(final int memberId)
    {
        return runIds.getOrDefault(memberId, new long[2])[0];
    }

    @Override
    public long runNumberOf(final int memberId)
    {
        return runIds.getOrDefault(memberId, new long[2])[1];
    }

    @Override
    public void runIdOf(final int memberId, final long runId, final long number)
    {
        runIds.put(memberId, new long[]{runId, number});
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
