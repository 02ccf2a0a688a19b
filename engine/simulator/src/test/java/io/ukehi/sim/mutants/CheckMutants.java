package io.ukehi.sim.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Broken rules about checks and failed calls, for {@link MutantCatalogue}. {@code Upgrades} must find them. */
final class CheckMutants
{
    private CheckMutants()
    {
    }

    static List<Mutant> all()
    {
        return Stream.of(checks(), messages(), failures()).flatMap(List::stream)
            .map(mutant -> mutant.huntedBy("upgrades")).toList();
    }

    private static List<Mutant> checks()
    {
        return List.of(
            new Mutant("one member's report is recorded", 92, "internal/checks/Tally",
                "count > voters.length / 2", "count > 0"),
            new Mutant("reports of different states count together", 92, "internal/checks/Tally",
                "case STATE -> isSameState;", "case STATE -> true;"),
            new Mutant("a truncated result stays in force", 92, "internal/raft/Findings",
                "result.copy(resultBefore);", ""),
            new Mutant("a replay is not compared", 93, "internal/checks/Comparison",
                "if (!own.differsInState(result))", "if (isReplaying || !own.differsInState(result))"),
            new Mutant("a replay ends before the last result", 93, "internal/consensus/RaftState",
                "Math.max(commitIndex, findings.provenIndex())", "commitIndex"),
            new Mutant("a replay ends at a failure before the last result", 93, "internal/raft/Findings",
                "Math.max(result.index(), failuresEnd())", "result.index()"),
            new Mutant("a member that differs answers queries", 93, "internal/checks/Checks",
                " && !isWrong() && ", " && "),
            new Mutant("a member answers before it has passed its results", 93, "internal/checks/Checks",
                " && !isVerifying();", ";"),
            new Mutant("a snapshot waits for no check", 94, "internal/replica/ReplicaSnapshots",
                "checkIndex = checks.verify();", "checkIndex = 0;"),
            new Mutant("a snapshot trusts a result that is not committed", 94, "internal/replica/ReplicaSnapshots",
                "checks.settledIndex()", "checks.verifiedIndex()"),
            new Mutant("kept replies count as state", 95, "internal/raft/Digests",
                "get(Part.TIMERS) != other.get(Part.TIMERS)", "differsIn(Part.KEPT, other)"),
            new Mutant("other replies are not reported", 95, "internal/checks/Comparison",
                "toldRepliesIndex < own.index()", "false"));
    }

    private static List<Mutant> messages()
    {
        return List.of(
            new Mutant("the range of a difference begins at its check", 96, "internal/checks/Comparison",
                "Math.max(loadedIndex, equalIndex) + 1", "index"),
            new Mutant("a blank result shortens the range of a difference", 96, "internal/checks/Comparison",
                "Math.max(loadedIndex, equalIndex)", "Math.max(loadedIndex, settledIndex)"),
            new Mutant("a difference names all tables", 96, "internal/checks/Digester",
                "digests.ofTable(table) != other.ofTable(table)", "true"),
            new Mutant("a difference names the entry before its command", 96, "internal/checks/Trail",
                "? index : foundIndex", "? equalIndex : foundIndex"),
            new Mutant("an accepted range has no end", 97, "internal/checks/EntryRange",
                "index <= to;", "from <= to;"),
            new Mutant("an accepted difference stops the member", 97, "internal/checks/Comparison",
                "policy.accepted().contains(own.index())", "false"),
            new Mutant("no snapshot follows an accepted difference", 97, "internal/checks/Comparison",
                "hasAccepted = true;", ""),
            new Mutant("a missing digest counts as another state", 98, "internal/raft/Digests",
                "!isBlank() && !other.isBlank() &&", ""),
            new Mutant("a replay takes every slow digest", 98, "internal/checks/Digester",
                "costNs() > SLOW_NS", "false"),
            new Mutant("a slow digest is left out at the last result", 98, "internal/checks/Checks",
                "index < findings.result().index()", "index <= findings.result().index()"),
            new Mutant("an idle leader goes on checking", 99, "internal/checks/Recorder",
                "coveredIndex = index;", ""));
    }

    private static List<Mutant> failures()
    {
        return List.of(
            new Mutant("a failed command is not undone", 100, "table/TableMachine",
                "if (tables.isChanging())", "tables.commit(); if (false)"),
            new Mutant("an Error fails alone", 100, "internal/statemachine/AppliedState",
                "!(thrown instanceof RuntimeException) || ", ""),
            new Mutant("a failed command is called applied", 100, BlockMutants.APPLIER,
                "session.keep(Verdict.FAILED", "session.keep(Verdict.APPLIED"),
            new Mutant("an undone exception is not reported", 100, "internal/checks/Failures",
                "listener.onCallFailed(applier.failedCalls().thrown());", ""),
            new Mutant("a corrected build makes a failed call", 101, "internal/statemachine/FailedCalls",
                "return recorded.failure().contains(index, number);", "return false;"),
            new Mutant("a repeated command learns of an undecided failure", 101, "internal/statemachine/SessionState",
                "isLastUndecided && ", "false && "),
            new Mutant("a failure counts before its record is committed", 101, "internal/checks/Failures",
                "recorded.position() > raft.commitIndex()", "false"),
            new Mutant("a call is skipped for a record that is not committed", 101, "internal/checks/Failures",
                "return index - 1;", "return index;"),
            new Mutant("a member that catches up waits for no record", 101, "internal/checks/Checks",
                "Math.min(failures.applyTo(), knownIndex())",
                "Math.min(failures.applyTo(), raft.commitIndex() + 0 * knownIndex())"),
            new Mutant("a truncated failure stays in force", 101, "internal/raft/Findings",
                "failures.getLast().position >= fromIndex", "false"),
            new Mutant("a report from before a recorded failure counts", 101, "internal/checks/Tally",
                "report.commitIndex < findings.failuresEnd()", "false"),
            new Mutant("a member that throws alone goes on", 102, "internal/checks/Failures",
                "if (!policy.accepted().contains(index))", "if (false)"),
            new Mutant("failures of different calls count together", 102, "internal/checks/Tally",
                "other.failure.equals(report.failure)", "true"),
            new Mutant("a skipped entry needs no checksum", 103, "internal/statemachine/SkippedCall",
                " && frameCrc == entry.frameCrc()", ""),
            new Mutant("the operator's skip is ignored", 103, "internal/statemachine/FailedCalls",
                "call.matches(entry, number)", "false"),
            new Mutant("a skipped call is not recorded", 103, "internal/statemachine/FailedCalls",
                "onFailed(null);", ""));
    }
}
