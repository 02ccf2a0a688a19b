package io.ukehi.internal.os;

import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Tells about the running process. */
public final class ThisProcess
{
    private static final int MAX_NAME_LENGTH = 64;

    private ThisProcess()
    {
    }

    /** Its id and its host, in at most 64 printable ASCII characters. Asks no name server, which could take long. */
    public static String name()
    {
        final String name = "process " + ProcessHandle.current().pid() +
            hostName().map(host -> " on " + host.replaceAll("[^ -~]", "?")).orElse("");
        return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    }

    /** Whether the JVM has begun to run its shutdown hooks. */
    public static boolean isEnding()
    {
        try
        {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        }
        catch (final IllegalStateException ignore)
        {
            return true;
        }
    }

    /**
     * Keeps the garbage collector from an object, also after a server has undeployed the application. That may keep the
     * application's classes too, so it is for rare cases.
     */
    static void keepUntilExit(final Object kept)
    {
        try
        {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Reference.reachabilityFence(kept), "ukehi-keeper"));
        }
        catch (final IllegalStateException ignore)
        {
            // The process is ending already.
        }
    }

    /** The name of its host as the kernel has it, which need not resolve. It is empty except on Linux. */
    public static Optional<String> hostName()
    {
        try
        {
            return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
        }
        catch (final IOException ignore)
        {
            return Optional.empty();
        }
    }
}
