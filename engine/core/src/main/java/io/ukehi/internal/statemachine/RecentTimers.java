package io.ukehi.internal.statemachine;

import org.agrona.collections.Long2LongHashMap;

/**
 * The timers that were set last. Most timeouts and most orders are cancelled soon, and here that costs no search in a
 * tree. The others move on in the order in which they came, so that rising ids still fill the tree's leaves.
 * <p>
 * Replicas may have different timers here, so nothing outside {@link Timers} may depend on it.
 */
final class RecentTimers
{
    /** Takes the timers that leave without being cancelled. */
    interface Successor
    {
        void take(long timerId, long deadlineNs);
    }

    /** A timer stays until so many others were added. Moving all of them on at once must not delay a cycle much. */
    static final int CAPACITY = 1024;
    /** Instead of a deadline: there is no such timer. No timer here may have this deadline. */
    static final long NONE = Long.MIN_VALUE;

    /** A ring, from {@link #oldest} to {@link #next}. */
    private final long[] ids = new long[CAPACITY];
    private final long[] deadlinesNs = new long[CAPACITY];
    private final Long2LongHashMap slots = new Long2LongHashMap(2 * CAPACITY, 0.65f, NONE);
    private final Successor successor;
    private long oldest;
    private long next;
    private long digest;
    /** No deadline here is earlier. */
    private long floorNs = Timers.NEVER;

    RecentTimers(final Successor successor)
    {
        this.successor = successor;
    }

    int count()
    {
        return slots.size();
    }

    /** Their share of {@link Timers#digest()}. */
    long digest()
    {
        return digest;
    }

    /** The deadline of a timer, or {@link #NONE}. */
    long deadlineNs(final long timerId)
    {
        final long slot = slots.get(timerId);
        return NONE == slot ? NONE : deadlinesNs[(int)slot];
    }

    /** The timer must not be pending. */
    void add(final long timerId, final long deadlineNs)
    {
        if (CAPACITY == next - oldest)
        {
            moveOnOldest();
        }
        final int slot = (int)next++ & CAPACITY - 1;
        ids[slot] = timerId;
        deadlinesNs[slot] = deadlineNs;
        slots.put(timerId, slot);
        digest += Timers.hash(timerId, deadlineNs);
        floorNs = Math.min(floorNs, deadlineNs);
    }

    /** Returns false if the timer is not here. */
    boolean remove(final long timerId)
    {
        final long slot = slots.remove(timerId);
        if (NONE == slot)
        {
            return false;
        }
        digest -= Timers.hash(timerId, deadlinesNs[(int)slot]);
        deadlinesNs[(int)slot] = NONE;
        return true;
    }

    /** Moves all timers on if any of them may be due at a time. */
    void moveOnIfDue(final long clusterTimeNs)
    {
        if (floorNs <= clusterTimeNs)
        {
            while (oldest < next)
            {
                moveOnOldest();
            }
            floorNs = Timers.NEVER;
        }
    }

    private void moveOnOldest()
    {
        final int slot = (int)oldest++ & CAPACITY - 1;
        final long deadlineNs = deadlinesNs[slot];
        if (NONE != deadlineNs)
        {
            remove(ids[slot]);
            successor.take(ids[slot], deadlineNs);
        }
    }
}
