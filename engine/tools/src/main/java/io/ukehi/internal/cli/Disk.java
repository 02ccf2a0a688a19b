package io.ukehi.internal.cli;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the data directory's disk has room and is persistent, and measures how long an fsync takes. */
final class Disk
{
    private static final String WHAT = "data directory";
    private static final int FSYNC_COUNT = 50;
    private static final int WRITE_LENGTH = 4096;
    private static final double SLOW_MS = 10;
    private static final double NS_PER_MS = 1e6;
    private static final long MEBIBYTE = 1 << 20;
    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
    private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3", "9p", "fuse.sshfs");
    /** The files that a member writes to. Others, such as lost+found or its settings, may belong to anybody. */
    private static final Pattern WRITTEN = Pattern.compile(
        "group-\\d+|wal-\\w+\\.seg|spare-.*|addresses|cluster|doubt|hard-state|identity|lock|segments|staging");

    private Disk()
    {
    }

    /** @param neededLength least free space for a new member, in bytes. */
    static Finding check(final Path directory, final long neededLength) throws IOException
    {
        return check(directory, neededLength, Files::isWritable);
    }

    static Finding check(final Path directory, final long neededLength, final Predicate<Path> isWritable)
        throws IOException
    {
        try
        {
            FileErrors.refuseBrokenLink(directory);
            FileOwners.refuseIfPlanted(directory);
            for (final String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0]))
            {
                if (WRITTEN.matcher(name).matches() || name.startsWith("snapshot"))
                {
                    FileErrors.refuseBrokenLink(directory.resolve(name));
                }
            }
        }
        catch (final IOException ex)
        {
            return Finding.problem(WHAT, ex.getMessage());
        }
        final Path existing = nearestThatExists(directory);
        if (!Files.isDirectory(existing) || !isWritable.test(existing))
        {
            return Finding.problem(WHAT, "this user cannot write to " + existing +
                ": create " + directory + " and give it to the user that runs the member");
        }
        final Path denied = findDenied(directory, isWritable);
        if (null != denied)
        {
            return Finding.problem(WHAT, "this user has no permission to use " + denied + ", which belongs to " +
                Files.getOwner(denied).getName() + ": give all files to the user that runs the member, with " +
                "\"chown -R USER " + directory + "\", and let that user read and write them");
        }
        final String type = Platform.fileSystemOf(existing);
        final long freeLength = existing.toFile().getUsableSpace();
        final String place = directory + " (" + (type.isEmpty() ? "" : type + ", ") + freeLength / MEBIBYTE +
            " MiB free)";
        if (freeLength < neededLength)
        {
            return Finding.problem(WHAT, place + ": a member needs " + neededLength / MEBIBYTE +
                " MiB to begin, and room for its log and three snapshots");
        }
        if (IN_MEMORY.contains(type))
        {
            return Finding.warning(WHAT, place + " is memory: its content is lost when the machine restarts");
        }
        final double fsyncMs = medianFsyncNs(existing) / NS_PER_MS;
        final String detail = String.format(Locale.ROOT, "%s: a write is durable after %.1f ms", place, fsyncMs);
        if (REMOTE.contains(type))
        {
            return Finding.warning(WHAT, detail + ". It is on another machine: use a local disk");
        }
        return fsyncMs > SLOW_MS ?
            Finding.warning(WHAT, detail + ". Each command waits for that: use a faster disk") :
            Finding.ok(WHAT, detail);
    }

    static Path nearestThatExists(final Path directory)
    {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing))
        {
            existing = existing.getParent();
        }
        return existing;
    }

    /** A file that the member could not open, as after one start with sudo; null if there is none. */
    private static Path findDenied(final Path directory, final Predicate<Path> isWritable) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            return null;
        }
        try (Stream<Path> files = Files.list(directory))
        {
            for (final Path file : files.sorted().toList())
            {
                final String name = file.getFileName().toString();
                final boolean isWritten = WRITTEN.matcher(name).matches();
                if (isWritten || name.startsWith("snapshot-"))
                {
                    final boolean isUsable = Files.isReadable(file) && (!isWritten || isWritable.test(file));
                    final Path denied = isUsable ? findDenied(file, isWritable) : file;
                    // A running member may just have removed it.
                    if (null != denied && Files.exists(denied))
                    {
                        return denied;
                    }
                }
            }
        }
        return null;
    }

    private static long medianFsyncNs(final Path directory) throws IOException
    {
        final long[] timesNs = new long[FSYNC_COUNT];
        final Path file = Files.createTempFile(directory, "ukehi-doctor", ".tmp");
        try (FileChannel channel = FileChannel.open(
            file, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE))
        {
            final ByteBuffer block = ByteBuffer.allocateDirect(WRITE_LENGTH);
            for (int i = 0; i < FSYNC_COUNT; i++)
            {
                channel.write(block.clear(), (long)i * WRITE_LENGTH);
                final long beganNs = System.nanoTime();
                channel.force(false);
                timesNs[i] = System.nanoTime() - beganNs;
            }
        }
        Arrays.sort(timesNs);
        return timesNs[FSYNC_COUNT / 2];
    }
}
