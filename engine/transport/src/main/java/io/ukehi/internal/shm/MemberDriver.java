package io.ukehi.internal.shm;

import io.ukehi.internal.os.FileOwners;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Names of the directories in which members launch their own media drivers ({@link DriverDirectory}), so that a client
 * on the same machine finds the driver of a member whose id it knows.
 */
public final class MemberDriver
{
    private static final int IDS = 3;

    private MemberDriver()
    {
    }

    /**
     * Returns a name that is the same at every start of a member, so that the next process removes the files of a
     * killed one.
     *
     * @param aeronDirectory Aeron's default directory.
     * @param dataDirectory  the member's data directory, which is part of the name because members of different
     *                       clusters may have the same ids.
     */
    public static String directoryName(
        final String aeronDirectory,
        final long clusterId,
        final long groupId,
        final long memberId,
        final Path dataDirectory)
    {
        return DriverDirectory.nameOf(aeronDirectory, clusterId + "-" + groupId + "-" + memberId + "-" +
            Integer.toHexString(dataDirectory.toAbsolutePath().normalize().hashCode()));
    }

    /** This user's directories that members with an id have used, sorted by name. They may have no driver. */
    public static List<String> find(final String aeronDirectory, final int memberId)
    {
        final Path base = Path.of(aeronDirectory).toAbsolutePath();
        final String start = DriverDirectory.nameOf(base.getFileName().toString(), "");
        // If shared memory is short, they are among the temporary files.
        return Stream.of(base.getParent(), Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath()).distinct()
            .flatMap(parent -> find(parent, start, memberId).stream()).sorted().toList();
    }

    /** Whether two directories are those of one member, which may get a number or another place at each start. */
    public static boolean areOfOneMember(final String one, final String other)
    {
        return stemOf(one).equals(stemOf(other));
    }

    private static String stemOf(final String directoryName)
    {
        return Path.of(directoryName).getFileName().toString().replaceFirst("\\.[0-9]+$", "");
    }

    private static List<String> find(final Path parent, final String start, final int memberId)
    {
        final List<String> found = new ArrayList<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(parent))
        {
            for (final Path child : children)
            {
                final String name = child.getFileName().toString();
                // Anybody can create a directory with this user's name in it.
                if (name.startsWith(start) && isOf(name.substring(start.length()), memberId) &&
                    FileOwners.isOwn(child) && Files.isDirectory(child, NOFOLLOW_LINKS))
                {
                    found.add(child.toString());
                }
            }
        }
        catch (final IOException | DirectoryIteratorException ignore)
        {
            // The directory does not exist, or this user may not read it.
            return List.of();
        }
        return found;
    }

    /** A cluster id may be negative, so the parts are counted from the end. */
    private static boolean isOf(final String ids, final int memberId)
    {
        final String[] parts = ids.split("-");
        return parts.length > IDS && parts[parts.length - 2].equals(Integer.toString(memberId));
    }
}
