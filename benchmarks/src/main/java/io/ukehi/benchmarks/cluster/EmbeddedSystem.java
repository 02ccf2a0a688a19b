package io.ukehi.benchmarks.cluster;

import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import io.ukehi.node.CommandListener;
import io.ukehi.node.CommandOutcome;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A program that embeds the leader, and calls {@link UkehiNode#offer} on a thread of its own. */
record EmbeddedSystem(String title) implements EchoSystem
{
    static final String TITLE = "ukehi-embedded";

    @Override
    public boolean embedsFirstMember()
    {
        return true;
    }

    @Override
    public Member launchMember(final ClusterSettings settings, final int memberId)
    {
        return new UkehiSystem(title, threading()).launchMember(settings, memberId);
    }

    @Override
    public EchoClient connect(final ClusterSettings settings)
    {
        return new Program(new UkehiSystem(title, threading()).memberContext(settings, 1).leaderPriority(1));
    }

    /** The node's thread hands the stamps of the replies to the load's thread through a ring. */
    private static final class Program implements EchoClient
    {
        private static final int CAPACITY = Comparison.MAX_IN_FLIGHT;
        private static final long LOST = Long.MIN_VALUE;
        /** The padding keeps the count of the node's thread out of the cache lines that the load's thread writes. */
        private static final int COUNT_OFFSET = 128;

        private final long[] stampsNs = new long[CAPACITY];
        private final UnsafeBuffer ended = new UnsafeBuffer(ByteBuffer.allocateDirect(2 * COUNT_OFFSET));
        private final UkehiNode node;
        private long offeredCount;
        private long polledCount;

        Program(final NodeContext context)
        {
            node = UkehiNode.launch(context.commandListener(writerOf(stampsNs, ended)));
        }

        private static CommandListener writerOf(final long[] stampsNs, final UnsafeBuffer ended)
        {
            return (correlationId, outcome, index, token, reply, offset, length) ->
            {
                final long count = ended.getLong(COUNT_OFFSET);
                stampsNs[(int)(count % CAPACITY)] =
                    CommandOutcome.COMMITTED == outcome ? reply.getLong(offset, ByteOrder.LITTLE_ENDIAN) : LOST;
                ended.putLongRelease(COUNT_OFFSET, count + 1);
            };
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            final boolean isTaken = offeredCount - polledCount < CAPACITY && node.offer(buffer, offset, length) > 0;
            offeredCount += isTaken ? 1 : 0;
            return isTaken;
        }

        @Override
        public int poll(final EchoListener listener)
        {
            final int count = (int)(ended.getLongVolatile(COUNT_OFFSET) - polledCount);
            for (int i = 0; i < count; i++)
            {
                final long stampNs = stampsNs[(int)(polledCount++ % CAPACITY)];
                if (LOST == stampNs)
                {
                    listener.onLost();
                }
                else
                {
                    listener.onEcho(stampNs);
                }
            }
            return count;
        }

        @Override
        public IdleStrategy idleStrategy()
        {
            return new HandOverIdle(() -> offeredCount - polledCount);
        }

        @Override
        public long term()
        {
            return node.term();
        }

        @Override
        public int leaderId()
        {
            return node.leaderId();
        }

        @Override
        public void close()
        {
            node.close();
        }
    }
}
