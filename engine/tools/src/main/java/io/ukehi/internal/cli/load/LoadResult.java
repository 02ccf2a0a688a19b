package io.ukehi.internal.cli.load;

import org.HdrHistogram.Histogram;

/**
 * What one run of the load generator gave.
 *
 * @param histogram         latency in nanoseconds, from when a command was due.
 * @param durationNs        of the measurement; shorter than planned if the run ended early.
 * @param perSecond         echoes a second while it was measured.
 * @param unanswered        commands that were due while it was measured, and had not come back two seconds later.
 * @param bytesPerCommand   allocated by all threads of this process.
 * @param collections       of garbage in this process.
 * @param cpuNsPerCommand   CPU time of this process and of the members' own processes, including waits that poll.
 * @param machine           what the machine did meanwhile.
 */
public record LoadResult(
    Histogram histogram, long durationNs, double perSecond, long unanswered, double bytesPerCommand, long collections,
    double cpuNsPerCommand, MachineFigures machine)
{
    /** The latency at a percentile from 0 to 100, in microseconds. */
    public double micros(final double percentile)
    {
        return histogram.getValueAtPercentile(percentile) / 1000.0;
    }

    /** Write requests of the logs' disks for each command; NaN if that is unknown. */
    public double writesPerCommand()
    {
        return machine.writesPerSecond() / perSecond;
    }
}
