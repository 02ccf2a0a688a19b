package io.ukehi;

import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;

import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The addresses and settings of members with the ids from 1 on, on loopback ports that were free a moment ago. */
public final class LocalMembers
{
    private final int[] ports;

    public LocalMembers(final int count)
    {
        ports = FreePorts.pick(2 * count);
    }

    public int peerPort(final int id)
    {
        return ports[2 * id - 2];
    }

    public int clientPort(final int id)
    {
        return ports[2 * id - 1];
    }

    /** {@code ID=HOST:PEERPORT:CLIENTPORT} of a member. */
    public String member(final int id)
    {
        return id + "=localhost:" + peerPort(id) + ":" + clientPort(id);
    }

    public String members()
    {
        return IntStream.rangeClosed(1, ports.length / 2).mapToObj(this::member).collect(Collectors.joining(","));
    }

    /** {@code ID=HOST:CLIENTPORT} of a member. */
    public String endpoint(final int id)
    {
        return id + "=localhost:" + clientPort(id);
    }

    public String endpoints()
    {
        return IntStream.rangeClosed(1, ports.length / 2).mapToObj(this::endpoint).collect(Collectors.joining(","));
    }

    /** A member with the key-value store and short segments. */
    public NodeContext context(final int id, final Path directory)
    {
        return new NodeContext()
            .memberId(id)
            .members(members())
            .dataDirectoryName(directory.toString())
            .segmentLength(2 * 1024 * 1024)
            .stateMachine(new KvStateMachine());
    }

    /** Launches the only member of a cluster, and waits until it leads. */
    public static UkehiNode lead(final NodeContext context)
    {
        final UkehiNode node = UkehiNode.launch(context);
        Await.await(120, node::isLeader);
        return node;
    }
}
