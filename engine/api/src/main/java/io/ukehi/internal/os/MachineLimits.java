package io.ukehi.internal.os;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * What the machine or the container allows this process. Each method reads files, so callers keep its result. It
 * returns {@link Long#MAX_VALUE} if there is no limit or the limit is unknown, as on systems without /proc.
 */
public final class MachineLimits
{
    private static final long UNKNOWN = Long.MAX_VALUE;
    private static final Path ROOT = Path.of("/");
    /** A line of mountinfo has the mounted part of the hierarchy in this field, and the mount point in the next. */
    private static final int MOUNT_ROOT_FIELD = 3;

    private MachineLimits()
    {
    }

    /** The lower of RLIMIT_NPROC and the cgroup's pids.max. Other processes of the user or cgroup count as well. */
    public static long threads()
    {
        return threads(ROOT);
    }

    /** Greatest number of open files and sockets. */
    public static long descriptors()
    {
        return descriptors(ROOT);
    }

    /**
     * The memory of the container, or else of the machine, without swap. A cgroup's memory.high counts too, because the
     * kernel all but stops a process above it.
     */
    public static long memoryBytes()
    {
        // On Linux the JVM reads the same files, but its management classes are slow to load and may be left out.
        final long bytes = memoryBytes(ROOT);
        return UNKNOWN == bytes ? memoryBytesOfJvm() : bytes;
    }

    static long threads(final Path root)
    {
        return Math.min(
            numberAfter("Max processes", root.resolve("proc/self/limits")),
            cgroupLimit(root, "pids", "pids.max", "pids.max"));
    }

    static long descriptors(final Path root)
    {
        return numberAfter("Max open files", root.resolve("proc/self/limits"));
    }

    static long memoryBytes(final Path root)
    {
        final long totalKib = numberAfter("MemTotal:", root.resolve("proc/meminfo"));
        return Math.min(
            totalKib > UNKNOWN / 1024 ? UNKNOWN : totalKib * 1024,
            cgroupLimit(root, "memory", "memory.limit_in_bytes", "memory.max", "memory.high"));
    }

    static long memoryBytesOfJvm()
    {
        try
        {
            final long bytes = (Long)Class.forName("com.sun.management.OperatingSystemMXBean")
                .getMethod("getTotalMemorySize").invoke(ManagementFactory.getOperatingSystemMXBean());
            return bytes > 0 ? bytes : UNKNOWN;
        }
        catch (final ReflectiveOperationException | LinkageError ignore)
        {
            // This JVM lacks the module jdk.management.
            return UNKNOWN;
        }
    }

    /** A machine may mount both versions of cgroups. Only the one that has the controller has its file. */
    private static long cgroupLimit(
        final Path root, final String controller, final String v1File, final String... v2Files)
    {
        final List<String> mounts = lines(root.resolve("proc/self/mountinfo"));
        long limit = UNKNOWN;
        for (final String line : lines(root.resolve("proc/self/cgroup")))
        {
            // The fields are the hierarchy's number, its controllers (none in version 2), and the process's cgroup.
            final String[] fields = line.split(":", 3);
            if (3 == fields.length && (fields[1].isEmpty() || List.of(fields[1].split(",")).contains(controller)))
            {
                final boolean isV2 = fields[1].isEmpty();
                for (final String mount : mounts)
                {
                    if (isV2 ? mount.contains(" - cgroup2 ") : isV1Mount(mount, controller))
                    {
                        limit = Math.min(limit,
                            lowestLimit(root, mount, fields[2], isV2 ? List.of(v2Files) : List.of(v1File)));
                    }
                }
            }
        }
        return limit;
    }

    private static boolean isV1Mount(final String mount, final String controller)
    {
        return mount.contains(" - cgroup ") &&
            List.of(mount.substring(mount.lastIndexOf(' ') + 1).split(",")).contains(controller);
    }

    /** The limits of a cgroup's ancestors bind it too, such as that of a pod or of a slice of systemd. */
    private static long lowestLimit(final Path root, final String mount, final String cgroup, final List<String> files)
    {
        final String[] fields = mount.split(" ");
        long limit = UNKNOWN;
        try
        {
            final Path top = Path.of(root.toString(), unescape(fields[MOUNT_ROOT_FIELD + 1])).normalize();
            final Path mounted = Path.of(unescape(fields[MOUNT_ROOT_FIELD]));
            final Path own = Path.of(cgroup).normalize();
            // A container may see only its own part of the hierarchy, at the mount point.
            Path directory = own.startsWith(mounted) ? top.resolve(mounted.relativize(own)) : top;
            for (; null != directory && directory.startsWith(top); directory = directory.getParent())
            {
                for (final String file : files)
                {
                    limit = Math.min(limit, numberAfter("", directory.resolve(file)));
                }
            }
        }
        catch (final InvalidPathException | IndexOutOfBoundsException ignore)
        {
            // The line is incomplete, or the JVM's encoding cannot express the path.
        }
        return limit;
    }

    /** Names of systemd's units contain backslashes, which mountinfo writes in octal, as it does spaces. */
    private static String unescape(final String path)
    {
        return path.replace("\\040", " ").replace("\\134", "\\");
    }

    /** The words "max" and "unlimited", and the 19 digits of a version 1 cgroup, all mean that there is no limit. */
    private static long numberAfter(final String label, final Path file)
    {
        return lines(file).stream().filter(line -> line.startsWith(label))
            .map(line -> line.substring(label.length()).trim().split("\\s+")[0])
            .filter(value -> value.matches("[0-9]{1,18}"))
            .mapToLong(Long::parseLong).findFirst().orElse(UNKNOWN);
    }

    private static List<String> lines(final Path file)
    {
        try
        {
            // Unlike Files.readAllLines, this accepts a mount point whose name is not UTF-8.
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
        }
        catch (final IOException ignore)
        {
            return List.of();
        }
    }
}
