package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.inspect.SegmentReport;
import io.ukehi.internal.inspect.WalReport;
import io.ukehi.internal.log.DoubtFile;
import io.ukehi.internal.log.HardStateFile;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.log.RecoveryCase;
import java.io.PrintStream;
import java.util.Map;

/** Prints the content of a data directory for the {@code wal} commands. */
final class WalText
{
    private static final String ROW = "%-22s %-17s %5s %12s %12s %10s %10s %11s %11s  %-9s %s%n";

    private WalText()
    {
    }

    static void segments(final WalReport report, final PrintStream out)
    {
        out.printf(ROW, "file", "format", "seq", "first index", "last index", "first term", "last term", "used bytes",
            "file bytes", "state", "ends with");
        for (final SegmentReport segment : report.segments())
        {
            final boolean hasEntries = segment.entries() > 0;
            out.printf(ROW, segment.file(), segment.format(), segment.sequence(),
                segment.firstIndex() > 0 ? segment.firstIndex() : "-",
                hasEntries ? segment.lastIndex() : "-",
                hasEntries ? segment.firstTerm() : "-",
                hasEntries ? segment.lastTerm() : "-",
                segment.used(), segment.length(), segment.state(),
                null == segment.ending() ? "not read: damage precedes it" : segment.ending().text());
        }
    }

    static void state(final WalReport report, final PrintStream out)
    {
        final WalReport.Mark mark = report.mark();
        out.println("entries         " + entries(report));
        out.println("durable mark    " + (null == mark ? "none" : String.format(
            "everything up to entry %d (offset %d of %s); committed up to %d; closed cleanly: %s; boot id %016x",
            mark.durableIndex(), mark.durablePosition(), mark.file(), mark.commitIndex(), mark.isClean() ? "yes" : "no",
            mark.bootId())));
        final HardStateFile.HardState hard = report.hardState();
        out.println("term and vote   " + (0 == hard.validCopies() ? (hard.exists() ? "damaged" : "no file") :
            "term " + hard.term() + ", vote for " + (0 == hard.votedFor() ? "nobody" : hard.votedFor()) + ", " +
            hard.validCopies() + " of 2 copies valid"));
        final DoubtFile.Doubt doubt = report.doubt();
        out.println("doubt           " + (0 == doubt.doubtfulTo() ? "none" :
            "may have acknowledged entries up to " + (DoubtFile.UNBOUNDED == doubt.doubtfulTo() ? "any" :
            doubt.doubtfulTo()) + ", in term " + doubt.term() + " or before (" + doubt.reason() + ")"));
        final IdentityFile.Identity owner = report.identity();
        out.println("identity        " + (null == owner ? "none" : (0 == owner.memberId() ?
            "of the first member that starts on it" : "member " + owner.memberId() + " of group " + owner.groupId() +
            " of cluster " + owner.clusterId()) + String.format(", log %016x", owner.logId())));
    }

    /** Names and values for {@link Output}. */
    static Object[] values(final WalReport report)
    {
        final WalReport.Mark mark = report.mark();
        final IdentityFile.Identity owner = report.identity();
        final DoubtFile.Doubt doubt = report.doubt();
        return new Object[]{
            "isSound", report.isValid(), "firstIndex", report.firstIndex(), "lastIndex", report.lastIndex(),
            "lastTerm", report.lastTerm(), "highestKnownIndex", report.highestKnownIndex(),
            "durableIndex", null == mark ? null : mark.durableIndex(),
            "commitIndex", null == mark ? null : mark.commitIndex(),
            "term", report.hardState().term(), "votedFor", report.hardState().votedFor(),
            "doubtfulTo", doubt.doubtfulTo(), "memberId", null == owner ? null : owner.memberId(),
            "groupId", null == owner ? null : owner.groupId(), "clusterId", null == owner ? null : owner.clusterId(),
            "faults", report.faults().stream().map(Object::toString).toList(),
            "segments", report.segments().stream().map(WalText::segment).toList()};
    }

    private static Map<String, Object> segment(final SegmentReport segment)
    {
        return Output.object(
            "file", segment.file(), "format", segment.format().toString(), "sequence", segment.sequence(),
            "firstIndex", segment.firstIndex(), "entries", segment.entries(), "usedBytes", segment.used(),
            "bytes", segment.length(), "state", segment.state());
    }

    static String entries(final WalReport report)
    {
        return report.lastIndex() < report.firstIndex() ? "none" :
            report.firstIndex() + " to " + report.lastIndex() + ", the last of term " + report.lastTerm();
    }

    /** What is damaged, and what is torn. */
    static void faults(final WalReport report, final PrintStream out)
    {
        report.faults().forEach(fault -> out.println("DAMAGED         " + fault));
        for (final SegmentReport segment : report.segments())
        {
            if (null != segment.ending() && RecoveryCase.Kind.TORN == segment.ending().kind())
            {
                out.println("torn            " + segment.file() + " from offset " + segment.used() + ": " +
                    segment.ending().text() + " (" + segment.ending() + ")");
            }
        }
        if (report.hasHole())
        {
            out.println("held, at least, entries up to " + report.highestKnownIndex() +
                "; intact from the beginning: " + entries(report));
        }
    }
}
