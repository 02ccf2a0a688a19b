package io.ukehi.internal.aeron;

import io.aeron.CncFileDescriptor;
import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Notices that somebody has removed the files of a media driver while it runs. Its links stay, but it cannot open
 * others, so new clients would not reach the node. systemd does this: it removes a user's shared memory when the last
 * session of that user ends ({@code RemoveIPC} in logind.conf), while the processes go on.
 */
public final class DriverFiles
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final String directoryName;
    private final File[] files;
    private long lookNs;

    /** @param directoryName of a driver that runs. */
    public DriverFiles(final String directoryName, final long nowNs)
    {
        this.directoryName = directoryName;
        files = Stream.of(CncFileDescriptor.CNC_FILE, "publications", "images")
            .map(name -> new File(directoryName, name)).filter(File::exists).toArray(File[]::new);
        lookNs = nowNs + INTERVAL_NS;
    }

    /** Whether a file is missing. Looks once a second. */
    public boolean areGone(final long nowNs)
    {
        if (nowNs - lookNs < 0)
        {
            return false;
        }
        lookNs = nowNs + INTERVAL_NS;
        for (final File file : files)
        {
            if (!file.exists())
            {
                return true;
            }
        }
        return false;
    }

    /** Why the driver must be launched again. */
    public Exception loss()
    {
        return new IllegalStateException("somebody has removed its files in " + directoryName +
            ". If a session of this user has just ended, set RemoveIPC=no in /etc/systemd/logind.conf");
    }
}
