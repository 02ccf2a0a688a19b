package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.snapshot.SnapshotManifest;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.raft.Role;

/**
 * Decides what stays on the disk below the newest snapshot. A start needs none of it, so its limits follow from what
 * it saves others:
 * <ul>
 *   <li>Every member keeps a short tail of log, for subscribers, and for followers in case it becomes the leader.</li>
 *   <li>A leader keeps log for an absent member up to the length of the snapshot, which it would send otherwise. For
 *   one that answers it keeps twice as much.</li>
 *   <li>A leader keeps all log after a snapshot that it has sent, while the receiver comes closer and the disk does not
 *   run out.</li>
 *   <li>An older snapshot stays while it is short, the log continues it, or no other member has the state. In the last
 *   case the log after the previous one stays too, so that a start can do without a damaged newest one.</li>
 *   <li>A member keeps the log that its archive lacks, up to a limit.</li>
 * </ul>
 * On a tight disk that log and the older snapshots go first, but an archive that works gets a moment to take the log.
 * If that is not enough, the member is <b>short of space</b>. It then keeps only what answering members need. It gives
 * up even that when the log is full, or about to reach the {@link SnapshotReserve}. What a user has set stays in any
 * case. Duty-cycle thread.
 */
final class Retention
{
    private static final long INTERVAL_NS = 100_000_000L;
    /** The log of a member that catches up grows as fast as the network allows. */
    private static final long BEHIND_INTERVAL_NS = 10_000_000L;
    private static final int TAIL_DIVISOR = 16;
    private static final int MIN_LAG_SEGMENTS = 8;
    /** The log needs this much room while a short snapshot is written and checked. */
    static final int RESERVE_SEGMENTS = 8;
    private static final int SHORT_SNAPSHOT_SEGMENTS = 4;
    private static final int BACKLOG_SEGMENTS = 2;
    /** The log may take this many segments before a look sees that the free length has fallen. */
    private static final int UNSEEN_SEGMENTS = 3;
    /** A look gets what the helper has measured after the one before, or a little later. */
    private static final int STALE_LOOKS = 3;

    private final SnapshotPolicy policy;
    private final SnapshotStore store;
    private final RaftLog log;
    private final CatchUp catchUp;
    private boolean hasLooked;
    private long lookedNs;
    /** The log gives up a limited number of segments at a time, so it may not have reached this index yet. */
    private long keptFrom;
    /** The first entry that stays on a full disk. */
    private long essentialFrom;
    private boolean isTight;
    /** Looks until the free length includes what was last given up. */
    private int staleLooks;
    private boolean isShortOfSpace;
    private boolean isRunningOut;
    private boolean isApplyingFirst;
    private long lastAppliedIndex;

    /** As {@link SnapshotReserve#wantedLength}. */
    long reservedLength;
    /** Free bytes of the disk at the last look. */
    long freeLength = Long.MAX_VALUE;
    /** Whether the leader's snapshot has found the disk full. */
    boolean isTransferFull;
    /** Null if the member has no archive. */
    ArchiveFeed archive;

    Retention(final SnapshotPolicy policy, final SnapshotStore store, final RaftLog log, final CatchUp catchUp)
    {
        this.policy = policy;
        this.store = store;
        this.log = log;
        this.catchUp = catchUp;
    }

    /** Whether the disk may have no room for the next snapshot and the log that accrues while it is written. */
    boolean isShortOfSpace()
    {
        return isShortOfSpace;
    }

    /** Whether the disk has no room for what only others need. */
    boolean isTight()
    {
        return isTight;
    }

    /** Whether space is short, and nothing but a new snapshot will change that. */
    boolean needsSnapshot()
    {
        return isShortOfSpace && !isApplyingFirst && 0 == staleLooks;
    }

    /** The bytes of log that only others need. They count until the flusher has deleted their files. */
    long dispensableLength()
    {
        return log.lengthBefore(store.isNewestDamaged() ? 0 : essentialFrom);
    }

    /** Whether so little is free that the next snapshot cannot wait for those of other members. */
    boolean isRunningOut()
    {
        return isRunningOut;
    }

    /**
     * Whether a member that is short of space applies its log before it takes more entries, or a snapshot. One of an
     * early state would free little log, and might leave no room for the next one.
     */
    boolean isApplyingFirst()
    {
        return isApplyingFirst;
    }

    /**
     * @param stateLength   expected length of the next snapshot.
     * @param writtenLength bytes of it that have their room already.
     */
    void onCycle(
        final Raft raft, final long appliedIndex, final long stateLength, final long writtenLength, final long nowNs)
    {
        if (!hasLooked || nowNs - lookedNs >= (catchUp.isUpToDate() ? INTERVAL_NS : BEHIND_INTERVAL_NS))
        {
            look(raft, appliedIndex, stateLength, writtenLength, nowNs);
        }
        // A member that applies nothing may be waiting for a later entry. One with the whole log cannot decline any.
        isApplyingFirst = isShortOfSpace && !catchUp.isUpToDate() && appliedIndex > lastAppliedIndex &&
            log.lastIndex() < raft.leaderCommitIndex() &&
            log.indexBefore(raft.commitIndex() + 1, BACKLOG_SEGMENTS * policy.segmentLength()) > appliedIndex + 1;
        lastAppliedIndex = appliedIndex;
    }

    private void look(
        final Raft raft, final long appliedIndex, final long stateLength, final long writtenLength, final long nowNs)
    {
        hasLooked = true;
        lookedNs = nowNs;
        freeLength = store.freeLength();
        // A member that catches up fills its disk too fast to count on more than is free.
        final boolean isCalm = catchUp.isUpToDate();
        final double room =
            (double)freeLength + (isCalm ? writtenLength : 0) - RESERVE_SEGMENTS * policy.segmentLength();
        isTight = policy.isAdaptive() &&
            (isTransferFull || log.isFull() || room < 1.5 * stateLength || isNearReserve());
        // A received snapshot is in the store before it has replaced the state.
        final boolean mayRemove =
            null != store.newest() && store.newest().index() <= appliedIndex && !store.isNewestDamaged();
        if (mayRemove)
        {
            removeOlder(raft);
        }

        final boolean isFreeing = store.isRemoving() || STALE_LOOKS == staleLooks && log.isPurging();
        staleLooks = isFreeing ? STALE_LOOKS : Math.max(0, staleLooks - 1);
        isShortOfSpace = isTight && (isShortOfSpace || log.isFull() || !isCalm || 0 == staleLooks);
        isRunningOut = isShortOfSpace && (log.isFull() || room < 1.25 * stateLength);
        if (mayRemove)
        {
            keptFrom = isShortOfSpace || isFollowingPeers(raft) ? keepFrom(raft) : keptFrom;
            purge();
        }
    }

    /**
     * A former leader keeps what it has kept, because it may lead again. A set lag applies only when a snapshot is
     * taken. Otherwise a member that has just received the previous one would lose the log after it.
     */
    private boolean isFollowingPeers(final Raft raft)
    {
        return policy.isAdaptive() && Role.LEADER == raft.role() && SnapshotPolicy.BY_BYTES == policy.lagEntries();
    }

    /** A snapshot of this member's state has become durable. */
    void onTaken(final Raft raft)
    {
        staleLooks = STALE_LOOKS;
        keptFrom = keepFrom(raft);
        purge();
        removeOlder(raft);
    }

    private void purge()
    {
        final long index = null == archive ? keptFrom : archive.keptFrom(keptFrom, isTight);
        if (index > log.firstIndex())
        {
            log.purgeTo(index);
        }
    }

    private void removeOlder(final Raft raft)
    {
        if (isTight || !isAlone(raft))
        {
            store.removeOlder(
                isTight && SnapshotPolicy.BY_BYTES == policy.tailEntries() ? Long.MAX_VALUE : log.firstIndex() - 1,
                isTight ? 0 : SHORT_SNAPSHOT_SEGMENTS * policy.segmentLength());
        }
    }

    private static boolean isAlone(final Raft raft)
    {
        return 1 == raft.configuration().members().length;
    }

    private long keepFrom(final Raft raft)
    {
        final SnapshotManifest newest = store.newest();
        final long tail = Math.max(policy.segmentLength(), newest.contentLength() / TAIL_DIVISOR);
        final long lag = Math.max(MIN_LAG_SEGMENTS * policy.segmentLength(), newest.contentLength());
        final long tailFrom = Math.min(below(policy.tailEntries(), isShortOfSpace ? 0 : tail), fallbackFrom(raft));
        final boolean isLagSet = SnapshotPolicy.BY_BYTES != policy.lagEntries();
        essentialFrom = isLagSet ? 0 : tailFrom;
        if (!isLagSet && (log.isFull() || isNearReserve()))
        {
            return tailFrom;
        }
        final long closerFrom = isRunningOut ? Long.MAX_VALUE : raft.snapshots().neededAfterSnapshotsFrom();
        return Math.min(Math.min(tailFrom, closerFrom), raft.snapshots().neededFrom(
            below(policy.lagEntries(), isShortOfSpace ? 0 : lag), below(policy.lagEntries(), 2 * lag)));
    }

    /** Whether a member that catches up may take entries while it writes a snapshot. It would lose ground otherwise. */
    boolean hasRoomBesideReserve()
    {
        return reservedLength > 0 &&
            freeLength - reservedLength > (UNSEEN_SEGMENTS + BACKLOG_SEGMENTS) * policy.segmentLength();
    }

    private boolean isNearReserve()
    {
        return 0 == staleLooks && reservedLength > 0 &&
            freeLength < reservedLength + UNSEEN_SEGMENTS * policy.segmentLength() - log.spareLength();
    }

    /** The first entry that a start needs if the newest snapshot is damaged and no peer can replace it. */
    private long fallbackFrom(final Raft raft)
    {
        final boolean isKept = isAlone(raft) && !isTight && SnapshotPolicy.BY_BYTES == policy.tailEntries() &&
            store.previousIndex() >= Math.max(1, log.firstIndex() - 1);
        return isKept ? store.previousIndex() + 1 : Long.MAX_VALUE;
    }

    /** The index that lies so many entries below the newest snapshot's end, or so many bytes if nobody has set them. */
    private long below(final long entries, final long bytes)
    {
        final long end = store.newest().index() + 1;
        return SnapshotPolicy.BY_BYTES == entries ? log.indexBefore(end, bytes) : end - entries;
    }
}
