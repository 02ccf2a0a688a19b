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
                "0 != history && ofLeader != history", "false"),
            of("copies keep their terms", 139, "consensus/OldCopyCheck",
                "0 == timedTerm && areMostCopies()", "0 == timedTerm && false"),
            of("copies skip a fixed number of terms", 139, "consensus/OldCopyCheck",
                "isByClock ? clockTerm :", "false ? clockTerm :"),
            of("a leader marks no branch", 140, "consensus/Appender",
                "isBranch = 0 != state.log.lastIndex()", "isBranch = 0 > state.log.lastIndex()"),
            of("a member serves a reader that has passed a branch", 140, "replica/EndCheck",
                "!replica.branches().hasLeft(id, subscription.seenIndex)", "true"),
            of("a snapshot loses the branches", 140, "replica/StateLoad",
                "applier.branches().load(buffer, offset, length);", ""),
            of("a branch disturbs every reader", 140, "statemachine/Branches",
                "seenIndex >= indexes.getLong(next)", "seenIndex >= 0"),
            of("a copy over the old files passes for the present", 141, "replica/MemberStart",
                "isPutBack || directory", "directory"));
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("successions: " + rule, row, "internal/" + file, from, to).huntedBy("successions");
    }
}
