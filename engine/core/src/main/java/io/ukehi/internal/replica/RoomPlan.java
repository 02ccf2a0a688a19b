package io.ukehi.internal.replica;

import io.ukehi.internal.consensus.SharedLimit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Computes one group's capacities from a member's settings, its memory and the size of its disk, never from free space.
 *
 * @param inMemory     the amounts that the memory and the settings allow.
 * @param pushedLength the most bytes of kept messages in a snapshot.
 * @param noteLength   the most bytes of the note beside a snapshot.
 * @param groups       that share the disk.
 * @param reserved     the bytes that all of these keep free for their next snapshots.
 */
public record RoomPlan(
    Room inMemory, boolean isTimerLimitSet, boolean isKeysLimitSet, long pushedLength, long noteLength,
    long segmentLength, int groups, AtomicLong reserved)
{
    /** Some file systems report a size that moves a little all the time, and each new limit costs an entry. */
    private static final int SIZE_BITS = 8;

    /** One group's share of a file system. */
    public long shareOf(final long diskLength)
    {
        return (diskLength & -Math.max(1, Long.highestOneBit(diskLength) >> SIZE_BITS - 1)) / groups;
    }

    /** The capacities on a file system of this size. */
    public Room on(final long diskLength)
    {
        final long length = Room.snapshotLengthFor(shareOf(diskLength), segmentLength);
        return inMemory.within(length - Math.min(pushedLength + noteLength, length / 8), isKeysLimitSet);
    }

    /** What sets each of these capacities, as {@link SharedLimit#causeBits}. */
    int causesOf(final Room room)
    {
        return SharedLimit.ALL.stream().mapToInt(limit -> limit.causeBits(
            room.of(limit) < inMemory.of(limit), SharedLimit.KEYS == limit ? isKeysLimitSet :
            SharedLimit.TIMERS == limit && isTimerLimitSet)).sum();
    }
}
