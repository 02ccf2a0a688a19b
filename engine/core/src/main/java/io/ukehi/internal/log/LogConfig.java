package io.ukehi.internal.log;

import io.ukehi.internal.segment.DurableMark;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import java.util.function.LongSupplier;
import org.agrona.BitUtil;
import org.agrona.ErrorHandler;

/** Settings of a {@link SegmentedLog}. Fluent; {@link #conclude()} checks them as a whole. */
public final class LogConfig
{
    /** Default length of a segment: 64 MiB. */
    public static final int SEGMENT_LENGTH_DEFAULT = 64 * 1024 * 1024;

    /** Default bound on a payload: 1 MiB. */
    public static final int MAX_PAYLOAD_LENGTH_DEFAULT = 1024 * 1024;

    /** Default bound on the scrub: 4 MiB a second. */
    public static final long SCRUB_BYTES_PER_SECOND_DEFAULT = 4 * 1024 * 1024;

    int segmentLength = SEGMENT_LENGTH_DEFAULT;
    int maxPayloadLength = MAX_PAYLOAD_LENGTH_DEFAULT;
    long furtherSpareLength;
    int allocationSliceLength = 512 * 1024;
    int pageLength = StorageFile.PAGE_LENGTH;
    Durability durability = Durability.BATCH;
    boolean isMapped;
    long scrubBytesPerSecond = SCRUB_BYTES_PER_SECOND_DEFAULT;
    CorruptionPolicy corruptionPolicy = CorruptionPolicy.REFUSE_START;
    boolean hasPeers = true;
    boolean hasSnapshots;
    LongSupplier snapshotIndex = () -> 0;
    private long machineBootId;
    private long mountId;
    long logId;
    long secret;
    long fsyncPauseNs;
    ErrorHandler errorHandler = error -> {};

    /** Learns that the disk has become full, usually on the flusher's thread. */
    public LogConfig errorHandler(final ErrorHandler handler)
    {
        errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    /** Whether a start may give up entries, because other members have them and the policy allows it. */
    public boolean mayAskPeers()
    {
        return hasPeers && CorruptionPolicy.REFUSE_START != corruptionPolicy;
    }

    /** Length of a segment file in bytes; a multiple of 4096 that holds an entry of {@link #maxPayloadLength}. */
    public LogConfig segmentLength(final int bytes)
    {
        segmentLength = bytes;
        return this;
    }

    /** Longest payload of an entry in bytes. */
    public LogConfig maxPayloadLength(final int bytes)
    {
        maxPayloadLength = bytes;
        return this;
    }

    /** Bytes of spare files that the log may keep beyond the usual ones, because it gives up more at once. */
    public LogConfig furtherSpareLength(final long bytes)
    {
        furtherSpareLength = bytes;
        return this;
    }

    /** How much of the next segment is allocated between two short batches, in bytes. */
    public LogConfig allocationSliceLength(final int bytes)
    {
        allocationSliceLength = bytes;
        return this;
    }

    /**
     * The length of a page, the unit in which data is written to the disk, in bytes. Simulated disks have shorter
     * pages, as their segments are short.
     */
    public LogConfig pageLength(final int bytes)
    {
        pageLength = bytes;
        return this;
    }

    public LogConfig durability(final Durability level)
    {
        durability = level;
        return this;
    }

    /** Whether frames are written through a shared mapping of their segment, and not with system calls. */
    public LogConfig isMapped(final boolean value)
    {
        isMapped = value;
        return this;
    }

    /** How much of the sealed segments is read again a second, to find damage early; 0 for none. */
    public LogConfig scrubBytesPerSecond(final long bytes)
    {
        scrubBytesPerSecond = bytes;
        return this;
    }

    /**
     * What to do if the log is damaged when it is opened. The default is to refuse, because a log alone has no peers
     * that could repair it.
     */
    public LogConfig corruptionPolicy(final CorruptionPolicy policy)
    {
        corruptionPolicy = policy;
        return this;
    }

    /** Whether other members have this log, too. Without them a start refuses damage under every policy. */
    public LogConfig hasPeers(final boolean value)
    {
        hasPeers = value;
        return this;
    }

    /** Whether the member has snapshots. Then it has had a log, and a missing log is damage. */
    public LogConfig hasSnapshots(final boolean value)
    {
        hasSnapshots = value;
        return this;
    }

    /** Finds the index of the newest intact snapshot, or 0. Only a start that finds damage asks. */
    public LogConfig snapshotIndex(final LongSupplier finder)
    {
        snapshotIndex = finder;
        return this;
    }

    /** A number that changes when the machine restarts, 0 if unknown. */
    public LogConfig bootId(final long id)
    {
        machineBootId = id;
        return this;
    }

    /** A number that changes when the log's file system is mounted again, 0 if unknown. */
    public LogConfig mountId(final long id)
    {
        mountId = id;
        return this;
    }

    /** What the log's files store as the boot id. It stands for the page cache that has their unsynced writes. */
    long cacheId()
    {
        return 0 == machineBootId ? 0 : machineBootId ^ mountId;
    }

    /** Whether the page cache has lived on since a stored boot id. Releases before 0.6.0 stored it without a mount. */
    boolean isSameCache(final long storedId)
    {
        return 0 != machineBootId && (storedId == cacheId() || storedId == machineBootId);
    }

    /** A number that no other log has; all segments of this log carry it. */
    public LogConfig logId(final long id)
    {
        logId = id;
        return this;
    }

    /** A random number that no client can learn, so that no command can contain a valid trailer. */
    public LogConfig secret(final long number)
    {
        secret = number;
        return this;
    }

    /** Minimum value of {@link LogFlusher#pauseNs()} after an fsync. */
    public LogConfig fsyncPauseNs(final long ns)
    {
        fsyncPauseNs = ns;
        return this;
    }

    Storage.Mapping writableMapping()
    {
        if (Durability.ASYNC == durability)
        {
            return isMapped ? Storage.Mapping.SHARED_UNSYNCED : Storage.Mapping.STAGED_UNSYNCED;
        }
        return isMapped ? Storage.Mapping.SHARED : Storage.Mapping.STAGED;
    }

    /** The flags that every durable mark has at this level. */
    int markFlags()
    {
        return Durability.ASYNC == durability ? DurableMark.UNSYNCED : 0;
    }

    /**
     * Checks the settings.
     *
     * @return this.
     * @throws IllegalArgumentException naming the first that is wrong.
     */
    public LogConfig conclude()
    {
        require(maxPayloadLength >= 0, "maxPayloadLength must not be negative", maxPayloadLength);
        require(segmentLength > 0 && BitUtil.isAligned(segmentLength, SegmentHeader.LENGTH),
            "segmentLength must be a multiple of 4096", segmentLength);
        require((long)segmentLength >= SegmentHeader.LENGTH + (long)EntryFrame.HEADER_LENGTH + maxPayloadLength + 8,
            "segmentLength must hold a header and an entry of maxPayloadLength", segmentLength);
        require(allocationSliceLength > 0, "allocationSliceLength must be greater than 0", allocationSliceLength);
        require(BitUtil.isPowerOfTwo(pageLength) && pageLength >= DurableMark.TRAILER_LENGTH,
            "pageLength must be a power of two that holds a trailer", pageLength);
        require(scrubBytesPerSecond >= 0, "scrubBytesPerSecond must not be negative", scrubBytesPerSecond);
        require(null != durability, "durability must be set", 0);
        require(null != corruptionPolicy, "corruptionPolicy must be set", 0);
        return this;
    }

    private static void require(final boolean holds, final String rule, final long value)
    {
        if (!holds)
        {
            throw new IllegalArgumentException(rule + ": " + value);
        }
    }
}
