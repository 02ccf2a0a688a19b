package io.ukehi.sim.mutants;

import java.util.List;

/** Promises to the users of a client, broken on purpose. */
final class ClientMutants
{
    private ClientMutants()
    {
    }

    static List<Mutant> all()
    {
        return List.of(
            new Mutant("a client's listener overwrites the command of the call that it runs in", 66, "kv/KvClient",
                "        if (isWaiting)\n", "        if (false)\n"),
            new Mutant("a client follows a leader of any cluster", 67, "internal/client/leader/LeaderLink",
                "clusters.isOwn(from) && !clusters.isSplit();", "!clusters.isSplit();"),
            new Mutant("a client does not wait for a site that is far away", 67, "internal/client/leader/FirstCheck",
                "isOtherSitePossible() ? farNs : 0;", "0;"),
            new Mutant("a client closes its session at a message timeout", 68, "internal/client/session/Session",
                " && commands.unansweredNs(nowNs) >= life.timeoutNs())", ")"),
            new Mutant("a client's lease outlasts its session", 68, "kv/LeaderLease",
                "(ANY_SESSION == now.sessionId ? State.CLOSED != client.state() : now.sessionId == client.sessionId())",
                "true"),
            new Mutant("a client's lease ends with a session that expires", 68, "kv/KvStateMachine",
                "SessionEnd.CLOSED_BY_CLIENT != reason", "false"),
            new Mutant("a client's lease ends with a session that it abandons", 68,
                "internal/statemachine/SessionApplier", "isAbandoned ? SessionEnd.EXPIRED : ", ""),
            new Mutant("a future's own timeout does not end the wait for the reply", 110,
                "internal/client/calls/CommandCall",
                "return Limit.WHOLE_CALL == limit && isOverdue(nowNs) &&", "return false &&"),
            new Mutant("a future's own timeout does not count while it is queued", 110,
                "internal/client/calls/AsyncCalls",
                "timed.add(call);", ""),
            new Mutant("a future's query overtakes the commands of its thread", 111, "internal/client/calls/AsyncCalls",
                "place(query, query.before);", "place(query, null);"),
            new Mutant("a future's query waits only for a command that has failed", 111,
                "internal/client/calls/AsyncCalls",
                "before : commands.lastBefore(before);", "before : null;"),
            new Mutant("a future's number is sent after one that has failed unsent", 112,
                "internal/client/calls/NumberedCalls",
                "(missing.isEmpty() || missing.first() >= number)", "true"),
            new Mutant("a future's subscription passes a message at which its listener has thrown", 29,
                "internal/client/calls/MessageQueue", "event.call.run();", "position = event.next; event.call.run();"),
            new Mutant("a client keeps the wrong ids of its endpoints", 70, "internal/client/cycle/ClientCore",
                "!clusters.isSplit() && members.correctIds(", "false && members.correctIds("),
            new Mutant("a client's read overtakes a command with an unknown outcome", 69,
                "internal/client/cycle/ClientCore",
                "if (Consistency.STALE != consistency && session.hasUnknown())", "if (false)"),
            new Mutant("a client opens sessions for as long as the state machine closes them", 70,
                "internal/client/calls/CommandCall", "if (session.isTurnedAwayAfter(sessionCount))", "if (false)"),
            new Mutant("a client's command waits beyond its timeout", 70, "internal/client/session/CommandSender",
                "window.pollExpired(nowNs, messageTimeoutNs)", "window.pollExpired(nowNs, 2 * messageTimeoutNs)"),
            new Mutant("a poll holds commands until a reply comes", 151, "internal/bounded/SendPace",
                "Math.clamp(pauseNs - (nowNs - sentNs), 0, pauseNs)", "pauseNs"),
            new Mutant("a poll holds commands for a quarter of any round trip", 151, "internal/bounded/SendPace",
                "Math.min(tripNs / GAPS_IN_TRIP, MAX_GAP_NS)", "tripNs / GAPS_IN_TRIP"),
            new Mutant("an operator's call waits beyond its timeout", 70, "client/OperatorCalls",
                "requests.answer(), tryNs,", "requests.answer(), settings.keepAliveTimeoutNs(),"),
            new Mutant("a client tells members an address that it has lost", 70, "internal/client/link/ClientTransport",
                "if (hasMoved())", "if (false)"),
            new Mutant("a client sends a command without checking its session after a rest", 70,
                "internal/client/session/Silences",
                "if (nowNs - polledNs < timeoutNs - ", "if (true || nowNs - polledNs < timeoutNs - "),
            new Mutant("a client's session is confirmed when it is about to expire", 70, "internal/replica/SessionGate",
                "(existing.isClosed() || sessions.silenceNs(existing) <= existing.timeoutNs() / 2)", "true"),
            new Mutant("a client's watch gets no progress while its connection is busy", 29,
                "internal/replica/PushSource", "subscription.isAnswerDue() &&", "subscription.isJustAsked &&"));
    }
}
