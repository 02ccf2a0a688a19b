package io.ukehi.internal.cli.bridge;

import io.aeron.cluster.service.ClusteredServiceContainer;
import io.ukehi.bridge.ServiceBridge;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.ProblemPrinter;
import io.ukehi.internal.cli.offline.ClusterRestore;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.settings.Settings;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeCounters;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/** The three members of a check, in this process and on the loopback interface. */
final class Members
{
    /** It has no snapshot, so it replays the whole log at each start. */
    static final int REFERENCE = 1;
    /** It takes a snapshot, and starts from it. */
    static final int RESTORED = 2;
    /** It has no snapshot either, and so shows what differs without a restore. */
    static final int CONTROL = 3;
    static final List<Integer> ALL = List.of(REFERENCE, RESTORED, CONTROL);

    /** Longer than the default, because three members, the service and its client share the processors. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(750);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration LAST_WAIT = Duration.ofSeconds(5);
    private static final int MAX_TRANSFERS = 10;

    private final Observations observations;
    private final SnapshotCopies copies;
    private final Waiter waiter;
    private final String aeronDirectoryName;
    private final String addresses;
    private final Map<Integer, UkehiNode> nodes = new ConcurrentHashMap<>();
    /** A check may give up during a launch, and must still close that node. */
    private final List<Future<UkehiNode>> launches = new ArrayList<>();
    /** That of an import, or 0. It is unknown until the snapshot is asked for. */
    private volatile long olderSnapshotIndex = Long.MAX_VALUE;

    Members(
        final Observations observations,
        final SnapshotCopies copies,
        final Waiter waiter,
        final String aeronDirectoryName,
        final String gatewayPlace)
    {
        this.observations = observations;
        this.copies = copies;
        this.waiter = waiter;
        this.aeronDirectoryName = aeronDirectoryName;
        // The gateway starts after the members, so its port still looks free.
        final int[] ports = IntStream.of(FreePorts.pick(2 * ALL.size() + 1))
            .filter(port -> !gatewayPlace.endsWith(":" + port)).toArray();
        addresses = ALL.stream().map(id -> id + "=localhost:" + ports[2 * id - 2] + ":" + ports[2 * id - 1])
            .collect(Collectors.joining(","));
        waiter.addDuty(this::checkRunning);
    }

    /** By default a client listens at all addresses of the machine. */
    ClientContext clientSettings()
    {
        return Settings.withDefaults(ClusterOptions::newClientContext)
            .endpoints(addresses.replaceAll(":[0-9]+:", ":"))
            .responseChannel("aeron:udp?endpoint=localhost:0");
    }

    private void checkRunning()
    {
        nodes.forEach((id, node) ->
        {
            if (null != node.failure())
            {
                throw waiter.giveUp("member " + id + " has stopped: " + node.failure());
            }
        });
    }

    /** Gives all members the state in a backup, before their first start. */
    void restore(final Path backup) throws IOException, InterruptedException
    {
        waiter.runUntilStopped(() ->
        {
            final ClusterRestore restore = ClusterRestore.prepare(backup, addresses, 0);
            for (final int id : ALL)
            {
                restore.restore(id, directory("node-" + id));
            }
            return restore;
        });
    }

    void start(final int id)
    {
        final ServiceBridge bridge = new ServiceBridge(id, () -> new ObservedService(id, observations, copies),
            new ClusteredServiceContainer.Context().aeronDirectoryName(aeronDirectoryName)
                .clusterDir(directory("service-" + id).toFile()).appVersion(observations.settings.appVersion())
                .errorHandler(error -> observations.onError(id, error)))
            .timeUnit(observations.settings.timeUnit());
        Optional.ofNullable(observations.settings.maxMessageLength()).ifPresent(bridge::maxMessageLength);
        final NodeContext context = Settings.withDefaults(NodeContext::new).memberId(id).members(addresses)
            // A member that hangs cannot remove its driver's files, so they lie where the check does that.
            .aeronDirectoryName(observations.directory.resolve("driver-" + id).toString())
            .dataDirectory(directory("node-" + id)).segmentLength(8 * 1024 * 1024)
            .snapshotEntries(0).snapshotLength(0).snapshotIntervalNs(0)
            // A leader that keeps its log never sends its snapshot to the others.
            .snapshotTailEntries(Integer.MAX_VALUE).snapshotLagEntries(Integer.MAX_VALUE)
            .electionTimeout(ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2))
            // Lost peers are part of the check, and an error that stops the node is its failure.
            .errorHandler(error -> {}).logger(new ProblemPrinter())
            .stateMachine(bridge);
        final FutureTask<UkehiNode> launch = new FutureTask<>(() -> UkehiNode.launch(context));
        launches.add(launch);
        waiter.run("the start of member " + id, launch);
        if (Future.State.FAILED == launch.state())
        {
            throw waiter.giveUp("member " + id + " cannot start: " + launch.exceptionNow());
        }
        nodes.put(id, launch.resultNow());
    }

    private Path directory(final String name)
    {
        try
        {
            return Files.createDirectories(observations.directory.resolve(name));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    void stop(final int id)
    {
        try
        {
            waiter.run("the end of member " + id, nodes.remove(id)::close);
        }
        catch (final IllegalStateException ex)
        {
            // A node has its own limit for a callback, which may be shorter than the check's.
            throw observations.calls.reportHanging(LAST_WAIT) ?
                new Waiter.GivenUp() : waiter.giveUp("member " + id + " cannot stop: " + ex.getMessage());
        }
    }

    /** Waits for one leader, and returns its id. The old one may still claim that role after a transfer. */
    int leader()
    {
        final int[] found = new int[1];
        waiter.await("a leader", () ->
        {
            final List<Integer> leaders = nodes.keySet().stream().filter(id -> nodes.get(id).isLeader()).toList();
            found[0] = 1 == leaders.size() ? leaders.getFirst() : 0;
            return 0 != found[0];
        }, () -> nodes.values().stream().mapToLong(Members::applied).sum());
        return found[0];
    }

    /** Makes a member the leader, and waits until all have applied the beginning of its term. */
    void lead(final int id)
    {
        catchUp();
        for (int i = 0; i < MAX_TRANSFERS; i++)
        {
            waiter.await("member " + id + " to lead", () ->
            {
                nodes.values().stream().filter(node -> node.isLeader() && node != nodes.get(id))
                    .forEach(node -> node.transferLeadership(id));
                return waiter.isMet(RETRY_INTERVAL, nodes.get(id)::isLeader, () -> 0);
            });
            catchUp();
            // A long snapshot at the beginning of the term may have cost it the leadership.
            if (id == leader())
            {
                return;
            }
        }
        throw waiter.giveUp(
            "member " + id + " has lost the leadership " + MAX_TRANSFERS + " times at the beginning of its term");
    }

    /** Waits until the running members have applied what the leader has now. */
    void catchUp()
    {
        final long index = nodes.get(leader()).counter(NodeCounters.Kind.LAST_INDEX);
        final LongSupplier reached = () -> nodes.values().stream().mapToLong(n -> Math.min(index, applied(n))).sum();
        waiter.await("the members to apply the log", () -> reached.getAsLong() == index * nodes.size(), reached);
    }

    private static long applied(final UkehiNode node)
    {
        return node.counter(NodeCounters.Kind.APPLIED_INDEX);
    }

    /** Any thread. */
    void askForSnapshot()
    {
        olderSnapshotIndex = nodes.get(RESTORED).counter(NodeCounters.Kind.SNAPSHOT_INDEX);
        nodes.get(RESTORED).takeSnapshot();
    }

    /** Waits until the snapshot is durable, or has failed. */
    void awaitSnapshot()
    {
        final UkehiNode node = nodes.get(RESTORED);
        waiter.await("the snapshot of member " + RESTORED,
            () -> node.counter(NodeCounters.Kind.SNAPSHOT_INDEX) > olderSnapshotIndex || observations.hasSnapshotFailed,
            () -> node.counter(NodeCounters.Kind.SNAPSHOT_TAKEN_BYTES));
    }

    /** Closes all at once, for a limited time. Returns false if one still runs, because its service hangs. */
    boolean close() throws InterruptedException
    {
        final List<Thread> closers = launches.stream()
            .map(launch -> Thread.ofPlatform().name("ukehi-check-close").daemon().start(() -> close(launch))).toList();
        final long deadlineNs = System.nanoTime() + LAST_WAIT.toNanos();
        for (final Thread closer : closers)
        {
            closer.join(Duration.ofNanos(deadlineNs - System.nanoTime()));
        }
        return closers.stream().noneMatch(Thread::isAlive);
    }

    private static void close(final Future<UkehiNode> launch)
    {
        try
        {
            CloseHelper.quietClose(launch.get());
        }
        catch (final ExecutionException | InterruptedException ignore)
        {
            // A launch that has failed has left no node.
        }
    }
}
