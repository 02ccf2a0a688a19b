package io.ukehi.sim.mutants;

import java.util.List;

/** Broken rules of the messages to clients, for {@link MutantCatalogue}. */
final class PushMutants
{
    private static final String ORDER = "internal/client/session/SessionOrder";

    private PushMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            new Mutant("a message to a client is lost", 29, "internal/statemachine/Pushes",
                "        store(stream, stream.last, index, buffer, offset, length);\n",
                "        if (0 != (index & 7)) { store(stream, stream.last, index, buffer, offset, length); }\n"),
            new Mutant("a message comes again after a change of the leader", 29, "internal/statemachine/PushReader",
                "this.number = Math.max(1, number);", "this.number = Math.max(1, number - 1);"),
            new Mutant("messages are dropped too early", 29, "internal/statemachine/Pushes",
                "while (keptBytes > limit", "while (keptBytes > limit / 2"),
            new Mutant("a message has other bytes after a restored snapshot", 46, "internal/statemachine/Pushes",
                "offset + PushMessage.RECORD_HEADER_LENGTH,", "offset + PushMessage.RECORD_HEADER_LENGTH - 1,"),
            new Mutant("the numbers of messages are forgotten by a snapshot", 46, "internal/statemachine/Pushes",
                "add(new PushStream(kind, id, last));", "add(new PushStream(kind, id, 0));"),
            new Mutant("a reader's revision skips the rest of a transaction", 29, "internal/client/reads/PushReceiver",
                "isLastOfEntry && isProgressWanted ? record.index() + 1 : record.index()", "record.index() + 1"),
            new Mutant("a reader's revision stays behind on quiet keys", 29, "internal/client/reads/PushReceiver",
                "passTo(record.index());", ""),
            new Mutant("a reader's position forgets its number", 29, "internal/client/reads/PushReceiver",
                "new Position(history(), nextIndex, next)", "new Position(history(), nextIndex, isClosed ? 0 : next)"),
            new Mutant("a reader's topic may be of any history", 29, "internal/client/reads/PushReceiver",
                "receiver.history(from.history());", ""),
            new Mutant("a reader's exception makes it skip a message", 29, "internal/client/reads/PushReceiver",
                "onThrown(ex, record.number());", "failures.accept(ex);"),
            new Mutant("one order: a reply overtakes a message", 147, "internal/client/reads/PushReceiver",
                "held.length() > 0 || completeBefore > index", "true"),
            new Mutant("one order: a message overtakes a reply", 147, ORDER,
                "commands.firstUnanswered() > messages.lastSequence()", "true"),
            new Mutant("one order: a reply overtakes a lost one", 147, ORDER,
                "reply.sequence() > expected", "false"),
            new Mutant("one order: a reply waits for a message that never comes", 147, "internal/replica/PushSource",
                "wanted.lastSequence != wanted.sentSequence", "wanted.sentSequence < 0"),
            new Mutant("a reader's watch begins after its revision", 29, "internal/statemachine/PushSearch",
                "PushMessage.index(page, at) < index", "PushMessage.index(page, at) <= index"),
            new Mutant("a reader's position is refused by a member that is behind", 29, "internal/replica/EndCheck",
                "ticket > 0 && replica.confirmedTicket() >= ticket", "true"),
            new Mutant("a reader's abandoned subscriptions stay for ever", 29, "internal/replica/Streams",
                "old.silenceNs(cycleNs) > ABANDONED_NS", "false").huntedBy("internal.replica.StreamsTest"),
            new Mutant("a reader's removed keys are not published", 29, "kv/KvChanges",
                "publish(chunk, offset + TreeRecord.KEY_OFFSET, TreeRecord.keyLength(chunk, offset), REMOVED);", ""),
            new Mutant("a reader's key expires early", 29, "kv/KvExpiry",
                "services.schedule(TIMER_ID, firstNs);", "services.schedule(TIMER_ID, firstNs - 50_000_000);"),
            new Mutant("a reader's transaction ignores its conditions", 29, "kv/KvTransactions",
                "transaction.toOperations(0 == failed);", "transaction.toOperations(true);"));
    }
}
