package io.ukehi.sim.mutants;

import java.util.List;

/** The archive, broken on purpose. {@code Archives}, {@code Histories} or {@code Disasters} must notice. */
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
            of("no log is kept for the archive", 114, "replica/Retention", "null == archive ?", "true ?"),
            of("a gap is not reported", 114, "archive/Archiver",
                "file.first() > end.last() + 1 && !", "false && !"),
            of("a gap at the beginning is not reported", 114, "archive/Beginning",
                "beginIndex > expectedAfter()", "false"),
            of("no snapshot follows a gap", 114, "archive/Archiver", "nowNs - changedNs >= GAP_WAIT_NS", "false"),
            of("the log for the archive has no limit", 115, "replica/ArchiveFeed",
                "log.indexBefore(log.lastIndex() + 1, backlogLength)", "0"),
            of("the log for the archive fills the disk", 115, "replica/ArchiveFeed",
                "return isGivenUp ?", "return false ?"),
            of("no member takes over", 116, "archive/Archiver", "link.lagNs < waitNs ||", "true ||"),
            of("members write the same draft", 116, "archive/NoteKeeper",
                "draftPrefix() + Long.toHexString(member.runId()) + \"-\" + kind", "kind"),
            of("clusters share a history", 116, "archive/History", "toHexDigits(identity)", "toHexDigits(1L)"),
            of("retention goes by the newest snapshot", 117, "archive/Pruning",
                "0 == policy.retentionNs() || times", "true || times"),
            of("retention removes entries after its snapshot", 117, "archive/Pruning",
                "log.last() <= base.last()", "log.first() <= base.last()"),
            ofHistories("a history does not name its parent", 124, "internal/archive/NoteKeeper",
                "null != parent && identity", "false && identity"),
            ofHistories("latest means a history that was given up", 124, "internal/archive/Range",
                "Moment.LATEST != to || !line.isGivenUp()", "Moment.LATEST != to || 1 == line.parts().size()"),
            ofHistories("a rehearsal archives", 125, "internal/replica/ArchiveFeed",
                "Rehearsal.is(replica.raft().clusterIdentity())", "false"),
            ofHistories("a copy continues the history", 125, "internal/archive/Admission",
                "known.isEmpty() ||", "true ||"),
            ofHistories("a step of the clocks is not recorded", 126, "internal/consensus/Raft",
                "leadership.appender.onCycle();", ""),
            ofHistories("a later step does not correct earlier times", 126, "internal/archive/TimesOfDay",
                "stepOf(next.ns + stepOf(leapAfter(k)))", "next.ns"),
            ofHistories("a line forgets its parent's later corrections", 126, "internal/archive/TimesOfDay",
                "branches.put(branchIndex, corrections[segmentOf(branchIndex)]);", ""),
            ofDisasters("ids go on after a restore", 127, "table/DeferredServices",
                "Math.max(lastId, floorIn(term))", "lastId"),
            ofDisasters("ids jump only at the first restore", 127, "table/DeferredServices",
                "timedTerm - termBefore >= EntryRules.TIMED_SKIP", "termBefore < 0"),
            ofDisasters("a procedure goes by the terms that are left", 127, "internal/cli/offline/TermClock",
                "if (term >= least)", "if (false)"),
            ofDisasters("a member votes again in its old term", 127, "internal/cli/offline/QuorumRecovery",
                "hardState.store(clock.termAfter(hardState.term(), olderTerm), 0);", ""),
            ofDisasters("a lost time counts as an outage", 134, "internal/archive/Range",
                "isLost && !isChosen || ", ""),
            ofDisasters("the time of another cluster counts as an outage", 134, "internal/archive/Range",
                " || !choices.isEmpty()", ""),
            ofDisasters("only the own line is counted", 134, "internal/archive/LeftOut",
                "lines.stream().map(line -> of(range, line))", "Stream.of(of(range, range.timeline()))"),
            ofDisasters("an old member revives its history", 124, "internal/archive/NoteKeeper",
                "if (!link.hasLeader)", "if (false)"),
            ofDisasters("a snapshot of another log is archived", 114, "internal/archive/Archiver",
                "file.timeNs() > end.timeNs()", "false"),
            ofHistories("retention goes by cluster time", 117, "internal/archive/Pruning",
                "times.elapsedNs(snapshot, end)", "end.timeNs() - snapshot.timeNs()"));
    }

    private static Mutant ofDisasters(
        final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("disasters: " + rule, row, file, from, to).huntedBy("disasters");
    }

    private static Mutant ofHistories(
        final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("histories: " + rule, row, file, from, to).huntedBy("histories");
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("archive: " + rule, row, "internal/" + file, from, to).huntedBy("archives");
    }
}
