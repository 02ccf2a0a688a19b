package io.ukehi.internal.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineLimitsTest
{
    private static final String V2_MOUNT = "30 23 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw";

    @TempDir
    Path root;

    private void write(final String file, final String... lines) throws IOException
    {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), String.join("\n", lines) + "\n");
    }

    @Test
    void shouldKnowNoLimitWhenFilesAreMissingOrNameNone() throws IOException
    {
        assertNoLimits();

        write("proc/self/limits", "Max processes   unlimited   unlimited   processes", "Max open files");
        write("proc/self/cgroup", "nonsense", "4:memory:/", "0::/");
        write("proc/self/mountinfo", V2_MOUNT, " - cgroup2 ", "40 36 0:36 / /memory rw - cgroup cgroup rw,memory");
        write("sys/fs/cgroup/pids.max", "max");
        write("sys/fs/cgroup/memory.max", "max");
        write("memory/memory.limit_in_bytes", "9223372036854771712");
        assertNoLimits();
    }

    private void assertNoLimits()
    {
        assertEquals(Long.MAX_VALUE, MachineLimits.threads(root));
        assertEquals(Long.MAX_VALUE, MachineLimits.descriptors(root));
        assertEquals(Long.MAX_VALUE, MachineLimits.memoryBytes(root));
    }

    @Test
    void shouldCountTheMemoryAboveWhichTheKernelThrottlesAParentCgroup() throws IOException
    {
        write("proc/self/cgroup", "0::/slice/unit");
        write("proc/self/mountinfo", V2_MOUNT);
        write("sys/fs/cgroup/slice/memory.high", "3000000");
        write("sys/fs/cgroup/slice/unit/memory.high", "max");
        write("sys/fs/cgroup/slice/unit/memory.max", "4000000");
        assertEquals(3_000_000, MachineLimits.memoryBytes(root));

        write("sys/fs/cgroup/slice/unit/memory.high", "2000000");
        assertEquals(2_000_000, MachineLimits.memoryBytes(root));
    }

    @Test
    void shouldTakeTheSoftLimitsAndTheMachinesMemoryWhenTheCgroupAllowsMore() throws IOException
    {
        write("proc/self/limits",
            "Limit                     Soft Limit           Hard Limit           Units",
            "Max processes             256                  63000                processes",
            "Max open files            1024                 524288               files");
        write("proc/meminfo", "MemTotal:        2048 kB", "MemFree:         1024 kB");
        write("proc/self/cgroup", "0::/");
        write("proc/self/mountinfo", V2_MOUNT);
        write("sys/fs/cgroup/pids.max", "257");
        write("sys/fs/cgroup/memory.max", "4000000");

        assertEquals(256, MachineLimits.threads(root));
        assertEquals(1024, MachineLimits.descriptors(root));
        assertEquals(2048 * 1024, MachineLimits.memoryBytes(root));
    }

    @Test
    void shouldTakeTheLowestLimitOfACgroupAndItsAncestorsInVersion2() throws IOException
    {
        write("proc/self/limits", "Max processes   63000   63000   processes");
        write("proc/meminfo", "MemTotal:        2048 kB");
        write("proc/self/cgroup", "0::/pod/member");
        write("proc/self/mountinfo", V2_MOUNT);
        write("sys/fs/cgroup/pod/pids.max", "100");
        write("sys/fs/cgroup/pod/member/pids.max", "max");
        write("sys/fs/cgroup/pod/other/pids.max", "1");
        write("sys/fs/cgroup/pod/memory.max", "9000");
        write("sys/fs/cgroup/pod/member/memory.max", "5000");

        assertEquals(100, MachineLimits.threads(root));
        assertEquals(5000, MachineLimits.memoryBytes(root));
    }

    @Test
    void shouldFindTheCgroupInVersion1WhenOnlyAPartOfTheHierarchyIsMounted() throws IOException
    {
        write("proc/self/cgroup", "8:cpu,pids:/a\\x2db/member", "4:memory:/elsewhere", "0::/");
        write("proc/self/mountinfo",
            "44 36 0:40 /a\\134x2db /sys/fs/cgroup/cpu,pids rw - cgroup cgroup rw,cpu,pids",
            "40 36 0:36 /docker/1 /sys/fs/cgroup/the\\040memory rw - cgroup cgroup rw,memory",
            "46 36 0:42 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw");
        write("sys/fs/cgroup/cpu,pids/pids.max", "300");
        write("sys/fs/cgroup/cpu,pids/member/pids.max", "200");
        write("sys/fs/cgroup/the memory/memory.limit_in_bytes", "268435456");

        assertEquals(200, MachineLimits.threads(root));
        assertEquals(268435456, MachineLimits.memoryBytes(root));
    }

    /** Some JVMs overlook the limit of a cgroup's ancestor. */
    @Test
    void shouldSeeNoMoreMemoryThanTheJvm()
    {
        final long bytes = MachineLimits.memoryBytes();
        assertTrue(bytes > 0);
        assertTrue(bytes <= MachineLimits.memoryBytesOfJvm());
        assertEquals(ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
            MachineLimits.memoryBytesOfJvm());
    }
}
