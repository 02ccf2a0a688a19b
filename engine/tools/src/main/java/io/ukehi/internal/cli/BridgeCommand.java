package io.ukehi.internal.cli;

import io.aeron.cluster.ConsensusModule;
import io.ukehi.bridge.ClusterGateway;
import io.ukehi.bridge.ClusterImport;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.aeron.version.AeronVersions;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.cli.offline.ClusterRestore;
import io.ukehi.internal.events.EventLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ukehi bridge}: the commands for those who come from Aeron Cluster. All other commands must work without its
 * jars, so only code that these two run may name its classes.
 */
@Command(
    name = "bridge",
    description = "Checks a service of Aeron Cluster, serves its clients, and imports its state.",
    subcommands = {BridgeCommand.Gateway.class, BridgeCommand.Import.class, BridgeCheckCommand.class})
final class BridgeCommand
{
    static void checkJars()
    {
        if (Stream.of("cluster/RecordingLog", "archive/CatalogView").anyMatch(
            name -> null == BridgeCommand.class.getClassLoader().getResource("io/aeron/" + name + ".class")))
        {
            throw new IllegalStateException("this command needs the jars of aeron-cluster and aeron-archive, which " +
                "are not on the class path");
        }
        AeronVersions.checkWithCluster();
    }

    @Command(
        name = "gateway",
        description = "Serves unchanged AeronCluster clients for members that run a ServiceBridge, until it is " +
            "interrupted. It also reads Aeron's properties, such as aeron.cluster.max.sessions and aeron.dir.")
    static final class Gateway implements Callable<Integer>
    {
        private static final int REPORT_INTERVAL_MS = 100;
        private static final String ADVICE = ", and finds no leader. \"ukehi status\" with the same -e shows who " +
            "answers";
        private static final String PORTS = ". -e takes the client ports, the last of ID=HOST:PEERPORT:CLIENTPORT";

        @Mixin
        private ClusterOptions cluster;

        @Option(
            names = "--ingress", required = true, paramLabel = "LIST",
            description = "The clients' ingressEndpoints: 0=HOST:PORT,1=... Or one HOST:PORT, or ipc.")
        private String ingress;

        @Option(names = "--member", paramLabel = "ID",
            description = "The id of this gateway in --ingress. Default: the first.")
        private Integer member;

        @Option(
            names = "--hide-leader-changes",
            description = "Sends clients no onNewLeader when Ukehi's leader changes. They then lose no message, if " +
                "the service answers on all members in the same order, and the gateway stays within " +
                "ukehi.push.retention.")
        private boolean isHiding;

        @Option(
            names = "--without-security",
            description = "Allows an ingress that other hosts can reach. Its traffic is not encrypted, and needs no " +
                "certificate, even if the cluster has security.")
        private boolean isWithoutSecurity;

        private ClusterGateway launch(final ClientContext client)
        {
            final ConsensusModule.Context settings = GatewaySettings.of(ingress, member);
            final ClusterGateway.LeaderChanges changes =
                isHiding ? ClusterGateway.LeaderChanges.HIDDEN : ClusterGateway.LeaderChanges.TOLD;
            return isWithoutSecurity ? ClusterGateway.launchWithoutSecurity(settings, client, changes) :
                ClusterGateway.launch(settings, client, changes);
        }

        @Override
        public Integer call() throws InterruptedException
        {
            checkJars();
            final ClientContext client = cluster.given();
            try (StopSignal stop = new StopSignal();
                ClusterGateway gateway = launch(client))
            {
                String told = "";
                boolean wasAttached = false;
                long attachedNs = System.nanoTime();
                do
                {
                    if (gateway.isAttached())
                    {
                        attachedNs = System.nanoTime();
                        wasAttached = true;
                    }
                    final boolean isLate = System.nanoTime() - attachedNs > cluster.timeoutNs();
                    if (isLate && !wasAttached)
                    {
                        cluster.onSilence();
                    }
                    final String advice = wasAttached ? ADVICE : ADVICE + PORTS;
                    final String now = gateway.isAttached() ?
                        "the gateway serves " + gateway.sessionCount() + " clients at " + ingress :
                        "the gateway waits for the cluster at " + client.endpoints() + (isLate ? advice : "");
                    if (!now.equals(told) && null == gateway.failure())
                    {
                        System.out.println(EventLine.of(isLate ? EventLine.Level.WARN : EventLine.Level.INFO, now));
                        told = now;
                    }
                }
                while (null == gateway.failure() && !stop.await(REPORT_INTERVAL_MS));
                // The gateway's error handler has printed the reason.
                return null == gateway.failure() ? 0 : 1;
            }
        }
    }

    /** Turns the options of a gateway into Aeron's settings. */
    static final class GatewaySettings
    {
        private static final Pattern ENDPOINT = Pattern.compile("(?:([0-9]{1,9})=)?([^=|]+:[0-9]{1,5})");

        static ConsensusModule.Context of(final String ingress, final Integer member)
        {
            final ConsensusModule.Context context = new ConsensusModule.Context();
            final String list = ingress.replaceAll("\\s", "");
            if (list.matches("(aeron:)?ipc"))
            {
                return context.ingressChannel("aeron:ipc").clusterMembers(null);
            }
            final Map<Integer, String> members = new LinkedHashMap<>();
            for (final String part : list.replaceFirst(",$", "").split(",", -1))
            {
                final Matcher endpoint = ENDPOINT.matcher(part);
                if (!endpoint.matches() || null != members.put(Integer.valueOf(Objects.requireNonNullElse(
                    endpoint.group(1), null == member ? "0" : member.toString())), endpoint.group(2)))
                {
                    throw new IllegalArgumentException("--ingress is 0=HOST:PORT,1=HOST:PORT,... with each id once, " +
                        "or one HOST:PORT, or ipc: " + part);
                }
            }
            final int id = null == member ? members.keySet().iterator().next() : member;
            if (!members.containsKey(id))
            {
                throw new IllegalArgumentException("--ingress does not name member " + id);
            }
            // Aeron's list has five endpoints for a member. The gateway uses the first.
            return context.clusterMemberId(id).clusterMembers(members.entrySet().stream()
                .map(each -> each.getKey() + ("," + each.getValue()).repeat(5)).collect(Collectors.joining("|")));
        }
    }

    @Command(
        name = "import",
        description = "Makes data directories from the newest snapshot of a stopped member of Aeron Cluster: its " +
            "service's state, timers, messages and sessions. Changes none of that member's files.")
    static final class Import implements Callable<Integer>
    {
        @Mixin
        private Output output;

        @Parameters(index = "0", paramLabel = "CLUSTER_DIR", description = "The last leader's aeron.cluster.dir.")
        private Path clusterDirectory;

        @Parameters(index = "1", paramLabel = "ARCHIVE_DIR", description = "Its aeron.archive.dir.")
        private Path archiveDirectory;

        @Option(
            names = "--members", paramLabel = "LIST",
            description = "All members of the new cluster, as in ukehi.members: ID=HOST:PEERPORT:CLIENTPORT,...")
        private String members;

        @Option(
            names = "--directory", paramLabel = "DIR",
            description = "Where node-1, node-2, ... are made. Default: ${DEFAULT-VALUE}.")
        private Path directory = Path.of("ukehi-data");

        @Option(
            names = "--backup", paramLabel = "FILE",
            description = "Instead of --members: writes or replaces a backup, for \"ukehi restore\" on each machine.")
        private Path backup;

        @Option(names = "--cluster-id", paramLabel = "N", description = "The new ukehi.cluster.id. Default: 1.")
        private long clusterId = 1;

        @Option(names = "--discard-log", description = "Goes on if the log continues after the snapshot.")
        private boolean mayDiscardLog;

        @Override
        public Integer call() throws IOException
        {
            checkJars();
            if (null == members == (null == backup))
            {
                throw new IllegalArgumentException("give either --members, for data directories here, or --backup");
            }
            if (null != backup)
            {
                BackupCommand.prepare(backup, output);
            }
            final Map<String, Object> made = new TreeMap<>();
            final ClusterImport.Summary summary = null == members ? importTo(backup) : restore(made);
            final StringBuilder text = new StringBuilder("imported the snapshot of " + summary.time() +
                " at position " + summary.logPosition() + ": " + summary.stateLength() + " bytes of state, " +
                summary.sessions() + " sessions, " + summary.timers() + " timers, " + summary.messages() +
                " messages of the service" + (0 == summary.discardedBytes() ? "" : "; the log after it is left out"));
            if (null != backup)
            {
                text.append("\nCopy ").append(backup).append(" to each machine, for \"ukehi restore --member\"");
            }
            made.forEach((id, path) ->
                text.append("\n  member ").append(id).append(": ").append(Path.of(path.toString()).toAbsolutePath()));
            output.print(text.toString(), "time", summary.time().toString(), "logPosition", summary.logPosition(),
                "bytes", summary.stateLength(), "sessions", summary.sessions(), "timers", summary.timers(),
                "messages", summary.messages(), "discardedBytes", summary.discardedBytes(), "directories", made);
            return 0;
        }

        private ClusterImport.Summary importTo(final Path file) throws IOException
        {
            return ClusterImport.toBackup(clusterDirectory, archiveDirectory, file, clusterId, mayDiscardLog);
        }

        private ClusterImport.Summary restore(final Map<String, Object> made) throws IOException
        {
            final int[] ids = ClusterRestore.configurationOf(members, 0).members();
            for (final int id : ids)
            {
                ClusterRestore.checkEmpty(directory.resolve("node-" + id));
            }
            final Path file = Files.createTempFile(Files.createDirectories(directory), "import", ".backup");
            try
            {
                final ClusterImport.Summary summary = importTo(file);
                final ClusterRestore restore = ClusterRestore.prepare(file, members, 0);
                for (final int id : ids)
                {
                    restore.restore(id, directory.resolve("node-" + id));
                    made.put(Integer.toString(id), directory.resolve("node-" + id).toString());
                }
                return summary;
            }
            finally
            {
                Files.deleteIfExists(file);
            }
        }
    }
}
