package io.ukehi.internal.offline;

import io.ukehi.internal.snapshot.BackupReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Stores a backup in a file, which gets its name when it is complete, verified and durable. */
public final class BackupFile
{
    private BackupFile()
    {
    }

    /** Stores a backup that nobody has read yet. Replaces an earlier file of that name. */
    public static void store(final BackupReader backup, final Path file) throws IOException
    {
        final Path absolute = file.toAbsolutePath();
        final Path unfinished = absolute.resolveSibling(absolute.getFileName() + ".part");
        try
        {
            try (FileOutputStream out = new FileOutputStream(unfinished.toFile()))
            {
                backup.copyTo(out);
                out.getFD().sync();
            }
            Files.move(unfinished, absolute, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        catch (final Throwable thrown)
        {
            Files.deleteIfExists(unfinished);
            throw thrown;
        }
        try (FileChannel directory = FileChannel.open(absolute.getParent(), StandardOpenOption.READ))
        {
            directory.force(true);
        }
    }
}
