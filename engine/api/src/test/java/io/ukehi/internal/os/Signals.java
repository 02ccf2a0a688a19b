package io.ukehi.internal.os;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;

/** Pauses processes and lets them go on, which {@link Process} cannot do. */
public final class Signals
{
    private Signals()
    {
    }

    /**
     * SIGSTOP, and waits until it has stopped the last thread: the signal is only given to one of them, which tells the
     * others as soon as it has a CPU again, and on a busy machine they answer what comes until then.
     */
    public static void pause(final Process process) throws IOException, InterruptedException
    {
        send("-STOP", process);
        final long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!isStopped(process.pid()))
        {
            if (System.nanoTime() - untilNs > 0)
            {
                throw new IOException("process " + process.pid() + " does not stand still");
            }
            Thread.sleep(1);
        }
    }

    private static void send(final String signal, final Process process) throws IOException, InterruptedException
    {
        final Process kill = new ProcessBuilder("kill", signal, Long.toString(process.pid())).start();
        if (0 != kill.waitFor())
        {
            throw new IOException("kill " + signal + " failed");
        }
    }

    /** Whether every thread is in state {@code T} (proc(5), {@code stat}: it comes after the name in brackets). */
    private static boolean isStopped(final long pid) throws IOException
    {
        final File[] threads = new File("/proc/" + pid + "/task").listFiles();
        for (final File thread : null == threads ? new File[0] : threads)
        {
            final String stat = Files.readString(thread.toPath().resolve("stat"));
            if ('T' != stat.charAt(stat.lastIndexOf(')') + 2))
            {
                return false;
            }
        }
        return null != threads;
    }
}
