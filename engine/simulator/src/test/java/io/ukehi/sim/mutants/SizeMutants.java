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
            of("a limit stays while any member has room", 135, "consensus/ClusterLimits",
                "needed <= capacity ? Math.min(fitting, capacity) : fitting", "fitting"),
            of("a small member becomes a voter", 135, "consensus/Reconfiguration",
                "null == state.clusterLimits.exceededAt(id)", "true"),
            of("a default falls below the use", 135, "replica/MemberRoom",
                "keysByPlan = Math.max(keysByPlan, offered);", ""),
            of("the state's limit ignores the disk", 135, "replica/Room",
                "Math.min(state, rest - fittingKeys)", "state"),
            of("the keys' limit ignores other files", 135, "replica/MemberRoom", "if (space > 0)", "if (false)"),
            of("a restart raises the keys' limit", 135, "replica/MemberRoom",
                "isSpaceChecked || !agreed", "true || !agreed"),
            of("a snapshot's length leaves out the keys", 136, "replica/SnapshotLength",
                "engineLength = keysLength + ", "engineLength = "),
            of("the log takes the snapshot's room", 136, "log/SpareSegments", "free >= leastReserved &&", "false &&"),
            of("a small disk takes a snapshot of expired keys", 136, "consensus/SnapshotReceiver",
                "DECLINED_OFFERS = 4", "DECLINED_OFFERS = 0").huntedBy("sim.scenario.sizes.SizesTest"),
            of("a start needs free space", 136, "log/LogRecovery", "supply.segmentsFile = segmentsFile;",
                "supply.segmentsFile = segmentsFile; storage.create(\"room\", 512, Storage.Mapping.PRIVATE)" +
                ".allocate(512); storage.delete(\"room\");"));
    }

    private static Mutant of(final String rule, final int row, final String file, final String from, final String to)
    {
        return new Mutant("sizes: " + rule, row, "internal/" + file, from, to).huntedBy("sizes");
    }
}
