package io.ukehi.benchmarks.cluster;

import io.aeron.driver.ThreadingMode;
import io.ukehi.internal.cli.common.StopSignal;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ukehi bench member}: one member of an Aeron Cluster on several hosts. */
@Command(
    name = "member",
    description = "Runs a member of Aeron Cluster with an echo service, until it is interrupted. It starts with an " +
        "empty log, takes no snapshots, and removes its log at the end.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
final class HostMember implements Callable<Integer>
{
    private static final long STOP_TIMEOUT_MS = 30_000;

    @Option(names = "--id", required = true, description = "The place of this host in --hosts, from 1.")
    private int memberId;

    @Option(names = "--durability", defaultValue = "BATCH",
        description = "BATCH is sync level 1, and matches Ukehi's default. ASYNC is level 0.")
    private Durability durability;

    @Option(names = "--directory", defaultValue = "ukehi-data", description = "The log is in a directory within it.")
    private Path directory;

    @Option(names = "--election-timeout", defaultValue = "0",
        description = "Time without a leader's heartbeat until an election, in milliseconds; 0: Aeron's default.")
    private int electionTimeoutMs;

    @Option(names = "--threading", defaultValue = "SHARED",
        description = "The media driver's threading: SHARED, or SHARED_NETWORK or DEDICATED with many CPUs.")
    private ThreadingMode threading;

    @Mixin
    private HostOptions hosts;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        final Path logs = directory.toAbsolutePath().resolve("ukehi-bench-member-" + memberId);
        final ClusterSettings settings = hosts.settings(durability, logs, electionTimeoutMs);
        if (memberId < 1 || memberId > settings.nodes() || ThreadingMode.INVOKER == threading)
        {
            throw new IllegalArgumentException(
                "--id must be 1 to " + settings.nodes() + ", and --threading cannot be INVOKER");
        }
        checkPort(hosts.addressOf(memberId), settings.port(memberId, AeronClusterSystem.ARCHIVE_PORT));
        final AeronClusterSystem system = new AeronClusterSystem(hosts.addresses(), threading);
        try (StopSignal stop = new StopSignal(STOP_TIMEOUT_MS))
        {
            EchoCluster.deleteLogs(settings);
            OwnDirectory.adopt(logs);
            final EchoSystem.Member member = system.launchMember(settings, memberId);
            System.out.println("member " + memberId + " of Aeron Cluster runs, log in " + logs);
            stop.await(Long.MAX_VALUE);
            member.close();
            OwnDirectory.delete(logs);
        }
        return 0;
    }

    /** Aeron would only say that an answer is missing. */
    private void checkPort(final InetAddress address, final int port)
    {
        try
        {
            new DatagramSocket(port, address).close();
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException("member " + memberId + " cannot use " + address.getHostAddress() + ":" +
                port + " (" + ex.getMessage() + "): check that --id names this host, and that --port is free", ex);
        }
    }
}
