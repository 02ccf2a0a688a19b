package io.ukehi.internal.node;

import static io.ukehi.node.NodeContext.DRIVER_MODE_PROP_NAME;
import static io.ukehi.node.NodeContext.IDLE_STRATEGY_PROP_NAME;

import io.ukehi.internal.thread.PollFirst;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How a node's duty cycle uses the CPUs. If the user has set no idle strategy, the number of CPUs decides. A duty cycle
 * that {@link PollFirst polls} takes a whole CPU under load. So it polls only if there is one CPU for each group, one
 * for the media driver if there are several groups, and one more for the flushers and the JVM.
 *
 * @param isWaiting whether the duty cycle sleeps until there is work.
 * @param isPolling whether it polls for a moment before that.
 * @param text      the choice and its reason, for the log.
 */
public record ThreadLayout(boolean isWaiting, boolean isPolling, String text)
{
    /** The number of CPUs that this process may use all the time. */
    public static int wholeCpus()
    {
        return wholeCpus(
            Runtime.getRuntime().availableProcessors(), Path.of("/sys/fs/cgroup"), Path.of("/proc/self/cgroup"));
    }

    /** A container's quota is at the root. That of a systemd unit is in the process's own group, or one above it. */
    static int wholeCpus(final int available, final Path root, final Path ownGroups)
    {
        int least = wholeCpus(available, root);
        try
        {
            for (final String line : Files.readAllLines(ownGroups))
            {
                // A number, the controllers and the group. The second version of control groups names no controller.
                final String[] fields = line.split(":", 3);
                if (fields[1].isEmpty() || List.of(fields[1].split(",")).contains("cpu"))
                {
                    Path group = fields[1].isEmpty() ? root : root.resolve("cpu");
                    for (final String name : fields[2].split("/"))
                    {
                        group = group.resolve(name);
                        least = withinQuota(least, group);
                    }
                }
            }
        }
        catch (final IOException | RuntimeException ignore)
        {
            // This is not Linux.
        }
        return least;
    }

    /** The first version of control groups has a tree for each controller. */
    static int wholeCpus(final int available, final Path root)
    {
        return withinQuota(withinQuota(available, root), root.resolve("cpu"));
    }

    /**
     * The JVM rounds a container's quota up, and this method rounds it down. Linux stops all threads of a container
     * that has used up its quota, for up to 100 ms.
     */
    private static int withinQuota(final int available, final Path cgroup)
    {
        try
        {
            // Both versions of control groups have a quota and its period, in microseconds.
            final String[] limit = (Files.exists(cgroup.resolve("cpu.max")) ?
                Files.readString(cgroup.resolve("cpu.max")) :
                Files.readString(cgroup.resolve("cpu.cfs_quota_us")) + " " +
                Files.readString(cgroup.resolve("cpu.cfs_period_us"))).trim().split("\\s+");
            final long quotaUs = Long.parseLong(limit[0]);
            return quotaUs < 0 ? available : Math.clamp(quotaUs / Long.parseLong(limit[1]), 1, available);
        }
        catch (final IOException | RuntimeException ignore)
        {
            // There are no such files, or the quota is "max".
            return available;
        }
    }

    /** @param cpus the number of CPUs that this process may use. */
    public static ThreadLayout choose(final NodeContext context, final int cpus)
    {
        final String has = "member " + context.memberId() + " has " + cpus +
            (1 == cpus ? " CPU: " : " CPUs: ");
        final NodeContext.Idle idle = context.idleStrategyName();
        final boolean isDriverInvoked = DriverMode.INVOKER == context.driverMode();
        if (context.useAgentInvoker())
        {
            return new ThreadLayout(false, false, has + "the program invokes it");
        }
        if (NodeContext.Idle.WAIT == idle && !isDriverInvoked)
        {
            return new ThreadLayout(false, false, has + "it waits with BACKOFF, because " + DRIVER_MODE_PROP_NAME +
                " is " + context.driverMode());
        }
        if (NodeAccess.get().isIdleStrategySet(context))
        {
            return new ThreadLayout(NodeContext.Idle.WAIT == idle, false, has + "it waits with " + idle + ", as " +
                IDLE_STRATEGY_PROP_NAME + " says");
        }
        final int needed = context.groups() + (context.groups() > 1 ? 2 : 1);
        if (cpus < needed)
        {
            return new ThreadLayout(true, false, has +
                "it normally sleeps as soon as it has no work, because polling needs " + needed);
        }
        return new ThreadLayout(true, true, has + "under load it normally polls for up to " +
            TimeUnit.NANOSECONDS.toMillis(PollFirst.COMMAND_NS) + " ms before it sleeps (" + IDLE_STRATEGY_PROP_NAME +
            "=WAIT sleeps at once)");
    }
}
