package io.ukehi.sim.mutants;

import java.util.List;

/** Faults that show only if something happens inside a run of commands. {@code Runs} counts these cases. */
final class RunMutants
{
    private static final String APPLIER = "internal/statemachine/SessionApplier";
    private static final String STEPS = "internal/statemachine/RunSteps";
    static final String RANDOM_LOGS = "internal.statemachine.BlockApplierTest";

    private RunMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            new Mutant("runs: a failed or skipped command is answered with the applied ones", 129, APPLIER,
                "firstSequence, count);", "firstSequence, isLastApplied ? count : count + 1);"),
            new Mutant("runs: a recorded failure is skipped only at the beginning", 129, STEPS,
                "cursor.nextAlike();", "cursor.nextAlike(); state.calls.begin();"),
            new Mutant("runs: a session keeps more replies than its limit", 129, APPLIER,
                "session.replyRoom()", "Long.MAX_VALUE"),
            new Mutant("runs: all sessions keep more replies than the members have agreed on", 129, APPLIER,
                "sessions.memory().openRoomWith(session)", "Long.MAX_VALUE").huntedBy(RANDOM_LOGS),
            new Mutant("runs: a closed session goes on", 129, STEPS, "!state.services.closing.isEmpty() || ", ""),
            new Mutant("runs: commands do not wait for a snapshot", 129, STEPS,
                " || state.isFrozen", "").huntedBy(RANDOM_LOGS),
            new Mutant("runs: only the first command must be within the leader's limits", 130,
                "internal/replica/SessionGate", "while (run.count() > 1 && ", "while (false && "),
            new Mutant("runs: the commands beyond the end of a segment count as appended", 130,
                "internal/log/SegmentedLog", "run.limit(count);", ""),
            new Mutant("runs: one goes on across a change of leader", 129, "internal/segment/FrameRuns",
                "step(array, last, next, TERM_OFFSET) | ", "").huntedBy(RANDOM_LOGS),
            new Mutant("runs: their padding keeps the old bytes of recycled memory", 130, "internal/log/SegmentedLog",
                "buffer.putLong(position + EntryFrame.alignedLength(length) - Long.BYTES, 0);", ""),
            new Mutant("runs: one counts as durable although a crash can still cut it", 51,
                "internal/log/SegmentWriter", "segment.file().fsync();\n        final long nowNs",
                "if (0 == io.ukehi.internal.segment.FrameRuns.count(segment.buffer(), offset, end, true, 1)) " +
                "segment.file().fsync(); final long nowNs"),
            new Mutant("runs: the frames have no chain that recovery can follow after a crash", 130,
                "internal/log/SegmentedLog", "clusterTimeNs, type, frameCrc);", "clusterTimeNs, type, tail.crc());"));
    }
}
