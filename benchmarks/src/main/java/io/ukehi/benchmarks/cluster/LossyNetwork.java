package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.os.Jvm;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A network whose kernel drops datagrams at random, so that all systems meet the same loss. The benchmark runs once
 * more in a network namespace of its own, which ends with it. The machine's own network is never changed.
 * <p>
 * Loopback does not split what a sender passes in one call, so such datagrams are lost together.
 */
final class LossyNetwork
{
    /** The lowest rate of loss, in percent. */
    static final double MIN_PERCENT = 0.0001;

    /** Names the namespace of the process that has started this one. */
    private static final String PARENT_PROP_NAME = "io.ukehi.bench.parent.network";
    private static final Path OWN_NAMESPACE = Path.of("/proc/self/ns/net");
    private static final int SHARES = 1_000_000;
    private static final String NEEDS = "--loss needs Linux, the programs unshare, ip and nft (packages util-linux, " +
        "iproute2 and nftables), and root or the right to make user namespaces";

    private LossyNetwork()
    {
    }

    /** Whether this process has a network of its own. */
    static boolean isEntered() throws IOException
    {
        final String parent = System.getProperty(PARENT_PROP_NAME);
        return null != parent && !parent.equals(Files.readSymbolicLink(OWN_NAMESPACE).toString());
    }

    /** Runs the benchmark with these arguments in a new network, and returns its exit code. */
    static int enter(final List<String> arguments) throws IOException
    {
        // Fails with the reason, if the machine lacks anything.
        run("unshare", "--map-root-user", "--net", "nft", "add table inet test");
        final ProcessBuilder benchmark = Jvm.likeThis()
            .flags("-D" + PARENT_PROP_NAME + "=" + Files.readSymbolicLink(OWN_NAMESPACE))
            .program(ClusterBenchmark.class, arguments.toArray());
        final List<String> command = Jvm.through(List.of("unshare", "--map-root-user", "--net"), benchmark).command();
        final Process process = builder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        return process.onExit().join().exitValue();
    }

    /** Brings up the new network, without loss. */
    static void open() throws IOException
    {
        run("ip", "link", "set", "lo", "up");
        run("nft", "add table inet loss; add chain inet loss in { type filter hook input priority 0; }");
    }

    /** From now on the network loses so many percent of all packets, also of the systems that use TCP. */
    static void lose(final double percent) throws IOException
    {
        if (!isEntered())
        {
            throw new IllegalStateException("only the benchmark's own network may lose datagrams");
        }
        run("nft", "flush chain inet loss in; add rule inet loss in meta l4proto { udp, tcp } numgen random mod " +
            SHARES + " < " + Math.round(percent * SHARES / 100) + " drop");
    }

    private static void run(final String... command)
    {
        try
        {
            final Process process = builder(List.of(command)).redirectErrorStream(true).start();
            final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (0 != process.onExit().join().exitValue())
            {
                throw new IOException(output.strip());
            }
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException(NEEDS + ": " + ex.getMessage(), ex);
        }
    }

    /** An ordinary user's path lacks the directories of ip and nft. The program env searches the longer path. */
    private static ProcessBuilder builder(final List<String> command)
    {
        final ProcessBuilder builder = new ProcessBuilder("env");
        builder.command().addAll(command);
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        return builder;
    }
}
