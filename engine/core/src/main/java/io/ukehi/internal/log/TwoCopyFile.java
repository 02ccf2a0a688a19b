package io.ukehi.internal.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.segment.EntryFrame;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.RecoveryCase;
import io.ukehi.log.StorageException;
import io.ukehi.log.WalFault;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small durable record in two copies, which are written and fsynced one after the other. {@link HardStateFile},
 * {@link DoubtFile}, {@link IdentityFile} and others use it.
 * <pre>
 *   0       4       8               16
 *  +-------+-------+---------------+------------------------------+
 *  | magic | CRC32C|  number  i64  | the record's own fields      |   zeros up to 512
 *  +-------+-------+---------------+------------------------------+
 * </pre>
 * Sectors at 0 and 512 of a file of 4096 bytes. The valid copy with the higher number counts. The CRC32C covers the
 * rest of the sector. A start may find:
 * <ul>
 *   <li>two copies of one record: it was stored;</li>
 *   <li>a record and the one before it: the power failed between the two writes. The newer one counts, although its
 *   store was never reported;</li>
 *   <li>one valid copy: the other one was torn while a newer record was written, or was damaged later. The valid copy
 *   counts in both cases. If each record had a single copy, damage to the newest would bring back the one before;</li>
 *   <li>no valid copy: the record is lost.</li>
 * </ul>
 * One thread.
 */
final class TwoCopyFile implements AutoCloseable
{
    static final int FILE_LENGTH = 4096;
    /** Offset of a record's own fields in {@link #record}. */
    static final int BODY_OFFSET = 16;

    private static final String NEW_SUFFIX = ".new";
    private static final int MAGIC_OFFSET = 0;
    private static final int CRC_OFFSET = 4;
    private static final int NUMBER_OFFSET = 8;

    private final Crc32c crc = new Crc32c();
    /** The record that was read or will be stored. Its own fields begin at {@link #BODY_OFFSET}. */
    final UnsafeBuffer record = new UnsafeBuffer(new byte[StorageFile.SECTOR_LENGTH]);
    private final StorageFile file;
    private final int magic;
    private long number;
    private boolean isUnknown;

    private TwoCopyFile(final StorageFile file, final int magic)
    {
        this.file = file;
        this.magic = magic;
    }

    /** Opens a file that exists, but reads nothing yet. */
    static TwoCopyFile open(final Storage storage, final String name, final int magic)
    {
        return new TwoCopyFile(storage.open(name, Storage.Mapping.PRIVATE), magic);
    }

    /** As {@link #open}, for a caller that changes nothing. */
    static TwoCopyFile openToRead(final Storage storage, final String name, final int magic)
    {
        return new TwoCopyFile(storage.open(name, Storage.Mapping.READ_ONLY), magic);
    }

    /** Opens a file that exists, and makes its record and its name durable. Returns null if no copy is valid. */
    static TwoCopyFile openDurably(final Storage storage, final String name, final int magic)
    {
        final TwoCopyFile found = open(storage, name, magic);
        try
        {
            if (found.recover())
            {
                storage.fsyncDirectory();
                return found;
            }
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(found);
            throw ex;
        }
        found.close();
        return null;
    }

    /** Whether the directory has the file. Deletes the rest of an unfinished creation. */
    static boolean existsIn(final Storage storage, final String name)
    {
        boolean exists = false;
        for (final String found : storage.list())
        {
            exists |= found.equals(name);
            if (found.equals(name + NEW_SUFFIX))
            {
                storage.delete(found);
            }
        }
        return exists;
    }

    /**
     * Creates the file, or replaces an existing one; durable on return.
     *
     * @param fields writes the first record's own fields.
     */
    static void create(
        final Storage storage, final String name, final int magic, final Consumer<MutableDirectBuffer> fields)
    {
        try (TwoCopyFile first = new TwoCopyFile(
            storage.create(name + NEW_SUFFIX, FILE_LENGTH, Storage.Mapping.PRIVATE), magic))
        {
            first.file.allocate(FILE_LENGTH);
            fields.accept(first.record);
            first.store();
        }
        storage.rename(name + NEW_SUFFIX, name);
        storage.fsyncDirectory();
    }

    /**
     * Reads the record that counts into {@link #record}, changing nothing.
     *
     * @return number of valid copies. If it is 0, the record is zeros.
     */
    int read()
    {
        final boolean even = isValid(0);
        final boolean odd = isValid(1);
        if (even || odd)
        {
            final int offset = offset(even && (!odd || numberIn(offset(0)) > numberIn(offset(1))) ? 0 : 1);
            record.putBytes(0, file.buffer(), offset, StorageFile.SECTOR_LENGTH);
            number = numberIn(offset);
        }
        return (even ? 1 : 0) + (odd ? 1 : 0);
    }

    /**
     * Reads the record that counts, and writes and fsyncs both copies, the older one first. It does so even if they are
     * equal. An earlier process may have died before its fsync, or its fsync may have failed. Then the disk may lack
     * what the page cache has, and an fsync without a new write would change nothing.
     *
     * @return whether there was a valid copy.
     */
    boolean recover()
    {
        final int valid = read();
        if (0 == valid)
        {
            return false;
        }
        final int counted = isValid(0) && number == numberIn(offset(0)) ? 0 : 1;
        if (1 == valid || numberIn(offset(0)) != numberIn(offset(1)))
        {
            CoverageMark.HARD_STATE_REPAIRED.hit();
        }
        put(offset(counted + 1), true);
        put(offset(counted), true);
        return true;
    }

    /**
     * Reads the record that counts, as {@link #read()} does, and reports what is wrong with the file.
     *
     * @param faults  receives the faults.
     * @param invalid the kind of a copy that is not valid.
     * @param loss    what it means that no copy is.
     */
    int inspect(final List<WalFault> faults, final RecoveryCase invalid, final String loss)
    {
        final int valid = read();
        if (valid < 2)
        {
            faults.add(new WalFault(invalid, file.name(), offset(isValid(0) ? 1 : 0), 0, null, null,
                1 == valid ? "the other copy counts; the next start writes both again" : loss));
        }
        if (!isRestZero())
        {
            faults.add(new WalFault(RecoveryCase.BAD_PADDING, file.name(), 2L * StorageFile.SECTOR_LENGTH, 0,
                null, null, "after both copies"));
        }
        return valid;
    }

    /**
     * Whether everything after both copies is zeros. A file of the wrong length, which has no readable copy anyway,
     * passes.
     */
    private boolean isRestZero()
    {
        final int used = 2 * StorageFile.SECTOR_LENGTH;
        return FILE_LENGTH != file.length() || EntryFrame.isZero(file.buffer(), used, FILE_LENGTH - used);
    }

    /** Stores the record durably. After a failure the content of the file is unknown until it is opened again. */
    void store()
    {
        store(true);
    }

    /** Stores the record so that it survives this process. The operating system makes it durable later. */
    void storeUnsynced()
    {
        store(false);
    }

    private void store(final boolean isSynced)
    {
        if (isUnknown)
        {
            throw new StorageException("the file \"" + file.name() + "\" cannot be used after a failed write");
        }
        isUnknown = true;
        number++;
        record.putInt(MAGIC_OFFSET, magic, LITTLE_ENDIAN);
        record.putLong(NUMBER_OFFSET, number, LITTLE_ENDIAN);
        record.putInt(CRC_OFFSET, computeCrc(record, 0), LITTLE_ENDIAN);
        put(offset(number), isSynced);
        put(offset(number + 1), isSynced);
        isUnknown = false;
    }

    private void put(final int offset, final boolean isSynced)
    {
        file.buffer().putBytes(offset, record, 0, StorageFile.SECTOR_LENGTH);
        file.write(offset, StorageFile.SECTOR_LENGTH);
        if (isSynced)
        {
            file.fsync();
        }
    }

    private boolean isValid(final int copy)
    {
        return FILE_LENGTH == file.length() &&
            magic == file.buffer().getInt(offset(copy) + MAGIC_OFFSET, LITTLE_ENDIAN) &&
            computeCrc(file.buffer(), offset(copy)) == file.buffer().getInt(offset(copy) + CRC_OFFSET, LITTLE_ENDIAN);
    }

    private long numberIn(final int offset)
    {
        return file.buffer().getLong(offset + NUMBER_OFFSET, LITTLE_ENDIAN);
    }

    private int computeCrc(final UnsafeBuffer buffer, final int offset)
    {
        return crc.compute(buffer, offset + NUMBER_OFFSET, StorageFile.SECTOR_LENGTH - NUMBER_OFFSET);
    }

    private static int offset(final long number)
    {
        return 0 == (number & 1) ? 0 : StorageFile.SECTOR_LENGTH;
    }

    @Override
    public void close()
    {
        file.close();
    }
}
