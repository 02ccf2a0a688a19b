package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.agrona.concurrent.UnsafeBuffer;

/** A file of a {@link ModelledStorage}. An fsync costs a write for each run of neighbouring pages that have changed. */
final class ModelledFile implements StorageFile
{
    private final StorageFile file;
    private final ModelledDisk disk;
    private final boolean isAllocationSynced;
    private final BitSet dirtyPages = new BitSet();

    ModelledFile(final StorageFile file, final ModelledDisk disk, final boolean isAllocationSynced)
    {
        this.file = file;
        this.disk = disk;
        this.isAllocationSynced = isAllocationSynced;
    }

    @Override
    public String name()
    {
        return file.name();
    }

    @Override
    public int length()
    {
        return file.length();
    }

    @Override
    public UnsafeBuffer buffer()
    {
        return file.buffer();
    }

    @Override
    public UnsafeBuffer head()
    {
        return file.head();
    }

    @Override
    public void read(final int offset, final ByteBuffer into)
    {
        file.read(offset, into);
    }

    @Override
    public int unreadableLength()
    {
        return file.unreadableLength();
    }

    @Override
    public void release()
    {
        file.release();
    }

    @Override
    public int allocate(final int maxBytes)
    {
        if (isAllocationSynced)
        {
            disk.fsync(Math.ceilDiv(Math.min(maxBytes, length()), ModelledDisk.WRITE_LENGTH));
        }
        return file.allocate(maxBytes);
    }

    @Override
    public void write(final int offset, final int length)
    {
        file.write(offset, length);
        onWritten(offset, length);
    }

    @Override
    public void write(final int offset, final byte[] source, final int fromOffset, final int length)
    {
        file.write(offset, source, fromOffset, length);
        onWritten(offset, length);
    }

    @Override
    public void writeAhead(final int offset, final ByteBuffer source)
    {
        onWritten(offset, source.remaining());
        file.writeAhead(offset, source);
    }

    private synchronized void onWritten(final int offset, final int length)
    {
        dirtyPages.set(offset / PAGE_LENGTH, Math.ceilDiv(offset + length, PAGE_LENGTH));
    }

    @Override
    public void bypassMappingOnce()
    {
        file.bypassMappingOnce();
    }

    @Override
    public void clearRest()
    {
        file.clearRest();
    }

    @Override
    public void fsync()
    {
        disk.fsync(takeWrites());
    }

    private synchronized int takeWrites()
    {
        int writes = 0;
        int from = dirtyPages.nextSetBit(0);
        while (from >= 0)
        {
            final int to = dirtyPages.nextClearBit(from);
            writes += Math.ceilDiv(to - from, ModelledDisk.WRITE_LENGTH / PAGE_LENGTH);
            from = dirtyPages.nextSetBit(to);
        }
        dirtyPages.clear();
        return writes;
    }

    @Override
    public void close()
    {
        file.close();
    }
}
