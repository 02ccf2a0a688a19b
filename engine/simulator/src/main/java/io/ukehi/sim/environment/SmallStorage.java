package io.ukehi.sim.environment;

import io.ukehi.internal.log.LogConfig;
import io.ukehi.internal.replica.SnapshotPolicy;
import io.ukehi.internal.snapshot.SnapshotConfig;

/** Settings of the log and the snapshots with a node's proportions, but segments of 32 KiB instead of 16 MiB. */
public final class SmallStorage
{
    public static final int SEGMENT = 32 * 1024;
    public static final int MIN_LOG = 4 * SEGMENT;
    public static final int MAX_PAYLOAD_LENGTH = SEGMENT / 16;
    public static final SnapshotConfig SNAPSHOTS =
        new SnapshotConfig(0, 0, 4096, SnapshotConfig.RETENTION_DEFAULT, false);

    private SmallStorage()
    {
    }

    public static LogConfig logConfig()
    {
        return new LogConfig().segmentLength(SEGMENT).pageLength(1024).maxPayloadLength(MAX_PAYLOAD_LENGTH)
            .allocationSliceLength(SEGMENT);
    }

    /** The policy of a node without settings, with these lengths. */
    public static SnapshotPolicy policy(final long entries)
    {
        return defaultPolicy(entries, MIN_LOG, SEGMENT, SEGMENT, 2 * SEGMENT);
    }

    /** The policy of a node without settings, with other lengths. */
    public static SnapshotPolicy defaultPolicy(
        final long entries, final long minLog, final int sliceLength, final long segment, final long leastRate)
    {
        return SnapshotPolicy.BY_HAND.withEntries(entries).withMinEntries(1)
            .keeping(SnapshotPolicy.BY_BYTES, SnapshotPolicy.BY_BYTES).withSliceLength(sliceLength)
            .amortized(SnapshotPolicy.LOG_PERCENT_DEFAULT, Long.MAX_VALUE).sparing(minLog).adaptive(segment, leastRate);
    }
}
