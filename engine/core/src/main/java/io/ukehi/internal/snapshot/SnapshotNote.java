package io.ukehi.internal.snapshot;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.checksum.Crc32c;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageFullException;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A small file beside a snapshot with what this member knows of the log below it. A member also works without it. A
 * crash or a full disk may leave a snapshot without a note, and versions that do not know notes delete them.
 * <pre>
 *   0       4       8                          8 + length
 *  +-------+-------+---------------------------+----------------------+
 *  |length | crc   |  bytes                    | zeros up to 8 bytes  |
 *  +-------+-------+---------------------------+----------------------+
 * </pre>
 * The CRC32C covers the bytes. The file is not fsynced.
 */
final class SnapshotNote implements SnapshotJob
{
    private static final int HEADER_LENGTH = 8;

    private final Storage storage;
    private final String name;
    private final byte[] bytes;
    private boolean isDone;

    SnapshotNote(final Storage storage, final String name, final byte[] bytes)
    {
        this.storage = storage;
        this.name = name;
        this.bytes = bytes;
    }

    /** Reads a note; null if it is missing or damaged. */
    static DirectBuffer read(final Storage storage, final String name)
    {
        if (!storage.exists(name))
        {
            return null;
        }
        try (StorageFile file = storage.open(name, Storage.Mapping.READ_ONLY))
        {
            final int available = file.length() - HEADER_LENGTH;
            final int length = available < 0 ? -1 : file.buffer().getInt(0, LITTLE_ENDIAN);
            if (length < 0 || length > available || file.buffer().getInt(Integer.BYTES, LITTLE_ENDIAN) !=
                new Crc32c().update(file.buffer(), HEADER_LENGTH, length).value())
            {
                return null;
            }
            final byte[] copy = new byte[length];
            file.buffer().getBytes(HEADER_LENGTH, copy);
            return new UnsafeBuffer(copy);
        }
    }

    /** Creates a file with the layout of a note. */
    static void write(final Storage storage, final String name, final byte[] bytes, final boolean isFsynced)
    {
        final int length = BitUtil.align(HEADER_LENGTH + bytes.length, Long.BYTES);
        try (StorageFile file = storage.create(name, length, Storage.Mapping.PRIVATE))
        {
            final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
            header.putInt(0, bytes.length, LITTLE_ENDIAN);
            header.putInt(
                Integer.BYTES, new Crc32c().update(new UnsafeBuffer(bytes), 0, bytes.length).value(), LITTLE_ENDIAN);
            file.write(0, header.byteArray(), 0, HEADER_LENGTH);
            file.write(HEADER_LENGTH, bytes, 0, bytes.length);
            if (isFsynced)
            {
                file.fsync();
            }
        }
    }

    @Override
    public int doWork()
    {
        try
        {
            write(storage, name, bytes, false);
        }
        catch (final StorageFullException ex)
        {
            // A partly written file has no valid checksum. It is deleted with the snapshot.
        }
        isDone = true;
        return 1;
    }

    @Override
    public boolean isDone()
    {
        return isDone;
    }
}
