package io.ukehi.internal.consensus;

import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.Refusal;

/**
 * Watches how long this node's disk takes to make entries durable. A leader's slow disk does not endanger the data, but
 * delays the clients. Then another member should lead, until this node has seen as a follower that its disk is quick.
 * <p>
 * The same is true for a full disk, if others have room: a leader that cannot store its first entry cannot even answer
 * reads.
 * <p>
 * It watches one entry at a time, from the cycle after its append. The disk is slow if several entries in a row are
 * slow; a single slow fsync does not count.
 */
final class DiskWatch
{
    private final RaftConfig config;
    private final RaftLog log;
    private long watchedIndex;
    private long watchedNs;
    private boolean isWatching;
    private boolean isLate;
    /** Whether the last entries in a row were slow or quick, and since when. */
    private boolean isRunLate;
    private long runSinceNs;
    private boolean isSlow;
    private boolean isFull;
    private long fullSinceNs;

    DiskWatch(final RaftConfig config, final RaftLog log)
    {
        this.config = config;
        this.log = log;
    }

    /** Forgets a full disk, because leadership begins, or an attempt to hand it over was made. */
    void begin()
    {
        isFull = false;
    }

    /** Receives the result of an append. */
    void onAppend(final long result, final long nowNs)
    {
        if (!Refusal.STORAGE_FULL.is(result))
        {
            isFull = isFull && log.isNearlyOut();
        }
        else if (!isFull)
        {
            isFull = true;
            fullSinceNs = nowNs;
        }
    }

    /** Whether there has been no room for a command for an election timeout, and still is none. */
    boolean isFullForLong(final long nowNs)
    {
        return isFull && nowNs - fullSinceNs >= config.electionTimeoutMaxNs && log.isFull();
    }

    /** Whether all watched entries were slow for the tolerated time, and have not been quick for as long since. */
    boolean isSlow()
    {
        return isSlow;
    }

    /** Whether the disk is slow, and so is the entry that is watched in this cycle. */
    boolean isSlowNow()
    {
        return isSlow && isLate;
    }

    /** Called once in a cycle. Returns whether {@link #isSlow()} has changed. */
    boolean doWork(final long nowNs)
    {
        if (0 == config.slowDiskThresholdNs)
        {
            return false;
        }
        final boolean wasSlow = isSlow;
        // A follower may remove the watched entry.
        isWatching &= watchedIndex <= log.lastIndex();
        isLate = isWatching && nowNs - watchedNs > config.slowDiskThresholdNs;
        if (isWatching)
        {
            isWatching = log.durableIndex() < watchedIndex;
            if (isLate || !isWatching)
            {
                onEntry(watchedNs, nowNs);
            }
        }
        else if (watchedIndex != log.lastIndex() && log.durableIndex() == log.lastIndex())
        {
            // The entry was durable before this class could watch it.
            watchedIndex = log.lastIndex();
            onEntry(nowNs, nowNs);
        }
        if (!isWatching && log.durableIndex() < log.lastIndex())
        {
            isWatching = true;
            watchedIndex = log.lastIndex();
            watchedNs = nowNs;
        }
        return isSlow != wasSlow;
    }

    private void onEntry(final long appendedNs, final long nowNs)
    {
        if (isLate != isRunLate)
        {
            isRunLate = isLate;
            runSinceNs = appendedNs;
        }
        if (nowNs - runSinceNs >= config.slowDiskTimeoutNs)
        {
            isSlow = isRunLate;
        }
    }
}
