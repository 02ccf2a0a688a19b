package io.ukehi.sim.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Faults that show only where two features meet. {@code Procedures} must find them. */
final class ProcedureMutants
{
    private ProcedureMutants()
    {
    }

    static List<Mutant> all()
    {
        final String setAside = "log().abandon();\n        SegmentedLog.setAside(storage);";
        return Stream.of(
            new Mutant("a log without digests has no checks", 118, "internal/checks/Recorder",
                "final long index = append(EntryType.CHECK, payload, 0, nowNs);",
                "if (!isWanted() && !digester.hasDigest()) { coveredIndex = changedIndex; return 0; } " +
                "final long index = append(EntryType.CHECK, payload, 0, nowNs);"),
            new Mutant("the exception of a wrapper fails alone", 119, "table/TableMachine", "!isUndoable || ", ""),
            new Mutant("an empty member gets the log", 120, "internal/consensus/Replicator",
                "isEmpty && state.snapshotSource.hasSnapshot()", "false"),
            new Mutant("the archive lacks the snapshot that a build needs", 120, "internal/archive/Archiver",
                "return isNeededByBuild ||", "return"),
            new Mutant("a member votes before it has applied the log", 121, "internal/consensus/Reconfiguration",
                " && check.hasPassed(id, begunIndex, peer.isOccupied)", ""),
            new Mutant("the log after a sent snapshot is not kept", 122, "internal/replica/Retention",
                "raft.snapshots().neededAfterSnapshotsFrom()", "Long.MAX_VALUE"),
            new Mutant("the log is set aside before the doubt is recorded", 123, "internal/replica/MemberStart",
                List.of(new Mutant.Edit(setAside, ""),
                new Mutant.Edit("directory.doubt().raise(", setAside + " directory.doubt().raise("))))
            .map(mutant -> new Mutant("procedures: " + mutant.rule(), mutant.row(), mutant.file(), mutant.edits(),
                "procedures")).toList();
    }
}
