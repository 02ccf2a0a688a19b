package io.ukehi.sim.mutants;

import java.util.List;

/** The rules that keep another history from passing for the present, broken on purpose. */
final class SuccessionMutants
{
    private SuccessionMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            of("a majority begins a cluster after a while", 137, "consensus/Bootstrap",
                " && 0 == nowSilent.length;", " && (0 == nowSilent.length || !isEarly());"),
            of("a client follows any new cluster", 138, "client/leader/MemberClusters",
                "isFirstChoice || 0 != related", "isFirstChoice || 0 != common"),
            of("a client follows no second restore", 138, "client/leader/MemberClusters",
                " || parent == member.parent", ""),
            of("a client keeps its session in another history", 138, "client/cycle/ClientCore",
                "seenIndex >= ofLeader.branchIndex", "false"),
            of("a move ends every session", 138, "client/cycle/ClientCore",
                "seenIndex >= ofLeader.branchIndex", "true"),
            of("copies keep their terms", 139, "consensus/OldCopyCheck",
                "0 == timedTerm && areMostCopies()", "0 == timedTerm && false"),
            of("copies skip a fixed number of terms", 139, "consensus/OldCopyCheck",
                "isByClock ? clockTerm :", "false ? clockTerm :"),
            of("a leader marks no branch", 140, "consensus/Appender",
                "isBranch = 0 != state.log.lastIndex()", "isBranch = 0 > state.log.lastIndex()"),
            of("a member sends its log to a reader that has passed a branch", 140, "replica/LogSource",
                "EndCheck.endOfHistory(replica, subscription)", "Long.MAX_VALUE"),
            of("a member sends a topic to a reader that has passed a branch", 140, "replica/PushSource",
                "PushSearch.FOUND == found ? wanted.search.number() : 1", "pushes.lastOfTopic(wanted.id) + 1"),
            of("a snapshot loses the branches", 140, "replica/StateLoad",
                "applier.branches().load(buffer, offset, length);", ""),
            of("a branch disturbs every reader", 140, "statemachine/Branches",
                "? indexes.getLong(next) : NEVER_LEFT", "? UNKNOWN : NEVER_LEFT"),
            of("a copy over the old files passes for the present", 141, "replica/MemberStart",
                "isPutBack || directory", "directory"));
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("successions: " + rule, row, "internal/" + file, from, to).huntedBy("successions");
    }
}
