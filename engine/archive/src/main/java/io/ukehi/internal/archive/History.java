package io.ukehi.internal.archive;

import io.ukehi.internal.archive.link.ArchiveFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of one group of one cluster in an archive. Their directory has the cluster's identity as its name, so a
 * restored cluster overwrites nothing. Files of entries may overlap, because several members may write them.
 *
 * @param name of the directory, within the archive.
 */
public record History(ArchiveDirectory directory, String name)
{
    static final Pattern IDENTITY = Pattern.compile("[0-9a-f]{16}");

    private static final int RECENT_HOURS = 24;

    /** @param parent the directory of the group, with its slash; empty if there is only one group. */
    static History of(final ArchiveDirectory directory, final String parent, final long identity)
    {
        return new History(directory, parent + HexFormat.of().toHexDigits(identity));
    }

    /** Of the cluster; 0 if the directory has got another name. */
    public long identity()
    {
        final Matcher last = IDENTITY.matcher(path().replaceFirst(".*[/\\\\]", ""));

        return last.matches() ? HexFormat.fromHexDigitsToLong(last.group()) : 0;
    }

    public String path()
    {
        return directory.pathOf(name);
    }

    public String pathOf(final ArchiveFile file)
    {
        return directory.pathOf(nameOf(file));
    }

    String nameOf(final ArchiveFile file)
    {
        return nameOf(file.name());
    }

    String nameOf(final String file)
    {
        return name.isEmpty() ? file : name + "/" + file;
    }

    /** The snapshots, the hours, the notes and the drafts. */
    List<String> list() throws IOException
    {
        final List<String> names = directory.list(name);
        if (null == names)
        {
            throw new IOException(path() + " has vanished. Mount it again, or create it empty to begin anew");
        }

        return names;
    }

    /** The snapshots among the names of {@link #list()}, the oldest first. */
    static List<ArchiveFile> snapshotsIn(final List<String> names)
    {
        return names.stream().map(ArchiveFile::parse).filter(file -> null != file && file.isSnapshot()).toList();
    }

    static List<String> hoursIn(final List<String> names)
    {
        return names.stream().filter(ArchiveFile::isHour).toList();
    }

    static List<String> hoursIn(final List<String> names, final String fromHour)
    {
        return hoursIn(names).stream().filter(hour -> hour.compareTo(fromHour) >= 0).toList();
    }

    /** The files of entries in some hours, by their first entries. */
    List<ArchiveFile> logsOf(final List<String> hours) throws IOException
    {
        final List<ArchiveFile> logs = new ArrayList<>();
        for (final String hour : hours)
        {
            // Another member may have removed the hour meanwhile.
            Objects.requireNonNullElse(directory.list(nameOf(hour)), List.<String>of()).stream()
                .map(ArchiveFile::parse).filter(file -> null != file && !file.isSnapshot()).forEach(logs::add);
        }
        logs.sort(ArchiveFile.BY_FIRST);

        return logs;
    }

    /** The runs in some hours, by their first entries. */
    List<Run> runsOf(final List<String> hours) throws IOException
    {
        final List<Run> runs = new ArrayList<>();
        for (final String hour : hours)
        {
            runs.addAll(Run.of(logsOf(List.of(hour))));
        }
        runs.sort(Run.BY_FIRST);

        return runs;
    }

    /**
     * The file after which a member goes on: the one before a recent gap that the member can fill, or else the one that
     * reaches furthest. It is the origin if there is no file.
     *
     * @param firstIndex of the member's log.
     */
    ArchiveFile endFor(final List<String> names, final long firstIndex) throws IOException
    {
        final List<String> hours = hoursIn(names);
        final List<Run> runs = runsOf(hours.subList(Math.max(0, hours.size() - RECENT_HOURS), hours.size()));
        final long from = runs.isEmpty() ? 0 : runs.getFirst().first();
        snapshotsIn(names).stream().filter(snapshot -> snapshot.last() >= from).map(Run::of).forEach(runs::add);
        runs.sort(Run.BY_FIRST);

        ArchiveFile end = ArchiveFile.ORIGIN;
        for (final Run run : runs)
        {
            if (0 != end.last() && run.first() > end.last() + 1 && end.last() + 1 >= firstIndex)
            {
                break;
            }
            end = run.last() > end.last() ? run.end() : end;
        }

        return end;
    }

    /**
     * The snapshot with which this history began. It is the origin if a file has entry 1, or if retention may have
     * removed files.
     */
    ArchiveFile snapshotWithoutEarlierEntries(final List<String> names) throws IOException
    {
        final Notes notes = new Notes(names);
        final List<ArchiveFile> snapshots = snapshotsIn(names);
        if (notes.begins().isEmpty() || snapshots.isEmpty() || snapshots.getFirst().last() > notes.beginIndex())
        {
            return ArchiveFile.ORIGIN;
        }
        final List<Run> runs = runsOf(hoursIn(names).stream().limit(RECENT_HOURS).toList());

        return runs.isEmpty() || runs.getFirst().first() > 1 ? snapshots.getFirst() : ArchiveFile.ORIGIN;
    }

    /** The other histories of this group; none if a person has named the directory of this one. */
    List<History> neighbours() throws IOException
    {
        final String parent = name.substring(0, name.lastIndexOf('/') + 1);
        final List<String> names = name.isEmpty() ? List.of() : listIfAllowed(parent.replaceFirst("/$", ""));
        return names.stream()
            .filter(other -> IDENTITY.matcher(other).matches() && !name.equals(parent + other))
            .map(other -> new History(directory, parent + other)).toList();
    }

    /** The names in any directory of the archive; none if it is missing, or closed to this user. */
    List<String> listIfAllowed(final String other) throws IOException
    {
        try
        {
            return Objects.requireNonNullElse(directory.list(other), List.of());
        }
        catch (final AccessDeniedException | NotDirectoryException ignore)
        {
            return List.of();
        }
    }

    Notes clocks() throws IOException
    {
        return new Notes(Objects.requireNonNullElse(directory.list(nameOf(Notes.CLOCKS)), List.of()));
    }

    /** Lists all files, and reads none. A listing may miss a file that appears meanwhile, so a gap needs two. */
    public Contents contents() throws IOException
    {
        final Contents contents = listAll();

        return contents.gaps().isEmpty() ? contents : listAll();
    }

    private Contents listAll() throws IOException
    {
        final List<String> names = list();
        final List<Run> runs = runsOf(hoursIn(names));

        // A member writes the records of the clocks before their entries, so they are listed after those.
        return new Contents(this, snapshotsIn(names), runs, new Notes(names), new TimesOfDay(clocks().clocks(runs)));
    }
}
