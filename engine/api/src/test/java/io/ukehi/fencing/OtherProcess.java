package io.ukehi.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/** A second process that tries to lock a file: within one process nobody can tell whether a lock is still there. */
public final class OtherProcess
{
    private static final int REFUSED = 17;

    private OtherProcess()
    {
    }

    /** Whether another process gets the lock of a file. */
    public static boolean canLock(final Path file) throws IOException, InterruptedException
    {
        final Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
            "-cp", System.getProperty("java.class.path"), OtherProcess.class.getName(), file.toString())
            .inheritIO().start();
        try
        {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS), "the process ends");
        }
        finally
        {
            process.destroyForcibly();
        }
        if (REFUSED != process.exitValue())
        {
            assertEquals(0, process.exitValue());
        }
        return 0 == process.exitValue();
    }

    public static void main(final String[] args) throws IOException
    {
        try (FileChannel channel = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE))
        {
            System.exit(null == channel.tryLock() ? REFUSED : 0);
        }
    }
}
