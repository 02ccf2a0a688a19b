package io.ukehi.internal.replica;

import io.ukehi.internal.archive.link.ArchiveFile;
import io.ukehi.internal.archive.link.ArchiveLink;
import io.ukehi.internal.raft.RaftListener;
import io.ukehi.internal.raft.RaftLog;
import io.ukehi.internal.raft.Rehearsal;
import io.ukehi.internal.snapshot.SnapshotHold;

/**
 * The duty cycle's side of an archive. It tells the archiver how far it may read, keeps the log and the snapshot that
 * the archiver needs, and measures the lag, which an archiver that hangs could not do. It allocates only to hold a
 * snapshot.
 */
final class ArchiveFeed
{
    private static final long INTERVAL_NS = 10_000_000L;
    /** Marks are this far apart, or an eighth of the lag. So a few of them span any outage. */
    private static final long MIN_MARK_INTERVAL_NS = 100_000_000L;
    private static final int MARK_DIVISOR = 8;
    private static final int MARK_COUNT = 256;
    /** On a nearly full disk, a member waits this long for an archive that works. It then accepts a gap. */
    private static final long MAX_WAIT_NS = 2_000_000_000L;

    private final Replica replica;
    private final ArchiveLink link;
    private final long backlogLength;
    /** A ring of marks. Each has an index, and a time before which neither it nor a later one was committed. */
    private final long[] markedIndexes = new long[MARK_COUNT];
    private final long[] markedNs = new long[MARK_COUNT];
    private int oldest;
    private int count;
    private long shownIndex;
    private long shownNs;
    private long askedAfter = -1;
    /** The oldest purge that waits for the archive: the first entry that it would keep, and since when it waits. */
    private long waitingFrom;
    private long waitingSinceNs;

    ArchiveFeed(final Replica replica, final ArchiveLink link, final long backlogLength)
    {
        this.replica = replica;
        this.link = link;
        this.backlogLength = backlogLength;
    }

    /**
     * The first entry that the log keeps.
     *
     * @param wantedFrom the first that it would keep without an archive.
     */
    long keptFrom(final long wantedFrom, final boolean isTight)
    {
        final RaftLog log = replica.log();
        final long lackedFrom = archivedIndex() + 1;
        if (!isTight || lackedFrom >= waitingFrom)
        {
            waitingFrom = isTight ? wantedFrom : 0;
            waitingSinceNs = shownNs;
        }
        link.isTight = isTight;
        link.awaitedIndex = isTight ? wantedFrom - 1 : 0;
        final boolean isGivenUp = isTight && (null != link.problem || shownNs - waitingSinceNs > MAX_WAIT_NS);
        return isGivenUp ? wantedFrom :
            Math.min(wantedFrom, Math.max(lackedFrom, log.indexBefore(log.lastIndex() + 1, backlogLength)));
    }

    private long archivedIndex()
    {
        final ArchiveFile end = link.end;

        return link.isRehearsal ? replica.log().lastIndex() : end == link.contradicted ? 0 : end.last();
    }

    void onCycle(final long nowNs)
    {
        if (0 == shownIndex || nowNs - shownNs >= INTERVAL_NS)
        {
            show(nowNs);
            serveSnapshot();
        }
    }

    void show(final long nowNs)
    {
        final RaftLog log = replica.log();
        final long index = Math.min(replica.raft().commitIndex(), log.durableIndex());
        final ArchiveFile end = link.end;
        // Cluster time never falls along a log.
        link.contradicted = replica.appliedIndex() <= end.last() && replica.appliedClusterTimeNs() > end.timeNs() ?
            end : null;
        link.firstIndex = log.firstIndex();
        if (0 == shownIndex && index > 0)
        {
            link.expectedAfter = 1 == log.firstIndex() ? 0 : log.lastIndex();
        }
        link.clockOffsetNs = replica.raft().clockOffsetNs();
        link.hasLeader = RaftListener.NO_LEADER != replica.raft().leaderId();
        link.isRehearsal = Rehearsal.is(replica.raft().clusterIdentity());
        link.identity = link.isRehearsal ? 0 : replica.raft().clusterIdentity();
        link.snapshot = replica.checks().isConfirmed() ? replica.snapshots.store.newest() : null;
        link.provenFromIndex = replica.snapshots.provenFromIndex;
        link.lagNs = measureLag(index, nowNs);
        link.committedIndex = index;
        shownIndex = index;
        shownNs = nowNs;
    }

    private long measureLag(final long index, final long nowNs)
    {
        final long archived = archivedIndex();
        if (archived >= index)
        {
            count = 0;

            return 0;
        }
        for (; count > 1 && markedIndexes[(oldest + 1) % MARK_COUNT] <= archived + 1; count--)
        {
            oldest = (oldest + 1) % MARK_COUNT;
        }

        final long lagNs = 0 == count ? 0 : nowNs - markedNs[oldest];
        if (0 == count || count < MARK_COUNT && index > shownIndex &&
            nowNs - markedNs[(oldest + count - 1) % MARK_COUNT] >= Math.max(MIN_MARK_INTERVAL_NS, lagNs / MARK_DIVISOR))
        {
            final int next = (oldest + count++) % MARK_COUNT;
            markedIndexes[next] = shownIndex + 1;
            markedNs[next] = nowNs;
        }

        return lagNs;
    }

    private void serveSnapshot()
    {
        final SnapshotHold hold = link.hold;
        final long wantedAfter = link.wantedAfter;
        if (null != hold)
        {
            if (replica.snapshots.retention.isTight() && hold.manifest().index() < replica.snapshotIndex())
            {
                // The cluster needs the room. The archiver notices that the files are gone.
                hold.close();
            }
        }
        else if (wantedAfter >= 0 && replica.snapshotIndex() > wantedAfter)
        {
            if (replica.checks().isConfirmed())
            {
                link.wantedAfter = -1;
                link.hold = replica.holdSnapshot();
            }
        }
        else if (wantedAfter > askedAfter)
        {
            askedAfter = wantedAfter;
            replica.takeSnapshot();
        }
    }
}
