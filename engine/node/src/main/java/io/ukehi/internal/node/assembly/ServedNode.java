package io.ukehi.internal.node.assembly;

import io.ukehi.client.Outcome;
import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.internal.aeron.offload.OffloadLoss;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.consensus.Raft;
import io.ukehi.internal.http.DirectorySpace;
import io.ukehi.internal.http.HttpAccess;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.http.HttpEndpoint;
import io.ukehi.internal.http.HttpToken;
import io.ukehi.internal.http.Metrics;
import io.ukehi.internal.http.ServedMember;
import io.ukehi.internal.log.SegmentedLog;
import io.ukehi.internal.node.PartSettings;
import io.ukehi.internal.node.admin.MemberChanges;
import io.ukehi.internal.node.cycle.NodeAgent;
import io.ukehi.internal.node.embedding.EmbeddedCommands;
import io.ukehi.internal.node.embedding.EmbeddedRequests;
import io.ukehi.internal.node.monitoring.CounterValues;
import io.ukehi.internal.node.monitoring.HangWatch;
import io.ukehi.internal.node.monitoring.NodeEvents;
import io.ukehi.internal.node.resources.NodeAeron;
import io.ukehi.internal.node.resources.NodeArchive;
import io.ukehi.internal.node.resources.NodeSecurity;
import io.ukehi.internal.node.resources.NodeStorage;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.replica.Replica;
import io.ukehi.internal.report.ErrorLog;
import io.ukehi.internal.security.Validity;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.thread.Sleeper;
import io.ukehi.internal.timing.LatencyHistogram;
import io.ukehi.metrics.Metric;
import io.ukehi.node.AdminResult;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.NodeHealth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A node as its HTTP endpoint and its program see it. It reads counters, and asks the duty cycle for values of one
 * moment. Any thread may use it, also while the node opens and has neither an agent nor a hang watch.
 */
public record ServedNode(
    NodeContext context,
    CounterValues counters,
    NodeEvents nodeEvents,
    NodeStorage storage,
    NodeArchive archive,
    NodeAeron aeron,
    EmbeddedCommands commands,
    EmbeddedRequests requests,
    Sleeper sleeper,
    Supplier<Map<String, Long>> dropCounts,
    Supplier<NodeAgent> agentOrNull,
    Supplier<HangWatch> hangsOrNull) implements ServedMember
{
    private static final long REPORT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CATCH_UP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CATCH_UP_POLL_MS = 5;
    /** Shorter than the time that the HTTP endpoint allows for a request. */
    private static final long ADMIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);
    private static final List<String> STATUS_NAMES =
        Stream.of(NodeCounters.Kind.values()).map(kind -> camelCase(CounterValues.labelOf(kind))).toList();

    /** All counters at one moment, and what has no counter. Another thread makes it, the duty cycle fills it. */
    private static final class Report
    {
        private static final NodeCounters.Kind[] KINDS = NodeCounters.Kind.values();

        private final long[] values = new long[KINDS.length];
        private final boolean hasDigest;
        private final int[] memberIds;
        /** If the node leads: up to which index each member's log is durable, as far as known. */
        final long[] memberIndexes;
        /** If the node leads: whether each other member was heard within an election timeout. */
        final boolean[] isMemberHeard;
        private final CountDownLatch filled = new CountDownLatch(1);
        /** The digest of the state at the applied index. */
        long stateDigest;
        /** Random number of the cluster, 0 if none has begun. */
        long clusterIdentity;
        /** Null unless the member is too small for its cluster. */
        String lack;
        /** What a leader says about the limits; empty unless the report has a digest. */
        List<String> limits = List.of();
        long missingDiskLength;

        /**
         * @param hasDigest whether the report needs it. A digest may be slow, and probes come every few seconds.
         * @param memberIds the members that the report covers.
         */
        Report(final boolean hasDigest, final int... memberIds)
        {
            this.hasDigest = hasDigest;
            this.memberIds = memberIds;
            this.memberIndexes = new long[memberIds.length];
            this.isMemberHeard = new boolean[memberIds.length];
        }

        /** Duty-cycle thread, after it has set the counters. */
        void fill(final int memberId, final CounterValues counters, final Replica replica)
        {
            for (int i = 0; i < KINDS.length; i++)
            {
                values[i] = counters.get(KINDS[i]);
            }
            final Raft raft = replica.raft();
            stateDigest = hasDigest ? replica.stateDigest() : 0;
            clusterIdentity = raft.clusterIdentity();
            lack = raft.limits().lackOf(memberId);
            limits = hasDigest ? replica.room().describeLimits() : limits;
            missingDiskLength = replica.room().missingLength();
            for (int i = 0; i < memberIds.length; i++)
            {
                memberIndexes[i] = raft.matchIndex(memberIds[i]);
                isMemberHeard[i] = raft.isHeard(memberIds[i]);
            }
            filled.countDown();
        }

        /** The thread that made it: whether it was filled in time. */
        boolean await(final long timeoutNs) throws InterruptedException
        {
            return filled.await(timeoutNs, TimeUnit.NANOSECONDS);
        }

        long get(final NodeCounters.Kind kind)
        {
            return values[kind.ordinal()];
        }
    }

    /**
     * Opens the endpoint that the settings name. The node runs without it if its port is taken: it must not fail
     * because nobody can watch it.
     *
     * @param member   what to serve: a node, or all groups.
     * @param security null if it is off. It may have the port already.
     * @return null if there is none.
     */
    public static HttpEndpoint open(
        final NodeContext context, final ServedMember member, final DriverSecurity security, final ErrorLog errors)
    {
        if (!PartSettings.of(context).isHttpOn())
        {
            return null;
        }
        HttpToken.closeToOthers(context.httpToken());
        final InetSocketAddress address =
            HttpAddress.parse(context.httpEndpoint(), PartSettings.of(context).own().clientPort());
        try
        {
            final boolean isShared =
                null != security && NodeSecurity.isShared(address, security.clientPort().address());
            final InetAddress loopback = InetAddress.getLoopbackAddress();
            final HttpEndpoint endpoint = new HttpEndpoint(
                address, isShared ? new InetSocketAddress(loopback, 0) : address, member,
                HttpAccess.of(context.httpToken(), context.httpHosts()),
                "ukehi-node-" + context.memberId() + "-http", errors::onError);
            if (isShared)
            {
                security.clientPort().passOn(address.getAddress(), new InetSocketAddress(loopback, endpoint.port()));
            }
            return endpoint;
        }
        catch (final IOException ex)
        {
            errors.onError(new IllegalStateException("member " + context.memberId() + " runs without its HTTP " +
                "endpoint, because it cannot listen at " + address.getHostString() + ":" + address.getPort() + " (" +
                ex.getMessage() + "). Set " + NodeContext.HTTP_ENDPOINT_PROP_NAME + " to another address, or to " +
                HttpAddress.OFF, ex));
            return null;
        }
    }

    private NodeRole role()
    {
        return NodeRole.get((short)counters.get(NodeCounters.Kind.ROLE));
    }

    /** What the routes for liveness and readiness would answer. */
    public NodeHealth health()
    {
        final String stopped = livenessProblem();
        if (null != stopped)
        {
            return new NodeHealth(false, false, stopped);
        }
        try
        {
            final String problem = readinessProblem();
            return new NodeHealth(true, null == problem, null == problem ? "" : problem);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
            return new NodeHealth(true, false, "the check was interrupted");
        }
    }

    /** What the route for metrics would answer about this group. */
    public List<Metric> metrics()
    {
        final Metrics metrics = new Metrics();
        measure(1 == context.groups() ? metrics : metrics.ofGroup(context.groupId()));
        return metrics.list();
    }

    @Override
    public String livenessProblem()
    {
        final HangWatch hangs = hangsOrNull.get();
        final NodeAgent agent = agentOrNull.get();
        // The role follows a failure only when the program's callbacks have returned.
        final boolean isStopped = NodeRole.STOPPED == role() || null != agent && null != agent.failure();
        return isStopped ? "the member has stopped" : null == hangs ? null : hangs.problem();
    }

    @Override
    public String readinessProblem() throws InterruptedException
    {
        final Report report = report(false);
        if (null == report)
        {
            return "the member does not answer";
        }
        if (report.missingDiskLength > 0)
        {
            return "the member's disk is full: its data directory needs " + report.missingDiskLength + " more bytes";
        }
        final String refused = null == aeron.security ? null : aeron.security.credentials().ownFault();
        if (null != refused)
        {
            return "no new client or member can connect, because " + refused;
        }
        final NodeRole role = role();
        if (NodeRole.LEADER != role && NodeRole.FOLLOWER != role)
        {
            return "the member is " + nameOf(role);
        }
        if (report.get(NodeCounters.Kind.LEADER_ID) <= 0)
        {
            return "the member knows no leader";
        }
        // A follower that has not heard the leader's commit index may still have to pass the checks before it.
        final long leaderIndex = report.get(NodeCounters.Kind.LEADER_COMMIT_INDEX);
        final boolean hasCaughtUp = (leaderIndex > 0 || NodeRole.LEADER == role) && hasCaughtUp(leaderIndex);
        final String ofChecks = problemOfChecks();
        if (null != ofChecks || !hasCaughtUp)
        {
            return null != ofChecks ? ofChecks : "the member has not caught up with the leader";
        }
        // A rolling restart stops the next member now, so this one must count for a majority.
        return 0 != report.get(NodeCounters.Kind.AWAITING_VOTERS) ?
            "the member waits for the other voters to confirm its data directory" : null;
    }

    private String problemOfChecks()
    {
        final long differentIndex = counters.get(NodeCounters.Kind.DIFFERENT_INDEX);
        if (0 != differentIndex)
        {
            return "the members' states differ at index " + differentIndex + ", and no majority has this member's";
        }
        final long undecidedIndex = counters.get(NodeCounters.Kind.UNDECIDED_INDEX);
        return 0 == undecidedIndex ?
            null : "the member waits until a majority has decided about the failed entry " + undecidedIndex;
    }

    /** A member is always some entries behind under load. What is committed now must soon be applied here. */
    private boolean hasCaughtUp(final long index) throws InterruptedException
    {
        final long deadlineNs = System.nanoTime() + CATCH_UP_TIMEOUT_NS;
        while (counters.get(NodeCounters.Kind.APPLIED_INDEX) < index)
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                return false;
            }
            Thread.sleep(CATCH_UP_POLL_MS);
        }
        return true;
    }

    /** Null if the duty cycle does not answer, or does not run yet. */
    private Report report(final boolean hasDigest, final int... memberIds) throws InterruptedException
    {
        final NodeAgent agent = agentOrNull.get();
        if (null == agent)
        {
            return null;
        }
        final Report report = new Report(hasDigest, memberIds);
        agent.execute(replica -> report.fill(context.memberId(), counters, replica));
        sleeper.wake();
        return report.await(REPORT_TIMEOUT_NS) ? report : null;
    }

    @Override
    public Map<String, Object> status() throws InterruptedException
    {
        final Report report = report(true);
        if (null == report)
        {
            return null;
        }
        final Map<String, Object> status = new LinkedHashMap<>();
        status.put("memberId", context.memberId());
        status.put("clusterId", context.clusterId());
        status.put("groupId", context.groupId());
        status.put("clientProtocol", MessageHeaderDecoder.SCHEMA_VERSION);
        status.put("clusterIdentity", hex(report.clusterIdentity));
        for (final NodeCounters.Kind kind : NodeCounters.Kind.values())
        {
            status.put(STATUS_NAMES.get(kind.ordinal()), report.get(kind));
        }
        status.put("role", nameOf(NodeRole.get((short)report.get(NodeCounters.Kind.ROLE))));
        status.put("isDiskFull", report.missingDiskLength > 0);
        status.put("missingDiskBytes", report.missingDiskLength);
        status.put("limits", report.limits);
        if (null != report.lack)
        {
            status.put("tooSmall", report.lack);
        }
        final DriverSecurity security = aeron.security;
        if (null != security)
        {
            final Validity validity = security.credentials().firstToEnd();
            final String fault = security.credentials().ownFault();
            status.put("certificate", null != fault ? fault : validity.describe(Instant.now()));
            status.put("certificateEnd", validity.end().toString());
            status.put("isCertificateRefused", null != fault);
        }
        if (null != security && security.isPlainAllowed())
        {
            status.put("plainSender", security.plainSender());
            status.put("plainSilenceSeconds", security.plainSilenceSeconds());
        }
        status.put("clockOffsetSeconds", clockOffsetSeconds());
        if (hasArchive())
        {
            archive.describe(status);
        }
        status.put("stateDigest", hex(report.stateDigest));
        status.put("commitTimes", valuesOf(agentOrNull.get().commitTimes()));
        status.put("forceTimes", valuesOf(storage.log.fsyncTimes()));
        return status;
    }

    private boolean hasArchive()
    {
        return null != archive && !archive.link.isRehearsal;
    }

    private double clockOffsetSeconds()
    {
        final NodeAgent agent = agentOrNull.get();
        return null == agent ? 0 : agent.clockOffsetMs / 1e3;
    }

    /** The buckets of a histogram: their upper bounds and their counts. The last bucket has no bound. */
    private static Map<String, Object> valuesOf(final LatencyHistogram durations)
    {
        final List<Long> bounds = new ArrayList<>();
        final List<Long> counts = new ArrayList<>();
        for (int i = 0; i < LatencyHistogram.bucketCount(); i++)
        {
            bounds.add(LatencyHistogram.boundNs(i));
            counts.add(durations.count(i));
        }
        return Map.of("boundsNs", bounds.subList(0, bounds.size() - 1), "counts", counts);
    }

    @Override
    public List<Neighbour> neighbours() throws InterruptedException
    {
        final NodeAgent agent = agentOrNull.get();
        final Configuration members = null == agent ? Configuration.NONE : agent.member.configuration();
        final int[] ids = members.members();
        final Report report = report(false, ids);
        final List<Neighbour> neighbours = new ArrayList<>();
        for (int i = 0; i < ids.length; i++)
        {
            final NodeAddress address = NodeAddress.of(ids[i], members.endpoint(ids[i]));
            final Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("address", members.endpoint(ids[i]));
            facts.put("state", MemberChanges.stateOf(members, ids[i]));
            final boolean isKnown = null != report && ids[i] != context.memberId() &&
                NodeRole.LEADER.value() == report.get(NodeCounters.Kind.ROLE);
            facts.put("durableIndex", isKnown ? report.memberIndexes[i] : null);
            facts.put("isHeard", isKnown ? report.isMemberHeard[i] : null);
            if (null != address)
            {
                neighbours.add(new Neighbour(ids[i], address.hostInUrl(), address.clientPort(), facts));
            }
        }
        return neighbours;
    }

    @Override
    public List<Map<String, Object>> events(final boolean isForOperator)
    {
        return nodeEvents.history.newest().stream().map(event -> Map.<String, Object>of(
            "timeMs", event.timeMs(), "level", event.level(), "count", event.count(),
            "text", isForOperator ? event.text() : event.openText())).toList();
    }

    @Override
    public Outcome administer(final AdminOperation operation, final int memberId, final String address)
        throws InterruptedException
    {
        final CompletableFuture<AdminResult> answer = requests.ask(operation, memberId, address);
        sleeper.wake();
        try
        {
            final AdminResult result = answer.get(ADMIN_TIMEOUT_NS, TimeUnit.NANOSECONDS);
            final String code = result.outcome().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            return new Outcome(result.isSuccess(), result.text().isEmpty() ? code : code + ": " + result.text());
        }
        catch (final TimeoutException ignore)
        {
            return new Outcome(true, "in progress: repeat the request to learn its outcome");
        }
        catch (final ExecutionException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public Backup backUp(final long index) throws InterruptedException
    {
        return new NodeBackup(context, agentOrNull.get(), sleeper).open(index);
    }

    /** As text, because many programs would read such a random number of 64 bits as a double. */
    private static String hex(final long value)
    {
        return HexFormat.of().toHexDigits(value);
    }

    private static String nameOf(final NodeRole role)
    {
        return role.name().toLowerCase(Locale.ROOT);
    }

    private static String camelCase(final String label)
    {
        final StringBuilder name = new StringBuilder();
        for (final String word : label.split("-"))
        {
            name.append(name.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1));
        }
        return name.toString();
    }

    @Override
    public void measure(final Metrics metrics)
    {
        metrics.info("ukehi_member_info", "Ids of the member", Map.of(
            "member", Integer.toString(context.memberId()), "cluster", Long.toString(context.clusterId()),
            "group", Integer.toString(context.groupId())));
        counters.measure(metrics);
        aeron.memory.measure(metrics);
        if (hasArchive())
        {
            archive.measure(metrics);
        }
        metrics.gauge("ukehi_clock_offset_seconds",
            "How far the members' clocks are ahead of cluster time", clockOffsetSeconds());
        metrics.counters("ukehi_errors", "Errors reported, by kind", "kind", nodeEvents.errors.countByKind());
        metrics.counters("ukehi_messages_dropped",
            "Invalid messages that were dropped before they reached Raft, by reason", "reason", dropCounts.get());
        metrics.gauge("ukehi_command_queue_bytes",
            "Commands of the embedding program that wait for the duty cycle", commands.queuedLength());
        final NodeAgent agent = agentOrNull.get();
        if (null != agent)
        {
            metrics.counters("ukehi_messages_refused", "Messages of members that Raft has refused, by reason",
                "reason", agent.member.events.refusals.counts());
            final Configuration members = agent.member.configuration();
            metrics.gauges("ukehi_voters", "Voters of the cluster; the identity tells clusters apart", "identity",
                Map.of(hex(members.identity()), (double)members.voters().length));
            metrics.histogram("ukehi_commit_duration_seconds",
                "Time that this leader took to commit commands", agent.commitTimes());
        }
        final SegmentedLog log = storage.log;
        if (null != log)
        {
            metrics.gauge("ukehi_disk_full", "1 if there is no room for the next log file or the leader's snapshot",
                log.isFull() || null != agent && agent.isDiskFull ? 1 : 0);
            metrics.histogram("ukehi_force_duration_seconds",
                "Time that the disk took to fsync a batch of entries", log.fsyncTimes());
            metrics.gauge("ukehi_force_pause_seconds",
                "Pause between fsyncs under load, by ukehi.force.pause or for a throttled disk",
                log.fsyncPauseNs() / 1e9);
        }
        if (null != aeron.security)
        {
            final Validity validity = aeron.security.credentials().firstToEnd();
            metrics.gauge("ukehi_certificate_expiry_timestamp_seconds",
                "First end of the member's certificate, its issuers and their CA", validity.end().getEpochSecond());
            metrics.gauge("ukehi_certificate_renewal_due",
                "1 from 30 days before that end, or in the last quarter of a short validity period",
                validity.isRenewalDue(Instant.now()) ? 1 : 0);
        }
        measureSpace(metrics);
        measureOffload(metrics);
    }

    private void measureOffload(final Metrics metrics)
    {
        final Map<String, Double> losses = new LinkedHashMap<>();
        for (final OffloadLoss cause : OffloadLoss.values())
        {
            losses.put(cause.name().toLowerCase(Locale.ROOT), aeron.driver.hasLost(cause) ? 1.0 : 0.0);
        }
        metrics.gauges("ukehi_udp_offload_lost",
            "1 while this cause makes the member send datagrams one by one, which is slower", "cause", losses);
    }

    private void measureSpace(final Metrics metrics)
    {
        final DirectorySpace disk = DirectorySpace.of(Path.of(context.dataDirectoryName()));
        if (null != disk)
        {
            metrics.gauge("ukehi_disk_used_bytes", "Length of the files of the data directory", disk.usedLength());
            metrics.gauge("ukehi_disk_free_bytes", "Free space where the data directory is", disk.freeLength());
            metrics.gauge("ukehi_disk_size_bytes", "Total space where the data directory is", disk.totalLength());
        }
        // All groups share the media driver.
        final DirectorySpace shared = 0 == PartSettings.of(context).streamGroup() ?
            DirectorySpace.of(Path.of(context.aeronDirectoryName())) : null;
        if (null != shared)
        {
            metrics.gauge(
                "ukehi_shared_memory_used_bytes", "Length of the files of the media driver", shared.usedLength());
            metrics.gauge(
                "ukehi_shared_memory_free_bytes", "Free space where the media driver is", shared.freeLength());
            metrics.gauge(
                "ukehi_shared_memory_size_bytes", "Total space where the media driver is", shared.totalLength());
        }
    }
}
