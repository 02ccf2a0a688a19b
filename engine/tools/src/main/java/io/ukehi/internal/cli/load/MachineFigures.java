package io.ukehi.internal.cli.load;

import java.util.Locale;

/**
 * What the machine did during one measurement. A figure is NaN if it is unknown.
 *
 * @param warmUpNs         how long the load ran before the measurement.
 * @param stillShare       of the time in which the machine stood still, from 0 to 1.
 * @param compilerShare    of one CPU that the JIT compilers took.
 * @param othersCpuShare   of one CPU that the members' own processes took; 0 if there are none.
 * @param writesPerSecond  to the logs' disks, with one for the flush of each fsync.
 * @param flushesPerSecond of the caches of these disks.
 */
public record MachineFigures(
    long warmUpNs,
    double stillShare,
    double compilerShare,
    double othersCpuShare,
    double writesPerSecond,
    double flushesPerSecond)
{
    /** From this share on, the machine alone sets the p99 of a steady load. */
    public static final double SPOILING_SHARE = 0.01;
    /** Explains the mark of {@link #stillText}. */
    public static final String SPOILT_NOTE = "* This machine stood still for 1 % of the time or more, so the p99 and " +
        "the rate say little about the system. A host, a CPU limit or too many busy threads can cause that.";

    static final MachineFigures UNKNOWN = new MachineFigures(0, Double.NaN, Double.NaN, 0, Double.NaN, Double.NaN);

    /** A {@link #stillShare} in percent, with a star if it spoils the measurement. */
    public static String stillText(final double share)
    {
        return Double.isNaN(share) ?
            "- " : String.format(Locale.ROOT, "%.1f%s", 100 * share, share >= SPOILING_SHARE ? "*" : " ");
    }
}
