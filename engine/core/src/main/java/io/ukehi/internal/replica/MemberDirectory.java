package io.ukehi.internal.replica;

import io.ukehi.internal.log.ClusterFile;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.snapshot.SnapshotStore;
import io.ukehi.internal.storage.Storage;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * A member's data directory, as a start has opened it. The start checks whose directory it is and whether the member
 * may have lost entries, and recovers term, vote and log. {@link MemberStart} then adds the snapshots.
 *
 * @param logId     random id of the log, from the first use of the directory.
 * @param hardState term and vote.
 * @param cluster   the directory's record of its cluster.
 * @param log       that the owner closes or abandons.
 * @param doubt     the record of acknowledged entries that may be lost.
 */
public record MemberDirectory(
    long logId, HardStateFile hardState, ClusterFile cluster, SegmentedLog log, DoubtFile doubt)
    implements AutoCloseable
{
    /** Holds the snapshots, within a member's directory. */
    public static final String SNAPSHOT_DIRECTORY = SnapshotStore.DIRECTORY;

    /**
     * Opens a directory, and recovers the log.
     *
     * @param storage   of the directory.
     * @param clusterId as configured. A directory that is not new must belong to this cluster, group and member.
     * @param groupId   in the cluster.
     * @param memberId  in the group.
     * @param newLogId  random id for the log of a new directory.
     * @param config    of the log, without its id.
     * @param clock     monotonic.
     * @throws io.ukehi.log.StorageException if the directory belongs to another member, or cannot be used.
     */
    public static MemberDirectory open(
        final Storage storage,
        final long clusterId,
        final int groupId,
        final int memberId,
        final long newLogId,
        final LogConfig config,
        final NanoClock clock)
    {
        DoubtFile.doubtIfNew(storage);
        final long logId = IdentityFile.claim(storage, clusterId, groupId, memberId, newLogId);
        HardStateFile hardState = null;
        ClusterFile cluster = null;
        SegmentedLog log = null;
        try
        {
            hardState = HardStateFile.open(storage);
            cluster = ClusterFile.open(storage);
            log = SegmentedLog.open(storage, config.logId(logId), clock);
            return new MemberDirectory(logId, hardState, cluster, log, DoubtFile.open(storage));
        }
        catch (final Throwable thrown)
        {
            CloseHelper.quietCloseAll(log, cluster, hardState);
            throw thrown;
        }
    }

    /** Closes all files except the log. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(doubt, cluster, hardState);
    }
}
