package io.ukehi.internal.archive;

import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.os.FileOwners;
import io.ukehi.internal.os.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * An archive in a file system. Only the owner can read the files and directories that this creates, unless the operator
 * has given the archive's directory the setgid bit. Its group can then read them too.
 *
 * @param begun the file in which a member notes the directory that it archives to; null for a reader. A missing mount
 *              looks like an empty archive, so the member creates no directory a second time.
 */
public record FileArchive(Path root, Path begun) implements ArchiveDirectory
{
    /** The name of that file in the data directory. */
    public static final String BEGUN_FILE = "archived";

    /** One fsync at the end of a long file would hold back the log's files. */
    private static final long MAX_UNSYNCED_LENGTH = 32 * 1024 * 1024;
    private static final int SETGID = 0b010_000_000_000;

    public FileArchive(final Path root)
    {
        this(root, null);
    }

    @Override
    public List<String> list(final String directory) throws IOException
    {
        try (Stream<Path> files = Files.list(root.resolve(directory)))
        {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
        catch (final NoSuchFileException ignore)
        {
            FileErrors.refuseBrokenLink(root.resolve(directory));
            return null;
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
    }

    @Override
    public void create(final String directory) throws IOException
    {
        final Path path = toChange(directory).toAbsolutePath();
        final byte[] note = path.toString().getBytes(StandardCharsets.UTF_8);
        if (null == begun || !Files.exists(begun) || !Arrays.equals(note, Files.readAllBytes(begun)))
        {
            create(path);
            note(note);
        }
    }

    private void note(final byte[] note)
    {
        try
        {
            if (null != begun)
            {
                Files.write(begun, note);
            }
        }
        catch (final IOException ignored)
        {
            // A member whose disk is full needs its archive most.
        }
    }

    /** A user who has planted the archive's directory could direct a write or a deletion at other files. */
    private Path toChange(final String name) throws IOException
    {
        final Path file = root.resolve(name);
        FileOwners.refuseIfPlanted(file);
        return file;
    }

    private void create(final Path directory) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            create(directory.getParent());
            Files.createDirectories(directory, rights("rwx------", "rwxr-x---"));
            Platform.fsyncDirectory(directory.getParent());
        }
    }

    private FileAttribute<?>[] rights(final String ofOwner, final String withGroup) throws IOException
    {
        if (!root.getFileSystem().supportedFileAttributeViews().contains("unix"))
        {
            return new FileAttribute<?>[0];
        }
        final boolean isShared = Files.exists(root) && 0 != ((int)Files.getAttribute(root, "unix:mode") & SETGID);

        return new FileAttribute<?>[]{
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(isShared ? withGroup : ofOwner))};
    }

    @Override
    public long length(final String name) throws IOException
    {
        return Files.size(root.resolve(name));
    }

    @Override
    public InputStream open(final String name) throws IOException
    {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public Draft draft(final String name) throws IOException
    {
        final Path file = toChange(name);
        Files.deleteIfExists(file);

        return new FileDraft(file, FileChannel.open(
            file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            rights("rw-------", "rw-r-----")));
    }

    @Override
    public void delete(final String name) throws IOException
    {
        try
        {
            Files.deleteIfExists(toChange(name));
        }
        catch (final DirectoryNotEmptyException ignore)
        {
            // It has files that are not ours, or that another member has just written.
        }
    }

    @Override
    public String pathOf(final String name)
    {
        return root.resolve(name).toString();
    }

    private final class FileDraft implements Draft
    {
        private final Path file;
        private final FileChannel channel;
        private long unsyncedLength;

        FileDraft(final Path file, final FileChannel channel)
        {
            this.file = file;
            this.channel = channel;
        }

        @Override
        public void write(final long position, final ByteBuffer bytes) throws IOException
        {
            unsyncedLength += bytes.remaining();
            for (long at = position; bytes.hasRemaining();)
            {
                at += channel.write(bytes, at);
            }
            if (unsyncedLength >= MAX_UNSYNCED_LENGTH)
            {
                unsyncedLength = 0;
                channel.force(false);
            }
        }

        @Override
        public void publish(final String name) throws IOException
        {
            channel.force(false);
            channel.close();

            final Path target = toChange(name).toAbsolutePath();
            if (!Files.exists(target))
            {
                // If the draft's directory has vanished, this must not create it again.
                Files.size(file);
                create(target.getParent());
                Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
            }
            Platform.fsyncDirectory(target.getParent());
        }

        @Override
        public void close()
        {
            CloseHelper.quietCloseAll(channel, () -> Files.deleteIfExists(file));
        }
    }
}
