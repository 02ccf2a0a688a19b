package io.ukehi.sim;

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
            new Mutant("a client follows a leader of any cluster", 67, "client/LeaderLink",
                "clusters.isOwn(from) && !clusters.isSplit();", "!clusters.isSplit();"),
            new Mutant("a client does not wait for a site that is far away", 67, "client/FirstCheck",
                "isOtherSitePossible() ? farNs : 0;", "0;"),
            new Mutant("a client closes its session at a message timeout", 68, "client/Session",
                "hasGivenUp() && nowNs - answeredNs >= timeoutNs &&", "hasGivenUp() &&"),
            new Mutant("a client's lease outlasts its session", 68, "kv/LeaderLease",
                " && now.sessionId == client.sessionId();", ";"),
            new Mutant("a client's lease outlasts the session timeout", 68, "kv/LeaderLease",
                "Math.min(leaseNs, client.sessionTimeoutNs());", "leaseNs;"),
            new Mutant("a client's read overtakes a command with an unknown outcome", 69, "client/ClientCore",
                "if (Consistency.STALE != consistency && session.hasUnknown())", "if (false)"),
            new Mutant("a client opens sessions for as long as the state machine closes them", 70,
                "client/WaitingCalls", "if (core.session.shutOuts.isTurnedAwayAfter(sessionCount))", "if (false)"),
            new Mutant("a client's command waits beyond its timeout", 70, "client/Session",
                "window.pollExpired(nowNs, messageTimeoutNs)", "window.pollExpired(nowNs, 2 * messageTimeoutNs)"),
            new Mutant("an operator's call waits beyond its timeout", 70, "client/OperatorCalls",
                "core.adminAnswer, tryNs,", "core.adminAnswer, ctx.keepAliveTimeoutNs(),"),
            new Mutant("a client tells members an address that it has lost", 70, "internal/client/ClientTransport",
                "if (hasMoved())", "if (false)"),
            new Mutant("a client sends a command without checking its session after a rest", 70, "client/Silences",
                "if (nowNs - polledNs < timeoutNs - ", "if (true || nowNs - polledNs < timeoutNs - "),
            new Mutant("a client's session is confirmed when it is about to expire", 70, "internal/replica/SessionGate",
                "(existing.isClosed() || sessions.silenceNs(existing) <= existing.timeoutNs() / 2)", "true"),
            new Mutant("a client's watch gets no progress while its connection is busy", 29,
                "internal/replica/PushSource", "subscription.isAnswerDue() &&", "subscription.isJustAsked &&"));
    }
}
