package io.ukehi.sim.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Faults that show only if something happens inside a block of commands. {@code BlockEvents} counts these cases. */
final class BlockMutants
{
    static final String APPLIER = "internal/statemachine/BlockApplier";
    static final String RANDOM_LOGS = "internal.statemachine.BlockApplierTest";
    private static final String LOG = "internal/log/SegmentedLog";
    private static final String FRAME = "internal/segment/EntryFrame";
    private static final String IS_SUMMED = "(int)(first >>> Integer.SIZE) == computeCrc(crc, buffer, offset, length)";

    private BlockMutants()
    {
    }

    static List<Mutant> all()
    {
        return Stream.concat(ofApplying().stream(), ofFrames().stream()).toList();
    }

    private static List<Mutant> ofApplying()
    {
        return List.of(
            new Mutant("blocks: what follows a repetition gets the first command's sequence", 130,
                "internal/raft/PayloadRun", "Block.SEQUENCE == word ? sequence() : head[word]", "head[word]"),
            new Mutant("blocks: a failed or skipped command is answered with the applied ones", 129, APPLIER,
                "(session, first, count);", "(session, first, isApplied ? count : count + 1);").huntedBy(RANDOM_LOGS),
            new Mutant("blocks: a command is skipped only at the beginning", 129, APPLIER,
                "state.calls.unskippedCount()", "Long.MAX_VALUE").huntedBy(RANDOM_LOGS),
            new Mutant("blocks: a session keeps more replies than its limit", 129, APPLIER,
                "session.replyRoom()", "Long.MAX_VALUE"),
            new Mutant("blocks: all sessions keep more replies than the members have agreed on", 129, APPLIER,
                "sessions.memory().openRoomWith(session)", "Long.MAX_VALUE").huntedBy(RANDOM_LOGS),
            new Mutant("blocks: only the first command must be within the leader's limits", 130,
                "internal/replica/SessionGate", "while (run.count() > 1 && ", "while (false && "),
            new Mutant("blocks: a closed session goes on", 129, APPLIER, "!state.services.closing.isEmpty() || ", ""),
            new Mutant("blocks: commands do not wait for a snapshot", 129, APPLIER,
                " || applied.isFrozen", "").huntedBy(RANDOM_LOGS),
            new Mutant("blocks: after a pause, sequences count from the first command again", 129,
                "internal/log/LogCursor", "Block.SEQUENCE) + ordinal;", "Block.SEQUENCE);"),
            new Mutant("blocks: a snapshot begins where a cycle has paused", 142,
                "internal/replica/ReplicaSnapshots", "isDue && !isDueInFrame", "isDue"),
            new Mutant("blocks: a reader begins with the first command of its frame", 142, "internal/replica/LogSource",
                "final long sentBefore =", "if (reader.cursor.skippedCount() > 0) log.read(from - " +
                "reader.cursor.skippedCount(), to, RUN_LENGTH, reader.cursor); final long sentBefore ="));
    }

    private static List<Mutant> ofFrames()
    {
        return List.of(
            new Mutant("blocks: their padding keeps the old bytes of recycled memory", 130, LOG,
                "buffer.putLong(position + EntryFrame.alignedLength(length) - Long.BYTES, 0);", ""),
            new Mutant("blocks: one counts as durable although a crash can still lose it", 51,
                "internal/log/SegmentWriter", "segment.file().fsync();\n        final long nowNs",
                "if (offset >= end || 0 == io.ukehi.internal.segment.EntryFrame.more(segment.buffer(), offset)) " +
                "segment.file().fsync(); final long nowNs"),
            new Mutant("blocks: recovery takes a torn one for whole", 142, FRAME, IS_SUMMED,
                "(more(buffer, offset) > 0 && isZero(buffer, offset + length - 32, 32) || " + IS_SUMMED + ")")
                .huntedBy("internal.log.LogHunt"),
            new Mutant("blocks: a flipped bit in their commands goes unnoticed", 142, FRAME, IS_SUMMED,
                "(more(buffer, offset) > 0 && !isZero(buffer, offset + length - 32, 32) || " + IS_SUMMED + ")"),
            new Mutant("blocks: a repair stores only the first half", 142, "internal/log/FrameRepair",
                "position - from, length);",
                "position - from, EntryFrame.more(source, offset) > 0 ? length / 2 : length);")
                .huntedBy("internal.log.RepairHunt"),
            new Mutant("blocks: a restore keeps the commands after its target", 142,
                "internal/cli/offline/GroupRestore", List.of(
                    new Mutant.Edit("block.limit(entry.ordinal() + 1);", ""),
                    new Mutant.Edit("log.lastIndex() == entry.index()", "true"))).huntedBy("histories"),
            new Mutant("blocks: a truncation keeps the commands after the first", 142, "internal/consensus/Follower",
                "            state.truncateFrom(index);",
                "state.log.read(index, index, 0, own); own.next(); " +
                "if (own.restOfFrame() > 0) return index + own.restOfFrame(); state.truncateFrom(index);"));
    }
}
