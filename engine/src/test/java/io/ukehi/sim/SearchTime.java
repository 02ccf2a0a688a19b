package io.ukehi.sim;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Limits a search whose length depends on luck: a hunt for a planted fault, or for a rare branch. CI sets
 * {@code sim.search.seconds}, so that no commit's hash makes it slow, and lists a search that is cut off as skipped.
 * The time is that of the CPU, which does not pass while the process is not running.
 */
final class SearchTime
{
    private static final Long SECONDS = Long.getLong("sim.search.seconds");
    private static final OperatingSystemMXBean PROCESS =
        (OperatingSystemMXBean)ManagementFactory.getOperatingSystemMXBean();

    private final long beginNs = PROCESS.getProcessCpuTime();

    long usedNs()
    {
        return PROCESS.getProcessCpuTime() - beginNs;
    }

    boolean isUp()
    {
        return null != SECONDS && usedNs() >= TimeUnit.SECONDS.toNanos(SECONDS);
    }
}
