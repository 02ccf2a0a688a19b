package io.ukehi.internal.archive;

import java.util.concurrent.TimeUnit;

/**
 * How a member archives.
 *
 * @param retentionNs   cluster time for which every state stays within reach; 0 if no time is promised.
 * @param maxLength     bytes beyond which old files are removed; 0 for no limit. If both are 0, all files stay.
 * @param backlogLength most bytes of log that the member keeps because the archive lacks them.
 * @param fileLength    bytes at which a file of entries is complete.
 */
public record ArchivePolicy(long retentionNs, long maxLength, long backlogLength, int fileLength)
{
    public static final long BACKLOG_LENGTH_DEFAULT = 4L << 30;
    public static final int FILE_LENGTH_DEFAULT = 16 << 20;

    private static final long MAX_SNAPSHOT_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);
    private static final int FILES_PER_SNAPSHOT = 16;
    /** Retention removes only what lies before a snapshot, so its limits must span several. */
    private static final int SNAPSHOTS_PER_LIMIT = 8;
    private static final int LOG_PER_SNAPSHOT = 4;

    /** Whether a member's snapshot is worth its room, so much time and log after the archive's newest one. */
    boolean isSnapshotDue(final long elapsedNs, final long logLength, final long snapshotLength)
    {
        return elapsedNs >= partOf(retentionNs, MAX_SNAPSHOT_INTERVAL_NS) || logLength >= partOf(
            maxLength, Math.max((long)FILES_PER_SNAPSHOT * fileLength, LOG_PER_SNAPSHOT * snapshotLength));
    }

    private static long partOf(final long limit, final long most)
    {
        return 0 == limit ? most : Math.min(most, limit / SNAPSHOTS_PER_LIMIT);
    }
}
