package io.ukehi.sim;

import io.ukehi.internal.assertion.Invariant;
import io.ukehi.internal.segment.SegmentHeader;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.storage.StorageFile;
import io.ukehi.log.StorageException;
import io.ukehi.log.StorageFullException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A directory on a simulated disk. After a power cut it has what was fsynced, and anything else only by chance.
 * <p>
 * Of each file there are three images: what a process sees mapped, what was <b>written</b> (the page cache) and what
 * was <b>fsynced</b> (the platter). Names have two: the directory as it is seen, and as it was fsynced. From these,
 * <ul>
 *   <li>{@link #afterKill()} is the disk after the process died: everything that was written, and nothing more fsynced
 *   than before;</li>
 *   <li>{@link #afterPowerCut(RandomGenerator)} is the disk after the machine died: everything that was fsynced. Of the
 *   rest there is any subset of 512-byte sectors, each after any of its writes since the last fsync, any subset of the
 *   creations, renames and deletions, and any length of a file that was never fsynced.</li>
 * </ul>
 * Both return a new disk and do not change this one, so a test can try many power cuts at one point. The dead process
 * keeps the old disk.
 * <p>
 * A write to a {@link Mapping#isShared() shared mapping} is not atomic, not even within a sector. If the process dies
 * at that operation, a part of it is in the page cache. The platter may also get a sector as it was in the middle of
 * such a write.
 * <p>
 * Faults come from {@link SimDiskFaults}, which is asked before every operation, and from {@link #flipBit} and
 * {@link #randomizeSector}. A failed fsync behaves like Linux: the pages count as clean from then on and a later fsync
 * of the same file succeeds without them. Deterministic: the same calls and the same random numbers give the same disk.
 * One thread. What is assumed to hold of a real disk and is not simulated: a sector of 512 bytes is never torn.
 */
public final class SimDisk implements Storage
{
    /** Bytes that reach the platter all together or not at all. */
    public static final int SECTOR_LENGTH = 512;

    /** What {@link #capacity(long)} begins with. */
    public static final long UNBOUNDED = Long.MAX_VALUE;

    private final TreeMap<String, SimDiskFile> names = new TreeMap<>();
    private final TreeMap<String, SimDiskFile> syncedNames = new TreeMap<>();
    private final List<NameChange> nameChanges = new ArrayList<>();
    private final SimRandom random = new SimRandom(1);
    private SimDiskFaults faults = SimDiskFaults.NONE;
    private long operations;
    private long capacity = UNBOUNDED;
    private long totalLength = UNBOUNDED;
    private boolean isOff;

    /** A creation ({@code from} is null), a rename, or a deletion ({@code to} is null) not fsynced yet. */
    private record NameChange(String from, String to, SimDiskFile file)
    {
    }

    /** Power is gone: thrown by the operation at which it went, and by all after it. */
    public static final class PowerCut extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        PowerCut()
        {
            super("the power is gone", null, false, false);
        }
    }

    /** Sets the faults, which decide before every operation whether it works. */
    public SimDisk faults(final SimDiskFaults newFaults)
    {
        faults = newFaults;
        return this;
    }

    /** Limits the bytes that all files together may allocate. */
    public SimDisk capacity(final long bytes)
    {
        capacity = bytes;
        return this;
    }

    /** The bytes that all files together may allocate. */
    public long capacity()
    {
        return capacity;
    }

    /** Operations so far that may change something: all but lists, opens and closes. */
    public long operations()
    {
        return operations;
    }

    /** Whether power is gone. */
    public boolean isOff()
    {
        return isOff;
    }

    /** Bytes allocated by all files together. */
    public long allocated()
    {
        return names.values().stream().mapToLong(SimDiskFile::allocated).sum();
    }

    /** The disk as the next process finds it. */
    public SimDisk afterKill()
    {
        final SimDisk next = new SimDisk();
        final Map<SimDiskFile, SimDiskFile> copies = new IdentityHashMap<>();
        names.forEach((name, file) -> next.names.put(name, copies.computeIfAbsent(file, SimDiskFile::copy)));
        syncedNames.forEach(
            (name, file) -> next.syncedNames.put(name, copies.computeIfAbsent(file, SimDiskFile::copy)));
        for (final NameChange change : nameChanges)
        {
            next.nameChanges.add(new NameChange(
                change.from, change.to, copies.computeIfAbsent(change.file, SimDiskFile::copy)));
        }
        next.capacity = capacity;
        next.totalLength = totalLength;
        return next;
    }

    /** The disk as it is found when power is back. */
    public SimDisk afterPowerCut(final RandomGenerator chance)
    {
        final SimDisk next = new SimDisk();
        for (final Map.Entry<String, SimDiskFile> survivor : survivors(chance).entrySet())
        {
            final SimDiskFile file = survivor.getValue().afterPowerCut(chance);
            next.names.put(survivor.getKey(), file);
            next.syncedNames.put(survivor.getKey(), file);
        }
        next.capacity = capacity;
        next.totalLength = totalLength;
        return next;
    }

    /** The names after a power cut: any subset of the unsynced changes is done. */
    private TreeMap<String, SimDiskFile> survivors(final RandomGenerator chance)
    {
        final TreeMap<String, SimDiskFile> survivors = new TreeMap<>(syncedNames);
        for (final NameChange change : nameChanges)
        {
            if (chance.nextBoolean())
            {
                if (null != change.from)
                {
                    survivors.remove(change.from, change.file);
                }
                if (null != change.to)
                {
                    survivors.put(change.to, change.file);
                }
            }
        }
        return survivors;
    }

    /**
     * As {@link #afterKill()}, but moves the files instead of copying them. This is much cheaper, but this disk can no
     * longer be used: it has no power.
     */
    public SimDisk handOver()
    {
        final SimDisk next = new SimDisk();
        next.names.putAll(names);
        next.syncedNames.putAll(syncedNames);
        next.nameChanges.addAll(nameChanges);
        next.capacity = capacity;
        next.totalLength = totalLength;
        isOff = true;
        return next;
    }

    /** As {@link #afterPowerCut(RandomGenerator)}, and as {@link #handOver()}. */
    public SimDisk handOverAfterPowerCut(final RandomGenerator chance)
    {
        final SimDisk next = new SimDisk();
        survivors(chance).forEach((name, file) ->
        {
            final SimDiskFile survivor = file.losePower(chance);
            next.names.put(name, survivor);
            next.syncedNames.put(name, survivor);
        });
        next.capacity = capacity;
        next.totalLength = totalLength;
        isOff = true;
        return next;
    }

    /**
     * Makes any subset of what is not fsynced durable, as an operating system does of its own accord at any time. Names
     * stay as they are.
     */
    public void writeBack(final RandomGenerator chance)
    {
        names.values().forEach(file -> file.writeBack(chance));
    }

    /** Turns a bit of a file over, on the platter and in the page cache. */
    public void flipBit(final String name, final int offset, final int bit)
    {
        final SimDiskFile file = file(name);
        final byte[] bytes = {(byte)(file.read(offset) ^ 1 << bit)};
        file.damage(offset, bytes);
    }

    /** Replaces bytes of a file, on the platter and in the page cache. */
    public void overwrite(final String name, final int offset, final byte[] bytes)
    {
        file(name).damage(offset, bytes);
    }

    /** Replaces a sector of a file by noise, on the platter and in the page cache. */
    public void randomizeSector(final String name, final int sector, final RandomGenerator chance)
    {
        final byte[] bytes = new byte[SECTOR_LENGTH];
        chance.nextBytes(bytes);
        file(name).damage(sector * SECTOR_LENGTH, bytes);
    }

    /** A copy of what a process would read. */
    public byte[] contents(final String name)
    {
        return file(name).contents();
    }

    /** A copy of the fsynced bytes of a file, the least that is left after a power cut. */
    public byte[] platter(final String name)
    {
        return file(name).platter();
    }

    /** A copy of a file as it would be if the last write of each sector had never reached the platter. */
    public byte[] stale(final String name)
    {
        return file(name).stale();
    }

    /** Creates or replaces a file, which is durable at once. */
    public void put(final String name, final byte[] contents)
    {
        final SimDiskFile file = SimDiskFile.durable(contents);
        names.put(name, file);
        syncedNames.put(name, file);
    }

    /** Removes a file durably. */
    public void lose(final String name)
    {
        final SimDiskFile file = file(name);
        names.remove(name);
        syncedNames.remove(name);
        nameChanges.removeIf(change -> change.file == file);
    }

    byte[] read(final String name, final SimDiskFile file)
    {
        return faults.read(name, file.cache());
    }

    private SimDiskFile file(final String name)
    {
        final SimDiskFile file = names.get(name);
        if (null == file)
        {
            throw new StorageException("no file " + name);
        }
        return file;
    }

    @Override
    public String[] list()
    {
        checkPower();
        return names.keySet().toArray(new String[0]);
    }

    @Override
    public StorageFile create(final String name, final int length, final Mapping mapping)
    {
        before(SimDiskFaults.Operation.CREATE, name, null);
        if (names.containsKey(name))
        {
            throw new StorageException("cannot create " + name + ": it exists");
        }
        final SimDiskFile file = new SimDiskFile(length);
        names.put(name, file);
        nameChanges.add(new NameChange(null, name, file));
        return SimDiskHandle.created(this, name, file, mapping);
    }

    @Override
    public StorageFile open(final String name, final Mapping mapping)
    {
        checkPower();
        return new SimDiskHandle(this, name, file(name), mapping);
    }

    @Override
    public void rename(final String from, final String to)
    {
        before(SimDiskFaults.Operation.RENAME, from, null);
        final SimDiskFile file = file(from);
        names.remove(from);
        names.put(to, file);
        nameChanges.add(new NameChange(from, to, file));
    }

    @Override
    public StorageFile recycle(final String from, final String to, final int length, final Mapping mapping)
    {
        final SimDiskFile file = file(from);
        final boolean isLost = before(SimDiskFaults.Operation.WRITE, from, file);
        file.write(new byte[SegmentHeader.LENGTH], 0, SegmentHeader.LENGTH, isLost);
        before(SimDiskFaults.Operation.FSYNC, from, file);
        file.fsyncTo(SegmentHeader.LENGTH);
        rename(from, to);
        return SimDiskHandle.recycled(this, to, file, mapping);
    }

    @Override
    public void delete(final String name)
    {
        before(SimDiskFaults.Operation.DELETE, name, null);
        final SimDiskFile file = file(name);
        names.remove(name);
        nameChanges.add(new NameChange(name, null, file));
    }

    /** Sets the size of the file system, of which other programs may have a part. */
    public void totalLength(final long bytes)
    {
        totalLength = bytes;
    }

    @Override
    public long totalLength()
    {
        return totalLength;
    }

    @Override
    public long freeLength()
    {
        return UNBOUNDED == capacity ? UNBOUNDED : Math.max(0, capacity - allocated());
    }

    @Override
    public void fsyncDirectory()
    {
        before(SimDiskFaults.Operation.FSYNC_DIRECTORY, "", null);
        syncedNames.clear();
        syncedNames.putAll(names);
        nameChanges.clear();
    }

    @Override
    public void close()
    {
    }

    /** Counts an operation and lets it fail if that is its fate. True if what it writes is to be lost in silence. */
    boolean before(final SimDiskFaults.Operation operation, final String name, final SimDiskFile file)
    {
        checkPower();
        final SimDiskFaults.Fate fate = faults.before(operation, name, operations++);
        switch (fate)
        {
            case POWER_CUT ->
            {
                isOff = true;
                throw new PowerCut();
            }
            case FULL -> throw new StorageFullException("cannot " + operation + " " + name + ": disk full", null);
            case FAIL ->
            {
                if (SimDiskFaults.Operation.FSYNC == operation)
                {
                    file.failFsync(random);
                }
                throw new StorageException("cannot " + operation + " " + name + ": input/output error");
            }
            default ->
            {
                return SimDiskFaults.Fate.LOST == fate;
            }
        }
    }

    void checkPower()
    {
        if (isOff)
        {
            throw new PowerCut();
        }
    }

    void checkRoom(final String name, final long bytes)
    {
        Invariant.check(bytes >= 0, "bytes to allocate", bytes);
        if (allocated() > capacity - bytes)
        {
            throw new StorageFullException("cannot allocate " + bytes + " bytes of " + name + ": disk full", null);
        }
    }
}
