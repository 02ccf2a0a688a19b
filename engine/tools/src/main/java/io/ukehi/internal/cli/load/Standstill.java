package io.ukehi.internal.cli.load;

/**
 * Adds up how long this machine has stood still, from how late a thread wakes that only sleeps. A host stops a virtual
 * machine in this way, and a container's CPU limit stops its processes. The JVM's own pauses for garbage collection do
 * not count, because the measured program causes them. One thread reports, and any thread reads.
 */
final class Standstill
{
    /** The scheduler delays a woken thread by a few milliseconds at most. */
    static final long LEAST_NS = 5_000_000L;

    private volatile long totalNs;

    /**
     * The thread has woken.
     *
     * @param lateNs      how much later than it had asked.
     * @param collectedNs time of the JVM's pauses for garbage collection since it woke before.
     */
    void onWoken(final long lateNs, final long collectedNs)
    {
        if (lateNs - collectedNs >= LEAST_NS)
        {
            totalNs += lateNs - collectedNs;
        }
    }

    long totalNs()
    {
        return totalNs;
    }
}
