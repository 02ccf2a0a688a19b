package io.ukehi.sim.mutants;

import java.util.List;

/** The default policy for snapshots, broken on purpose. {@code Reboots} must notice. */
final class RebootMutants
{
    private RebootMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            of("long commands wait for a common index", 104, "replica/SnapshotSchedule",
                "return isOverdue ||", "return"),
            of("the log for an absent member has no limit", 104, "replica/Retention",
                "isShortOfSpace ? 0 : lag", "isShortOfSpace ? 0 : 100 * lag"),
            of("long snapshots stay without their log", 104, "replica/Retention",
                "Long.MAX_VALUE : log.firstIndex() - 1", "Long.MAX_VALUE : 0"),
            of("a transfer that was cut stays", 104, "snapshot/SnapshotOutput",
                "deleteOtherTransfers(isReceived);", ""),
            of("a large state is written as often as a small one", 105, "replica/SnapshotSchedule",
                "logFor(Math.min(stateLength, earlierLength))", "logFor(Math.min(stateLength, earlierLength)) / 2"),
            of("a snapshot is sent more slowly than the log grows", 106, "replica/SnapshotRates",
                "raft.snapshots().rate(sending", "raft.snapshots().rate(policy.leastBytesPerSecond() + 0 * sending"),
            of("no log is kept for an absent member", 106, "replica/Retention",
                "isShortOfSpace ? 0 : lag", "0"),
            of("a member writes snapshots while it catches up", 106, "replica/ReplicaSnapshots",
                "if (!catchUp.isUpToDate())", "if (false)"),
            of("a member does not wait for the turn of another", 107, "replica/SnapshotTurns",
                "raft.snapshots().isOtherVoterOccupied(isAbsenceCounted)", "false"),
            of("a member does not wait for an absent voter", 107, "replica/SnapshotTurns",
                "raft.snapshots().isOtherVoterOccupied(isAbsenceCounted)",
                "raft.snapshots().isOtherVoterOccupied(false)"),
            of("members without a digest choose their own indexes", 108, "replica/ReplicaSnapshots",
                " && checks.coverState()", ""),
            // Declining entries and the reserve each protect that room, so this fault removes both.
            new Mutant("reboots: the log of a member that catches up takes the room of its snapshot", 109,
                "internal/replica/ReplicaSnapshots", List.of(
                    new Mutant.Edit("return retention.isShortOfSpace() && !catchUp", "return false && !catchUp"),
                    new Mutant.Edit("if (!wouldFreeLog(raft", "if (!catchUp.isUpToDate() || !wouldFreeLog(raft")))
                .huntedBy("sim.scenario.reboots.RebootsTest"),
            of("a member notices only a full disk", 109, "replica/Retention",
                "store.freeLength()", "Long.MAX_VALUE"));
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("reboots: " + rule, row, "internal/" + file, from, to).huntedBy("reboots");
    }
}
