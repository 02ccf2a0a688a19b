package io.ukehi.internal.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.raft.DoubtStore;
import io.ukehi.internal.storage.LaterFormat;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.Durability;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.WalFault;
import java.util.ArrayList;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * The record of entries that this node may have acknowledged and lost. Recovery writes it before it changes anything.
 * It stays until the consensus algorithm knows that the node has caught up, or an operator accepts the loss. This
 * follows protocol-aware recovery (FAST '18). The file holds two copies: see {@link TwoCopyFile}. After the first 16
 * bytes:
 * <pre>
 *   16              24              32      36      40              48
 *  +---------------+---------------+-------+-------+---------------+-------------------+
 *  | 2^63 - 1  i64 |   term  i64   |version|reason |doubtful to i64| zeros up to 512   |
 *  +---------------+---------------+-------+-------+---------------+-------------------+
 * </pre>
 * Without the file, or with "doubtful to" 0, the member is not in doubt. If no copy is valid, everything is in
 * doubt, up to the term that the node has stored. That doubt ends like any other.
 * <p>
 * <b>The version is that of the whole directory.</b> Releases up to 0.7.0 had "doubtful to" at 16 and the reason at 32.
 * They would take a segment of a later version for damage, and set it aside. But they refuse a doubt with an unknown
 * reason before they change the log, so the first two fields show them one.
 * <p>
 * Duty-cycle thread.
 */
public final class DoubtFile implements DoubtStore, AutoCloseable
{
    /** Name in the data directory. */
    public static final String FILE_NAME = "doubt";

    /** Instead of an index: no bound is known. */
    public static final long UNBOUNDED = Long.MAX_VALUE;

    /** Why a node is in doubt. The file stores the code. */
    public enum Reason
    {
        /** Durable data was damaged. */
        DAMAGE(1),

        /** The machine stopped after the node had acknowledged entries without an fsync ({@link Durability#ASYNC}). */
        UNFORCED_TAIL(2),

        /** The directory is new. Only the other members know whether the member had an earlier one. */
        NEW_DIRECTORY(3),

        /** The directory is an older copy of itself: other members know a later run on it. */
        OLDER_COPY(4);

        private final int code;

        Reason(final int code)
        {
            this.code = code;
        }

        private static Reason of(final int code)
        {
            for (final Reason reason : values())
            {
                if (reason.code == code)
                {
                    return reason;
                }
            }
            throw new IllegalStateException("the file of doubt has the reason " + code + ", which this release lacks");
        }
    }

    /**
     * Entries that the member may have acknowledged and lost.
     *
     * @param doubtfulTo highest such index; 0 if there is no doubt, {@link #UNBOUNDED} if no bound is known.
     * @param term       highest term it had stored when it came into doubt.
     * @param reason     null if there is no doubt.
     */
    public record Doubt(long doubtfulTo, long term, Reason reason)
    {
        /** The member is not in doubt. */
        static final Doubt NONE = new Doubt(0, 0, null);
    }

    /** "UKDT". */
    private static final int MAGIC = 0x54444B55;
    /** Stands for release 0.8.0. */
    private static final int VERSION = 800;
    private static final int OLDER_INDEX_OFFSET = TwoCopyFile.BODY_OFFSET;
    private static final int TERM_OFFSET = OLDER_INDEX_OFFSET + Long.BYTES;
    private static final int VERSION_OFFSET = TERM_OFFSET + Long.BYTES;
    private static final int REASON_OFFSET = VERSION_OFFSET + Integer.BYTES;
    private static final int INDEX_OFFSET = REASON_OFFSET + Integer.BYTES;

    private final Storage storage;
    private TwoCopyFile file;

    private DoubtFile(final Storage storage)
    {
        this.storage = storage;
    }

    /** Opens the record of a directory, but does not create one. What was found is durable on return. */
    public static DoubtFile open(final Storage storage)
    {
        final DoubtFile doubt = new DoubtFile(storage);
        if (TwoCopyFile.existsIn(storage, FILE_NAME))
        {
            doubt.file = TwoCopyFile.openDurably(storage, FILE_NAME, MAGIC);
            if (null == doubt.file)
            {
                doubt.create(UNBOUNDED, HardStateFile.termIn(storage), Reason.DAMAGE);
            }
        }
        return doubt;
    }

    /** Throws if a later release has used a directory. Changes nothing. */
    static void refuseIfLater(final Storage storage)
    {
        inspect(storage, new ArrayList<>());
    }

    /** Keeps earlier releases out of the directory, before it gets data that they cannot read; durable on return. */
    void upgrade()
    {
        if (null == file)
        {
            create(0, 0, null);
        }
        else if (isOlder())
        {
            put(file.record, doubtfulTo(), term(), reason());
            file.store();
        }
    }

    private boolean isOlder()
    {
        final int version = file.record.getInt(VERSION_OFFSET, LITTLE_ENDIAN);
        if (version > VERSION)
        {
            throw LaterFormat.refusal("the data directory", version, VERSION);
        }
        return version < VERSION;
    }

    /**
     * Records a doubt in a directory that was never used, because its member may have lost an earlier one. Called
     * before {@link IdentityFile#claim}, and only if there are other members.
     */
    public static void doubtIfNew(final Storage storage)
    {
        if (IdentityFile.isNew(storage))
        {
            try (DoubtFile file = open(storage))
            {
                file.raise(UNBOUNDED, 0, Reason.NEW_DIRECTORY);
            }
        }
    }

    private void create(final long index, final long term, final Reason reason)
    {
        TwoCopyFile.create(storage, FILE_NAME, MAGIC, record -> put(record, index, term, reason));
        file = TwoCopyFile.open(storage, FILE_NAME, MAGIC);
        Invariant.check(file.recover(), "what was written is there");
    }

    /**
     * Reads the doubt of a directory without changing anything.
     *
     * @param faults receives a fault for each invalid copy.
     */
    public static Doubt inspect(final Storage storage, final List<WalFault> faults)
    {
        if (!storage.exists(FILE_NAME))
        {
            return Doubt.NONE;
        }
        try (DoubtFile found = new DoubtFile(storage))
        {
            found.file = TwoCopyFile.openToRead(storage, FILE_NAME, MAGIC);
            final int valid = found.file.inspect(
                faults, RecoveryCase.BAD_DOUBT, "the next start assumes doubt without a limit");
            return 0 == valid ? new Doubt(UNBOUNDED, HardStateFile.termIn(storage), Reason.DAMAGE) :
                new Doubt(found.doubtfulTo(), found.term(), found.reason());
        }
    }

    /** Whether the file has no doubt. Only a leader or a log's start leaves it so, so the directory has had a log. */
    static boolean wasEnded(final Storage storage)
    {
        return storage.exists(FILE_NAME) && 0 == inspect(storage, new ArrayList<>()).doubtfulTo();
    }

    @Override
    public long doubtfulTo()
    {
        return null == file ? 0 : file.record.getLong(isOlder() ? OLDER_INDEX_OFFSET : INDEX_OFFSET, LITTLE_ENDIAN);
    }

    /** Highest term that the node had stored when it came into doubt; 0 if there is none. */
    public long term()
    {
        return null == file ? 0 : file.record.getLong(TERM_OFFSET, LITTLE_ENDIAN);
    }

    /** The reason, the first one if there were several; null if there is no doubt. */
    public Reason reason()
    {
        return 0 == doubtfulTo() ? null :
            Reason.of(file.record.getInt(isOlder() ? VERSION_OFFSET : REASON_OFFSET, LITTLE_ENDIAN));
    }

    @Override
    public boolean isNew()
    {
        return Reason.NEW_DIRECTORY == reason();
    }

    @Override
    public void raise(final long storedTerm)
    {
        raise(UNBOUNDED, storedTerm, Reason.OLDER_COPY);
    }

    /**
     * Extends the doubt; durable on return.
     *
     * @param index      highest index that may have been acknowledged, greater than 0.
     * @param storedTerm highest term that the node has stored.
     * @param newReason  recorded if there is none yet.
     */
    public void raise(final long index, final long storedTerm, final Reason newReason)
    {
        Invariant.check(index > 0, "an index to be in doubt of", index);
        if (null == file)
        {
            create(index, storedTerm, newReason);
        }
        else
        {
            final Reason first = 0 == doubtfulTo() ? newReason : reason();
            put(file.record, Math.max(index, doubtfulTo()), Math.max(storedTerm, term()), first);
            file.store();
        }
    }

    @Override
    public void clear()
    {
        if (0 != doubtfulTo())
        {
            put(file.record, 0, 0, null);
            file.store();
        }
    }

    private static void put(
        final MutableDirectBuffer record, final long index, final long term, final Reason reason)
    {
        record.putLong(OLDER_INDEX_OFFSET, UNBOUNDED, LITTLE_ENDIAN);
        record.putInt(VERSION_OFFSET, VERSION, LITTLE_ENDIAN);
        record.putLong(INDEX_OFFSET, index, LITTLE_ENDIAN);
        record.putLong(TERM_OFFSET, term, LITTLE_ENDIAN);
        record.putInt(REASON_OFFSET, null == reason ? 0 : reason.code, LITTLE_ENDIAN);
    }

    @Override
    public void close()
    {
        if (null != file)
        {
            file.close();
        }
    }
}
