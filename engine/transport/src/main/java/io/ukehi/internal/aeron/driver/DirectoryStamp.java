package io.ukehi.internal.aeron.driver;

import java.io.File;

/** Tells without allocating whether files have come to a directory or have left it. Owned by one thread. */
public final class DirectoryStamp
{
    /** File systems round their times, so a second change within this time may leave the time as it is. */
    private static final long GRAIN_MS = 2000;
    private static final long UNSETTLED = Long.MIN_VALUE;

    private final File directory;
    private long seenMs = UNSETTLED;

    public DirectoryStamp(final String directoryName)
    {
        directory = new File(directoryName);
    }

    /** Whether it may have changed since the last call. Also true at the first call, and soon after a change. */
    public boolean mayHaveChanged()
    {
        final long timeMs = directory.lastModified();
        final boolean isOther = timeMs != seenMs;
        seenMs = isOther && Math.abs(System.currentTimeMillis() - timeMs) < GRAIN_MS ? UNSETTLED : timeMs;
        return isOther;
    }
}
