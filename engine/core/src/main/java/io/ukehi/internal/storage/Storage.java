package io.ukehi.internal.storage;

import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import java.util.List;

/**
 * The files of one data directory. In production they are real files. In the simulator they are on a disk that loses,
 * tears and damages data which was not fsynced.
 * <p>
 * What survives a power cut: the bytes of a file that were written ({@link StorageFile#write}) before a {@link
 * StorageFile#fsync} that returned, if the file's name was made durable by {@link #fsyncDirectory()}. All other bytes
 * may survive completely, in part, or not at all.
 * <p>
 * A failure is a {@link StorageException}, and nothing is retried. The duty-cycle thread and the log's flusher call
 * this, each for its own files or its own ranges of a file.
 */
public interface Storage extends AutoCloseable
{
    /**
     * Bytes of a long file that are deleted at a time. This takes some milliseconds if the file system discards free
     * blocks.
     */
    int DELETED_LENGTH = 4 * 1024 * 1024;

    /**
     * How a file's bytes are in memory. A store is private to the process until {@link StorageFile#write} writes the
     * range to the file. Then it survives the process.
     */
    enum Mapping
    {
        /** For a small file, or one that changes at any place. */
        PRIVATE,

        /**
         * For files of one length that are filled from the beginning, one after the other. The next file reuses the
         * memory.
         */
        STAGED,

        /** As {@link #STAGED}, but the file is not fsynced before it is full. Allocation makes nothing durable. */
        STAGED_UNSYNCED,

        /**
         * As {@link #STAGED}, but a long write after the first page is a copy into a shared mapping of the file. A
         * crash may leave any part of such a write, even of a sector.
         */
        SHARED,

        /** As {@link #STAGED_UNSYNCED}, with the writes of {@link #SHARED}, also short ones. */
        SHARED_UNSYNCED,

        /** No stores are allowed. */
        READ_ONLY;

        public boolean isShared()
        {
            return SHARED == this || SHARED_UNSYNCED == this;
        }

        public boolean isUnsynced()
        {
            return STAGED_UNSYNCED == this || SHARED_UNSYNCED == this;
        }
    }

    /** Names of all files, sorted. Allocates. */
    String[] list();

    /** Whether there is a file of this name. Allocates. */
    default boolean exists(final String name)
    {
        return List.of(list()).contains(name);
    }

    /**
     * Creates a file of zeros that takes no room on the disk yet. Call {@link StorageFile#allocate} before you store
     * into it.
     *
     * @param name    of a file that does not exist.
     * @param length  in bytes.
     * @param mapping of the result.
     * @return the file. Its name is durable only after {@link #fsyncDirectory()}.
     * @throws StorageFullException if there is no room; nothing is left behind.
     */
    StorageFile create(String name, int length, Mapping mapping);

    /** Opens a file that exists. */
    StorageFile open(String name, Mapping mapping);

    /** Renames a file atomically, also over an existing one; durable after {@link #fsyncDirectory()}. */
    void rename(String from, String to);

    /** Deletes a file; durable after {@link #fsyncDirectory()}. */
    void delete(String name);

    /**
     * Deletes a file. If it is longer than {@code maxBytes}, removes only that many bytes from its end, durably. Some
     * file systems tell the disk which blocks are free, and every fsync waits meanwhile: for a tenth of a second after
     * a deletion of a few hundred MiB.
     *
     * @param name     of a file that no process has mapped. An access to the removed part would kill the process.
     * @param maxBytes to be removed at a time, 1 or more.
     * @return whether the file is deleted; if not, call this again.
     */
    default boolean deletePart(final String name, final int maxBytes)
    {
        delete(name);
        return true;
    }

    /**
     * Turns an old file into a new one, for use like a created file. It keeps its room on the disk and its pages in
     * memory, which cost more than writing to them. The file keeps its old bytes until they are overwritten, and its
     * {@link StorageFile#buffer()} may have any bytes after the first page. If {@link Mapping#isUnsynced()}, allocation
     * overwrites both with zeros.
     * <p>
     * What survives a power cut: the file, under the old name or the new one. Its first {@link StorageFile#PAGE_LENGTH}
     * bytes are durably zeros before it gets the new name. After them there may be any mixture of old and new bytes
     * until the new ones are durable. Nothing else of the file is fsynced.
     *
     * @param from    name of the file, which no reader uses any more.
     * @param to      its new name, which no file has; durable after {@link #fsyncDirectory()}.
     * @param length  of the file, which does not change.
     * @param mapping of the result; neither {@link Mapping#PRIVATE} nor {@link Mapping#READ_ONLY}.
     * @return the file.
     * @throws StorageFullException if the file system does not write in place, and has no room. The file keeps its old
     *                              name, and its content is useless.
     */
    default StorageFile recycle(final String from, final String to, final int length, final Mapping mapping)
    {
        delete(from);
        return create(to, length, mapping);
    }

    /** Bytes that the disk has free; {@link Long#MAX_VALUE} if it does not say. This may wait for the disk. */
    default long freeLength()
    {
        return Long.MAX_VALUE;
    }

    /** The size of the disk in bytes; {@link Long#MAX_VALUE} if it does not say. This may wait for the disk. */
    default long totalLength()
    {
        return Long.MAX_VALUE;
    }

    /** Makes all earlier creations, renames and deletions durable. */
    void fsyncDirectory();

    /** Releases the directory. Open files stay open. */
    @Override
    void close();
}
