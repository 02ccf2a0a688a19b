package io.ukehi.benchmarks.cluster;

import io.aeron.driver.MinMulticastFlowControl;
import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The JVM flags of Aeron Cluster in a {@link Comparison}. They add to the lengths of {@link Drivers} what Aeron's own
 * benchmarks set (github.com/aeron-io/benchmarks), and the lengths that were fastest in a search, as far as the
 * machine has CPUs and socket buffers for them.
 *
 * @param members       of the cluster.
 * @param cpus          of the machine.
 * @param receiveLength the bytes of a socket's receive buffer that the kernel grants, up to {@link #SOCKET_LENGTH}.
 * @param sendLength    the same for the send buffer.
 */
record AeronTuning(int members, int cpus, int receiveLength, int sendLength)
{
    static final String TERM_LENGTH = "aeron.term.buffer.length";
    static final String MTU = "aeron.mtu.length";
    static final String CLUSTER_IDLE = "aeron.cluster.idle.strategy";
    static final String ARCHIVE_IDLE = "aeron.archive.idle.strategy";
    static final String ARCHIVE_THREADING = "aeron.archive.threading.mode";
    /** The benchmark's own property: whether the thread of the load also runs its client's media driver. */
    static final String CLIENT_INVOKER = "aeron.bench.client.invoker";
    /** The benchmark's own properties: whether many clients share a stream, so that one of them can hold up all. */
    static final String SHARED_INGRESS = "aeron.bench.client.shared.ingress";
    static final String SHARED_EGRESS = "aeron.bench.client.shared.egress";
    /** The benchmark's own property: how the thread of many clients idles. */
    static final String CLIENT_IDLE = "aeron.bench.client.idle.strategy";
    static final int SOCKET_LENGTH = 4 * 1024 * 1024;

    /** The short terms of the control streams allow no more. */
    private static final int MAX_CONTROL_MTU = 8 * 1024;
    /** Four drivers, the load, and three times an archive, a consensus module and a service. */
    private static final int SHARED_THREADS = 14;
    /** Each driver has three threads instead of one. */
    private static final int DEDICATED_THREADS = 22;

    static AeronTuning ofThisMachine(final int members) throws IOException
    {
        return new AeronTuning(members, Runtime.getRuntime().availableProcessors(),
            granted(StandardSocketOptions.SO_RCVBUF), granted(StandardSocketOptions.SO_SNDBUF));
    }

    private static int granted(final SocketOption<Integer> buffer) throws IOException
    {
        try (DatagramChannel channel = DatagramChannel.open())
        {
            return Math.min(SOCKET_LENGTH, channel.setOption(buffer, SOCKET_LENGTH).getOption(buffer));
        }
    }

    /** Ukehi runs on Aeron too, so it would no longer have its defaults with such a flag. */
    static boolean isForAeron(final String flag)
    {
        return flag.startsWith("-Daeron.") || flag.startsWith("-Dagrona.");
    }

    boolean isLimitedByKernel()
    {
        return Math.min(receiveLength, sendLength) < SOCKET_LENGTH;
    }

    /**
     * @param mtu    the bytes of the longest datagram.
     * @param chosen the user's JVM flags. Those for Aeron add to the tuning, or replace a part of it.
     */
    List<String> flags(final int mtu, final List<String> chosen)
    {
        final Map<String, String> properties = new TreeMap<>();
        putLengths(properties, mtu);
        putFlowControl(properties);
        putThreads(properties);
        putTimeouts(properties);
        properties.put("aeron.cluster.max.sessions", Integer.toString(Callers.MAX_CLIENTS + 1));
        properties.put(SHARED_INGRESS, "false");
        properties.put(SHARED_EGRESS, "false");
        properties.put("agrona.disable.bounds.checks", "true");
        chosen.stream().filter(AeronTuning::isForAeron).map(flag -> flag.substring(2).split("=", 2))
            .forEach(parts -> properties.put(parts[0], parts.length > 1 ? parts[1] : ""));
        return Stream.concat(
            Stream.of("-XX:+UnlockExperimentalVMOptions", "-XX:+TrustFinalNonStaticFields"),
            properties.entrySet().stream().map(entry -> "-D" + entry.getKey() + "=" + entry.getValue())).toList();
    }

    private void putLengths(final Map<String, String> properties, final int mtu)
    {
        Stream.of(Drivers.PROPERTIES).forEach(property -> properties.put(property[0], property[1]));
        properties.put("aeron.socket.so_sndbuf", Integer.toString(sendLength));
        properties.put("aeron.socket.so_rcvbuf", Integer.toString(receiveLength));
        // A window that is wider than the socket's buffer would lose datagrams.
        properties.put("aeron.rcv.initial.window.length", Integer.toString(receiveLength));
        properties.put(TERM_LENGTH, "32m");
        properties.put(MTU, Integer.toString(mtu));
        final int controlMtu = Math.min(mtu, MAX_CONTROL_MTU);
        properties.put("aeron.archive.control.mtu.length", Integer.toString(controlMtu));
        properties.put("aeron.cluster.consensus.channel", "aeron:udp?term-length=64k|mtu=" + controlMtu);
        // The archive syncs after each write, so one write should take all that waits: at most a window.
        properties.put("aeron.archive.file.io.max.length", "4m");
        properties.put("aeron.cluster.ingress.fragment.limit", "4096");
        properties.put("aeron.cluster.log.fragment.limit", "4096");
    }

    /**
     * By default the leader sends its log as fast as the faster follower takes it. The other one then drops datagrams,
     * and never gets them again once it is more than five eighths of a term behind. So the log waits for both.
     */
    private void putFlowControl(final Map<String, String> properties)
    {
        properties.put("aeron.multicast.flow.control.strategy", MinMulticastFlowControl.class.getName());
        properties.put("aeron.flow.control.group.min.size", Integer.toString(members - 1));
    }

    /** Threads spin only if each has a CPU, and one is left for the kernel and the compilers. */
    private void putThreads(final Map<String, String> properties)
    {
        final boolean isSpinning = cpus > SHARED_THREADS;
        final boolean isDedicated = cpus > DEDICATED_THREADS;
        final String idle = isSpinning ? "spin" : "yield";
        properties.put("aeron.threading.mode", isDedicated ? "DEDICATED" : "SHARED");
        (isDedicated ? List.of("conductor", "sender", "receiver") : List.of("shared"))
            .forEach(thread -> properties.put("aeron." + thread + ".idle.strategy", idle));
        properties.put(CLIENT_INVOKER, Boolean.toString(!isSpinning));
        properties.put(CLUSTER_IDLE, idle);
        properties.put(CLIENT_IDLE, idle);
        properties.put(ARCHIVE_THREADING, "SHARED");
        properties.put(ARCHIVE_IDLE, isSpinning ? idle : "sleep-ns");
    }

    /** The cluster is paused while other systems run, and must not take that for a failure. */
    private static void putTimeouts(final Map<String, String> properties)
    {
        Stream.of("client.liveness", "image.liveness", "publication.connection", "flow.control.receiver",
            "archive.connect", "cluster.session", "cluster.leader.heartbeat")
            .forEach(name -> properties.put("aeron." + name + ".timeout", "86400s"));
        properties.put("aeron.driver.timeout", "86400000");
        // Aeron demands that these exceed the timeouts of clients and of the leader.
        properties.put("aeron.publication.unblock.timeout", "172800s");
        properties.put("aeron.cluster.startup.canvass.timeout", "172800s");
    }
}
