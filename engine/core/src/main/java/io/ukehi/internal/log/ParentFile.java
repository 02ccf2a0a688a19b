package io.ukehi.internal.log;

import io.ukehi.internal.storage.Storage;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Records from which cluster a restore or a recovery of the quorum has made this one, so that the member can tell its
 * archive. The file holds two copies: see {@link TwoCopyFile}. After the first 16 bytes:
 * <pre>
 *   16              24              32              40              48              56
 *  +---------------+---------------+---------------+---------------+---------------+-------------------+
 *  | identity  i64 |  index  i64   | time ns  i64  | offset ns i64 |   term  i64   | zeros up to 512   |
 *  +---------------+---------------+---------------+---------------+---------------+-------------------+
 * </pre>
 */
public final class ParentFile
{
    /** Name in the data directory. */
    public static final String FILE_NAME = "parent";

    /** "UKPA". */
    private static final int MAGIC = 0x41504B55;
    private static final int IDENTITY_OFFSET = TwoCopyFile.BODY_OFFSET;
    private static final int INDEX_OFFSET = IDENTITY_OFFSET + Long.BYTES;
    private static final int TIME_OFFSET = INDEX_OFFSET + Long.BYTES;
    private static final int CLOCK_OFFSET = TIME_OFFSET + Long.BYTES;
    private static final int TERM_OFFSET = CLOCK_OFFSET + Long.BYTES;

    /**
     * Where a history has branched from another.
     *
     * @param identity of the earlier cluster.
     * @param index    of the last entry that both are known to have.
     * @param timeNs   cluster time of that entry.
     * @param offsetNs the time of day minus the cluster time at the snapshot before that entry; 0 if it is not known.
     * @param term     with which the new cluster begins. The next restore must pass it, also if no entry was archived.
     */
    public record Parent(long identity, long index, long timeNs, long offsetNs, long term)
    {
    }

    private ParentFile()
    {
    }

    /** Writes the file, or replaces it; durable on return. A cluster without an identity has no archive to name. */
    public static void write(final Storage storage, final Parent parent)
    {
        if (0 != parent.identity())
        {
            TwoCopyFile.create(storage, FILE_NAME, MAGIC, record ->
            {
                record.putLong(IDENTITY_OFFSET, parent.identity(), LITTLE_ENDIAN);
                record.putLong(INDEX_OFFSET, parent.index(), LITTLE_ENDIAN);
                record.putLong(TIME_OFFSET, parent.timeNs(), LITTLE_ENDIAN);
                record.putLong(CLOCK_OFFSET, parent.offsetNs(), LITTLE_ENDIAN);
                record.putLong(TERM_OFFSET, parent.term(), LITTLE_ENDIAN);
            });
        }
    }

    /** Reads the file; null if there is none, or no valid copy. Its archive then shows a history without a parent. */
    public static Parent read(final Storage storage)
    {
        if (!storage.exists(FILE_NAME))
        {
            return null;
        }
        try (TwoCopyFile file = TwoCopyFile.openToRead(storage, FILE_NAME, MAGIC))
        {
            return 0 == file.read() ? null : new Parent(
                file.record.getLong(IDENTITY_OFFSET, LITTLE_ENDIAN), file.record.getLong(INDEX_OFFSET, LITTLE_ENDIAN),
                file.record.getLong(TIME_OFFSET, LITTLE_ENDIAN), file.record.getLong(CLOCK_OFFSET, LITTLE_ENDIAN),
                file.record.getLong(TERM_OFFSET, LITTLE_ENDIAN));
        }
    }
}
