package io.ukehi.client;

import io.ukehi.codecs.client.Availability;
import io.ukehi.codecs.client.ConnectCode;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.ClusterIdentities;
import io.ukehi.internal.client.Member;
import io.ukehi.internal.settings.Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** Builds the exceptions of calls that fail. Their messages say what each member has answered, and what to do. */
final class Explanations
{
    private static final String REFUSED = "the members refuse this client, which has no role now:";
    private static final String RAISE = "raise its role in the members' file roles, or give it another certificate";
    static final String OLDER_MEMBER = "a member runs Ukehi 0.3.0 or before, and the cluster takes request keys and " +
        "named senders only when all members know them: upgrade all members";

    private Explanations()
    {
    }

    static String within(final long timeoutNs)
    {
        return " within " + timeoutNs / 1_000_000 + " ms";
    }

    static UkehiClientException notConnected(final ClientCore core, final long timeoutNs)
    {
        final ClientContext ctx = core.ctx;
        final boolean isLed = Arrays.stream(core.members.all()).anyMatch(member -> ConnectCode.OK == member.answer);
        return new ClientTimeoutException((isLed ? "no session in" : "no leader of") + " cluster " + ctx.clusterId() +
            ", group " + ctx.groupId() + within(timeoutNs) + ":" + absence(core));
    }

    static UkehiClientException notTaken(final ClientCore core, final long timeoutNs)
    {
        return new ClientTimeoutException(
            "no leader took the command" + within(timeoutNs) + ":" + earlier(core) + absence(core));
    }

    /** Why a command with this result of {@link UkehiClient#offer} can never be sent; null if it may be. */
    static UkehiClientException refusal(final ClientCore core, final long result, final int length)
    {
        return UkehiClient.MESSAGE_TOO_LARGE == result ? tooLarge(core, length) :
            UkehiClient.NAME_LOST == result ? core.session.name.exception() :
            UkehiClient.UNSUPPORTED == result ? unsupported() : null;
    }

    static UkehiClientException unsupported()
    {
        return new CommandRejectedException(ReplyCode.REJECTED_UNSUPPORTED, OLDER_MEMBER);
    }

    static IllegalStateException unnamed()
    {
        return new IllegalStateException("only a sender numbers its commands: set a name with ClientContext.sender");
    }

    /** @param code of a command that has ended as {@link Outcome#REJECTED}. */
    static UkehiClientException rejected(final ReplyCode code, final long index)
    {
        return switch (code)
        {
            case FAILED -> new CommandRejectedException(code, "the command has failed and changed nothing, because " +
                "the state machine threw or an operator passed over it: see the members' logs for entry " + index);
            case REJECTED_KEY_REUSED -> new KeyReusedException("an earlier command with this request key had other " +
                "bytes, so this one was not applied: give each request its own key, and repeat it byte for byte");
            case REJECTED_KEY_BARRED -> new KeyBarredException(code, "this request key was settled as never " +
                "applied, so its command is refused: send the request with a new key if it is still wanted");
            case REJECTED_KEY_FORGOTTEN -> new KeyBarredException(code, "this request key was settled as " +
                "forgotten, so its command is refused: find out from the state whether an earlier one was applied");
            case REJECTED_KEYS_FULL -> new CommandRejectedException(code, "the cluster's table of request keys is " +
                "full, and nothing was applied under this key: try again when older keys have expired, or raise " +
                "ukehi.keys.limit or lower ukehi.keys.retention on all members");
            default -> new CommandRejectedException(code, "the command's number is not above the last number that " +
                "was applied for this sender, so it was not applied: continue after Sender.lastApplied()");
        };
    }

    /** Why a call is held back; empty if it is not. */
    private static String earlier(final ClientCore core)
    {
        return !core.session.hasUnknown() ? "" : " an earlier command has an unknown outcome, and the cluster has " +
            "not yet confirmed whether it applies that" + obstacle(core) + ". Only stale reads go on until then.";
    }

    private static String obstacle(final ClientCore core)
    {
        final ReplyCode code = core.session.commands.obstacle();
        return null == code ? "" : switch (code)
        {
            case REJECTED_STORAGE ->
                ": the leader's storage takes no writes: make room on its disk (REJECTED_STORAGE)";
            case REJECTED_TOO_LARGE -> ": the leader now takes only commands of up to " + core.maxCommandLength +
                " bytes (REJECTED_TOO_LARGE)";
            default -> ": the leader has answered with a code of a later version: upgrade this client";
        };
    }

    static UkehiClientException turnedAway()
    {
        return new CommandRejectedException(ReplyCode.SESSION_LOST, "the cluster's state machine has closed this " +
            "client's new session before its first command, which was not applied: try again when it takes clients");
    }

    static UkehiClientException readOnly(final ClientCore core)
    {
        final String refusal = core.transport.port.refusal();
        return new UkehiClientException(null != refusal ? REFUSED + refusal : "this client has the role read, and " +
            "sessions and commands need the role write: " + RAISE + ", or open it with openForQueries" + keys(core));
    }

    static UkehiClientException closed()
    {
        return new UkehiClientException("the client is closed");
    }

    /** Why a client cannot find a leader, if that is not the cluster's fault; empty otherwise. */
    static String noLeader(final ClientCore core)
    {
        return (core.clusters.isSplit() ? ": " + core.clusters.split() : "") + keys(core);
    }

    private static String keys(final ClientCore core)
    {
        return Objects.requireNonNullElse(core.transport.port.keyProblems(), "");
    }

    static UkehiClientException tooLarge(final ClientCore core, final int length)
    {
        return new CommandRejectedException(
            ReplyCode.REJECTED_TOO_LARGE, "a command of " + length + " bytes is longer than " + core.maxCommandLength);
    }

    static UkehiClientException unknown(final ClientCore core, final long correlationId, final long waitedNs)
    {
        final ClientContext ctx = core.ctx;
        final String refusal = core.transport.port.refusal();
        if (null != refusal || core.transport.port.isReadOnly())
        {
            return new OutcomeUnknownException(correlationId, "no reply came, and " + (null != refusal ?
                REFUSED + refusal : "this client has the role read now, while commands need the role write: " +
                RAISE + keys(core)));
        }
        if (core.session.isNameLost())
        {
            final SenderException loss = core.session.name.exception();
            final UkehiClientException unknown =
                new OutcomeUnknownException(correlationId, "no reply came, and " + loss.getMessage());
            unknown.initCause(loss);
            return unknown;
        }
        if (core.session.shutOuts.isTurnedAway(correlationId))
        {
            return turnedAway();
        }
        final String what = waitedNs >= ctx.messageTimeoutNs() ? "no reply" + within(ctx.messageTimeoutNs()) :
            core.session.hasUnknown() ? "the client no longer waits for the reply" :
            "the client's session ended before the reply came";
        return new OutcomeUnknownException(correlationId, what + obstacle(core) + keys(core));
    }

    /** @param refusal the last one; {@link QueryCode#NULL_VAL} for none. */
    static UkehiClientException notAnswered(final ClientCore core, final QueryCode refusal, final long timeoutNs)
    {
        return QueryCode.NULL_VAL == refusal ?
            new ClientTimeoutException(
            "no answer to the query" + within(timeoutNs) + ":" + earlier(core) + members(core)) :
            new QueryRejectedException(refusal, "not answered" + within(timeoutNs) + ": " + explain(refusal));
    }

    /** Whether no other member could answer the query either, now or later. */
    static boolean isFinal(final QueryCode code)
    {
        return QueryCode.REJECTED_TOO_LARGE == code || QueryCode.REJECTED_UNSUPPORTED == code ||
            QueryCode.FAILED == code;
    }

    static UkehiClientException refused(final QueryCode code)
    {
        return new QueryRejectedException(code, "the query is refused: " + explain(code));
    }

    /** What the state machine threw, from a query's reply; empty unless the code is {@link QueryCode#FAILED}. */
    static String failureOf(final QueryCode code, final DirectBuffer buffer, final int offset, final int length)
    {
        return QueryCode.FAILED == code ? buffer.getStringWithoutLengthUtf8(offset, length) : "";
    }

    /** @param failure as {@link #failureOf} returns it. */
    static UkehiClientException refused(final QueryCode code, final String failure)
    {
        return QueryCode.FAILED != code ? refused(code) :
            new QueryRejectedException(code, "the query has failed: the state machine threw " + failure);
    }

    private static String explain(final QueryCode code)
    {
        return switch (code)
        {
            case REJECTED_NOT_LEADER, REJECTED_NO_LEADER -> "no leader was confirmed by a majority of the members";
            case REJECTED_BACK_PRESSURED -> "too many queries are waiting at the member";
            case REJECTED_TOO_LARGE -> "it is longer than the limit for queries";
            case REJECTED_RECOVERING -> "the member is still replaying its log";
            case REJECTED_TOO_STALE -> "the member cannot confirm that its state is recent enough";
            case REJECTED_UNSUPPORTED -> "the cluster's state machine answers no queries";
            case REJECTED_STATES_DIFFER -> "members have different states, and no majority has the same one: see " +
                "their error logs";
            default -> "the member refused it";
        } + " (" + code + ")";
    }

    private static String absence(final ClientCore core)
    {
        return !core.session.life.is(SessionLifecycle.State.REFUSED) ? pending(core) + members(core) :
            " the leader has no room for another session: close clients, or raise ukehi.session.limit or the " +
            "members' heap";
    }

    /** Why keys and names have to wait; empty if they do not. */
    private static String pending(final ClientCore core)
    {
        return Availability.PENDING != core.keysAndNames() ? "" : " request keys and named senders wait until all " +
            "members have once been running together: start or remove the members that are missing.";
    }

    /** What is known of each member, one line each. */
    static String members(final ClientCore core)
    {
        return core.members.describe(member -> state(core, member)) + remedy(core.members.all()) + keys(core) +
            lackOfCertificate(core);
    }

    /** A member with security drops the datagrams of a client without it, and so seems not to be there. */
    private static String lackOfCertificate(final ClientCore core)
    {
        final boolean hasCertificate = null != core.transport.port.keyProblems();
        return hasCertificate || Stream.of(core.members.all()).anyMatch(Member::isConnected) ?
            "" : "\nIf the members run and have security on, set " + ClientContext.SECURITY_DIR_PROP_NAME;
    }

    private static String state(final ClientCore core, final Member member)
    {
        if (!member.isConnected())
        {
            return "not connected: " + member.disconnectedReason();
        }
        if (core.clusters.isForeign(member))
        {
            return (0 == member.identity ? "belongs to no cluster" :
                "belongs to cluster " + ClusterIdentities.text(member.identity)) + (core.clusters.isUnbound() ?
                ", but neither an endpoint nor a majority has confirmed this client's cluster" :
                ", and this client to cluster " + core.clusters.describeOwn());
        }
        if (null != member.answer)
        {
            return member.id == member.answeredId ? explain(member.answer) :
                "member " + member.answeredId + " answers at this address: correct the endpoints";
        }
        final String channel = member.wasAsked ? core.transport.responseChannel(member) : null;
        return null == channel ? "connected, not asked" : 0 == member.maxCommandLength ? silence(channel) :
            "has answered before, and is silent now: it may be restarting or paused";
    }

    /**
     * A member that receives our messages but is not heard may be answering to a wrong address, or it may ignore them
     * because they name another cluster or group.
     */
    private static String silence(final String responseChannel)
    {
        if (responseChannel.startsWith("aeron:ipc"))
        {
            return "reached by IPC, but it has not answered: it may still be starting, so allow more time with " +
                ClientContext.CONNECT_TIMEOUT_PROP_NAME;
        }
        return "reached, but no answer came back to " + responseChannel.replaceFirst(".*=", "") +
            ": it may still be starting. If this lasts, the client may be behind a firewall or an address " +
            "translation: set " + ClientContext.RESPONSE_CHANNEL_PROP_NAME + " (" +
            Settings.environmentName(ClientContext.RESPONSE_CHANNEL_PROP_NAME) +
            ") to the HOST:PORT at which members reach this client. A member also ignores a client whose " +
            ClientContext.CLUSTER_ID_PROP_NAME + " or " + ClientContext.GROUP_ID_PROP_NAME + " does not match the " +
            "member's settings. If members have several groups, set " + ClientContext.GROUPS_PROP_NAME + " too";
    }

    private static String explain(final ConnectCode code)
    {
        return switch (code)
        {
            case OK -> "leads, but could not act in time: it needs a majority of the members";
            case REDIRECT -> "runs, but does not lead";
            case RECOVERING -> "runs, but is still replaying its log";
            case SESSION_LIMIT -> "has as many clients as it may (ukehi.session.limit)";
            case NOT_BEGUN -> "runs, but belongs to no cluster yet";
            default -> "answered " + code;
        };
    }

    /** What an operator can do if members wait for others before they begin a cluster; empty if none does. */
    private static String remedy(final Member[] members)
    {
        final List<Integer> waiting = new ArrayList<>();
        final List<Integer> silent = new ArrayList<>();
        for (final Member member : members)
        {
            if (!member.isConnected() || null == member.answer)
            {
                silent.add(member.id);
            }
            else if (ConnectCode.NOT_BEGUN == member.answer)
            {
                waiting.add(member.id);
            }
        }
        if (waiting.isEmpty())
        {
            return "";
        }
        final String waits = "\nNo cluster has begun on " + people(waiting) + ", started with a list of fewer " +
            "members than this client names. ";
        return waits + (silent.isEmpty() ? "Give all of them the same ukehi.members" :
            "Start " + people(silent) + ", which may hold the cluster's data and did not answer") +
            ", or name only the members that are to be a cluster of their own.";
    }

    private static String people(final List<Integer> ids)
    {
        return (1 == ids.size() ? "member " : "members ") +
            ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
