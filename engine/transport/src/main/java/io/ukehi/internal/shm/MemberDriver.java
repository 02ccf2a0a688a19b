package io.ukehi.internal.shm;

import io.ukehi.internal.os.FileOwners;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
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
        return parents(aeronDirectory).stream()
            .flatMap(parent -> findAmong(parent, childrenOf(parent), aeronDirectory, memberId).stream())
            .sorted().toList();
    }

    /** Where members create their directories. If shared memory is short, they are among the temporary files. */
    public static List<String> parents(final String aeronDirectory)
    {
        return Stream.of(Path.of(aeronDirectory).toAbsolutePath().getParent(),
            Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath()).map(Path::toString).distinct().toList();
    }

    /** The names in a directory; none if it does not exist, or if this user may not read it. */
    public static String[] childrenOf(final String parent)
    {
        return Objects.requireNonNullElse(new File(parent).list(), new String[0]);
    }

    /** As {@link #find}, for the {@link #childrenOf children} of one parent. */
    public static List<String> findAmong(
        final String parent, final String[] children, final String aeronDirectory, final int memberId)
    {
        final String start = DriverDirectory.nameOf(Path.of(aeronDirectory).getFileName().toString(), "");
        final String id = "-" + memberId + "-";
        return Stream.of(children)
            .filter(name -> name.startsWith(start) && name.contains(id))
            .filter(name -> isOf(name.substring(start.length()), memberId))
            .sorted().map(name -> Path.of(parent, name))
            // Anybody can create a directory with this user's name in it.
            .filter(child -> FileOwners.isOwn(child) && Files.isDirectory(child, NOFOLLOW_LINKS))
            .map(Path::toString).toList();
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

    /** A cluster id may be negative, so the parts are counted from the end. */
    private static boolean isOf(final String ids, final int memberId)
    {
        final String[] parts = ids.split("-");
        return parts.length > IDS && parts[parts.length - 2].equals(Integer.toString(memberId));
    }
}
