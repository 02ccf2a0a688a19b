package io.ukehi.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.assertion.CoverageMark;
import io.ukehi.internal.assertion.Invariant;
import io.ukehi.statemachine.SnapshotTask;
import io.ukehi.statemachine.SnapshotWriter;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the timers as they were at one index, while they change. It walks through the live timers by rising id. Of
 * those that the walk has not reached, it remembers what was added and what was removed since then, and undoes that as
 * it writes. So freezing takes no time, and needs memory only for the changes.
 */
final class FrozenTimers implements SnapshotTask
{
    /** Timers that are visited in one call at most. */
    private static final int MAX_STEPS = 4096;
    static final int RECORD_LENGTH = 1024 * Timers.ENCODED_LENGTH;

    private final PairSet live;
    private final PairSet added = new PairSet();
    private final PairSet removed = new PairSet();
    private boolean isOpen;
    /** Lowest id that the walk has not reached, unless it has ended. */
    private long nextId;
    private boolean isWalked;
    private UnsafeBuffer record;
    /** Bytes of the record that are filled. */
    private int filled;

    /** @param live ids with their deadlines. */
    FrozenTimers(final PairSet live)
    {
        this.live = live;
    }

    void begin()
    {
        Invariant.check(!isOpen, "one snapshot at a time");
        isOpen = true;
        nextId = Long.MIN_VALUE;
        isWalked = false;
        filled = 0;
        record = null == record ? new UnsafeBuffer(new byte[RECORD_LENGTH]) : record;
    }

    @Override
    public void close()
    {
        isOpen = false;
        added.clear();
        removed.clear();
    }

    long memoryBytes()
    {
        return added.memoryBytes() + removed.memoryBytes();
    }

    /** Whether the walk has still to reach an id. */
    private boolean isAhead(final long timerId)
    {
        return isOpen && !isWalked && timerId >= nextId;
    }

    void onAdded(final long timerId, final long deadlineNs)
    {
        if (isAhead(timerId) && !removed.remove(timerId, deadlineNs))
        {
            added.add(timerId, deadlineNs);
        }
    }

    void onRemoved(final long timerId, final long deadlineNs)
    {
        if (isAhead(timerId) && !added.remove(timerId, deadlineNs))
        {
            CoverageMark.FROZEN_TIMER_REMOVED.hit();
            removed.add(timerId, deadlineNs);
        }
    }

    /**
     * Writes id and deadline of each timer, 8 bytes each, little-endian. All records but the last one have the same
     * length, so they are the same on every replica.
     */
    @Override
    public boolean doWork(final SnapshotWriter writer)
    {
        boolean isLive = !isWalked && live.seek(nextId, Long.MIN_VALUE);
        boolean isRemoved = !isWalked && removed.seek(nextId, Long.MIN_VALUE);
        for (int steps = 0; isLive || isRemoved; steps++)
        {
            if (MAX_STEPS == steps || RECORD_LENGTH == filled && !write(writer))
            {
                return false;
            }
            final long timerId = isLive && isRemoved ? Math.min(live.first(), removed.first()) :
                isLive ? live.first() : removed.first();
            final boolean isLiveNow = isLive && timerId == live.first();
            // Once the walk has passed a new timer, nothing else would take it out of the set.
            final boolean isAdded = isLiveNow && added.remove(timerId, live.second());
            if (isRemoved && timerId == removed.first())
            {
                put(removed);
                isRemoved = removed.next();
            }
            else if (!isAdded)
            {
                put(live);
            }
            isLive = isLiveNow ? live.next() : isLive;
            isWalked = Long.MAX_VALUE == timerId;
            nextId = timerId + 1;
        }
        isWalked = true;
        return 0 == filled || write(writer);
    }

    private void put(final PairSet source)
    {
        record.putLong(filled, source.first(), LITTLE_ENDIAN);
        record.putLong(filled + Long.BYTES, source.second(), LITTLE_ENDIAN);
        filled += Timers.ENCODED_LENGTH;
    }

    private boolean write(final SnapshotWriter writer)
    {
        final boolean isWritten = writer.write(record, 0, filled);
        filled = isWritten ? 0 : filled;
        return isWritten;
    }
}
