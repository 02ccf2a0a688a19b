package io.ukehi.internal.replica;

/**
 * Decides when a replica takes a snapshot, how fast it writes it, and how much log it keeps below it.
 *
 * @param entries        a snapshot is due at multiples of this number of entries, at the same indexes on every member;
 *                       0: not by entries.
 * @param bytes          due when this many bytes of log were applied since the last one; 0: not by bytes.
 * @param intervalNs     due this time after the last one, in nanoseconds; 0: not by time.
 * @param minEntries     least entries between two snapshots, except on request.
 * @param tailEntries    entries kept below a snapshot, so that a follower that is slightly behind needs no snapshot;
 *                       or {@link #BY_BYTES}.
 * @param lagEntries     most entries kept below a snapshot for a follower that is further behind; or {@link #BY_BYTES}.
 * @param sliceLength    bytes of state written in one cycle, unless that cycle has applied much log.
 * @param logPercent     a snapshot by entries waits until the log since the last one has this percentage of the last
 *                       one's size, so that a large state is not written for a few entries; 0: at each multiple,
 *                       regardless of the cost.
 * @param minLogBytes    a snapshot by entries also waits for this many bytes of log, or for {@link #MIN_LOG_WAIT_NS} of
 *                       cluster time if the log grows more slowly. It is 0 if a user has set the entries. Otherwise
 *                       {@linkplain #isByBytes() bytes decide}.
 * @param maxLogBytes    after this many bytes of log since the last one the next one no longer waits.
 * @param bytesPerSecond bytes of state written in a second at most.
 * @param segmentLength  the unit of the log that a small state keeps, in bytes; 0 unless {@link #adaptive}.
 * @param leastBytesPerSecond the rate below which a snapshot does not give way to commands.
 */
public record SnapshotPolicy(
    long entries,
    long bytes,
    long intervalNs,
    long minEntries,
    long tailEntries,
    long lagEntries,
    int sliceLength,
    int logPercent,
    long minLogBytes,
    long maxLogBytes,
    long bytesPerSecond,
    long segmentLength,
    long leastBytesPerSecond)
{
    /** In place of a number of entries that nobody has set: {@link Retention} decides. */
    public static final long BY_BYTES = -1;

    /** Entries from one snapshot to the next by default, at least. */
    public static final long ENTRIES_DEFAULT = 10_000;

    /** The {@link #tailEntries()} and {@link #lagEntries()} of {@link #BY_HAND}. */
    private static final long TAIL_ENTRIES_DEFAULT = 10_000;
    private static final long LAG_ENTRIES_DEFAULT = 100_000;

    /** Default of {@link #logPercent()}: snapshots then at most double the bytes written. */
    public static final int LOG_PERCENT_DEFAULT = 100;

    /** Greatest percentage: a hundred times the snapshot. */
    public static final int MAX_LOG_PERCENT = 10_000;

    /** Default of {@link #minLogBytes()}: 64 MiB. Even the smallest snapshot costs files and several fsyncs. */
    public static final int MIN_LOG_BYTES_DEFAULT = 64 * 1024 * 1024;
    private static final int MAX_LOG_FACTOR = 4;
    private static final int DISK_PER_LOG = 64;

    /** Entries that were applied within this time can be replayed in about as long, however slow each of them is. */
    public static final long MIN_LOG_WAIT_NS = 10_000_000_000L;

    /** Bytes of state in one cycle by default: some microseconds. */
    public static final int SLICE_LENGTH_DEFAULT = 16 * 1024;

    /** A node's {@link #leastBytesPerSecond()}: 32 MiB. */
    public static final int WRITE_RATE_DEFAULT = 32 * 1024 * 1024;

    /** Greatest rate of writing. */
    public static final long MAX_WRITE_RATE = 1L << 31;

    /** Bytes a second with which a backup is read by default: 32 MiB. */
    public static final int TRANSFER_RATE_DEFAULT = 32 * 1024 * 1024;

    /** Snapshots on request only. Its copies take them regardless of the cost, and as fast as possible. */
    public static final SnapshotPolicy BY_HAND = new SnapshotPolicy(
        0, 0, 0, 0, TAIL_ENTRIES_DEFAULT, LAG_ENTRIES_DEFAULT, SLICE_LENGTH_DEFAULT,
        0, 0, Long.MAX_VALUE, MAX_WRITE_RATE, 0, MAX_WRITE_RATE);

    public SnapshotPolicy
    {
        if (entries < 0 || bytes < 0 || intervalNs < 0 || minEntries < 0 || tailEntries < BY_BYTES ||
            lagEntries < tailEntries && BY_BYTES != lagEntries || segmentLength < 0 || leastBytesPerSecond < 1 ||
            sliceLength < 1 || logPercent < 0 || logPercent > MAX_LOG_PERCENT ||
            minLogBytes < 0 || maxLogBytes < 1 || bytesPerSecond < 1 || bytesPerSecond > MAX_WRITE_RATE)
        {
            throw new IllegalArgumentException("invalid policy for snapshots: entries " + entries + ", bytes " +
                bytes + ", interval " + intervalNs + " ns, least entries " + minEntries + ", tail " + tailEntries +
                ", lag " + lagEntries + ", slice " + sliceLength + ", log " + logPercent + " %, at least " +
                minLogBytes + ", at most " + maxLogBytes + ", bytes a second " + bytesPerSecond);
        }
    }

    public SnapshotPolicy withEntries(final long value)
    {
        return copy(value, bytes, intervalNs, minEntries, tailEntries, lagEntries, sliceLength);
    }

    public SnapshotPolicy withBytes(final long value)
    {
        return copy(entries, value, intervalNs, minEntries, tailEntries, lagEntries, sliceLength);
    }

    public SnapshotPolicy withIntervalNs(final long value)
    {
        return copy(entries, bytes, value, minEntries, tailEntries, lagEntries, sliceLength);
    }

    public SnapshotPolicy withMinEntries(final long value)
    {
        return copy(entries, bytes, intervalNs, value, tailEntries, lagEntries, sliceLength);
    }

    public SnapshotPolicy withSliceLength(final int value)
    {
        return copy(entries, bytes, intervalNs, minEntries, tailEntries, lagEntries, value);
    }

    public SnapshotPolicy keeping(final long tail, final long lag)
    {
        return copy(entries, bytes, intervalNs, minEntries, tail, lag, sliceLength);
    }

    private SnapshotPolicy copy(
        final long newEntries, final long newBytes, final long newIntervalNs, final long newMinEntries, final long tail,
        final long lag, final int slice)
    {
        return new SnapshotPolicy(newEntries, newBytes, newIntervalNs, newMinEntries, tail, lag, slice,
            logPercent, minLogBytes, maxLogBytes, bytesPerSecond, segmentLength, leastBytesPerSecond);
    }

    /** A copy in which a snapshot by entries waits until the log is long enough. */
    public SnapshotPolicy amortized(final int newLogPercent, final long newMaxLogBytes)
    {
        return new SnapshotPolicy(entries, bytes, intervalNs, minEntries, tailEntries, lagEntries, sliceLength,
            newLogPercent, minLogBytes, newMaxLogBytes, bytesPerSecond, segmentLength, leastBytesPerSecond);
    }

    /** A copy in which a busy log does not get a snapshot at each multiple, however small the state is. */
    public SnapshotPolicy sparing(final long newMinLogBytes)
    {
        return new SnapshotPolicy(entries, bytes, intervalNs, minEntries, tailEntries, lagEntries, sliceLength,
            logPercent, newMinLogBytes, maxLogBytes, bytesPerSecond, segmentLength, leastBytesPerSecond);
    }

    /** A copy with a limit of bytes a second. */
    public SnapshotPolicy paced(final long newBytesPerSecond)
    {
        return new SnapshotPolicy(entries, bytes, intervalNs, minEntries, tailEntries, lagEntries, sliceLength,
            logPercent, minLogBytes, maxLogBytes, newBytesPerSecond, segmentLength, leastBytesPerSecond);
    }

    /** A copy that adapts its rates to the load, and what it keeps to the followers and to the free space. */
    public SnapshotPolicy adaptive(final long newSegmentLength, final long newLeastBytesPerSecond)
    {
        return new SnapshotPolicy(entries, bytes, intervalNs, minEntries, tailEntries, lagEntries, sliceLength,
            logPercent, minLogBytes, maxLogBytes, bytesPerSecond, newSegmentLength, newLeastBytesPerSecond);
    }

    /**
     * The log that a small state waits for on a disk of this size: {@link #minLogBytes()}, or on a large disk up to
     * four times as much. A busy member would otherwise write its kept replies several times a second.
     */
    public long leastLogOn(final long diskLength)
    {
        final long most = Math.clamp(maxLogBytes, minLogBytes, MAX_LOG_FACTOR * minLogBytes);
        return Math.clamp(diskLength / DISK_PER_LOG, minLogBytes, most);
    }

    boolean isAdaptive()
    {
        return segmentLength > 0;
    }

    /** Whether the bytes of log and state decide when a snapshot is due, because nobody has set the entries. */
    boolean isByBytes()
    {
        return entries > 0 && minLogBytes > 0;
    }
}
