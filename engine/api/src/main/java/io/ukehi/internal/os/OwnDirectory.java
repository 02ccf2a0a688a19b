package io.ukehi.internal.os;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.function.Predicate;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Adopts and deletes directories for all of Ukehi. It enters only directories of this user, and follows no link, so
 * another user cannot direct it at other files. Agrona's {@code IoUtil.delete} does neither, and
 * {@code ArchitectureTest} forbids it. Any thread.
 */
public final class OwnDirectory
{
    /** The permissions of a directory that only its owner can enter. */
    public static final Set<PosixFilePermission> HIDDEN = Set.copyOf(PosixFilePermissions.fromString("rwx------"));

    private OwnDirectory()
    {
    }

    /**
     * Creates a directory, or takes one of this user that exists. Only this user can enter it afterwards.
     *
     * @throws IOException if the name stands for a link, a file, or a directory of another user.
     */
    public static void adopt(final Path directory) throws IOException
    {
        final Path parent = directory.toAbsolutePath().getParent();
        FileOwners.refuseIfPlanted(parent);
        if (!Files.isDirectory(parent))
        {
            Files.createDirectories(parent);
        }
        final boolean hasModes = directory.getFileSystem().supportedFileAttributeViews().contains("posix");
        try
        {
            Files.createDirectory(directory, hasModes ?
                new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(HIDDEN)} : new FileAttribute<?>[0]);
        }
        catch (final FileAlreadyExistsException ex)
        {
            if (!Files.isDirectory(directory, NOFOLLOW_LINKS) || !FileOwners.isOwn(directory))
            {
                throw new IOException(directory + " is no directory of this user: choose another name", ex);
            }
            if (hasModes)
            {
                Files.setPosixFilePermissions(directory, HIDDEN);
            }
        }
        // Another user may have been quicker to create a parent.
        FileOwners.confirm(directory);
    }

    /** Deletes a file or a tree that Ukehi has made. Returns whether it is gone. */
    public static boolean delete(final Path path)
    {
        return delete(path, file -> true);
    }

    /**
     * Deletes those files of a tree that Ukehi has made, and the directories that this leaves empty.
     *
     * @param isMade gets each path relative to the tree, and says whether Ukehi has made that file or directory.
     * @return whether all is gone.
     */
    public static boolean delete(final Path path, final Predicate<Path> isMade)
    {
        clear(path, isMade);
        try
        {
            if (FileOwners.isOwn(path))
            {
                Files.deleteIfExists(path);
            }
        }
        catch (final IOException ignore)
        {
            // The result tells the caller.
        }
        return Files.notExists(path, NOFOLLOW_LINKS);
    }

    /** As {@link #delete(Path, Predicate)}, but the directory itself stays. It leaves what it cannot delete. */
    public static void clear(final Path directory, final Predicate<Path> isMade)
    {
        try
        {
            final BasicFileAttributes seen = Files.readAttributes(directory, BasicFileAttributes.class, NOFOLLOW_LINKS);
            if (!isPlainDirectory(seen) || !FileOwners.isOwn(directory))
            {
                return;
            }
            final UserPrincipal owner = Files.getOwner(directory, NOFOLLOW_LINKS);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory))
            {
                if (!(files instanceof final SecureDirectoryStream<Path> open))
                {
                    clearByName(files, directory, isMade);
                    return;
                }
                // Another user may have replaced the directory by a link since the first look.
                final PosixFileAttributes opened = attributesOf(open);
                if (seen.fileKey().equals(opened.fileKey()) && owner.equals(opened.owner()))
                {
                    clear(open, Path.of(""), owner, isMade);
                }
            }
        }
        catch (final IOException | DirectoryIteratorException ignore)
        {
            // It is gone already, or this user may not read it.
        }
    }

    /** Works relative to open directories, so nobody can turn a part of a path into a link meanwhile. */
    private static void clear(
        final SecureDirectoryStream<Path> directory,
        final Path place,
        final UserPrincipal owner,
        final Predicate<Path> isMade)
    {
        for (final Path file : directory)
        {
            final Path name = file.getFileName();
            try
            {
                if (isMade.test(place.resolve(name)))
                {
                    delete(directory, name, place.resolve(name), owner, isMade);
                }
            }
            catch (final IOException | DirectoryIteratorException ignore)
            {
                // It stays, and so does its directory.
            }
        }
    }

    private static void delete(
        final SecureDirectoryStream<Path> directory,
        final Path name,
        final Path place,
        final UserPrincipal owner,
        final Predicate<Path> isMade) throws IOException
    {
        final PosixFileAttributes seen =
            directory.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS).readAttributes();
        if (!owner.equals(seen.owner()))
        {
            return;
        }
        if (!seen.isDirectory())
        {
            directory.deleteFile(name);
            return;
        }
        try (SecureDirectoryStream<Path> inner = directory.newDirectoryStream(name, NOFOLLOW_LINKS))
        {
            if (seen.fileKey().equals(attributesOf(inner).fileKey()))
            {
                clear(inner, place, owner, isMade);
            }
        }
        directory.deleteDirectory(name);
    }

    private static PosixFileAttributes attributesOf(final SecureDirectoryStream<Path> directory) throws IOException
    {
        return directory.getFileAttributeView(PosixFileAttributeView.class).readAttributes();
    }

    /** For Windows, and for macOS on older JDKs. There, each user has a closed directory of temporary files. */
    private static void clearByName(final Iterable<Path> files, final Path directory, final Predicate<Path> isMade)
    {
        for (final Path file : files)
        {
            final Path name = directory.relativize(file);
            if (isMade.test(name))
            {
                delete(file, inner -> isMade.test(name.resolve(inner)));
            }
        }
    }

    /** Windows calls a junction both a directory and something other. */
    private static boolean isPlainDirectory(final BasicFileAttributes file)
    {
        return file.isDirectory() && !file.isOther();
    }
}
