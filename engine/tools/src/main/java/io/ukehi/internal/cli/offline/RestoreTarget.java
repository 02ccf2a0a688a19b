package io.ukehi.internal.cli.offline;

import io.ukehi.internal.archive.Archive;
import io.ukehi.internal.archive.HistoryTree;
import io.ukehi.internal.archive.LeftOut;
import io.ukehi.internal.archive.Moment;
import io.ukehi.internal.archive.Range;
import io.ukehi.internal.archive.Timeline;
import io.ukehi.internal.cli.common.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say to which moment of an archive a restore leads. */
final class RestoreTarget
{
    private static final Pattern OF_GROUP = Pattern.compile("\\s*(\\d{1,4})\\s*=(.*)");
    private static final int ALL_GROUPS = -1;

    @Mixin
    private ArchiveOptions options;

    @Option(
        names = "--to",
        paramLabel = "MOMENT",
        description = "For an archive: an index, latest, or a time such as 14:01 or \"2030-01-08 14:01:30+02:00\". " +
            "The state has all entries up to there. Repeat it as GROUP=MOMENT for a group that differs.")
    private List<String> texts = new ArrayList<>();

    private Map<Integer, Moment> moments;
    private boolean hasHadChoice;
    private final List<List<String>> leftOut = new ArrayList<>();

    boolean isGiven()
    {
        return !texts.isEmpty();
    }

    /** The moment that was asked for a group. */
    Moment momentOf(final int groupId)
    {
        return moments.getOrDefault(groupId, moments.get(ALL_GROUPS));
    }

    /** Describes the archived commands that the state of a group lacks. */
    List<String> leftOutOf(final int groupId)
    {
        return leftOut.get(groupId);
    }

    /** Whether the archive has had more than one history for a group. */
    boolean hasHadChoice()
    {
        return hasHadChoice;
    }

    /**
     * Finds and verifies the state of each group.
     *
     * @param identity of the new cluster, whose first members may have begun a history already; 0 if it is not known.
     */
    List<ArchivedState> statesIn(final Path path, final long identity) throws IOException
    {
        final Archive archive = options.find(path);
        if (!archive.missingGroups().isEmpty())
        {
            throw new IllegalStateException(path + " has no history of the groups " + archive.missingGroups() +
                ": name the whole archive, and with --cluster the identity of each group");
        }

        moments = parse(archive.groupCount());
        final LongPredicate isOwn = other -> 0 != identity &&
            IntStream.range(0, archive.groupCount()).anyMatch(id -> other == ClusterRestore.identityOf(identity, id));
        final List<Range> ranges = new ArrayList<>();
        final Set<Long> commonTimes = new HashSet<>();
        for (int id = 0; id < archive.groupCount(); id++)
        {
            final List<Timeline> timelines = HistoryTree.timelines(
                archive.groups().get(id).stream().filter(history -> !isOwn.test(history.identity())).toList());
            if (timelines.isEmpty())
            {
                throw new IllegalStateException("--identity names the archived cluster. It must be the new identity " +
                    "that the first restore has printed. To choose a history, use --cluster");
            }
            hasHadChoice |= timelines.size() > 1 || options.isGiven();
            final Moment moment = momentOf(id);
            if (null == moment)
            {
                throw new IllegalStateException("add --to with a time, an index or latest" +
                    timelines.stream().map(timeline -> "\n" + timeline).collect(Collectors.joining()));
            }
            final int named = archive.groupCount() > 1 ? id : ALL_GROUPS;
            ranges.add(find(timelines, moment, named, options.isGiven() || archive.isOneHistory()));
            refuseIfUndone(ranges.getLast(), timelines);
            final List<Timeline> all = !options.isGiven() ? timelines :
                archive.allTimelines(id).stream().filter(line -> !isOwn.test(line.identity())).toList();
            leftOut.add(LeftOut.describe(ranges.getLast(), all).stream().map(text -> forGroup(text, named)).toList());
            if (!moments.containsKey(id))
            {
                commonTimes.add(ranges.getLast().toTimeNs());
            }
        }
        if (commonTimes.size() > 1)
        {
            throw new IllegalStateException("the groups have " + moments.get(ALL_GROUPS) + " on different days: " +
                "add the day");
        }

        final List<ArchivedState> states = new ArrayList<>();
        for (final Range range : ranges)
        {
            states.add(ArchivedState.verify(range, Archive.newestTermBeside(Path.of(range.timeline().name()), isOwn)));
        }

        return states;
    }

    /** An index that the running cluster has not archived yet may well lie in a history that was given up. */
    private void refuseIfUndone(final Range range, final List<Timeline> timelines)
    {
        final Timeline line = range.timeline();
        if (line.isGivenUp() && !options.isGiven() &&
            timelines.stream().noneMatch(other -> !other.isGivenUp() && other.sharedIndex(line) >= range.toIndex()))
        {
            throw new IllegalStateException("an earlier restore has undone entry " + range.toIndex() + " of " +
                line.name() + ". If you mean that history, add --cluster " + Output.hex(line.identity()) +
                timelines.stream().map(timeline -> "\n" + timeline).collect(Collectors.joining()));
        }
    }

    /** With several groups, an index needs its group. */
    private static String forGroup(final String advice, final int groupId)
    {
        return ALL_GROUPS == groupId ? advice : advice.replace("--to ", "--to " + groupId + "=");
    }

    private static Range find(
        final List<Timeline> timelines, final Moment moment, final int groupId, final boolean isChosen)
    {
        try
        {
            return Range.find(timelines, moment, moment, isChosen);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalStateException(forGroup(ex.getMessage(), groupId) +
                (ALL_GROUPS == groupId ? "" : "\nIf the group has been idle since, add --to " + groupId + "=latest"),
                ex);
        }
    }

    private Map<Integer, Moment> parse(final int groupCount)
    {
        final Map<Integer, Moment> parsed = new HashMap<>();
        for (final String text : texts)
        {
            final Matcher parts = OF_GROUP.matcher(text);
            final int id = parts.matches() ? Integer.parseInt(parts.group(1)) : ALL_GROUPS;
            final Moment moment = Moment.parse(parts.matches() ? parts.group(2) : text, Clock.systemDefaultZone());
            if (id >= groupCount)
            {
                throw new IllegalStateException("--to " + text + ": the archive has no group " + id +
                    (1 == groupCount ? ", so give only the moment" : ", but the groups 0 to " + (groupCount - 1)));
            }
            if (null != parsed.put(id, moment))
            {
                throw new IllegalStateException("--to " + text + " follows another --to: give one moment. On the " +
                    "further machines, the --to that the first restore has printed replaces your own");
            }
            if (ALL_GROUPS == id && groupCount > 1 && !moment.isTime() && Moment.LATEST != moment)
            {
                throw new IllegalStateException("each group has its own indexes: give a time, or --to GROUP=INDEX");
            }
        }

        return parsed;
    }
}
