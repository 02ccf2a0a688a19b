package io.ukehi.sim.mutants;

import java.util.List;

/** Broken rules about damaged snapshots, for {@link MutantCatalogue}. */
final class DamageMutants
{
    private DamageMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            new Mutant("a damaged snapshot is sent", 42, "internal/snapshot/SnapshotInput",
                " || !parts[part].isValid(crc, manifest.index(), manifest.term(), next)", ""),
            new Mutant("a damaged snapshot is not replaced", 42, "internal/replica/SnapshotSchedule",
                "if (!store.isNewestDamaged())", "if (true)"));
    }
}
