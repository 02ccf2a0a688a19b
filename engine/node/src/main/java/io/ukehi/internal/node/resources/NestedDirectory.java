package io.ukehi.internal.node.resources;

import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.replica.MemberDirectory;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.log.StorageException;
import io.ukehi.node.NodeContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Notices a new data directory with a member's directory directly in it. {@code cp -r data existing/} makes that, and
 * the member would start without its log.
 * <p>
 * Members and clusters may also share a parent directory. So the start is refused only if the inner directory could be
 * this member's, no node uses it, and the outer one has no other purpose. All other cases get a warning.
 */
public final class NestedDirectory
{
    /** What a new disk or a failed start leaves, and hidden files. */
    private static final Pattern LEFT_OVER = Pattern.compile("lost\\+found|\\..*|" +
        Pattern.quote(FileStorage.LOCK_FILE) + "|" + MemberDirectory.SNAPSHOT_DIRECTORY);

    private NestedDirectory()
    {
    }

    /**
     * Checks a directory before its first use, and changes nothing.
     *
     * @param groupId {@link IdentityFile#ofGroups} for a directory that holds those of several groups.
     * @throws StorageException if the member's data is one level too deep.
     */
    public static void check(
        final Path directory, final int groupId, final NodeContext context, final NodeEvents events)
    {
        if (!Files.isDirectory(directory) || !Files.isReadable(directory) || hasData(directory))
        {
            return;
        }
        final List<Path> entries = Stream.of(new ReadOnlyStorage(directory).list())
            .filter(name -> !LEFT_OVER.matcher(name).matches() && !(groupId < 0 && name.matches("group-\\d+")))
            .map(directory::resolve).toList();
        final List<Path> nested = entries.stream().filter(NestedDirectory::hasData).toList();
        for (final Path inner : nested)
        {
            if (nested.size() == entries.size() && mayBeOwn(inner, groupId, context))
            {
                throw new StorageException("the data directory " + directory + " is empty, but " + inner +
                    " has the data of this member. Move its content up one level, or correct ukehi.data.dir. To " +
                    "start without that data, move it out of the data directory");
            }
        }
        if (!nested.isEmpty())
        {
            events.warn(new StorageException("member " + context.memberId() + " starts without data in " + directory +
                ", although " + nested.getFirst() + " has the data of a member. If that data is meant, stop the " +
                "member and correct ukehi.data.dir"));
        }
    }

    private static boolean hasData(final Path directory)
    {
        return Files.isDirectory(directory) && Files.isReadable(directory) &&
            (Files.isRegularFile(directory.resolve(IdentityFile.FILE_NAME)) ||
            SegmentFiles.isIn(new ReadOnlyStorage(directory)));
    }

    private static boolean mayBeOwn(final Path inner, final int groupId, final NodeContext context)
    {
        try (Storage storage = new ReadOnlyStorage(inner))
        {
            final IdentityFile.Identity owner = IdentityFile.inspect(storage, new ArrayList<>());
            // An older or a converted log belongs to the first member that starts on it.
            final boolean isOwn = null == owner ? SegmentFiles.isIn(storage) :
                IdentityFile.UNCLAIMED == owner.memberId() ||
                owner.clusterId() == context.clusterId() && owner.memberId() == context.memberId() &&
                (owner.groupId() == groupId || owner.groupId() < 0 || groupId < 0);
            if (isOwn)
            {
                CloseHelper.quietClose(FileStorage.lockForReading(inner));
            }
            return isOwn;
        }
        catch (final StorageException ignore)
        {
            // It is in use, perhaps by another cluster with the default id, or this user cannot read it.
            return false;
        }
    }
}
