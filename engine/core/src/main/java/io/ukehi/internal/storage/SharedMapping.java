package io.ukehi.internal.storage;

import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.os.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A file's pages in the page cache, mapped so that a write needs no system call.
 * <p>
 * An access to such a page raises SIGBUS if the disk is full or fails, or if the file has become shorter. The JVM then
 * skips the access, and throws an {@link InternalError} at some later time. If the access is part of a checksum, the
 * JVM crashes instead. So no other class sees the mapping. Frames are built and read in the process's own memory, and
 * only this class can meet such a fault. It compares each copy with its source, which cannot tell whether a page has
 * become dirty. So a caller that writes the same bytes again must {@link #bypassOnce() bypass} the mapping.
 * <p>
 * A store into a dirty page succeeds even after the file system has shut down or become read-only. So a log without
 * fsyncs writes a batch with a system call if it has not done so for 10 ms. With fsyncs, each unit of the page cache
 * causes a page fault after each fsync. Without them the flusher takes these faults in advance, except in a reopened
 * segment, and for pages that the kernel has written back since.
 * <p>
 * Large units make these faults few. But a store makes the next fsync write its whole unit, while Linux knows which
 * blocks a system call has changed. So a file that is fsynced leaves ranges shorter than a unit to system calls.
 * <p>
 * One thread at a time.
 */
final class SharedMapping implements AutoCloseable
{
    private final int minLength;
    private final MappedByteBuffer mapped;
    private final UnsafeBuffer pages;
    /** Null if the pages stay in the page table during an fsync. */
    private MemorySegment unloadable;
    private boolean hasStored;
    private boolean isBypassed;

    /** Maps the beginning of a file. A shorter file grows to this length, but takes no room for it. */
    SharedMapping(final FileChannel channel, final int length, final Storage.Mapping mapping) throws IOException
    {
        minLength = mapping.isUnsynced() ? 0 : StagedFile.SYNCED_UNIT_LENGTH;
        mapped = channel.map(MapMode.READ_WRITE, 0, length);
        pages = new UnsafeBuffer(mapped);
        unloadable = Platform.IS_LINUX && !mapping.isUnsynced() ? MemorySegment.ofBuffer(mapped) : null;
    }

    /**
     * Copies a range of a direct buffer to the same offset in the file. If the process dies meanwhile, any part of the
     * range may be in the file, even a part of a sector.
     *
     * @return false if the caller must write the range with a system call. That call either succeeds, or tells what is
     * wrong with the disk.
     */
    boolean store(final UnsafeBuffer source, final int offset, final int length)
    {
        if (isBypassed || length < minLength)
        {
            isBypassed = false;
            return false;
        }
        hasStored = true;
        return tryCopy(source, offset, length);
    }

    /** Lets the next {@link #store} return false. */
    void bypassOnce()
    {
        isBypassed = true;
    }

    /** Takes the page faults of a range now, so that later stores take none. The source has the file's bytes. */
    void touch(final UnsafeBuffer source, final int from, final int to)
    {
        int at = from;
        while (at < to && tryCopy(source, at, 1))
        {
            at += StorageFile.PAGE_LENGTH;
        }
    }

    private boolean tryCopy(final UnsafeBuffer source, final int offset, final int length)
    {
        try
        {
            pages.putBytes(offset, source, offset, length);
            // The comparison must read the pages, and a reader of the file must see frames before their mark.
            VarHandle.fullFence();
            // No specification says when the error arrives, so the copy is compared too.
            final boolean isCopied = isEqual(source, offset, offset + length);
            // HotSpot throws a pending error when a native method returns, and this one is cheap.
            Thread.holdsLock(this);
            return isCopied;
        }
        catch (final InternalError fault)
        {
            return false;
        }
    }

    /** A fault in {@link java.nio.ByteBuffer#mismatch} would crash the JVM. The copy has checked the bounds. */
    private boolean isEqual(final UnsafeBuffer source, final int from, final int to)
    {
        int at = from;
        while (at <= to - Long.BYTES && Memory.getLong(pages, at) == Memory.getLong(source, at))
        {
            at += Long.BYTES;
        }
        while (at < to && pages.getByte(at) == source.getByte(at))
        {
            at++;
        }
        return at == to;
    }

    /**
     * Lets the next fsync of the file cover the stores. On Linux it does so anyway, and an msync would flush the disk's
     * cache a second time.
     */
    void beforeFsync() throws IOException
    {
        if (hasStored && null != unloadable)
        {
            hasStored = false;
            unload();
        }
        try
        {
            if (!Platform.IS_LINUX)
            {
                mapped.force();
            }
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
    }

    /**
     * Takes the pages out of the page table, which interrupts the process's other CPUs once. An fsync would do that for
     * each page that it protects. The pages stay dirty in the page cache.
     */
    private void unload()
    {
        try
        {
            unloadable.unload();
        }
        catch (final Exception ignore)
        {
            // The JDK throws an undeclared IOException if the process has locked its memory. Its fsyncs are slower.
            unloadable = null;
        }
    }

    @Override
    public void close()
    {
        unloadable = null;
        pages.wrap(0, 0);
        BufferUtil.free(mapped);
    }
}
