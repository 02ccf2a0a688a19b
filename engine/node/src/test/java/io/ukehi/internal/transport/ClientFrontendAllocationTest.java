package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.aeron.driver.MediaDriver;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.StatusReplyEncoder;
import java.lang.management.ManagementFactory;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ClientFrontendAllocationTest
{
    private static final int WARM_UP = 3_000;
    private static final int COUNT = 9_000;
    private static final int UNREAD = 600;
    private static final UnsafeBuffer REPLY = new UnsafeBuffer(new byte[224]);

    /** Answers with what it was sent: in the same cycle if it can, so that the whole way is measured. */
    private static final class Echo implements ClientHandler
    {
        private final KeptReply kept = new KeptReply();
        ClientFrontend frontend;
        long count;

        @Override
        public ReplyCode onCommand(final ClientRequest command)
        {
            count++;
            kept.buffer = REPLY;
            kept.length = REPLY.capacity();
            frontend.reply(
                command.clientId, command.correlationId, ReplyCode.COMMITTED, count, count, command.buffer,
                command.offset, command.length);
            return null;
        }

        @Override
        public QueryCode onQuery(final ClientRequest query)
        {
            frontend.queryReply(
                query.clientId, query.correlationId, QueryCode.ANSWERED, ++count, query.buffer, query.offset,
                query.length);
            return QueryCode.ANSWERED;
        }

        @Override
        public KeptReply keptReply(final long clientId, final long sequence)
        {
            return kept;
        }

        @Override
        public void onRoomForAnswer(
            final long clientId, final long correlationId, final Consistency consistency, final DirectBuffer query)
        {
        }

        @Override
        public void onStatus(final StatusReplyEncoder status)
        {
        }
    }

    @Test
    void shouldAllocateNothingForCommandsAndReplies()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final ClientFrontendConfig config = ClientFrontendHarness.config();
        try (MediaDriver driver = ClientFrontendHarness.launchDriver();
            ClientFrontendHarness harness = new ClientFrontendHarness(driver, config))
        {
            final ClientProbe probe = harness.connected(5, true);
            final Echo echo = new Echo();
            echo.frontend = harness.frontend;
            final byte[] command = new byte[200];
            long allocated = 0;
            for (int i = 1; i <= WARM_UP + COUNT && 1 == harness.frontend.sessionCount(); i++)
            {
                probe.command(i, command);
                probe.keepAlive();
                final long before = threads.getCurrentThreadAllocatedBytes();
                while (echo.count < i && 1 == harness.frontend.sessionCount())
                {
                    harness.frontend.poll(echo, 10);
                    harness.frontend.doWork(harness.nowNs);
                }
                allocated += i > WARM_UP ? threads.getCurrentThreadAllocatedBytes() - before : 0;
                // The client stops reading now and then, so that replies are owed, and then reads them all.
                while (i % UNREAD == 0 && probe.replyCount < i && 1 == harness.frontend.sessionCount())
                {
                    probe.poll();
                    harness.frontend.doWork(harness.nowNs);
                }
                if (i % UNREAD == 0)
                {
                    probe.heard.clear();
                }
            }
            assertEquals(1, harness.frontend.sessionCount());
            // No object is smaller than 16 bytes; the compiler's own doings make a few kilobytes now and then.
            assertTrue(allocated < 2 * COUNT, "bytes allocated: " + allocated);
        }
    }
}
