package io.ukehi.internal.os;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Writes a file that a person has named.
 * <pre>
 *   the name stands for                 what happens
 *   "-", or the standard output         the content goes there
 *   a pipe, a device, a descriptor      the content goes there, and the name stays what it is
 *   a link                              the link stays, and the rules apply to its target
 *   a plain file, or nothing yet        a new file takes the name once it is complete and durable
 * </pre>
 * A file that replaces another keeps that one's mode, group and owner, as far as this user may set them.
 */
public final class OutputFile
{
    private static final int MAX_LINKS = 40;
    /** Leaves room for a suffix within the 255 bytes of a name. */
    private static final int MAX_STEM_LENGTH = 48;

    /** Who may read a file. */
    public enum Access
    {
        /** Only the owner reads a new file. A replaced one keeps the rights of its group, but not those of others. */
        PRIVATE,
        /** Everybody reads a new file. */
        PUBLIC,
        /** The umask decides about a new file. An earlier one is overwritten in place. */
        USUAL
    }

    /** Writes all of a file, and leaves the stream open. */
    @FunctionalInterface
    public interface Content
    {
        void writeTo(OutputStream out) throws IOException;
    }

    private OutputFile()
    {
    }

    /** Whether a name stands for standard input or output. A file with that name is {@code ./-}. */
    public static boolean isDash(final Path file)
    {
        return "-".equals(file.toString());
    }

    /** Whether the content would go to the standard output, so that nothing else may be printed there. */
    public static boolean isStandardOutput(final Path file)
    {
        try
        {
            return isDash(file) || Files.isSameFile(file, Path.of("/dev/stdout"));
        }
        catch (final IOException ignore) // The file is new, or this system has no such name.
        {
            return false;
        }
    }

    /** Whether the content would go to a terminal. */
    public static boolean isTerminal(final Path file)
    {
        try
        {
            return (isDash(file) ? Path.of("/dev/stdout") : file).toRealPath().toString().matches("/dev/(pts/|tty).*");
        }
        catch (final IOException ignore) // The file is new, or is a pipe.
        {
            return false;
        }
    }

    /** Throws if the file cannot be written, so that a long task can fail before it begins. */
    public static void check(final Path file, final Access access) throws IOException
    {
        if (isStandardOutput(file))
        {
            return;
        }
        if (Files.isDirectory(file))
        {
            throw new IOException(file + " is a directory: name a file in it");
        }
        final Path target = targetOf(file);
        final Path directory = target.getParent();
        if (!Files.isDirectory(directory))
        {
            FileErrors.refuseBrokenLink(directory);
            throw new IOException("cannot write " + file + ", because there is no directory " + directory +
                ": make it, or choose another name");
        }
        if (isDescriptor(target) && !isOpenForWriting(target))
        {
            throw new IOException(file + " is not open for writing in this process, as after sudo: use - and a pipe");
        }
        final boolean isInPlace = isDescriptor(target) ||
            Files.exists(target) && (Access.USUAL == access || !Files.isRegularFile(target));
        if (!Files.isWritable(isInPlace ? target : directory))
        {
            throw new IOException("no permission to write " + file + ": choose another name, or another user");
        }
    }

    /** Makes a directory in which to prepare a large file's content: on the disk that gets the file, if one does. */
    public static Path createScratchFor(final Path file, final String prefix) throws IOException
    {
        check(file, Access.PRIVATE);
        final Path target = targetOf(file);
        final boolean isStream =
            isStandardOutput(file) || isDescriptor(target) || Files.exists(target) && !Files.isRegularFile(target);
        return isStream ?
            Files.createTempDirectory(prefix) : Files.createTempDirectory(target.getParent().toRealPath(), prefix);
    }

    /** Writes a text in UTF-8. */
    public static void write(final Path file, final Access access, final String text) throws IOException
    {
        write(file, access, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    public static void write(final Path file, final Access access, final Content content) throws IOException
    {
        check(file, access);
        final Path target = targetOf(file);
        if (isStandardOutput(file))
        {
            // System.out would swallow the error of a closed pipe or a full disk.
            final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
            content.writeTo(out);
            if (Files.isRegularFile(Path.of("/dev/stdout")))
            {
                out.getFD().sync();
            }
        }
        else if (isDescriptor(target) || Files.exists(target) && !Files.isRegularFile(target))
        {
            writeInPlace(target, true, content);
        }
        else if (Access.USUAL == access && Files.exists(target))
        {
            // It may be a mounted file, or lie in a directory to which this user cannot write.
            writeInPlace(target, false, content);
        }
        else
        {
            replace(target, access, content);
        }
    }

    /**
     * Follows links, also to a file that does not exist yet, but not those for the descriptors of a process. In a
     * directory such as {@code /tmp}, another user can prepare a link or a file under the name, to destroy a file or to
     * get the content. Linux refuses those, but not to a program that follows links itself or renames.
     */
    private static Path targetOf(final Path file) throws IOException
    {
        Path target = file.toAbsolutePath();
        for (int i = 0; Files.isSymbolicLink(target) && !isDescriptor(target); i++)
        {
            if (MAX_LINKS == i)
            {
                throw new IOException(file + " is a link that leads in a circle: correct it");
            }
            refuseIfPlanted(target);
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        refuseIfPlanted(target);
        return target;
    }

    /** Root may write a new file into another user's directory in {@code /tmp}, but trusts none that it finds there. */
    private static void refuseIfPlanted(final Path file) throws IOException
    {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !FileOwners.isOwn(file))
        {
            FileOwners.refuseIfPlanted(file.getParent());
            FileOwners.refuseIfNamePlanted(file);
        }
    }

    /** A descriptor that the caller has not passed on may be one of the JVM's own files. Linux shows how it is open. */
    private static boolean isOpenForWriting(final Path descriptor) throws IOException
    {
        return Files.exists(descriptor) && (!Files.isSymbolicLink(descriptor) ||
            Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
            .contains(PosixFilePermission.OWNER_WRITE));
    }

    private static boolean isDescriptor(final Path file) throws IOException
    {
        return Files.isDirectory(file.getParent()) &&
            file.getParent().toRealPath().toString().matches("/dev/fd|/proc/.*/fd");
    }

    private static void writeInPlace(final Path target, final boolean isAppended, final Content content)
        throws IOException
    {
        try (FileOutputStream out = new FileOutputStream(target.toFile(), isAppended))
        {
            content.writeTo(out);
            if (Files.isRegularFile(target))
            {
                out.getFD().sync();
            }
        }
    }

    private static void replace(final Path target, final Access access, final Content content) throws IOException
    {
        // Each writer has its own name, or two commands at once would rename each other's unfinished files.
        final String name = target.getFileName().toString();
        final Path unfinished = target.resolveSibling(
            name.substring(0, name.offsetByCodePoints(0, Math.min(MAX_STEM_LENGTH, (int)name.codePoints().count()))) +
            "." + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()) + ".part");
        final boolean hasModes = target.getFileSystem().supportedFileAttributeViews().contains("posix");
        // Read now and checked again, because another user could take the name while the content is written.
        final PosixFileAttributes before = hasModes && Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS) ?
            Files.readAttributes(target, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS) : null;
        refuseIfPlanted(target);
        final boolean isHidden = hasModes && Access.USUAL != access;
        final FileAttribute<?>[] mode = !isHidden ? new FileAttribute<?>[0] :
            new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))};
        try (FileChannel channel = FileChannel.open(
            unfinished, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode))
        {
            // For Ctrl-C.
            unfinished.toFile().deleteOnExit();
            content.writeTo(Channels.newOutputStream(channel));
            if (hasModes)
            {
                setRights(unfinished, before, access);
            }
            channel.force(true);
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        finally
        {
            Files.deleteIfExists(unfinished);
        }
        // A directory into which others may only drop files cannot be opened.
        if (hasModes && Files.isReadable(target.getParent()))
        {
            Platform.fsyncDirectory(target.getParent());
        }
    }

    /** @param before of the file that is replaced; null if there is none. */
    private static void setRights(final Path next, final PosixFileAttributes before, final Access access)
        throws IOException
    {
        final PosixFileAttributeView view =
            Files.getFileAttributeView(next, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try
        {
            if (null != before)
            {
                // The group comes first, because the mode must not open the file to another one.
                view.setGroup(before.group());
                final String mode = PosixFilePermissions.toString(before.permissions());
                view.setPermissions(
                    PosixFilePermissions.fromString(Access.PRIVATE == access ? mode.substring(0, 6) + "---" : mode));
                view.setOwner(before.owner());
            }
        }
        catch (final FileSystemException ignore)
        {
            // Only root may give a file away, and some file systems have no modes. The file stays this user's.
        }
        if (Access.PUBLIC == access && (null == before || !before.group().equals(view.readAttributes().group())))
        {
            view.setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
        }
    }
}
