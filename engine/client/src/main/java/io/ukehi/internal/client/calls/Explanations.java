package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.Availability;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.ResultCodes;
import io.ukehi.internal.client.cycle.ClientCore;
import io.ukehi.internal.client.leader.MemberReport;
import io.ukehi.internal.client.session.HeldName;
import io.ukehi.internal.client.session.Session;
import io.ukehi.internal.protocol.QueryLength;

/** Says why a call fails, from the present state of the client. Owned by the thread that uses the client. */
public final class Explanations
{
    private static final String REFUSED = "the members refuse this client, which has no role now:";
    private static final String RAISE = "raise its role in the members' file roles, or give it another certificate";

    final Exceptions exceptions;
    private final ClientCore core;
    private final ClientSettings settings;
    private final Session session;
    private final MemberReport report;

    Explanations(final ClientCore core, final Exceptions exceptions)
    {
        this.core = core;
        this.exceptions = exceptions;
        settings = core.settings();
        session = core.session();
        report = core.memberReport();
    }

    public static String within(final long timeoutNs)
    {
        return " within " + timeoutNs / 1_000_000 + " ms";
    }

    /**
     * Why no call can succeed: the client is closed, or the members refuse it, speak another version or are split.
     * Otherwise null.
     */
    RuntimeException refusal()
    {
        return core.isClosed() ? exceptions.closed(null) :
            null != core.refusalOfMembers() ? readOnly() :
            core.hasOtherVersion() ? exceptions.general(core.members().describeOtherVersion(), null) :
            core.isSplit() ? exceptions.twoClusters(core.describeSplit()) : null;
    }

    /**
     * As {@link #refusal()}, for a call that needs a session. If the members give this client none, it stops waiting
     * for one, so that it can still read.
     */
    RuntimeException writeRefusal()
    {
        if (core.isClosed() || !core.isReadOnly())
        {
            return refusal();
        }
        core.stopAskingForSession();
        return readOnly();
    }

    private RuntimeException readOnly()
    {
        final String refusal = core.refusalOfMembers();
        return exceptions.general(null != refusal ? REFUSED + refusal : "this client has the role read, and sessions " +
            "and commands need the role write: " + RAISE + ", or open it with openForQueries" + report.keyProblems(),
            null);
    }

    RuntimeException notConnected(final long timeoutNs)
    {
        return exceptions.timeout((report.hasLeaderAnswered() ? "no session in" : "no leader of") + " cluster " +
            settings.clusterId() + ", group " + settings.groupId() + within(timeoutNs) + ":" + whyNoSession());
    }

    RuntimeException notTaken(final long timeoutNs)
    {
        return exceptions.timeout("no leader took the command" + within(timeoutNs) + ":" + earlier() + whyNoSession());
    }

    /** Why a command with this result of {@link ClientCore#offer} can never be sent; null if it may be. */
    RuntimeException refusal(final long result, final int length)
    {
        if (ResultCodes.MESSAGE_TOO_LARGE == result)
        {
            return exceptions.rejected(ReplyCode.REJECTED_TOO_LARGE,
                "a command of " + length + " bytes is longer than " + core.maxCommandLength() + ": split it, or " +
                "raise ukehi.max.command.length on all members and ukehi.client.max.command.length on the client");
        }
        return ResultCodes.NAME_LOST == result ? nameLost() : null;
    }

    RuntimeException nameLost()
    {
        final HeldName name = session.name();
        return exceptions.nameLost(name.describeLoss(), name.successor());
    }

    /** Why a call is held back; empty if it is not. */
    private String earlier()
    {
        return !session.hasUnknown() ? "" : " an earlier command has an unknown outcome, and the cluster has " +
            "not yet confirmed whether it applies that" + obstacle() + ". Only stale reads go on until then.";
    }

    private String obstacle()
    {
        final ReplyCode code = session.obstacle();
        return null == code ? "" : ReplyCode.REJECTED_STORAGE == code ?
            ": the leader's storage takes no writes: make room on its disk, for as many bytes as " +
            "\"ukehi status\" says (REJECTED_STORAGE)" :
            ": the leader now takes only commands of up to " + core.maxCommandLength() + " bytes (REJECTED_TOO_LARGE)";
    }

    RuntimeException turnedAway()
    {
        return exceptions.rejected(ReplyCode.SESSION_LOST, "the cluster's state machine has closed this " +
            "client's new session before its first command, which was not applied: try again when it takes clients");
    }

    /** Why the members no longer take this client's commands; null if they do. */
    String lostRights()
    {
        final String refusal = core.refusalOfMembers();
        return null != refusal ? REFUSED + refusal : !core.isReadOnly() ? null :
            "this client has the role read now, while commands need the role write: " + RAISE + report.keyProblems();
    }

    RuntimeException unknown(final long correlationId, final long waitedNs)
    {
        final String lostRights = lostRights();
        if (null != lostRights)
        {
            return exceptions.unknown(correlationId, "no reply came, and " + lostRights);
        }
        if (session.isNameLost())
        {
            final RuntimeException loss = nameLost();
            final RuntimeException unknown =
                exceptions.unknown(correlationId, "no reply came, and " + loss.getMessage());
            unknown.initCause(loss);
            return unknown;
        }
        if (session.isTurnedAway(correlationId))
        {
            return turnedAway();
        }
        final String what = waitedNs >= settings.messageTimeoutNs() ? "no reply" + within(settings.messageTimeoutNs()) :
            session.hasUnknown() ? "the client no longer waits for the reply" :
            "the client's session ended before the reply came";
        return exceptions.unknown(correlationId, what + obstacle() + report.keyProblems());
    }

    /** @param refusal the last one; {@link QueryCode#NULL_VAL} for none. */
    RuntimeException notAnswered(final QueryCode refusal, final long timeoutNs)
    {
        return QueryCode.NULL_VAL == refusal ?
            exceptions.timeout("no answer to the query" + within(timeoutNs) + ":" + earlier() + report.describe()) :
            exceptions.queryRejected(refusal, "not answered" + within(timeoutNs) + ": " + explain(refusal));
    }

    RuntimeException refused(final QueryCode code)
    {
        return exceptions.queryRejected(code, "the query is refused: " + explain(code));
    }

    RuntimeException queryTooLong(final int length)
    {
        final int limit = core.queries().maxSentLength();
        return exceptions.queryRejected(QueryCode.REJECTED_TOO_LARGE, "the query is refused: it has " + length +
            " bytes, and " + (length > QueryLength.MAX || length <= limit ? QueryLength.RULE :
            "this client's streams carry queries of at most " + limit + " bytes: split it, or raise " +
            "ukehi.client.max.command.length or ukehi.client.term.length") + " (REJECTED_TOO_LARGE)");
    }

    private static String explain(final QueryCode code)
    {
        return switch (code)
        {
            case REJECTED_NOT_LEADER, REJECTED_NO_LEADER -> "no leader was confirmed by a majority of the members";
            case REJECTED_BACK_PRESSURED -> "too many queries are waiting at the member";
            case REJECTED_RECOVERING -> "the member is still replaying its log";
            case REJECTED_TOO_STALE -> "the member cannot confirm that its state is recent enough";
            case REJECTED_UNSUPPORTED -> "the cluster's state machine answers no queries";
            case REJECTED_STATES_DIFFER -> "members have different states, and no majority has the same one: see " +
                "their error logs";
            default -> "the member refused it";
        } + " (" + code + ")";
    }

    private String whyNoSession()
    {
        if (core.isSessionRefused())
        {
            return " the leader has no room for another session: close clients, or raise ukehi.session.limit or the " +
                "members' heap";
        }
        final String pending = Availability.PENDING != core.keysAndNames() ? "" : " request keys and named senders " +
            "wait until all members have once been running together: start or remove the members that are missing.";
        return pending + report.describe();
    }
}
