package io.ukehi.internal.cli.bridge;

import io.ukehi.internal.os.OwnDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The temporary directory of a check. It may have copies of production state, so it must not outlive the process. */
final class TemporaryDirectory implements AutoCloseable
{
    final Path path = Files.createTempDirectory("ukehi-check");
    /** Removes the directory if the process ends and the check does not. */
    final Thread hook;

    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param wait how long the hook leaves the directory to the check. */
    TemporaryDirectory(final Duration wait) throws IOException
    {
        hook = new Thread(() -> removeAfter(wait), "ukehi-check-cleaner");
        try
        {
            Runtime.getRuntime().addShutdownHook(hook);
        }
        catch (final IllegalStateException ignore)
        {
            // The process is ending already, so the check ends at its first step.
        }
    }

    private void removeAfter(final Duration wait)
    {
        try
        {
            closed.await(wait.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        OwnDirectory.delete(path);
    }

    @Override
    public void close()
    {
        OwnDirectory.delete(path);
        closed.countDown();
        try
        {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
        catch (final IllegalStateException ignore)
        {
            // The hook runs, and now ends.
        }
    }
}
