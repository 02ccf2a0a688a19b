package io.ukehi.internal.cli;

import io.ukehi.internal.cli.common.ProblemPrinter;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.common.Supervisor;
import io.ukehi.internal.cli.load.EchoStateMachine;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.segment.SegmentFiles;
import io.ukehi.internal.storage.ReadOnlyStorage;
import io.ukehi.internal.storage.Storage;
import io.ukehi.internal.tcp.TcpLimits;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.StorageException;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiGroups;
import io.ukehi.node.UkehiNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.LangUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ukehi node --config FILE}: runs one member with the store or the echo until a signal stops it. */
@Command(
    name = "node",
    description = "Runs a member of a cluster with the built-in key-value store, until it is interrupted.")
final class NodeCommand implements Callable<Integer>
{
    private static final int REPORT_INTERVAL_MS = 250;
    /** The interval of reports while the member has a leader. An idle node should wake as rarely as possible. */
    private static final int STEADY_INTERVAL_MS = 1000;

    /** The store of a group with 96 MiB of direct memory. With less, full queues and a full store may not both fit. */
    private static final long MIN_STORE_LENGTH = 16 << 20;

    /** The JDK's HTTP server reads this once, when it is loaded. By default it accepts any number of connections. */
    private static final String MAX_CONNECTIONS_PROP_NAME = "jdk.httpserver.maxConnections";
    /** Likewise. By default each unfinished request may hold 380 KiB of headers in the heap. */
    private static final String MAX_HEADERS_PROP_NAME = "sun.net.httpserver.maxReqHeaderSize";
    private static final String MAX_HEADERS_LENGTH = "32768";

    @Mixin
    private ConfigOption config;

    @Option(
        names = "--echo",
        description = "Runs an echo instead of the store, for \"ukehi load\". Its cluster id is always " +
            EchoStateMachine.CLUSTER_ID + ", and it needs a data directory of its own.")
    private boolean isEcho;

    /** By the id of the group. */
    private final List<RoleReporter> reporters = new ArrayList<>();

    private NodeContext newContext()
    {
        try
        {
            final NodeContext context = config.newContext();
            if (null == context.httpEndpoint())
            {
                context.httpEndpoint("localhost");
            }
            return isEcho ? context.clusterId(EchoStateMachine.CLUSTER_ID).stateMachine(new EchoStateMachine(false)) :
                context.stateMachine(new KvStateMachine());
        }
        catch (final IOException ex)
        {
            // The caller says what is wrong with the file.
            LangUtil.rethrowUnchecked(ex);
            return null;
        }
    }

    /** An older or a converted log goes to the first member that starts on it, and an echo would drop its content. */
    private void refuseLogWithoutOwner(final int groupId)
    {
        // Only concluded settings know the default directory, and that of a group.
        final NodeContext context = newContext();
        final Path data =
            Path.of((context.groups() > 1 ? context.groupId(groupId) : context).conclude().dataDirectoryName());
        final Storage storage = Files.isDirectory(data) ? new ReadOnlyStorage(data) : null;
        if (null != storage && SegmentFiles.isIn(storage))
        {
            final IdentityFile.Identity owner = IdentityFile.inspect(storage, new ArrayList<>());
            if (null == owner || IdentityFile.UNCLAIMED == owner.memberId())
            {
                throw new IllegalStateException(data + " has a log, and --echo needs a directory of its own: set " +
                    "ukehi.data.dir to another one");
            }
        }
    }

    private UkehiGroups launch()
    {
        try
        {
            return UkehiGroups.launch(groupId ->
            {
                if (isEcho)
                {
                    refuseLogWithoutOwner(groupId);
                }
                reporters.add(new RoleReporter(System.out::println));
                return newContext().logger(new ProblemPrinter()).listener(reporters.getLast());
            });
        }
        catch (final StorageException ex)
        {
            final String echo = "cluster " + EchoStateMachine.CLUSTER_ID;
            if (String.valueOf(ex.getMessage()).matches(".*" + echo + "\\b.*"))
            {
                throw new IllegalStateException(ex.getMessage() + ". The " + echo + " is that of --echo, which " +
                    "needs a directory of its own: set ukehi.data.dir to another one", ex);
            }
            throw ex;
        }
    }

    private static void startWatchesOfReaders(final UkehiNode node)
    {
        if (node.context().stateMachine() instanceof final KvStateMachine store)
        {
            store.startWatchesWith(node::submit);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        System.getProperties().putIfAbsent(
            MAX_CONNECTIONS_PROP_NAME, Integer.toString(TcpLimits.MACHINE.httpServerConnections()));
        System.getProperties().putIfAbsent(MAX_HEADERS_PROP_NAME, MAX_HEADERS_LENGTH);
        if (null != config.warning())
        {
            System.out.println(EventLine.of(EventLine.Level.WARN, config.warning()));
        }
        try (StopSignal stop = new StopSignal();
            UkehiGroups groups = launch())
        {
            final List<UkehiNode> nodes = IntStream.range(0, groups.count()).mapToObj(groups::group).toList();
            nodes.forEach(NodeCommand::startWatchesOfReaders);
            final NodeContext context = nodes.getFirst().context();
            final Path data = Path.of(context.dataDirectoryName()).toAbsolutePath();
            System.out.println(EventLine.of(EventLine.Level.INFO, "member " + context.memberId() +
                " takes clients at " + context.ownAddress().clientEndpoint() + ", " +
                (1 == nodes.size() ? "log in " + data : nodes.size() + " groups, logs in " + data.getParent())));
            System.out.println(EventLine.of(EventLine.Level.INFO, context.describeLayout()));
            context.describeBudget().forEach(
                line -> System.out.println(EventLine.of(EventLine.Level.INFO, "budget: " + line)));
            if (isEcho)
            {
                System.out.println(EventLine.of(EventLine.Level.INFO, "member " + context.memberId() +
                    " is an echo: commands other than \"ukehi load\" need --cluster-id=" + context.clusterId()));
            }
            if (context.stateMachine().stateCapacity() < MIN_STORE_LENGTH)
            {
                System.out.println(EventLine.of(EventLine.Level.WARN, "member " + context.memberId() +
                    " has little direct memory, and may end under load: give it at least 96 MiB for each group " +
                    "(-XX:MaxDirectMemorySize, or -Xmx where that is not set), and more if " +
                    "ukehi.push.retention, ukehi.max.command.length or ukehi.command.queue.length is raised"));
            }
            IntStream.range(0, nodes.size()).forEach(id -> reporters.get(id).begin(nodes.get(id).context()));
            final Supervisor supervisor = new Supervisor(System.getenv(), Supervisor::send);
            supervisor.onReady();
            while (null == groups.failure() && !stop.await(
                reporters.stream().allMatch(RoleReporter::hasLeader) && !supervisor.isWatching() ?
                STEADY_INTERVAL_MS : REPORT_INTERVAL_MS))
            {
                IntStream.range(0, nodes.size()).forEach(id -> reporters.get(id).reportDelay(nodes.get(id)));
                supervisor.report(() -> CompletableFuture.allOf(
                    nodes.stream().map(UkehiNode::members).toArray(CompletableFuture<?>[]::new)));
            }
            if (null != groups.failure())
            {
                throw new IllegalStateException("the node has stopped: " + EventLine.describe(groups.failure()));
            }
            reporters.forEach(RoleReporter::end);
            System.out.println(EventLine.of(EventLine.Level.INFO, "member " + context.memberId() + ": stopping"));
        }
        return 0;
    }
}
