package io.ukehi.internal.storage;

import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One file of a {@link Storage}, in memory. */
public interface StorageFile extends AutoCloseable
{
    /** What a disk writes as a whole, in bytes. */
    int SECTOR_LENGTH = 512;

    /** What the operating system keeps in memory as a whole, in bytes. */
    int PAGE_LENGTH = 4096;

    /** Value of each byte that cannot be read. */
    byte UNREADABLE = (byte)0xFF;

    /** Name within its directory. */
    String name();

    /** Length in bytes; fixed. */
    int length();

    /**
     * The file's bytes. {@link Storage.Mapping} says how stores reach the file. The first call reads an existing file
     * completely. Bytes that the disk cannot read are {@link #UNREADABLE}, which no checksum accepts.
     */
    UnsafeBuffer buffer();

    /** As {@link #buffer()}, but only the first {@link #PAGE_LENGTH} bytes need to be valid. */
    default UnsafeBuffer head()
    {
        return buffer();
    }

    /**
     * Reads a part of the present file, without {@link #buffer()}. Bytes that the disk cannot read are {@link
     * #UNREADABLE}.
     *
     * @param offset in the file.
     * @param into   filled from its position to its limit. Bytes after the end of the file count as unreadable.
     */
    default void read(final int offset, final ByteBuffer into)
    {
        final int available = Math.clamp((long)length() - offset, 0, into.remaining());
        if (available > 0)
        {
            buffer().getBytes(offset, into, available);
        }
        while (into.hasRemaining())
        {
            into.put(UNREADABLE);
        }
    }

    /** Number of bytes that the disk could not read so far. */
    default int unreadableLength()
    {
        return 0;
    }

    /**
     * Releases the memory of {@link #buffer()}. The next call of that method reads the file again into the same object.
     * Does nothing if the file is writable.
     */
    default void release()
    {
    }

    /**
     * Allocates the next part of a created file on the disk and touches its pages, so that no later store finds the
     * disk full or waits for a page. The caller can do other work between the parts. Durable on return, unless
     * {@link Storage.Mapping#isUnsynced()}. For a recycled file see {@link Storage#recycle}.
     *
     * @param maxBytes limit for this part, 1 or more.
     * @return bytes still to be allocated, 0 when the file is complete.
     * @throws StorageFullException if there is no room. Then close and delete the file.
     */
    int allocate(int maxBytes);

    /**
     * Writes a range of {@link #buffer()} to the file. No other thread may store into the range meanwhile.
     *
     * @param offset in bytes.
     * @param length in bytes.
     * @throws StorageException if the write fails. The range on the disk is then unknown.
     */
    void write(int offset, int length);

    /**
     * Writes bytes that are not in {@link #buffer()}, which does not show them afterwards. The range need not be
     * allocated. Use it for files that are written once, in order, and can be given up, because {@link #allocate} would
     * write everything twice.
     *
     * @param offset     in the file.
     * @param source     of the bytes.
     * @param fromOffset in the source.
     * @param length     in bytes.
     * @throws StorageFullException if there is no room.
     * @throws StorageException     if the write fails. The range on the disk is then unknown.
     */
    default void write(final int offset, final byte[] source, final int fromOffset, final int length)
    {
        buffer().putBytes(offset, source, fromOffset, length);
        write(offset, length);
    }

    /**
     * Writes bytes to an allocated range of the file, and leaves {@link #buffer()} as it is. So another thread may
     * store into that range meanwhile.
     *
     * @param offset in the file, where the last write has ended.
     * @param source from its position to its limit. It ends with a page of the file.
     * @throws StorageException if the write fails. The range on the disk is then unknown.
     */
    void writeAhead(int offset, ByteBuffer source);

    /**
     * Makes the next write to a {@link Storage.Mapping#isShared() shared} file a system call. A store into a page that
     * is dirty already succeeds even if the file system has shut down or become read-only, and a system call fails.
     */
    default void bypassMappingOnce()
    {
    }

    /**
     * Overwrites the old bytes that a recycled file still has after its last new one with zeros. Not durable on return.
     */
    default void clearRest()
    {
    }

    /**
     * Makes all earlier writes durable.
     *
     * @throws StorageException if the fsync fails. The operating system may have dropped the pages, so a second call
     *                          that succeeds proves nothing.
     */
    void fsync();

    /** Unmaps and closes; idempotent. Does not fsync. */
    @Override
    void close();
}
