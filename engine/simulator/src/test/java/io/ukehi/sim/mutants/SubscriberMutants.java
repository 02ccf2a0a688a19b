package io.ukehi.sim.mutants;

import java.util.List;

/** Rules of the subscriptions to the log, broken on purpose. */
final class SubscriberMutants
{
    private SubscriberMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            new Mutant("a subscriber of the log gets what is not applied", 64,
                "internal/replica/LogSource",
                "final long applied = replica.decidedIndex();", "final long applied = log.lastIndex();"),
            new Mutant("a subscriber of the log gets a command that was skipped", 64,
                "internal/replica/LogSource",
                "if (unapplied.contains(run.index()) ||", "if ("),
            new Mutant("a subscriber of the log misses an entry between two messages", 64,
                "internal/replica/LogSource",
                "return subscription.sendOrKeep(after, records, 0, length);",
                "return subscription.sendOrKeep(after + 1, records, 0, length);"),
            new Mutant("a subscriber of the log gets the last entry of a message again", 64,
                "internal/replica/LogSource",
                "return subscription.sendOrKeep(after, records, 0, length);",
                "return subscription.sendOrKeep(after - 1, records, 0, length);"),
            new Mutant("a restarted member forgets which commands were not applied", 64,
                "internal/replica/ReplicaSnapshots", "encode(taken.index())", "encode(0)"),
            new Mutant("a reader's log may be of any history", 64, "tap/LogReceiver",
                "log.history(from.history());", ""),
            new Mutant("a reader's index may be beyond the end of the log", 64, "internal/replica/LogSource",
                "Math.min(applied + 1, EndCheck", "Math.min(Long.MAX_VALUE, EndCheck"),
            new Mutant("a reader's exception makes it skip a command", 64, "tap/LogReceiver",
                "nextIndex = records.index();", "nextIndex = records.index() + 1;"),
            new Mutant("a reader's half snapshot is followed by commands", 64, "tap/LogReceiver",
                "isSnapshotDue |= null != loader;", ""));
    }
}
