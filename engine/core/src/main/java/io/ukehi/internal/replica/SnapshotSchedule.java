package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.raft.EntryType;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.raft.Role;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides when a replica's next snapshot is due, and how long its writing waits for that of other members. Duty-cycle
 * thread.
 * <p>
 * Snapshots by entries depend on the index, the length and the cluster time of the log's entries, and the length of the
 * last snapshot, which are the same on all members. The distance between two snapshots is {@link
 * SnapshotPolicy#entries()} times a power of two, counted from the log's beginning. So members that took different
 * snapshots, because one was down or still writing, soon have common ones again.
 */
final class SnapshotSchedule
{
    private static final long SECOND_NS = 1_000_000_000L;

    /** Longest wait for one other member. */
    private static final long MAX_TURN_NS = 60 * SECOND_NS;

    /** Factor for the time of a snapshot at the highest rate, because a disk may be slower. */
    private static final double TURN_FACTOR = 1.4;

    /** Election timeouts for which a leader with a damaged snapshot waits for a commit. */
    private static final int COMMIT_TIMEOUTS = 20;
    private static final long MIN_RETRY_NS = SECOND_NS / 10;
    private static final DirectBuffer NO_SESSIONS = new UnsafeBuffer(new byte[0]);

    private final SnapshotPolicy policy;
    private final int memberId;
    private final LongPredicate isSkippedByLeader;
    /** Whether the next snapshot is due at once, regardless of the policy, because somebody waits for it. */
    boolean isRequested;
    boolean isCountingEntries = true;
    private boolean isTimed;
    private long lastNs;
    private long lastBytes;
    /** Grows with each attempt to replace a damaged snapshot, since the disk may be full. */
    private long retryNs;
    /** Since when this member has been a leader with a damaged snapshot; the time of the last check otherwise. */
    private long damagedSinceNs;

    /** @param isSkippedByLeader tells whether a leader skips snapshots of a length. */
    SnapshotSchedule(final SnapshotPolicy policy, final int memberId, final LongPredicate isSkippedByLeader)
    {
        this.isSkippedByLeader = isSkippedByLeader;
        this.policy = policy;
        this.memberId = memberId;
    }

    /**
     * Whether a snapshot is due.
     *
     * @param index         last applied entry.
     * @param clusterTimeNs of that entry.
     * @param appliedBytes  bytes of log that were applied since the replica's start.
     * @param newest        the last snapshot; null if there is none.
     */
    boolean isDue(
        final long index,
        final long clusterTimeNs,
        final long appliedBytes,
        final SnapshotManifest newest,
        final long nowNs)
    {
        if (!isTimed)
        {
            isTimed = true;
            lastNs = nowNs;
        }
        final long entries = index - (null == newest ? 0 : newest.index());
        if (entries <= 0)
        {
            return false;
        }
        if (isRequested)
        {
            return true;
        }
        final long bytes = appliedBytes - lastBytes;
        final boolean isByEntries = isCountingEntries && policy.entries() > 0 && 0 == index % policy.entries() &&
            isWorthIt(index, entries, bytes, null == newest ? 0 : wantedBytes(newest, bytes, clusterTimeNs));
        final boolean isByBytes = policy.bytes() > 0 && bytes >= policy.bytes();
        final boolean isByTime = policy.intervalNs() > 0 && nowNs - lastNs >= policy.intervalNs();
        return (isByEntries || isByBytes || isByTime) && entries >= policy.minEntries();
    }

    /**
     * Whether a snapshot is due in place of a damaged one. With a later index the old files stay until the new ones are
     * durable, so an idle leader appends an entry. But the member that waits for the snapshot may be needed to commit
     * it. Then the leader overwrites the damaged one.
     *
     * @param index last applied entry.
     */
    boolean isReplacementDue(
        final SnapshotStore store, final Raft raft, final RaftLog log, final long index, final long nowNs)
    {
        if (!store.isNewestDamaged())
        {
            retryNs = 0;
            damagedSinceNs = nowNs;
            return false;
        }
        if (log.lastIndex() == store.newest().index())
        {
            raft.propose(EntryType.SESSION_KEEP_ALIVE, NO_SESSIONS, 0, 0);
        }
        damagedSinceNs = Role.LEADER == raft.role() ? damagedSinceNs : nowNs;
        final boolean isStuck = nowNs - damagedSinceNs > COMMIT_TIMEOUTS * raft.longestTimeoutNs();
        final boolean isDue = (index > store.newest().index() || isStuck) && nowNs - lastNs >= retryNs;
        if (isDue && retryNs > 0 && !isRequested)
        {
            // An attempt has failed. Another leader may have a valid snapshot for those who wait.
            raft.transferLeadership();
        }
        isRequested |= isDue;
        return isDue;
    }

    /** How much log the next snapshot by entries waits for, if the log goes on as it has since the last one. */
    private long wantedBytes(final SnapshotManifest newest, final long bytes, final long clusterTimeNs)
    {
        final double bytesOfWait =
            (double)bytes * SnapshotPolicy.MIN_LOG_WAIT_NS / Math.max(1, clusterTimeNs - newest.clusterTimeNs());
        // A leader that skips several snapshots would keep as many times the least log.
        final long least =
            isSkippedByLeader.test(newest.contentLength()) ? 0 : Math.min(policy.minLogBytes(), (long)bytesOfWait);
        return Math.min(Math.max(least, newest.contentLength() / 100 * policy.logPercent()), policy.maxLogBytes());
    }

    private boolean isWorthIt(final long index, final long entries, final long bytes, final long wanted)
    {
        if (bytes >= policy.maxLogBytes())
        {
            return true;
        }
        if (bytes < wanted / 2)
        {
            // The last snapshot was not at a common index.
            return false;
        }
        // The number of steps that recently had this much log, as a power of two. It is rounded up if the log may be
        // that long.
        final long bytesOfStep = Math.max(1, bytes / Math.max(1, entries / policy.entries()));
        final long steps = Math.clamp((wanted + bytesOfStep - 1) / bytesOfStep, 1, 1L << 40);
        final long rounded = Long.highestOneBit(2 * steps - 1);
        final long stride = rounded > policy.maxLogBytes() / bytesOfStep ? Math.max(1, rounded / 2) : rounded;
        return 0 == (index / policy.entries() & stride - 1);
    }

    /** A snapshot was begun or loaded, so all counts start again. */
    void onBegun(final long appliedBytes, final long nowNs)
    {
        isRequested = false;
        retryNs = Math.clamp(2 * retryNs, MIN_RETRY_NS, MAX_TURN_NS);
        lastNs = nowNs;
        lastBytes = appliedBytes;
    }

    /**
     * How long a frozen state waits before it is written, in nanoseconds. Members freeze their states at one index and
     * write them one after the other, so that a majority always has its disks free for the log. The leader comes last.
     *
     * @param length expected length of the snapshot in bytes, about that of the last one.
     */
    long turnNs(final Raft raft, final long length)
    {
        if (isRequested)
        {
            return 0;
        }
        final long durationNs =
            (long)Math.min(MAX_TURN_NS, TURN_FACTOR * SECOND_NS * length / policy.bytesPerSecond());
        return rank(raft) * durationNs;
    }

    /** Number of members that write before this one. */
    private int rank(final Raft raft)
    {
        final Configuration configuration = raft.configuration();
        final int leaderId = raft.leaderId();
        int rank = 0;
        for (final int id : configuration.members())
        {
            final boolean isBefore = id < memberId && id != leaderId;
            rank += memberId == leaderId && id != memberId || isBefore ? 1 : 0;
        }
        return RaftListener.NO_LEADER == leaderId ? 0 : rank;
    }
}
