package io.ukehi.sim.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Faults that show only if the state machine takes time. */
final class OverloadMutants
{
    private static final String APPLIER = "internal/statemachine/CommandApplier";
    private static final String CALL = "internal/client/calls/ReadCall";
    private static final String DISPATCHER = "internal/transport/ClientDispatcher";
    private static final String HANDOVER = "internal/consensus/Handover";
    private static final String TRIGGER = "internal/replica/TimerTrigger";

    private OverloadMutants()
    {
    }

    static List<Mutant> all()
    {
        return Stream.of(ofOverloads(), ofLaggards(), ofTimers()).flatMap(List::stream).toList();
    }

    private static List<Mutant> ofLaggards()
    {
        return Stream.of(
            new Mutant("laggards: a leader that is behind stays", 143, HANDOVER, "best.isAhead()", "false"),
            new Mutant("laggards: any voter counts as ready", 143, "internal/consensus/Replicator",
                "hasAnswered() && readiness.isBehind(", "false && readiness.isBehind("),
            new Mutant("laggards: all followers may fall behind", 144, "internal/replica/LagLimit",
                "if (null == follower)", "if (null == follower || lagNs > 0)"),
            new Mutant("laggards: the leader waits for the slowest follower", 144, "internal/consensus/Replicators",
                "> best.reachWithin(lengthNs)", "< best.reachWithin(lengthNs)"),
            new Mutant("laggards: the leader waits until a follower has caught up", 144, "internal/replica/LagLimit",
                "pending.size() + credit / ENTRIES_FOR_COMMAND", "0"),
            new Mutant("laggards: reads never go to the leader beside a follower", 146, "internal/client/reads/Queries",
                " || !holders.has(correlationId, leader.member())", ""))
            .map(mutant -> mutant.huntedBy("laggards")).toList();
    }

    private static List<Mutant> ofTimers()
    {
        return Stream.of(
            new Mutant("timers: entries stay short", 145, TRIGGER, "2L * entryLimit", "0"),
            new Mutant("timers: commands do not yield", 145, TRIGGER, "halvings + 1", "0"))
            .map(mutant -> mutant.huntedBy("timer-floods")).toList();
    }

    private static List<Mutant> ofOverloads()
    {
        return Stream.of(
            new Mutant("overload: commands ignore the time", 131, APPLIER, "state.slice.isOver() || ", ""),
            new Mutant("overload: a run ignores the time", 131, BlockMutants.APPLIER,
                "slice.isOver() || ", ""),
            new Mutant("overload: the timers of an entry ignore the time", 131, APPLIER, "(isOver || ", "("),
            new Mutant("overload: an entry of timers ends where the cycle ends", 131, APPLIER,
                "firedBeforePause = fired;", "state.onEntryDone();"),
            new Mutant("overload: queries ignore the time", 131, "internal/replica/PendingReads",
                "!isAnswering || budget.slice.isOver()", "false"),
            new Mutant("overload: a snapshot's task ignores the time", 131, "internal/replica/RecordWriter",
                "return !time.slice.isOver();", "return true;"),
            new Mutant("overload: a snapshot's loader ignores the time", 131, "internal/replica/RecordReader",
                "slice.onCall();", ""),
            new Mutant("overload: slow commands hide behind cheap ones", 131, "internal/timing/TimeSlice",
                "callsLeft = 0;", ""),
            new Mutant("overload: a retry discards the earlier attempt", 132, CALL,
                "retry(nowNs);", "core.queries().forget(id); id = 0;"),
            new Mutant("overload: a slow query goes to one member after another", 132, CALL,
                "holders.count(id) < 2", "true"),
            new Mutant("overload: a member that has a query gets a copy", 132, "internal/client/reads/Queries",
                " || holders.has(correlationId, member)", ""),
            new Mutant("overload: a member denies that it has a query", 132, DISPATCHER,
                "!client.outbox.queries.contains(request.correlationId)", "true"),
            new Mutant("overload: a slow query runs again if its answer is lost", 132, DISPATCHER,
                "!to.onAnswerMissed(request.clientId, request.correlationId)", "true"),
            new Mutant("overload: a member runs a query that was given up", 132, DISPATCHER,
                "queries.cancel(request.correlationId)", "queries.hasRoom()"),
            new Mutant("overload: the leader accepts all that the log can take", 133, "internal/replica/ApplyWindow",
                "ofAll < size", "true"),
            new Mutant("overload: a greedy client keeps the whole window", 133, "internal/replica/ApplyWindow",
                " || ofSender * (sessions + 1) < size", ""))
            .map(mutant -> mutant.huntedBy("overloads")).toList();
    }
}
