package io.ukehi.sim;

import io.ukehi.internal.assertion.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A file of a {@link SimDisk} apart from its name: the page cache, the platter, and the writes that have reached the
 * one and not the other yet, in their order.
 */
final class SimDiskFile
{
    private static final int SECTOR_LENGTH = SimDisk.SECTOR_LENGTH;

    private final byte[] cache;
    private final byte[] platter;
    /** Of each sector of the platter, what it held before its last write; null as long as there was none. */
    private byte[] stale;
    private final List<Write> pending = new ArrayList<>();
    private int allocated;
    /** Whether it takes room only as it is written. A power cut does not fill its hole. */
    boolean isSparse;
    /** Whether the length is durable. */
    private boolean isSynced;

    /** @param isStore whether it went through a shared mapping, so that the disk may have seen a part of a sector. */
    private record Write(int offset, byte[] bytes, boolean isStore)
    {
        Write(final int offset, final byte[] bytes)
        {
            this(offset, bytes, false);
        }
    }

    SimDiskFile(final int length)
    {
        cache = new byte[length];
        platter = new byte[length];
    }

    private SimDiskFile(final byte[] cache, final byte[] platter)
    {
        this.cache = cache;
        this.platter = platter;
    }

    static SimDiskFile durable(final byte[] contents)
    {
        final SimDiskFile file = new SimDiskFile(contents.clone(), contents.clone());
        file.allocated = contents.length;
        file.isSynced = true;
        return file;
    }

    SimDiskFile copy()
    {
        final SimDiskFile copy = new SimDiskFile(cache.clone(), platter.clone());
        copy.pending.addAll(pending);
        copy.allocated = allocated;
        copy.isSynced = isSynced;
        return copy;
    }

    SimDiskFile afterPowerCut(final RandomGenerator chance)
    {
        final byte[] survived = platter.clone();
        persistSome(survived, chance);
        return durable(Arrays.copyOf(survived, lengthAfterPowerCut(chance)));
    }

    /** As {@link #afterPowerCut}, but it is this very file that goes on, if its length does. */
    SimDiskFile losePower(final RandomGenerator chance)
    {
        persistSome(platter, chance);
        final int length = lengthAfterPowerCut(chance);
        if (length != platter.length)
        {
            return durable(Arrays.copyOf(platter, length));
        }
        pending.clear();
        System.arraycopy(platter, 0, cache, 0, length);
        allocated = isSparse && isSynced ? allocated : length;
        isSynced = true;
        return this;
    }

    private int lengthAfterPowerCut(final RandomGenerator chance)
    {
        if (isSynced)
        {
            return platter.length;
        }
        return switch (chance.nextInt(3))
        {
            case 0 -> 0;
            case 1 -> chance.nextInt(platter.length / SECTOR_LENGTH + 1) * SECTOR_LENGTH;
            default -> platter.length;
        };
    }

    /** Puts any subset of sectors on a platter, each as some write since the last fsync left it. */
    private void persistSome(final byte[] target, final RandomGenerator chance)
    {
        final int sectors = (target.length + SECTOR_LENGTH - 1) / SECTOR_LENGTH;
        final int[] touches = new int[sectors];
        for (final Write write : pending)
        {
            for (int i = firstSector(write); i <= lastSector(write); i++)
            {
                touches[i]++;
            }
        }
        // A generous or a mean disk now and then: nearly all or nearly nothing arrives.
        final int temper = chance.nextInt(4);
        for (int i = 0; i < sectors; i++)
        {
            if (touches[i] > 0)
            {
                touches[i] = switch (temper)
                {
                    case 0 -> 0 == chance.nextInt(16) ? 0 : touches[i];
                    case 1 -> 0 == chance.nextInt(16) ? touches[i] : 0;
                    default -> chance.nextInt(touches[i] + 1);
                };
            }
        }
        // A stream of its own, so that the way of writing does not change what the caller draws next.
        final SimRandom tearing = new SimRandom(Arrays.hashCode(touches));
        for (final Write write : pending)
        {
            for (int i = firstSector(write); i <= lastSector(write); i++)
            {
                final int from = Math.max(i * SECTOR_LENGTH, write.offset);
                final int length = Math.min((i + 1) * SECTOR_LENGTH, write.offset + write.bytes.length) - from;
                final int left = touches[i]--;
                if (left > 0 || (0 == left && write.isStore && temper > 1 && tearing.nextBoolean()))
                {
                    System.arraycopy(
                        write.bytes, from - write.offset, target, from, left > 0 ? length : tearing.nextInt(length));
                }
            }
        }
    }

    private static int firstSector(final Write write)
    {
        return write.offset / SECTOR_LENGTH;
    }

    private static int lastSector(final Write write)
    {
        return (write.offset + write.bytes.length - 1) / SECTOR_LENGTH;
    }

    void writeBack(final RandomGenerator chance)
    {
        persistSome(platter, chance);
    }

    /** Puts a range of somebody's memory into the page cache; without a trace behind it if the write is lost. */
    void write(final byte[] source, final int offset, final int length, final boolean isLost)
    {
        put(source, offset, length, isLost, false);
    }

    /** As {@link #write}, through a shared mapping. */
    void store(final byte[] source, final int offset, final int length, final boolean isLost)
    {
        put(source, offset, length, isLost, true);
    }

    /** Stores the beginning or the end of a range, because a copy may run in either direction. */
    void storePart(final byte[] source, final int offset, final int length, final RandomGenerator chance)
    {
        final int part = chance.nextInt(length + 1);
        store(source, chance.nextBoolean() ? offset : offset + length - part, part, false);
    }

    private void put(
        final byte[] source, final int offset, final int length, final boolean isLost, final boolean isStore)
    {
        Invariant.check(offset >= 0 && offset + length <= allocated, "what is written is allocated", offset, length);
        if (0 == length)
        {
            return;
        }
        final Write write = new Write(offset, Arrays.copyOfRange(source, offset, offset + length), isStore);
        System.arraycopy(write.bytes, 0, cache, offset, length);
        if (!isLost)
        {
            pending.add(write);
        }
    }

    void fsync()
    {
        for (final Write write : pending)
        {
            keepStale(write);
            System.arraycopy(write.bytes, 0, platter, write.offset, write.bytes.length);
        }
        pending.clear();
        isSynced = true;
    }

    /** Makes what was written before an offset durable, and nothing after it. */
    void fsyncTo(final int end)
    {
        final List<Write> later = new ArrayList<>();
        for (final Write write : pending)
        {
            final int length = Math.clamp((long)end - write.offset, 0, write.bytes.length);
            if (length > 0)
            {
                keepStale(new Write(write.offset, Arrays.copyOf(write.bytes, length)));
                System.arraycopy(write.bytes, 0, platter, write.offset, length);
            }
            if (length < write.bytes.length)
            {
                later.add(new Write(
                    write.offset + length, Arrays.copyOfRange(write.bytes, length, write.bytes.length), write.isStore));
            }
        }
        pending.clear();
        pending.addAll(later);
    }

    private void keepStale(final Write write)
    {
        if (null == stale)
        {
            stale = new byte[platter.length];
        }
        final int from = firstSector(write) * SECTOR_LENGTH;
        final int to = Math.min(platter.length, (lastSector(write) + 1) * SECTOR_LENGTH);
        System.arraycopy(platter, from, stale, from, to - from);
    }

    /** What the sectors held before they were fsynced last. */
    byte[] stale()
    {
        return null == stale ? new byte[platter.length] : stale.clone();
    }

    /** Some of it may have arrived; the rest never will, and nobody will be told again. */
    void failFsync(final RandomGenerator chance)
    {
        persistSome(platter, chance);
        pending.clear();
    }

    void damage(final int offset, final byte[] bytes)
    {
        System.arraycopy(bytes, 0, cache, offset, bytes.length);
        System.arraycopy(bytes, 0, platter, offset, bytes.length);
    }

    byte read(final int offset)
    {
        return cache[offset];
    }

    byte[] contents()
    {
        return cache.clone();
    }

    byte[] platter()
    {
        return platter.clone();
    }

    byte[] cache()
    {
        return cache;
    }

    int allocated()
    {
        return allocated;
    }

    void allocated(final int end)
    {
        allocated = end;
    }
}
