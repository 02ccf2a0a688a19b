package io.ukehi.internal.snapshot;

/**
 * Settings of a {@link SnapshotStore}.
 *
 * @param clusterId   the id of the cluster. Snapshots of other clusters are refused.
 * @param groupId     the id of the group in that cluster.
 * @param chunkLength the length of a chunk in the snapshots taken here, in bytes: see {@link SnapshotChunk}. It must be
 *                    the same on all members, or another leader cannot continue a transfer.
 * @param retention   the number of snapshots that are kept, 1 or more.
 * @param isRetentionSet whether that number holds also for snapshots that are of no use and take much room.
 */
public record SnapshotConfig(long clusterId, int groupId, int chunkLength, int retention, boolean isRetentionSet)
{
    /** Default length of a chunk: 32 KiB. */
    public static final int CHUNK_LENGTH_DEFAULT = 32 * 1024;

    /** Snapshots kept by default. */
    public static final int RETENTION_DEFAULT = 3;

    public SnapshotConfig
    {
        if (!SnapshotChunk.isPossibleLength(chunkLength))
        {
            throw new IllegalArgumentException(
                "the length of a chunk must be a multiple of 512 bytes, up to 1 MiB: " + chunkLength);
        }
        if (retention < 1)
        {
            throw new IllegalArgumentException("at least one snapshot must be kept: " + retention);
        }
    }

    /** Settings with a fixed number of snapshots. */
    public SnapshotConfig(final long clusterId, final int groupId, final int chunkLength, final int retention)
    {
        this(clusterId, groupId, chunkLength, retention, true);
    }
}
