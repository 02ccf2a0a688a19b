package io.ukehi.node;

import static io.ukehi.Await.await;
import static io.ukehi.BusyHost.ignoringDelays;
import static io.ukehi.Fields.field;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.node.assembly.NodeParts;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvReplyDecoder;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.kv.KvStatus;
import io.ukehi.raft.MemberState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Nodes with the key-value store in this process, on loopback ports that were free a moment ago. */
public final class TestCluster implements AutoCloseable
{
    private static final long STEP_MS = 10;

    private final Path directory;
    private final String members;
    private final String[] addresses;
    private final boolean[] isJoining;
    private final UkehiNode[] nodes;
    private final List<Throwable> errors = new ArrayList<>();
    private UnaryOperator<NodeContext> settings = context -> context;

    TestCluster(final Path directory, final int size) throws IOException
    {
        this(directory, size, 0);
    }

    /** With some nodes more that are no members yet: see {@link NodeContext#joining}. */
    TestCluster(final Path directory, final int size, final int spareCount) throws IOException
    {
        this.directory = directory;
        final int count = size + spareCount;
        this.nodes = new UkehiNode[count + 1];
        this.isJoining = new boolean[count + 1];
        this.addresses = new String[count + 1];
        final int[] ports = FreePorts.pick(2 * count);
        for (int id = 1; id <= count; id++)
        {
            addresses[id] = id + "=localhost:" + ports[2 * id - 2] + ":" + ports[2 * id - 1];
            isJoining[id] = id > size;
        }
        members = String.join(",", Arrays.asList(addresses).subList(1, size + 1));
    }

    TestCluster settings(final UnaryOperator<NodeContext> more)
    {
        settings = more;
        return this;
    }

    String members()
    {
        return members;
    }

    /** What a client needs to reach the first members. */
    String endpoints()
    {
        return members.replaceAll(":\\d+:", ":");
    }

    NodeContext context(final int id)
    {
        return settings.apply(new NodeContext()
            .memberId(id)
            .members(isJoining[id] ? addresses[id] : members)
            .joining(isJoining[id])
            .dataDirectoryName(directory.resolve("node-" + id).toString())
            .segmentLength(2 * 1024 * 1024)
            // Tests hold on to one leader, also when the machine is busy.
            .electionTimeoutMinNs(TimeUnit.MILLISECONDS.toNanos(500))
            .electionTimeoutMaxNs(TimeUnit.MILLISECONDS.toNanos(800))
            .stateMachine(new KvStateMachine())
            .errorHandler(ignoringDelays(this::onError)));
    }

    private synchronized void onError(final Throwable error)
    {
        errors.add(error);
    }

    synchronized List<Throwable> errors()
    {
        return List.copyOf(errors);
    }

    TestCluster start()
    {
        for (int id = 1; id < nodes.length; id++)
        {
            if (!isJoining[id])
            {
                start(id);
            }
        }
        return this;
    }

    /** {@code ID=HOST:PEERPORT:CLIENTPORT} of a node. */
    String address(final int id)
    {
        return addresses[id];
    }

    /** Another address for a node, from its next start on. */
    String move(final int id) throws IOException
    {
        final int[] ports = FreePorts.pick(2);
        addresses[id] = id + "=localhost:" + ports[0] + ":" + ports[1];
        isJoining[id] = true;
        return addresses[id];
    }

    UkehiNode start(final int id)
    {
        nodes[id] = UkehiNode.launch(context(id));
        return nodes[id];
    }

    void stop(final int id)
    {
        nodes[id].close();
    }

    UkehiNode node(final int id)
    {
        return nodes[id];
    }

    /** Whether all that run have at least so much of something. */
    boolean allHave(final NodeCounters.Kind kind, final long least)
    {
        for (int id = 1; id < nodes.length; id++)
        {
            if (isRunning(id) && nodes[id].counter(kind) < least)
            {
                return false;
            }
        }
        return true;
    }

    int size()
    {
        return nodes.length - 1;
    }

    /**
     * Waits until exactly one node leads and all that run follow it. A cluster of several has its first entry then: a
     * member that is stopped before would have the others wait for it.
     */
    UkehiNode awaitLeader()
    {
        final UkehiNode[] leader = new UkehiNode[1];
        await(() ->
        {
            leader[0] = null;
            for (int id = 1; id < nodes.length; id++)
            {
                if (isRunning(id) && MemberState.LEADER == nodes[id].state())
                {
                    leader[0] = nodes[id];
                }
            }
            return null != leader[0] && areAllFollowing(leader[0].context().memberId()) &&
                (members.indexOf(',') < 0 || leader[0].counter(NodeCounters.Kind.COMMIT_INDEX) > 0);
        });
        return leader[0];
    }

    /** Waits until there is a leader, even without all followers. */
    UkehiNode awaitSomeLeader()
    {
        final UkehiNode[] leader = new UkehiNode[1];
        await(() ->
        {
            leader[0] = null;
            for (final UkehiNode node : nodes)
            {
                if (null != node && MemberState.LEADER == node.state() &&
                    (null == leader[0] || leader[0].term() < node.term()))
                {
                    leader[0] = node;
                }
            }
            return null != leader[0];
        });
        return leader[0];
    }

    /**
     * Lets the nodes run for at least so long, before a test asserts that something has not happened. The duty cycle of
     * each must answer after every short step, so the time in which a node stands still does not count.
     */
    void runFor(final long durationMs) throws Exception
    {
        final int[] running = IntStream.range(1, nodes.length).filter(this::isRunning).toArray();
        assertTrue(running.length > 0, "no node runs");
        for (long ms = 0; ms < durationMs; ms += STEP_MS)
        {
            Thread.sleep(STEP_MS);
            for (final int id : running)
            {
                nodes[id].members().get();
                assertTrue(isRunning(id), () -> "member " + id + " has stopped: " + nodes[id].failure());
            }
        }
    }

    /** Closes a node, whose thread must end by itself: closing interrupts it only if it hangs. */
    static void assertCloses(final UkehiNode node)
    {
        final NodeParts parts = (NodeParts)field(node, "parts");
        node.close();
        assertFalse(parts.runner().isAlive());
        assertFalse(parts.runner().isInterrupted() || parts.agent.takeInterrupt(), "the end had to be forced");
        assertEquals(MemberState.STOPPED, node.state());
    }

    private boolean isRunning(final int id)
    {
        return null != nodes[id] && MemberState.STOPPED != nodes[id].state();
    }

    private boolean areAllFollowing(final int leaderId)
    {
        for (int id = 1; id < nodes.length; id++)
        {
            if (isRunning(id) && leaderId != nodes[id].leaderId())
            {
                return false;
            }
        }
        return true;
    }

    static CommandResult put(final UkehiNode node, final String key, final String value) throws Exception
    {
        final UnsafeBuffer command = putCommand(key, value);
        return node.submit(command, 0, command.capacity()).get(10, TimeUnit.SECONDS);
    }

    static UnsafeBuffer putCommand(final String key, final String value)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
        final UnsafeBuffer keyBytes = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final UnsafeBuffer valueBytes = new UnsafeBuffer(value.getBytes(StandardCharsets.UTF_8));
        final int length = KvCodec.encodePut(
            buffer, 0, keyBytes, 0, keyBytes.capacity(), valueBytes, 0, valueBytes.capacity());
        return new UnsafeBuffer(buffer, 0, length);
    }

    static String get(final UkehiNode node, final String key) throws Exception
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
        final UnsafeBuffer keyBytes = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final int length = KvCodec.encodeGet(buffer, 0, keyBytes, 0, keyBytes.capacity());
        final CommandResult result = node.submit(buffer, 0, length).get(10, TimeUnit.SECONDS);
        final KvReplyDecoder reply = new KvReplyDecoder();
        final byte[] bytes = result.reply();
        if (!reply.wrap(new UnsafeBuffer(bytes), 0, bytes.length) || KvStatus.OK != reply.status())
        {
            return null;
        }
        return new String(bytes, reply.valueOffset(), reply.valueLength(), StandardCharsets.UTF_8);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(nodes);
    }
}
