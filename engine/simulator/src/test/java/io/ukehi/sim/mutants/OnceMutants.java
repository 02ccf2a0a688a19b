package io.ukehi.sim.mutants;

import java.util.List;

/** The promises of request keys and named senders, broken on purpose. */
final class OnceMutants
{
    private static final String KEYS = "internal/statemachine/Keys";
    private static final String KEY_APPLIER = "internal/statemachine/KeyApplier";
    private static final String SESSION_APPLIER = "internal/statemachine/SessionApplier";
    private static final String SENDERS = "internal/statemachine/Senders";

    private OnceMutants()
    {
    }

    static List<Mutant> keys()
    {
        return List.of(
            new Mutant("a key is left out of a snapshot", 75, "internal/statemachine/KeySnapshot",
                "end = table.bytes.end();", "end = position;"),
            new Mutant("a key's repetition is applied again", 75, KEY_APPLIER,
                "                repeat(session, record);\n            }\n            return false;",
                "return true; } return false;"),
            new Mutant("a key gives its reply to other bytes", 75, KEY_APPLIER,
                "commandHash != table.commandHash(record)", "false"),
            new Mutant("a key is not barred when it is settled", 76, KEY_APPLIER,
                "add(verdict, isAgeUnknown ? AGE_UNKNOWN : 0, 0);", ""),
            new Mutant("a key without a time is taken to be within the retention", 76, KEYS,
                "(doubtsKeysWithoutTime || nowNs", "(nowNs"),
            new Mutant("a key that was forgotten is called never applied", 76, KEYS,
                "Math.max(forgottenNs, lostNs);", "lostNs;"),
            new Mutant("a key's age goes by the client's clock alone", 76, KEYS,
                "Math.min(firstSentNs, nowNs - Math.max(0, ageNs))", "firstSentNs"),
            new Mutant("a key is forgotten early to make room", 77, KEYS,
                "usedBytes() >= limit && hasExpired(nowNs); i++)\n        {\n            forget(nowNs, 1);",
                "usedBytes() >= limit; i++) { forget(Long.MAX_VALUE, 1);"),
            new Mutant("a key's retention ends when cluster time leaps", 77, KEYS,
                "skippedNs += count() > 0 ? gapNs : 0;", ""),
            new Mutant("a key's command goes on in the next session of a name", 76, "internal/client/session/Session",
                "life.on(Event.FORGET);\n        commands.withdrawKeys();", "life.on(Event.FORGET);"),
            new Mutant("a key is forgotten by the leader's clock, without an entry", 77, "internal/replica/SessionGate",
                "applier.keys().hasExpired(raft.clusterTimeNs())",
                "applier.keys().hasExpired(raft.clusterTimeNs()) && applier.keys().load(0) == null"),
            new Mutant("a key's command is applied although the table is full", 78, KEY_APPLIER,
                "if (!keys.makeRoom(cursor.clusterTimeNs(), false))", "if (false)"),
            new Mutant("a key's retention and room are the leader's own", 79, "internal/consensus/ClusterLimits",
                ".withKeys(keys(current, nowNs))", ".withKeys(config.keys)"),
            new Mutant("a key's terms stay the first ones until a member loads a snapshot", 79, KEYS,
                "terms = agreed.areSet() ? agreed : terms;", "terms = terms.areSet() ? terms : agreed;"),
            new Mutant("a key belongs to every name of the same length", 80, "internal/statemachine/KeyTable",
                "Arrays.equals(names.byteArray(), keyLength, length, soughtOwner, 0, soughtOwner.length);",
                "length - keyLength == soughtOwner.length;"),
            new Mutant("a key that a restore has lost is called never applied", 81, KEYS,
                "isAfterSkip ||", "isOfRecovery ||"),
            new Mutant("a key is lost only up to the time of a recovery's entry", 81, KEYS,
                "isOfRecovery ? LOST_UNTIL_NEXT_TERM : nowNs;", "nowNs;"),
            new Mutant("a key is not lost by a backup from before the upgrade", 81, KEYS,
                "lostNs = term >= Terms.SKIPPED ? nowNs : 0;", ""),
            new Mutant("a key's loss is left out of a snapshot", 81, "internal/statemachine/KeySnapshot",
                "keys.lostNs = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);", ""),
            new Mutant("a key's repetition reaches the subscribers of the log", 82, SESSION_APPLIER,
                "if (CommandLayout.hasCommand(cursor.type()))", "if (EntryType.NUMBERED_COMMAND == cursor.type())"));
    }

    static List<Mutant> names()
    {
        return List.of(
            new Mutant("a name's earlier session goes on", 83, "internal/statemachine/SessionState",
                "        before.sender = null;\n        before.isOvertaken = true;\n", ""),
            new Mutant("a name is taken back by the holder that has lost it", 83, SENDERS,
                "sender.holderId() == claim.holderId() ||",
                "claim.expectedHolderId() == claim.holderId() || sender.holderId() == claim.holderId() ||"),
            new Mutant("a name's earlier holder does not learn its successor", 83, "internal/client/session/HeldName",
                "successor = isHeld || isForbidden && wasTaken() ? holder : null;", ""),
            new Mutant("a name's last number is applied again", 84, BlockMutants.APPLIER,
                "number <= session.sender.lastNumber", "number < session.sender.lastNumber"),
            new Mutant("a name's number is left out although it does not follow the last", 84,
                "internal/client/session/SentNumbers",
                "head.number() - 1 == highest", "head.number() > highest"),
            new Mutant("a name's last number is left out of a snapshot", 84, SENDERS,
                "sender.lastNumber = in.nextLong();", "in.nextLong();"),
            new Mutant("a name's replies end with its session", 85, SENDERS,
                "memory.onIdle(session);", "session.acknowledge(Long.MAX_VALUE); memory.onIdle(session);"),
            new Mutant("a name's commands end with its session, and later ones leave a gap", 85,
                "internal/client/session/Session",
                "if (!naming.outlivesSession())", "if (true)"),
            new Mutant("a name's reply is confirmed while its listener runs", 113,
                "internal/client/session/UnhandledReplies",
                "inListener = sequence;", ""),
            new Mutant("a name's reply is confirmed before its callbacks have run", 113,
                "internal/client/session/UnhandledReplies",
                "inCallbacks = from;", ""),
            new Mutant("a name's late reply is dropped and confirmed", 113, "internal/client/session/UnhandledReplies",
                "unknown = Math.min(unknown, sequence);", ""),
            new Mutant("a name's session expires without a word to the state machine", 85, SESSION_APPLIER,
                "        if (!session.isClosed)\n",
                "if (!session.isClosed && (null == session.sender || SessionEnd.EXPIRED != reason))"),
            new Mutant("a name without a session does not count against the budget", 86, SENDERS,
                "memory.onIdle(session);", "memory.onRemoved(session); session.countedKeptBytes = 0;"),
            new Mutant("a name is removed while its holder has a session", 86, SENDERS,
                "if (null == sender || sender.isSessionOpen)", "if (null == sender)"),
            new Mutant("a name without a session is removed in silence", 86, SENDERS,
                "memory.onIdle(session);", "memory.onIdle(session); remove(session.sender.name(), null);"));
    }
}
