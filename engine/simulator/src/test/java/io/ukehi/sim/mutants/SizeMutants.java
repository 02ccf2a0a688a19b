package io.ukehi.sim.mutants;

import java.util.List;

/** The limits and the room on the disk, broken on purpose. {@code Sizes} must notice. */
final class SizeMutants
{
    private SizeMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            of("a limit never falls", 135, "consensus/ClusterLimits", "least > inForce || most < inForce",
                "least > inForce || Long.MAX_VALUE == inForce || Integer.MAX_VALUE == inForce"),
            of("a learner lowers a limit", 135, "consensus/ClusterLimits", "return follow(limit.of(current), least,",
                "for (final int id : current.members()) least = isHeard(id) ? Math.min(least, capacityOf(id, limit)) " +
                ": least; return follow(Math.min(least, limit.of(current)), least,"),
            of("a dead voter holds a limit", 135, "consensus/ClusterLimits", "return isAnyRunning;", "return false;"),
            of("a small member becomes a voter", 135, "consensus/Reconfiguration",
                "null != state.clusterLimits.exceededAt(id)", "false"),
            of("the state's limit ignores the disk", 135, "replica/Room",
                "Math.min(state, rest - fittingKeys)", "state"),
            of("capacities follow the free space", 135, "replica/MemberRoom",
                "snapshots.store.totalLength()", "Math.min(snapshots.store.totalLength(), " +
                "snapshots.store.freeLength() + snapshots.store.totalLength() / 2)"),
            of("a member reads its disk's size once", 135, "replica/MemberRoom",
                "plan.shareOf(diskLength) == snapshots.diskShare", "0 != snapshots.diskShare"),
            of("a limit names the memory when the disk sets it", 135, "replica/RoomPlan",
                "room.of(limit) < inMemory.of(limit)", "false"),
            of("a snapshot's length leaves out the keys", 136, "replica/SnapshotLength",
                "applier.keys().encodedLength() + ", ""),
            of("own disk: the log takes the snapshot's room", 136, "log/SpareSegments", "0 != reserved &&", "false &&"),
            of("shared disk: a full member gives up log that no snapshot has", 136, "replica/Retention",
                "            return tailFrom;", "            return log.isFull() ? log.lastIndex() : tailFrom;"),
            of("shared disk: a member stays full when space returns", 136, "log/SegmentSupply",
                "(isFull && clock", "(isFull && missingLength > 8L * config.segmentLength || isFull && clock"),
            of("a start needs free space", 136, "log/LogRecovery", "supply.segmentsFile = segmentsFile;",
                "supply.segmentsFile = segmentsFile; storage.create(\"room\", 512, Storage.Mapping.PRIVATE)" +
                ".allocate(512); storage.delete(\"room\");"));
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("sizes: " + rule, row, "internal/" + file, from, to).huntedBy("sizes");
    }
}
