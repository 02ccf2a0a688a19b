package io.ukehi.internal.cli;

import io.ukehi.client.ClientContext;
import io.ukehi.client.MemberChecks;
import io.ukehi.client.MemberLag;
import io.ukehi.client.MemberQuorum;
import io.ukehi.client.MemberSnapshots;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.MemberVersions;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.LocalMember;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.client.link.ClientEndpoint;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.http.StatusRequest;
import io.ukehi.internal.settings.KeyRoom;
import io.ukehi.raft.MemberState;
import org.json.JSONArray;
import org.json.JSONObject;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Asks the members' HTTP endpoints for their status. An endpoint has the number of the client port, unless it is set to
 * another. HTTP needs no media driver, whose start would take longer than everything else.
 */
final class HttpStatus
{
    private static final Pattern ENDPOINT = Pattern.compile("\\s*([0-9]{1,9})\\s*=\\s*([^|?=/]+):([0-9]{1,5})\\s*");
    private static final int HEX = 16;

    private HttpStatus()
    {
    }

    /**
     * A member that has answered.
     *
     * @param prefix     of all paths, empty unless the members have several groups.
     * @param groupCount of the member; 1 in the answer for one of several groups.
     * @param plain      what it says about plain datagrams; null unless it has security and takes them.
     * @param certificate what it says about its certificate; null without security.
     * @param clockOffsetSeconds how far the members' clocks are ahead of cluster time.
     * @param keys what it says about its request keys; null if it has none.
     * @param tooSmall what it lacks for the cluster's limits; null if it lacks nothing.
     * @param limits what a leader says about the limits and their causes.
     * @param certificateEnd when that certificate or one of its issuers expires, in ISO 8601; null without security.
     */
    record Answer(
        InetSocketAddress address, String prefix, int groupId, int groupCount, MemberStatus status,
        long missingDiskBytes, List<String> limits,
        long leaderCommitIndex, String plain, String certificate, String certificateEnd, boolean isCertificateRefused,
        ArchiveStatus archive, double clockOffsetSeconds, String keys, String tooSmall, int clientProtocol)
    {
        boolean isDiskFull()
        {
            return missingDiskBytes > 0;
        }
    }

    /**
     * The answers in the order of the endpoints, with null for each member that does not answer over HTTP. It may
     * still answer clients.
     *
     * @param context   names the cluster and its members. With one group it asks for that, or for the first of several.
     * @param isAnyGood whether a member with another id than its endpoint's will do.
     */
    static List<Answer> ask(
        final ClientContext context, final LocalMember local, final boolean isAnyGood, final long timeoutNs)
    {
        final List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (final String endpoint : context.endpoints().split(","))
        {
            final Matcher parts = ENDPOINT.matcher(ClientEndpoint.inShortForm(endpoint));
            answers.add(!parts.matches() ? CompletableFuture.completedFuture(null) : CompletableFuture.supplyAsync(() ->
            {
                final int id = Integer.parseInt(parts.group(1));
                final Answer answer = ask(context, local, id, parts.group(2), parts.group(3), timeoutNs);
                return null != answer && (isAnyGood || id == answer.status.nodeId()) ? answer : null;
            }, task -> Thread.ofPlatform().daemon().start(task)));
        }
        return answers.stream().map(CompletableFuture::join).collect(Collectors.toList());
    }

    private static String keysOf(final JSONObject status)
    {
        final long count = status.getLong("keyCount");
        final long bytes = status.getLong("keyBytes");
        final long limit = status.getLong("keyLimit");
        final long retentionSeconds = status.getLong("keyRetentionSeconds");
        return 0 == count || 0 == limit || 0 == retentionSeconds ? null : "has used " + 100 * bytes / limit +
            " % of the room for request keys, which lasts for " +
            KeyRoom.describe(limit, retentionSeconds, bytes / count);
    }

    private static Answer ask(
        final ClientContext context,
        final LocalMember local,
        final int id,
        final String host,
        final String port,
        final long timeoutNs)
    {
        try
        {
            final InetSocketAddress address = local.httpAddress(id, host, Integer.parseInt(port));
            final String prefix = context.groups() > 1 ? StatusRequest.prefixOf(context.groupId()) : "";
            final Status status = new Status(new JSONObject(StatusRequest.send(
                hostOf(address), address.getPort(), prefix + StatusRequest.PATH, timeoutNs)));
            return context.clusterId() != status.number("clusterId") ? null : new Answer(
                address, prefix, (int)status.number("groupId"), status.values.optInt("groups", 1), status.member(),
                status.values.optLong("missingDiskBytes"),
                status.values.optJSONArray("limits", new JSONArray()).toList().stream().map(String::valueOf).toList(),
                status.number("leaderCommitIndex"), status.plain(),
                status.values.optString("certificate", null), status.values.optString("certificateEnd", null),
                status.values.optBoolean("isCertificateRefused"), ArchiveStatus.of(status.values),
                status.values.getDouble("clockOffsetSeconds"), keysOf(status.values),
                status.values.optString("tooSmall", null), status.values.optInt("clientProtocol"));
        }
        catch (final IOException | RuntimeException ignore)
        {
            // Another program listens on the port, or none does.
            return null;
        }
    }

    /** The host as it is written in a URL. */
    static String hostOf(final InetSocketAddress address)
    {
        final String host = address.getHostString();
        return host.indexOf(':') < 0 || host.startsWith("[") ? host : "[" + host + "]";
    }

    /**
     * The clusters that a client with these settings may use. A command that asks over HTTP must keep to them too.
     *
     * @throws io.ukehi.client.ClientConfigurationException if the setting is wrong.
     */
    static ClusterIdentities allowedClusters(final ClientContext context)
    {
        final ClusterIdentities allowed = ClusterIdentities.parse(context.clusterIdentity());
        if (null == allowed)
        {
            context.conclude();
        }
        return allowed;
    }

    /** Passes the number of groups on, if a member says it over HTTP. Returns whether one has. */
    static boolean learnGroupCount(final ClusterOptions cluster, final List<Answer> answers)
    {
        final Optional<Answer> any = answers.stream().filter(Objects::nonNull).findFirst();
        any.ifPresent(answer -> cluster.onGroupCount(answer.groupCount));
        return any.isPresent();
    }

    /**
     * As the endpoint prints it. The fields are the components of {@link MemberStatus} and of its records.
     * {@code rulesVersionHeld} is 0 or 1, and an unknown state machine version is -1.
     */
    static Map<String, Object> object(final MemberStatus member)
    {
        final MemberSnapshots snapshots = member.snapshots();
        final MemberVersions versions = member.versions();
        final MemberChecks checks = member.checks();
        final MemberQuorum quorum = member.quorum();
        return Output.object(
            "memberId", member.nodeId(), "clusterIdentity", Output.hex(member.identity()),
            "role", roleOf(member), "term", member.term(),
            "leaderId", member.leaderId(), "firstIndex", member.firstIndex(), "lastIndex", member.lastIndex(),
            "durableIndex", member.durableIndex(), "commitIndex", member.commitIndex(),
            "appliedIndex", member.appliedIndex(), "electionCount", member.electionCount(),
            "errorCount", member.errorCount(), "sessionCount", member.sessionCount(),
            "doubtfulTo", member.doubtfulTo(), "snapshotIndex", snapshots.index(),
            "snapshotSentPercent", snapshots.sentPercent(), "snapshotReceivedPercent", snapshots.receivedPercent(),
            "snapshotTakenBytes", snapshots.takenBytes(), "snapshotLoadedPercent", snapshots.loadedPercent(),
            "stateDigest", Output.hex(member.stateDigest()), "stateSize", member.stateSize(),
            "stateLimit", member.stateLimit(), "rulesVersion", versions.inForce(),
            "rulesVersionHeld", versions.isHeld() ? 1 : 0, "lowestRulesVersion", versions.lowest(),
            "highestRulesVersion", versions.highest(), "checkedIndex", checks.checkedIndex(),
            "differentIndex", checks.differentIndex(), "undecidedIndex", checks.undecidedIndex(),
            "lagEntries", member.lag().entries(), "catchUpSeconds", member.lag().seconds(),
            "stateDifferenceCount", checks.differenceCount(), "voterCount", quorum.voters(),
            "upToDateVoters", quorum.upToDate(), "spareVoters", quorum.spare(), "cutOffId", quorum.cutOffId(),
            "replaced", quorum.isReplaced() ? 1 : 0, "awaitingVoters", quorum.isWaiting() ? 1 : 0);
    }

    /** The member's state as it is printed: its name in lower case. */
    static String roleOf(final MemberStatus member)
    {
        return member.state().name().toLowerCase(Locale.ROOT);
    }

    /** The endpoint's JSON. Throws a RuntimeException for anything else. */
    private record Status(JSONObject values)
    {
        String plain()
        {
            final String sender = values.optString("plainSender", null);
            return null == sender ? null : "takes plain datagrams: " + (sender.isEmpty() ? "none for " :
                "the last from " + sender + ", then none for ") + number("plainSilenceSeconds") + " s";
        }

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
                MemberState.valueOf(values.getString("role").toUpperCase(Locale.ROOT)), number("term"),
                number("firstIndex"), number("lastIndex"), number("durableIndex"), number("commitIndex"),
                number("appliedIndex"), hex("stateDigest"), number("electionCount"), number("errorCount"),
                number("doubtfulTo"),
                new MemberSnapshots(
                    number("snapshotIndex"), number("snapshotTakenBytes"), (int)number("snapshotSentPercent"),
                    (int)number("snapshotReceivedPercent"), (int)number("snapshotLoadedPercent")),
                (int)number("sessionCount"), hex("clusterIdentity"), number("stateSize"),
                number("stateLimit"), 0,
                new MemberVersions(
                    (int)number("rulesVersion"), 1 == number("rulesVersionHeld"),
                    (int)number("lowestRulesVersion"), (int)number("highestRulesVersion")),
                new MemberChecks(
                    number("checkedIndex"), number("differentIndex"), number("undecidedIndex"),
                    number("stateDifferenceCount")),
                new MemberLag(number("lagEntries"), number("catchUpSeconds")),
                new MemberQuorum(
                    (int)number("voterCount"), (int)number("upToDateVoters"), (int)number("spareVoters"),
                    (int)number("cutOffId"), 1 == number("replaced"), 1 == number("awaitingVoters")));
        }
    }
}
