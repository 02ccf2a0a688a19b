package io.ukehi.benchmarks.cluster;

import io.ukehi.benchmarks.Turns;

import java.util.concurrent.TimeUnit;

/** A closed loop of commands. */
public abstract class ClosedLoop
{
    /** The commands in flight at the highest rate. */
    static final int MANY = 4096;

    protected long sentCount;
    protected long endedCount;

    /** Offers the command that follows {@link #sentCount} others, and returns a number above 0 if it was taken. */
    protected abstract long offer();

    /** Adds the replies to {@link #endedCount}, and idles if there are none. */
    protected abstract void poll();

    double rate(final long turnMs)
    {
        return rate(MANY, turnMs);
    }

    public double rate(final int inFlight, final long turnMs)
    {
        final long startNs = System.nanoTime();
        return run(inFlight, Long.MAX_VALUE / 2, TimeUnit.MILLISECONDS.toNanos(turnMs)) * 1e9 /
            (System.nanoTime() - startNs);
    }

    public double p50Us(final long turnMs)
    {
        final double[] latencies = new double[(int)turnMs * 100];
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(turnMs);
        int count = 0;
        for (long startNs = System.nanoTime(); 0 == count || startNs - endNs < 0 && count < latencies.length;)
        {
            run(1, 1, Long.MAX_VALUE / 2);
            final long nowNs = System.nanoTime();
            latencies[count++] = (nowNs - startNs) / 1e3;
            startNs = nowNs;
        }
        return Turns.median(latencies, count);
    }

    /** Sends until a count or a time is reached, and waits for the replies. Returns the number of commands. */
    public long run(final int inFlight, final long maxCount, final long durationNs)
    {
        final long first = sentCount;
        final long endNs = System.nanoTime() + durationNs;
        boolean isSending = true;
        while (isSending || endedCount < sentCount)
        {
            while (isSending && sentCount - endedCount < inFlight && sentCount - first < maxCount && offer() > 0)
            {
                sentCount++;
            }
            isSending = sentCount - first < maxCount && System.nanoTime() - endNs < 0;
            poll();
        }
        return sentCount - first;
    }
}
