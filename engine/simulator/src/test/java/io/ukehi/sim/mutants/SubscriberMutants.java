package io.ukehi.sim.mutants;

import java.util.List;

/** Rules of the subscriptions to the log, broken on purpose. */
final class SubscriberMutants
{
    private static final String RECORDS = "internal/replica/LogRecords";
    private static final String JOURNAL = "internal/statemachine/EventJournal";
    private static final String APPLIED_STATE = "internal/statemachine/AppliedState";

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
                RECORDS,
                "if (unapplied.contains(run.index()) ||", "if ("),
            new Mutant("a subscriber of the log misses an entry between two messages", 64,
                RECORDS, "return flush(after, 0);", "return flush(after + 1, 0);"),
            new Mutant("a subscriber of the log gets the last entry of a message again", 64,
                RECORDS, "return flush(after, 0);", "return flush(after - 1, 0);"),
            new Mutant("a restarted member forgets which commands were not applied", 64,
                "internal/replica/ReplicaSnapshots", "encode(taken.index())", "encode(0)"),
            new Mutant("a reader's log may be of any history", 64, "tap/LogReceiver",
                "log.history(from.history());", ""),
            new Mutant("a reader's index may be beyond the end of the log", 64, "internal/replica/LogSource",
                "Math.min(applied + 1, EndCheck", "Math.min(Long.MAX_VALUE, EndCheck"),
            new Mutant("a reader's exception makes it skip a command", 64, "tap/LogReceiver",
                "moveTo(records.index(), records.ordinal());", "moveTo(records.index() + 1, 0);"),
            new Mutant("a reader's half snapshot is followed by commands", 64, "tap/LogReceiver",
                "isSnapshotDue |= null != loader;", ""),
            new Mutant("a mirror gets no timers", 148, APPLIED_STATE, "record(kind, timerId);", ""),
            new Mutant("a mirror is not told of a failed command", 148, APPLIED_STATE,
                "record(LogEvent.COMMAND | LogEvent.SKIPPED, entry.index());", ""),
            new Mutant("a mirror hears of a session's end before the command that has closed it", 148, APPLIED_STATE,
                "id, index == entry.index());", "id, false);"),
            new Mutant("a mirror takes an expired session for a closed one", 148, "internal/mirror/LogEvent",
                "case EXPIRED -> SESSION_EXPIRED;", "case EXPIRED -> CLOSED_BY_CLIENT;"),
            new Mutant("a mirror gets the newest version for old commands", 148, JOURNAL,
                "rulesVersion = ring.getInt(offsetOf(block) + VERSION_OFFSET, LITTLE_ENDIAN);",
                "rulesVersion = version;"),
            new Mutant("a restarted member forgets the events below its snapshot", 148, JOURNAL,
                "if (blocksLength > 0)", "if (false)"),
            new Mutant("a mirror loads a snapshot without its version", 148, "tap/LogReceiver",
                "((MirrorListener)listener).onRulesVersion(version);", ""),
            new Mutant("a mirror's position forgets the calls of its entry", 149, "tap/LogReceiver",
                "(int)Math.max(0, from.number() - WITHIN_ENTRY)", "0"),
            new Mutant("a member leaves out a call when a mirror resumes within an entry", 149, RECORDS,
                "ordinal >= skipped &&", "(0 == skipped || ordinal > skipped) &&"),
            new Mutant("the state machine sees no sender's name", 150, "internal/statemachine/EntryHeader",
                "null == session ? null : session.senderName()", "null"),
            new Mutant("a mirror gets no name for the commands of a session that has ended", 150,
                "internal/statemachine/NamedSessions",
                "put(new Named(sessionId, index, names));", "byId.remove(sessionId);"));
    }
}
