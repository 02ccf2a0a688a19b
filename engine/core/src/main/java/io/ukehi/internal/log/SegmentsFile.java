package io.ukehi.internal.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.segment.SegmentScan;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import io.ukehi.log.WalFault;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * Records that a directory has a log, and which segment is the newest. So a start recognizes that the newest files are
 * missing, or all of them. The file holds two copies: see {@link TwoCopyFile}. After its first 16 bytes,
 * <pre>
 *   16              24              32      36
 *  +---------------+---------------+-------+-----------------------+
 *  | newest   i64  |  boot id i64  | flags | zeros up to 512       |
 *  +---------------+---------------+-------+-----------------------+
 * </pre>
 * Newest is the sequence of the newest segment that may have been used; -1 while a start replaces the whole log. Each
 * segment up to there has a file. So that this is true after a crash,
 * <ul>
 *   <li>the record is raised when a segment's name is durable, and before the segment is used;</li>
 *   <li>it is lowered before a newest segment is deleted or renamed;</li>
 *   <li>the first record is written when the first start has made its segment durable. Until then the directory counts
 *   as a new one.</li>
 * </ul>
 * Flag 1 means that names and bytes of newer segments are not fsynced ({@link Durability#ASYNC}), and neither is the
 * record. If segments are missing after a restart of the machine, the restart explains it.
 * <p>
 * Used by the flusher's thread, or by either thread while the flusher rests.
 */
public final class SegmentsFile implements AutoCloseable
{
    /** Name in the data directory. It does not match {@code wal-*}. */
    public static final String FILE_NAME = "segments";

    /** "UKSG". */
    private static final int MAGIC = 0x47534B55;
    private static final int NEWEST_OFFSET = TwoCopyFile.BODY_OFFSET;
    private static final int BOOT_OFFSET = NEWEST_OFFSET + Long.BYTES;
    private static final int FLAGS_OFFSET = BOOT_OFFSET + Long.BYTES;
    private static final int UNSYNCED = 1;

    private final Storage storage;
    private TwoCopyFile file;
    /** Whether both copies are valid. If only one is, the other one must be written first. */
    private boolean isWhole;

    private SegmentsFile(final Storage storage)
    {
        this.storage = storage;
    }

    /** Opens the record of a directory, but does not create or repair one. */
    static SegmentsFile open(final Storage storage)
    {
        final SegmentsFile segments = new SegmentsFile(storage);
        if (TwoCopyFile.existsIn(storage, FILE_NAME))
        {
            segments.openFile();
        }
        return segments;
    }

    private void openFile()
    {
        file = TwoCopyFile.open(storage, FILE_NAME, MAGIC);
        if (0 == file.read())
        {
            close();
        }
    }

    /** Whether a directory has had a log of this implementation, according to this file. */
    static boolean isIn(final Storage storage)
    {
        return storage.exists(FILE_NAME);
    }

    /**
     * Reads which segment should be the newest, without changing anything.
     *
     * @param faults receives a fault for each invalid copy.
     * @return {@link SegmentScan#NO_SEQUENCE} if the directory has no record.
     */
    public static long inspect(final Storage storage, final List<WalFault> faults)
    {
        if (!isIn(storage))
        {
            return SegmentScan.NO_SEQUENCE;
        }
        try (TwoCopyFile file = TwoCopyFile.openToRead(storage, FILE_NAME, MAGIC))
        {
            final int valid = file.inspect(
                faults, RecoveryCase.BAD_SEGMENTS, "it is unknown whether the newest segments are missing");
            return 0 == valid ? SegmentScan.NO_SEQUENCE : file.record.getLong(NEWEST_OFFSET, LITTLE_ENDIAN);
        }
    }

    /** Whether the directory names its newest segment. Directories of the first version do not. */
    boolean isKnown()
    {
        return null != file;
    }

    /** Sequence of the newest segment that may have been used. */
    long newest()
    {
        return null == file ? SegmentScan.NO_SEQUENCE : file.record.getLong(NEWEST_OFFSET, LITTLE_ENDIAN);
    }

    /** Whether segments may be missing because they were never fsynced and the page cache was lost. */
    boolean isLostWithCache(final LogConfig config)
    {
        return null != file && isUnsynced() && !config.isSameCache(file.record.getLong(BOOT_OFFSET, LITTLE_ENDIAN));
    }

    private boolean isUnsynced()
    {
        return 0 != (file.record.getInt(FLAGS_OFFSET, LITTLE_ENDIAN) & UNSYNCED);
    }

    /** Called before a segment is used, when its name is as durable as the log. */
    void raise(final long sequence)
    {
        file.record.putLong(NEWEST_OFFSET, sequence, LITTLE_ENDIAN);
        try
        {
            if (isUnsynced())
            {
                file.storeUnsynced();
            }
            else
            {
                file.store();
            }
        }
        catch (final StorageFullException ex)
        {
            // The file is allocated, so a full disk here is a broken one. The segment must stay, because the record may
            // name it now.
            throw new StorageException("cannot write " + FILE_NAME + ": " + ex.getMessage(), ex);
        }
    }

    /**
     * Called before segments after this one are deleted or renamed; durable on return. Does nothing if there are none.
     */
    void lower(final long sequence)
    {
        if (newest() > sequence)
        {
            makeWhole();
            file.record.putLong(NEWEST_OFFSET, sequence, LITTLE_ENDIAN);
            file.store();
        }
    }

    /**
     * Stores the complete record durably. Creates the file if necessary.
     *
     * @param sequence   of the newest segment.
     * @param bootId     the machine's current boot id.
     * @param isUnsynced whether this run creates further segments and does not fsync them.
     */
    void store(final long sequence, final long bootId, final boolean isUnsynced)
    {
        final int flags = isUnsynced ? UNSYNCED : 0;
        if (null == file)
        {
            TwoCopyFile.create(storage, FILE_NAME, MAGIC, record -> put(record, sequence, bootId, flags));
            openFile();
        }
        else
        {
            makeWhole();
            put(file.record, sequence, bootId, flags);
            file.store();
        }
    }

    /**
     * Writes a missing copy. This does not happen when the file is opened, because a refused start must change nothing.
     */
    private void makeWhole()
    {
        if (!isWhole)
        {
            isWhole = file.recover();
        }
    }

    private static void put(
        final MutableDirectBuffer record, final long sequence, final long bootId, final int flags)
    {
        record.putLong(NEWEST_OFFSET, sequence, LITTLE_ENDIAN);
        record.putLong(BOOT_OFFSET, bootId, LITTLE_ENDIAN);
        record.putInt(FLAGS_OFFSET, flags, LITTLE_ENDIAN);
    }

    @Override
    public void close()
    {
        if (null != file)
        {
            file.close();
            file = null;
        }
    }
}
