package io.ukehi.internal.transport;

import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.transport.PeerMessageSamples.line;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.raft.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;

/** Nodes on the loopback network, which are closed after each test. */
abstract class PeerLinkTest
{
    static final long CONNECT_TIMEOUT_MS = 10_000;
    static final int BIG_LENGTH = 600 * 1024;
    final List<PeerNode> nodes = new ArrayList<>();
    final Random random = new Random(7);

    @AfterEach
    void closeNodes()
    {
        for (final PeerNode node : nodes)
        {
            node.close();
        }
    }

    PeerNode start(final PeerNode.Builder builder)
    {
        final PeerNode node = builder.start();
        nodes.add(node);
        return node;
    }

    static void awaitConnected(final PeerNode first, final PeerNode... others)
    {
        for (int i = 0; i < others.length; i++)
        {
            final int otherId = i + 2;
            final PeerNode[] all = new PeerNode[others.length + 1];
            all[0] = first;
            System.arraycopy(others, 0, all, 1, others.length);
            final PeerNode other = others[i];
            assertTrue(PeerNode.await(CONNECT_TIMEOUT_MS, () ->
                first.peers.isConnected(otherId) && other.peers.isConnected(1) &&
                first.peers.isListening() && other.peers.isListening(), all));
        }
    }

    /** Sent once. Other messages may still be on their way. */
    static void expectAppend(final PeerNode from, final PeerNode to, final byte[] frames)
    {
        to.handler.lines.clear();
        assertTrue(isAppendHeard(from, to, frames, 5_000));
    }

    static boolean isAppendHeard(
        final PeerNode from, final PeerNode to, final byte[] frames, final long timeoutMs)
    {
        final Message append = append(to.nodeId, 1, 2, 3, 4, 5, frames);
        final String expected = line(append(from.nodeId, 1, 2, 3, 4, 5, frames));
        return PeerNode.await(timeoutMs, () -> from.publisher.send(append), from, to) &&
            PeerNode.await(timeoutMs, () -> to.handler.lines.contains(expected), from, to);
    }
}
