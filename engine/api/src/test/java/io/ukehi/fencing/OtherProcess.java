package io.ukehi.fencing;

import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import static org.junit.jupiter.api.Assertions.assertTrue;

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
        try (Child child = new Child(Jvm.brief().program(OtherProcess.class, file)))
        {
            final int code = child.awaitExit(60);
            assertTrue(0 == code || REFUSED == code, child.output());
            return 0 == code;
        }
    }

    public static void main(final String[] args) throws IOException
    {
        try (FileChannel channel = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE))
        {
            System.exit(null == channel.tryLock() ? REFUSED : 0);
        }
    }
}
