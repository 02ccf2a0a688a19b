package io.ukehi.internal.archive;

import io.ukehi.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The histories at a path that a person has named: an archive, the directory of a group in it, or a single history.
 *
 * @param groups     the histories of each group that has any, by its id. A lone group counts as group 0.
 * @param groupCount of the cluster.
 */
public record Archive(Path path, SortedMap<Integer, List<History>> groups, int groupCount)
{
    private static final Pattern GROUP = Pattern.compile("group-(\\d{1,4})-of-(\\d{1,4})");

    /** The directory of a group within an archive, with its slash; empty if the cluster has only one group. */
    static String parentOf(final int groupId, final int groupCount)
    {
        return 1 == groupCount ? "" : "group-" + groupId + "-of-" + groupCount + "/";
    }

    /**
     * Finds the histories, and reads no file.
     *
     * @param identities of the wanted clusters, as a person writes them; empty for all.
     * @throws StorageException if there is none.
     */
    public static Archive find(final Path path, final Collection<String> identities) throws IOException
    {
        final Path real = path.toRealPath();
        final ArchiveDirectory directory = new FileArchive(path);
        final List<String> names = new ArrayList<>();
        collect(directory, "", names);

        final SortedMap<Integer, List<History>> groups = new TreeMap<>();
        final Set<Integer> counts = new TreeSet<>();
        for (final String name : names)
        {
            final Path history = real.resolve(name);
            if (identities.isEmpty() || identities.stream()
                .anyMatch(identity -> identity.strip().equalsIgnoreCase(String.valueOf(history.getFileName()))))
            {
                final Matcher group = GROUP.matcher(String.valueOf(history.getParent().getFileName()));
                counts.add(group.matches() ? Integer.parseInt(group.group(2)) : 1);
                groups.computeIfAbsent(group.matches() ? Integer.parseInt(group.group(1)) : 0, id -> new ArrayList<>())
                    .add(new History(directory, name));
            }
        }
        if (groups.isEmpty())
        {
            throw new StorageException(path + " has no archived files" + (identities.isEmpty() ?
                ": name the directory of ukehi.archive.dir, or the file of a backup" :
                " of the cluster " + String.join(" or ", identities)));
        }
        if (counts.size() > 1)
        {
            throw new StorageException(
                path + " has clusters with different numbers of groups: choose histories with --cluster, or name " +
                "the directory of one");
        }

        return new Archive(path, groups, counts.iterator().next());
    }

    private static void collect(final ArchiveDirectory directory, final String name, final List<String> histories)
        throws IOException
    {
        final List<String> names = Objects.requireNonNullElse(directory.list(name), List.of());
        // A restored cluster names its parent long before it has copied a large snapshot. A history of which only the
        // notes are left must be found too, so that its files are missed.
        final Notes notes = new Notes(names);
        if (!History.hoursIn(names).isEmpty() || !History.snapshotsIn(names).isEmpty() || null != notes.parent() ||
            !notes.begins().isEmpty())
        {
            histories.add(name);
            return;
        }
        for (final String child : names)
        {
            if (GROUP.matcher(child).matches() || History.IDENTITY.matcher(child).matches())
            {
                collect(directory, name.isEmpty() ? child : name + "/" + child, histories);
            }
        }
    }

    /** One line for each history of a group, parents before their children. */
    public List<Timeline> timelines(final int groupId) throws IOException
    {
        return HistoryTree.timelines(groups.get(groupId));
    }

    /** Whether the path is the directory of a single history. */
    public boolean isOneHistory()
    {
        return groups.firstEntry().getValue().getFirst().name().isEmpty();
    }

    /** The lines of a group, also those that the person has not chosen. */
    public List<Timeline> allTimelines(final int groupId) throws IOException
    {
        return HistoryTree.timelinesBeside(groups.get(groupId).getFirst());
    }

    /**
     * The newest term in a history and in those beside it. After a restore that went to the wrong moment, one of those
     * is of the restored cluster, whose fencing tokens the next one must exceed too.
     *
     * @param isOwn tells the identities of the cluster that is being restored, whose first members may run already.
     */
    public static long newestTermBeside(final Path history, final LongPredicate isOwn) throws IOException
    {
        final Path parent = history.toRealPath().getParent();
        final ArchiveDirectory directory = new FileArchive(parent);
        long term = 0;
        for (final String name : Files.isReadable(parent) ? directory.list("") : List.<String>of())
        {
            if (History.IDENTITY.matcher(name).matches() && Files.isDirectory(parent.resolve(name)) &&
                Files.isReadable(parent.resolve(name)) && !isOwn.test(HexFormat.fromHexDigitsToLong(name)))
            {
                term = Math.max(term, new History(directory, name).contents().newestTerm());
            }
        }

        return term;
    }

    /** The groups of the cluster that have no history here. */
    public List<Integer> missingGroups()
    {
        return IntStream.range(0, groupCount).filter(id -> !groups.containsKey(id)).boxed().toList();
    }
}
