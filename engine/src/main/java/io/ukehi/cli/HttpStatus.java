package io.ukehi.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberSnapshots;
import io.ukehi.client.MemberStatus;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.http.StatusRequest;
import io.ukehi.internal.options.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.json.JSONObject;

/**
 * Asks the members' HTTP endpoints for their status. They have the number of the client port, unless they are set to
 * another. That takes no media driver, whose start takes longer than everything else.
 */
final class HttpStatus
{
    private static final Pattern ENDPOINT = Pattern.compile("\\s*([0-9]{1,9})\\s*=\\s*([^|?=/]+):([0-9]{1,5})\\s*");
    /** An endpoint that does not answer soon is not there, or behind a firewall. */
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int HEX = 16;

    private HttpStatus()
    {
    }

    /**
     * A member that has answered.
     *
     * @param prefix of all paths, empty unless the members have several groups.
     */
    record Answer(String host, int port, String prefix, MemberStatus status, boolean isDiskFull)
    {
    }

    /**
     * The status of all members.
     *
     * @param context   names the cluster and its members.
     * @param timeoutNs longest time to wait.
     * @param fullDisks gets the ids of the members that say that their disk is full.
     * @return null if one of them does not answer over HTTP. It may still answer clients.
     */
    static ClusterStatus of(final ClientContext context, final long timeoutNs, final List<Integer> fullDisks)
    {
        final List<Answer> answers = ask(context, Math.min(timeoutNs, TIMEOUT_NS));
        answers.stream().filter(answer -> null != answer && answer.isDiskFull)
            .forEach(answer -> fullDisks.add(answer.status.nodeId()));
        return answers.contains(null) ?
            null : new ClusterStatus(answers.stream().map(Answer::status).toList(), List.of());
    }

    /** As {@link #of}: the answers in the order of the endpoints, with null for each member that does not answer. */
    static List<Answer> ask(final ClientContext context, final long timeoutNs)
    {
        final List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (final String endpoint : context.endpoints().split(","))
        {
            final Matcher parts = ENDPOINT.matcher(endpoint);
            final CompletableFuture<Answer> answer = new CompletableFuture<>();
            answers.add(answer);
            if (parts.matches())
            {
                final Thread thread = new Thread(() -> answer.complete(ask(
                    context, Integer.parseInt(parts.group(1)), parts.group(2), Integer.parseInt(parts.group(3)),
                    timeoutNs)));
                thread.setDaemon(true);
                thread.start();
            }
            else
            {
                answer.complete(null);
            }
        }
        return answers.stream().map(CompletableFuture::join).collect(Collectors.toList());
    }

    /** Null if there is no answer of this member. */
    private static Answer ask(
        final ClientContext context, final int memberId, final String host, final int port, final long timeoutNs)
    {
        try
        {
            final String prefix = context.groups() > 1 ? StatusRequest.prefixOf(context.groupId()) : "";
            final Status status = new Status(
                new JSONObject(StatusRequest.send(host, port, prefix + StatusRequest.PATH, timeoutNs)));
            final boolean isWanted = memberId == status.number("memberId") &&
                context.clusterId() == status.number("clusterId") && context.groupId() == status.number("groupId");
            return isWanted ?
                new Answer(host, port, prefix, status.member(), status.values.optBoolean("isDiskFull")) : null;
        }
        catch (final IOException | RuntimeException ignore)
        {
            // Another program has the port, or nobody.
            return null;
        }
    }

    /** As the endpoint prints it. */
    static Map<String, Object> object(final MemberStatus member)
    {
        final MemberSnapshots snapshots = member.snapshots();
        return Output.object(
            "memberId", member.nodeId(), "clusterIdentity", Output.hex(member.identity()),
            "role", member.role().name().toLowerCase(Locale.ROOT), "term", member.term(),
            "leaderId", member.leaderId(), "firstIndex", member.firstIndex(), "lastIndex", member.lastIndex(),
            "durableIndex", member.durableIndex(), "commitIndex", member.commitIndex(),
            "appliedIndex", member.appliedIndex(), "electionCount", member.electionCount(),
            "errorCount", member.errorCount(), "sessionCount", member.sessionCount(),
            "doubtfulTo", member.doubtfulTo(), "snapshotIndex", snapshots.index(),
            "snapshotSentPercent", snapshots.sentPercent(), "snapshotReceivedPercent", snapshots.receivedPercent(),
            "snapshotTakenBytes", snapshots.takenBytes(), "snapshotLoadedPercent", snapshots.loadedPercent(),
            "stateDigest", Output.hex(member.stateDigest()));
    }

    /** The endpoint's JSON. Throws a RuntimeException for anything else. */
    private record Status(JSONObject values)
    {
        long number(final String name)
        {
            return values.getLong(name);
        }

        private long hex(final String name)
        {
            return Long.parseUnsignedLong(values.getString(name), HEX);
        }

        MemberStatus member()
        {
            return new MemberStatus(
                (int)number("memberId"), (int)number("leaderId"),
                NodeRole.valueOf(values.getString("role").toUpperCase(Locale.ROOT)), number("term"),
                number("firstIndex"), number("lastIndex"), number("durableIndex"), number("commitIndex"),
                number("appliedIndex"), hex("stateDigest"), number("electionCount"), number("errorCount"),
                number("doubtfulTo"),
                new MemberSnapshots(
                    number("snapshotIndex"), number("snapshotTakenBytes"), (int)number("snapshotSentPercent"),
                    (int)number("snapshotReceivedPercent"), (int)number("snapshotLoadedPercent")),
                (int)number("sessionCount"), hex("clusterIdentity"));
        }
    }
}
