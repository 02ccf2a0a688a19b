package io.ukehi.sim;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** A file of a {@link SimDisk} opened by somebody: to be read it stands on the page cache, to be written on a copy. */
final class SimDiskHandle implements StorageFile
{
    /** Stands for what the memory of a recycled file has held before. */
    private static final byte OLD_BYTE = 0x55;

    private final SimDisk disk;
    private final String name;
    private final SimDiskFile file;
    private final Storage.Mapping mapping;
    private final byte[] memory;
    private final UnsafeBuffer buffer;
    /** A recycled file is allocated up to here. */
    private int clearedTo;
    /** After it the file holds what it held in an earlier use. */
    private int reachedTo;
    /** Whether it was created or recycled, and not opened. */
    private boolean isFresh;
    private boolean isClosed;

    SimDiskHandle(final SimDisk disk, final String name, final SimDiskFile file, final Storage.Mapping mapping)
    {
        this.disk = disk;
        this.name = name;
        this.file = file;
        this.mapping = mapping;
        this.memory = Storage.Mapping.READ_ONLY == mapping ? disk.read(name, file) : file.contents();
        this.buffer = new UnsafeBuffer(memory);
        this.clearedTo = memory.length;
        this.reachedTo = memory.length;
    }

    static SimDiskHandle created(
        final SimDisk disk, final String name, final SimDiskFile file, final Storage.Mapping mapping)
    {
        final SimDiskHandle handle = new SimDiskHandle(disk, name, file, mapping);
        handle.isFresh = true;
        return handle;
    }

    /** One that has to be allocated anew, though its room is there. */
    static SimDiskHandle recycled(
        final SimDisk disk, final String name, final SimDiskFile file, final Storage.Mapping mapping)
    {
        final SimDiskHandle handle = created(disk, name, file, mapping);
        handle.clearedTo = 0;
        handle.reachedTo = mapping.isUnsynced() ? handle.memory.length : 0;
        return handle;
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public int length()
    {
        return memory.length;
    }

    @Override
    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    @Override
    public int allocate(final int maxBytes)
    {
        checkOpen();
        if (clearedTo < memory.length)
        {
            return clear(maxBytes);
        }
        final int begin = file.allocated();
        final int end = (int)Math.min(memory.length, (long)begin + maxBytes);
        if (begin < end)
        {
            disk.before(SimDiskFaults.Operation.ALLOCATE, name, file);
            disk.checkRoom(name, end - begin);
            file.allocated(end);
            // Where nobody asks for it, too: a file that has lost its length is taken for damaged, and refused.
            disk.before(SimDiskFaults.Operation.FSYNC, name, file);
            file.fsync();
        }
        return memory.length - end;
    }

    /** As production does: where files are fsynced as they are filled, they hold what they held until that is done. */
    private int clear(final int maxBytes)
    {
        final int length = Math.min(maxBytes, memory.length - clearedTo);
        final boolean isLost = disk.before(SimDiskFaults.Operation.ALLOCATE, name, file);
        if (mapping.isUnsynced())
        {
            file.write(new byte[clearedTo + length], clearedTo, length, isLost);
        }
        for (int at = clearedTo; at < clearedTo + length; at++)
        {
            memory[at] = mapping.isUnsynced() || at < PAGE_LENGTH ? 0 : OLD_BYTE;
        }
        clearedTo += length;
        return memory.length - clearedTo;
    }

    @Override
    public void write(final int offset, final int length)
    {
        Invariant.check(offset >= 0 && length >= 0 && offset + length <= Math.min(file.allocated(), clearedTo),
            "what is written is allocated", offset, length);
        final boolean isMark = isFresh && mapping.isUnsynced() && SECTOR_LENGTH == length;
        if (mapping.isShared() && (offset >= PAGE_LENGTH || isMark))
        {
            store(offset, length);
        }
        else
        {
            put(memory, offset, length);
        }
    }

    /** A copy into a shared mapping, which a crash or a fault ends at any byte. */
    private void store(final int offset, final int length)
    {
        checkOpen();
        disk.checkPower();
        final boolean isLost;
        try
        {
            isLost = disk.before(SimDiskFaults.Operation.WRITE, name, file);
        }
        catch (final RuntimeException ex)
        {
            file.storePart(memory, offset, length, new SimRandom(disk.operations()));
            throw ex;
        }
        file.store(memory, offset, length, isLost);
        reachedTo = Math.max(reachedTo, offset + length);
    }

    @Override
    public void write(final int offset, final byte[] source, final int fromOffset, final int length)
    {
        Invariant.check(Storage.Mapping.PRIVATE == mapping, "what takes no room is mapped privately");
        System.arraycopy(source, fromOffset, memory, offset, length);
        put(memory, offset, length);
    }

    @Override
    public void writeAhead(final int offset, final ByteBuffer source)
    {
        final int length = source.remaining();
        Invariant.check(offset + length <= Math.min(file.allocated(), clearedTo), "what is written is allocated");
        final byte[] bytes = new byte[offset + length];
        source.get(bytes, offset, length);
        put(bytes, offset, length);
    }

    /** @param bytes with the same offsets as the file. */
    private void put(final byte[] bytes, final int offset, final int length)
    {
        checkOpen();
        Invariant.check(Storage.Mapping.READ_ONLY != mapping, "a file mapped for writing");
        final boolean isLost = disk.before(SimDiskFaults.Operation.WRITE, name, file);
        if (offset + length > file.allocated())
        {
            disk.checkRoom(name, offset + length - file.allocated());
            file.allocated(offset + length);
            file.isSparse = true;
        }
        file.write(bytes, offset, length, isLost);
        reachedTo = Math.max(reachedTo, offset + length);
    }

    @Override
    public void clearRest()
    {
        if (reachedTo < memory.length)
        {
            Arrays.fill(memory, reachedTo, memory.length, (byte)0);
            write(reachedTo, memory.length - reachedTo);
        }
    }

    @Override
    public void fsync()
    {
        checkOpen();
        disk.before(SimDiskFaults.Operation.FSYNC, name, file);
        file.fsync();
    }

    private void checkOpen()
    {
        Invariant.check(!isClosed, "a file that is open");
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            buffer.wrap(0, 0);
        }
    }
}
