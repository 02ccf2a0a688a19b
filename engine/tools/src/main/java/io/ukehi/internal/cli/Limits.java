package io.ukehi.internal.cli;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ukehi.internal.aeron.driver.FileDescriptors;
import io.ukehi.internal.aeron.driver.NamedDirectory;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/** Checks what the machine gives a member: a media driver, shared memory, open files, and a synchronized clock. */
final class Limits
{
    private static final long MEBIBYTE = 1 << 20;
    private static final String CLOCK = "clock";

    private Limits()
    {
    }

    static Finding externalDriver(final NodeContext context)
    {
        final String what = "media driver";
        final String noDriver = NamedDirectory.whyNoDriver(context.aeronDirectoryName());
        return null == noDriver ? Finding.ok(what, "an external one runs in " + context.aeronDirectoryName()) :
            Finding.problem(what, noDriver + ". With " + NodeContext.DRIVER_MODE_PROP_NAME +
                " = EXTERNAL the driver must run before the member starts");
    }

    static Finding sharedMemory(final NodeContext context)
    {
        final String what = "shared memory";
        final long usable = DriverDirectory.usableLength(context.aeronDirectoryName()) / MEBIBYTE;
        final long needed = context.sharedMemoryLength() / MEBIBYTE;
        final String detail = usable + " MiB free, the member needs " + needed + " MiB";
        return usable < needed ?
            Finding.warning(what, detail + ": enlarge /dev/shm (for a container: --shm-size), or the member's media " +
                "driver uses the JVM's temporary directory, which may be slower") :
            Finding.ok(what, detail);
    }

    static Finding openFiles(final NodeContext context)
    {
        final String what = "open files";
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof final UnixOperatingSystemMXBean system))
        {
            return Finding.ok(what, "this system has no limit that a process can read");
        }
        final long limit = system.getMaxFileDescriptorCount();
        final long needed = FileDescriptors.needed(context.memberAddresses().size() - 1, context.sessionLimit());
        // The node warns when its logs have a quarter of the descriptors.
        final long logMebibytes = (long)((double)limit / 4 * context.segmentLength() / MEBIBYTE);
        return limit < needed ?
            Finding.warning(what, "a process may have " + limit + " of them: " + context.sessionLimit() +
                " clients need " + needed + ". Raise the limit (ulimit -n, or LimitNOFILE of systemd)") :
            Finding.ok(what, "a process may have " + limit + " of them, which is enough for " + logMebibytes +
                " MiB of log");
    }

    /** Ukehi itself needs no exact clock, but those who read its log output do. */
    static Finding clock()
    {
        try
        {
            final Process process =
                new ProcessBuilder("timedatectl", "show", "--property=NTPSynchronized", "--value").start();
            process.getOutputStream().close();
            final String answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
            return switch (answer)
            {
                case "yes" -> Finding.ok(CLOCK, "synchronized");
                case "no" -> Finding.warning(CLOCK, "not synchronized: install chrony or enable systemd-timesyncd, " +
                    "so that the members' messages have comparable times");
                default -> unknownClock();
            };
        }
        catch (final IOException ignore)
        {
            return unknownClock();
        }
    }

    private static Finding unknownClock()
    {
        return Finding.ok(CLOCK, "this system does not say whether it is synchronized");
    }
}
