package io.ukehi.internal.node.cycle;

import io.ukehi.internal.timing.LatencyHistogram;
import java.util.concurrent.TimeUnit;

/**
 * Counts late duty cycles, and measures how long a leader takes to commit commands. It uses the time that each cycle
 * reads anyway. Only the duty-cycle thread updates it; other threads may read {@link #commitTimes()}.
 */
final class CycleTimes
{
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int MAX_BATCHES = 1024;

    private final LatencyHistogram commitTimes = new LatencyHistogram();
    /** For each cycle that appended entries which are not committed yet: the last of them, and when it began. */
    private final long[] batchIndexes = new long[MAX_BATCHES];
    private final long[] batchNs = new long[MAX_BATCHES];
    private int head;
    private int tail;
    private long committedIndex;
    private long lastIndex;
    private long beganNs;
    private long dueNs;
    private long lateCount;

    /** Called just before the first cycle. */
    public void start(final long nowNs)
    {
        dueNs = nowNs;
    }

    /** Called when a cycle begins. The role and the indexes are those that the previous cycle has left. */
    public void onCycle(final long nowNs, final boolean isLeader, final long newLastIndex, final long commitIndex)
    {
        if (nowNs - dueNs > LATE_NS)
        {
            lateCount++;
        }
        if (!isLeader)
        {
            head = tail;
            committedIndex = newLastIndex;
        }
        else
        {
            if (newLastIndex > lastIndex)
            {
                onAppended(newLastIndex);
            }
            while (head != tail && batchIndexes[head & MAX_BATCHES - 1] <= commitIndex)
            {
                final int batch = head++ & MAX_BATCHES - 1;
                commitTimes.record(nowNs - batchNs[batch], batchIndexes[batch] - committedIndex);
                committedIndex = batchIndexes[batch];
            }
        }
        lastIndex = newLastIndex;
        beganNs = nowNs;
        dueNs = nowNs;
    }

    private void onAppended(final long index)
    {
        if (tail - head == MAX_BATCHES)
        {
            // The table is full, so these entries join the previous batch.
            batchIndexes[tail - 1 & MAX_BATCHES - 1] = index;
        }
        else
        {
            batchIndexes[tail & MAX_BATCHES - 1] = index;
            batchNs[tail++ & MAX_BATCHES - 1] = beganNs;
        }
    }

    /** The next cycle is due at this time. */
    public void onSleep(final long wakeNs)
    {
        dueNs = wakeNs;
    }

    public long lateCount()
    {
        return lateCount;
    }

    /** From the cycle that received a command to the one that knew it to be committed. Any thread. */
    public LatencyHistogram commitTimes()
    {
        return commitTimes;
    }
}
