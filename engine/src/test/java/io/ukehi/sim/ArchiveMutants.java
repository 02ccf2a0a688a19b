package io.ukehi.sim;

import java.util.List;

/** The archive, broken on purpose. {@link Archives} must notice. */
final class ArchiveMutants
{
    private ArchiveMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            of("entries that are not committed are archived", 114, "replica/ArchiveFeed",
                "Math.min(replica.raft().commitIndex(), log.durableIndex())", "log.durableIndex()"),
            of("no log is kept for the archive", 114, "replica/Retention", "null == archive || isTight", "true"),
            of("a gap is not reported", 114, "archive/Archiver",
                "file.first() > end.last() + 1 && !", "false && !"),
            of("no snapshot follows a gap", 114, "archive/Archiver", "nowNs - changedNs >= GAP_WAIT_NS", "false"),
            of("the log for the archive has no limit", 115, "replica/ArchiveFeed",
                "log.indexBefore(log.lastIndex() + 1, backlogLength)", "0"),
            of("the log for the archive fills the disk", 115, "replica/Retention",
                "null == archive || isTight", "null == archive"),
            of("no member takes over", 116, "archive/Archiver", "link.lagNs < waitNs ||", "true ||"),
            of("members write the same draft", 116, "archive/Archiver",
                "draftPrefix() + Long.toHexString(member.runId) + \"-\" + kind", "kind"),
            of("clusters share a history", 116, "archive/History", "toHexDigits(identity)", "toHexDigits(1L)"),
            of("retention goes by the newest snapshot", 117, "archive/Pruning",
                "snapshot.timeNs() <= keptFromNs && ", ""),
            of("retention removes entries after its snapshot", 117, "archive/Pruning",
                "log.last() <= base.last()", "log.first() <= base.last()"));
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("archive: " + rule, row, "internal/" + file, from, to).huntedBy("sim.Archives");
    }
}
