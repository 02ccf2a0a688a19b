package io.ukehi.internal.archive;

import io.ukehi.internal.log.ParentFile.Parent;
import io.ukehi.internal.raft.ClockRecord;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The empty files of a {@link History}, whose names say what its entries and snapshots do not:
 * <pre>
 *   IDENTITY_INDEX_TIME_OFFSET_TERM.parent   this history has branched from that one after that entry
 *   IDENTITY_INDEX.after                     that history had got so far when this one began
 *   IDENTITY.outlived                        this cluster has still run after that one began
 *   INDEX.begin                              this history began after that entry, and retention has removed nothing
 *   LOG_PLACE.writer                         where the member with that log lives: see {@link Admission}
 *   clocks/INDEX_TIME_OFFSET_OUTAGE.clock    a {@link ClockRecord}
 *   clocks/INDEX_TIME_OFFSET_OUTAGE.gap      stands in for the records before a snapshot that follows a gap
 * </pre>
 * A name is written whole or not at all, needs no checksum, and one listing reads all of them. An archive of release
 * 0.5.0 has none of these files.
 *
 * @param names those in the history's directory.
 */
public record Notes(List<String> names)
{
    static final String CLOCKS = "clocks";

    private static final String HEX = "([0-9a-f]{16})";
    private static final String NUMBER = "([0-8]?\\d{1,18})";
    private static final String SIGNED = "(-?[0-8]?\\d{1,18})";
    private static final Pattern PARENT =
        Pattern.compile(String.join("_", HEX, NUMBER, NUMBER, SIGNED, NUMBER) + "\\.parent");
    private static final Pattern AFTER = Pattern.compile(HEX + "_" + NUMBER + "\\.after");
    private static final Pattern BEGIN = Pattern.compile(NUMBER + "\\.begin");
    private static final Pattern CLOCK =
        Pattern.compile(String.join("_", NUMBER, NUMBER, SIGNED, NUMBER) + "\\.(clock|gap)");

    static String nameOf(final Parent parent)
    {
        return hex(parent.identity()) + "_" + parent.index() + "_" + parent.timeNs() + "_" + parent.offsetNs() + "_" +
            parent.term() + ".parent";
    }

    static String nameOf(final ClockRecord clock)
    {
        return CLOCKS + "/" + clock.index() + "_" + clock.timeNs() + "_" + clock.offsetNs() + "_" + clock.outageNs() +
            ".clock";
    }

    static String nameOfGap(final ClockRecord guess)
    {
        return nameOf(guess).replace(".clock", ".gap");
    }

    static String nameOfOutlived(final long identity)
    {
        return hex(identity) + ".outlived";
    }

    static String nameOfAfter(final long identity, final long lastIndex)
    {
        return hex(identity) + "_" + lastIndex + ".after";
    }

    static String nameOfBegin(final long index)
    {
        return index + ".begin";
    }

    static String nameOfWriter(final long logId, final long place)
    {
        return hex(logId) + "_" + hex(place) + ".writer";
    }

    static String hex(final long value)
    {
        return HexFormat.of().toHexDigits(value);
    }

    /** Null if none is known. The voters of a recovery may name different entries, and each of them is right. */
    Parent parent()
    {
        return matching(PARENT)
            .map(parts -> new Parent(HexFormat.fromHexDigitsToLong(parts.group(1)), number(parts, 2), number(parts, 3),
                number(parts, 4), number(parts, 5)))
            .max(Comparator.comparingLong(Parent::index)).orElse(null);
    }

    /** The last entry that this history has from its parent; 0 if none is known. */
    long branchIndex()
    {
        return null == parent() ? 0 : parent().index();
    }

    /** Whether another history, which now ends with an entry, had ended when this one began. */
    boolean comesAfter(final long identity, final long lastIndex)
    {
        return matching(AFTER).anyMatch(parts -> parts.group(1).equals(hex(identity)) && number(parts, 2) >= lastIndex);
    }

    /** Whether this cluster was seen to run after another had begun. An idle one appends no entry to show that. */
    public boolean hasOutlived(final long identity)
    {
        return names.contains(nameOfOutlived(identity));
    }

    /** The entry after which the history must be whole; {@link Long#MAX_VALUE} if that is not known. */
    long beginIndex()
    {
        return matching(BEGIN).mapToLong(parts -> number(parts, 1)).max().orElse(Long.MAX_VALUE);
    }

    /** Whether any note puts the beginning before an entry. A member that adds earlier entries leaves a second note. */
    boolean beginsBefore(final long index)
    {
        return matching(BEGIN).anyMatch(parts -> number(parts, 1) < index);
    }

    List<String> begins()
    {
        return matching(BEGIN).map(Matcher::group).toList();
    }

    List<String> writersOf(final long logId)
    {
        return names.stream().filter(name -> name.matches(hex(logId) + "_" + HEX + "\\.writer")).toList();
    }

    /**
     * The records among the names of the directory {@link #CLOCKS}, the oldest first.
     *
     * @param runs of the history. A gap counts as an outage only as far as no member has filled it since.
     */
    List<ClockRecord> clocks(final List<Run> runs)
    {
        return matching(CLOCK).map(parts ->
        {
            final long index = number(parts, 1);
            final long filledNs = !parts.group().endsWith(".gap") ? 0 : runs.stream()
                .filter(run -> run.first() <= index).mapToLong(run -> run.end().timeNs()).max().orElse(0);
            return new ClockRecord(index, number(parts, 2), number(parts, 3),
                Math.max(number(parts, 4), Math.min(number(parts, 2), filledNs)));
        }).sorted(Comparator.comparingLong(ClockRecord::index)).toList();
    }

    /** Those names of the directory {@link #CLOCKS} that no entry from a given one on needs, with that directory. */
    List<String> clocksBefore(final long index)
    {
        final long neededIndex =
            matching(CLOCK).mapToLong(parts -> number(parts, 1)).filter(any -> any <= index).max().orElse(0);
        return matching(CLOCK).filter(parts -> number(parts, 1) < neededIndex)
            .map(parts -> CLOCKS + "/" + parts.group()).toList();
    }

    private Stream<Matcher> matching(final Pattern pattern)
    {
        return names.stream().map(pattern::matcher).filter(Matcher::matches);
    }

    private static long number(final Matcher parts, final int group)
    {
        return Long.parseLong(parts.group(group));
    }
}
