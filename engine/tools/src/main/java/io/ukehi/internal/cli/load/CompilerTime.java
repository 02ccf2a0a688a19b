package io.ukehi.internal.cli.load;

import java.io.File;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The CPU time that the JIT compilers of some JVMs on this machine have used. */
public final class CompilerTime
{
    private final List<ProcessHandle> processes;
    /** CPU times by the thread's directory in /proc. They are kept because a JVM ends idle compiler threads. */
    private final Map<File, Long> timesNs = new HashMap<>();

    public CompilerTime(final List<ProcessHandle> processes)
    {
        this.processes = processes;
    }

    /** Nanoseconds so far. Without Linux's /proc it is the time of this JVM's finished compilations. */
    public long totalNs()
    {
        for (final ProcessHandle process : processes)
        {
            final File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
            for (final File thread : null == threads ? new File[0] : threads)
            {
                read(thread);
            }
        }
        return timesNs.isEmpty() ? ownNs() : timesNs.values().stream().mapToLong(Long::longValue).sum();
    }

    private void read(final File thread)
    {
        try
        {
            if (Files.readString(thread.toPath().resolve("comm")).contains("Compiler"))
            {
                final String statistics = Files.readString(thread.toPath().resolve("schedstat"));
                timesNs.put(thread, Long.parseLong(statistics.split(" ")[0]));
            }
        }
        catch (final IOException ignore)
        {
            // The thread has just ended, or this kernel keeps no such statistics.
        }
    }

    private static long ownNs()
    {
        final CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        return null == compiler || !compiler.isCompilationTimeMonitoringSupported() ?
            0 : TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime());
    }
}
