package io.ukehi.benchmarks.cluster;

import io.ukehi.log.Durability;
import io.ukehi.node.NodeContext;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.IdleStrategy;

/**
 * What a cluster under load is made of.
 *
 * @param nodes           members, 1 to 5.
 * @param layout          how many media drivers there are.
 * @param durability      of a member's log; systems without such a choice take what comes nearest.
 * @param idle            what every thread of a system does when it has nothing to do; null for its own choice.
 * @param isIpcClient     whether the client talks IPC to a member; only with one driver for all.
 * @param directories     of the logs; where there are several, the first is the first member's, and so on.
 * @param aeronDirectory  to which the name of each driver is appended.
 * @param basePort        first of 100 ports.
 * @param electionTimeoutMs shortest election timeout in milliseconds, 0 for the system's default.
 * @param disk            the model of each member's disk; null for the real disks.
 */
record ClusterSettings(
    int nodes,
    Layout layout,
    Durability durability,
    NodeContext.Idle idle,
    boolean isIpcClient,
    List<Path> directories,
    String aeronDirectory,
    int basePort,
    int electionTimeoutMs,
    DiskModel disk)
{
    /** How many media drivers there are. */
    enum Layout
    {
        /** One for each member and one for the client, as on separate hosts. */
        PER_NODE,

        /** One for all of them. */
        ONE
    }

    static final int DEFAULT_PORT = 23000;

    private static final int PORTS_OF_MEMBER = 10;

    /** One of ten ports of a member, or of the client, which is number 0. */
    int port(final int memberId, final int which)
    {
        return basePort + PORTS_OF_MEMBER * memberId + which;
    }

    Path directoryOf(final String system, final int memberId)
    {
        return directories.get((memberId - 1) % directories.size()).resolve(system + "-" + memberId);
    }

    /** In shared memory, so that an archive is on another device than the logs. */
    String archiveDirectory()
    {
        return driverDirectory(0) + "-archive";
    }

    /** Directory of the driver of a member, or of the client, which is number 0. */
    String driverDirectory(final int memberId)
    {
        return Layout.ONE == layout ? aeronDirectory + "-all" : aeronDirectory + "-" + memberId;
    }

    IdleStrategy newIdleStrategy()
    {
        return idleOr(NodeContext.Idle.YIELD).newStrategy();
    }

    /** Joins a text for each member, by its id. */
    String join(final String separator, final IntFunction<String> textOfMember)
    {
        return IntStream.rangeClosed(1, nodes).mapToObj(textOfMember).collect(Collectors.joining(separator));
    }

    /** What the user has chosen for all, or a system's own choice. */
    NodeContext.Idle idleOr(final NodeContext.Idle own)
    {
        return null == idle ? own : idle;
    }

    /** For a further process with clients, whose media driver needs a directory of its own. */
    ClusterSettings forClients(final int process)
    {
        return new ClusterSettings(nodes, layout, durability, idle, isIpcClient, directories,
            0 == process ? aeronDirectory : aeronDirectory + "-clients-" + process, basePort, electionTimeoutMs, disk);
    }

    /** For another process, which {@link #parse}s them. */
    List<String> toArguments()
    {
        final String joined = directories.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        return Stream.<Object>of(
            nodes, layout, durability, idle, isIpcClient, joined, aeronDirectory, basePort, electionTimeoutMs, disk)
            .map(String::valueOf).toList();
    }

    static ClusterSettings parse(final List<String> arguments)
    {
        return new ClusterSettings(
            Integer.parseInt(arguments.get(0)),
            Layout.valueOf(arguments.get(1)),
            Durability.valueOf(arguments.get(2)),
            Stream.of(NodeContext.Idle.values())
                .filter(value -> value.name().equals(arguments.get(3))).findFirst().orElse(null),
            Boolean.parseBoolean(arguments.get(4)),
            Stream.of(arguments.get(5).split(File.pathSeparator)).map(Path::of).toList(),
            arguments.get(6),
            Integer.parseInt(arguments.get(7)),
            Integer.parseInt(arguments.get(8)),
            DiskModel.parse(arguments.get(9)));
    }
}
