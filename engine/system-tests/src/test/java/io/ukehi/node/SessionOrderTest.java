package io.ukehi.node;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ReplyListener;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.relay.Source;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import io.ukehi.raft.ReadConsistency;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A session's replies and messages have one order. The simulator checks it under faults. */
@Tag("long")
@Timeout(120)
class SessionOrderTest extends RelayFixture
{
    private static final int MESSAGE_LENGTH = 1000;

    private final List<String> heard = new ArrayList<>();
    private final ReplyListener replies = (id, outcome, code, index, token, buffer, at, length) -> heard.add("r" + id);

    /** A command is the number of messages that it sends to its session. */
    private static final class Pusher implements StateMachine
    {
        private final UnsafeBuffer message = new UnsafeBuffer("m".repeat(MESSAGE_LENGTH).getBytes(US_ASCII));
        private Services services;

        @Override
        public void onStart(final Services ofEngine)
        {
            services = ofEngine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            for (int left = buffer.parseIntAscii(offset, length); left > 0; left--)
            {
                services.push(header.sessionId(), message, 0, MESSAGE_LENGTH);
            }
        }

        @Override
        public boolean onQuery(
            final long index, final DirectBuffer buffer, final int offset, final int length, final Reply reply)
        {
            reply.put(new byte[100 * MESSAGE_LENGTH]);
            return true;
        }
    }

    @Override
    NodeContext settings(final NodeContext context)
    {
        return context.stateMachine(new Pusher());
    }

    private ClientContext context()
    {
        return new ClientContext().aeronDirectoryName(driverName).endpoints(cluster.endpoints());
    }

    private static byte[] command(final int messageCount)
    {
        return Integer.toString(messageCount).getBytes(US_ASCII);
    }

    private PushSubscription listen(final UkehiClient client)
    {
        return client.receive((number, index, buffer, offset, length) -> heard.add("m" + number));
    }

    @Test
    void shouldMergeRepliesAndMessagesThroughARestart()
    {
        final List<String> expected = new ArrayList<>();
        try (UkehiClient client = UkehiClient.connect(context()))
        {
            listen(client);
            for (int id = 1, number = 0; id <= 2000; id++)
            {
                // Some commands send more than the client takes at once, but all together fit into the retention.
                final int count = 0 == id % 500 ? 3000 : id % 3;
                final UnsafeBuffer command = new UnsafeBuffer(command(count));
                while (client.offer(command, 0, command.capacity()) < 0)
                {
                    client.idleStrategy().idle(client.poll(replies));
                }
                for (int i = 0; i < count; i++)
                {
                    expected.add("m" + ++number);
                }
                expected.add("r" + id);
                if (1010 == id)
                {
                    cluster.stop(1);
                    cluster.start(1);
                }
            }
            while (client.outstandingCount() > 0)
            {
                client.idleStrategy().idle(client.poll(replies));
            }
        }
        assertEquals(expected, heard);
    }

    @Test
    void shouldKeepTheOrderOfAClientThatHasAllTheSubscriptionsThatItMay()
    {
        try (UkehiClient client = UkehiClient.connect(context()))
        {
            for (int topic = 1; topic <= 20; topic++)
            {
                client.subscribe(topic, 1, (number, index, buffer, offset, length) -> heard.add("topic"));
            }
            client.request(command(0));
            listen(client);
            client.request(command(2));
            assertEquals(List.of("m1", "m2"), heard);
        }
    }

    @Test
    void shouldReleaseTheRepliesWhenTheListenerClosesItsSubscription()
    {
        try (UkehiClient client = UkehiClient.connect(context()))
        {
            final List<PushSubscription> own = new ArrayList<>();
            own.add(client.receive((number, index, buffer, offset, length) ->
            {
                heard.add("m" + number);
                own.getFirst().close();
            }));
            client.request(command(4000));
            client.request(command(1));
            assertEquals(List.of("m1"), heard);
        }
    }

    @Test
    void shouldTellOfMissedMessagesInTheirPlaceAndGoOn()
    {
        try (UkehiClient client = UkehiClient.connect(context()))
        {
            client.receive(new PushListener()
            {
                @Override
                public void onMessage(
                    final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
                {
                    assertEquals(heard.size() + 1, number);
                    heard.add("m");
                }

                @Override
                public void onMissed(final long fromNumber, final long toNumber)
                {
                    assertEquals(heard.size() + 1, fromNumber);
                    LongStream.rangeClosed(fromNumber, toNumber).forEach(number -> heard.add("missed"));
                }
            });
            client.request(command(1));
            client.request(command(20_000));
        }
        assertEquals(20_001, heard.size());
        assertEquals(List.of("m", "missed", "m"), List.of(heard.getFirst(), heard.get(1), heard.getLast()));
    }

    @Test
    void shouldReplyWhileLongAnswersFillTheConnection()
    {
        final UnsafeBuffer one = new UnsafeBuffer(command(1));
        try (UkehiClient client = UkehiClient.connect(context()))
        {
            listen(client);
            final int[] answerCount = {0};
            for (int queryCount = 0, commandCount = 0; heard.size() < 2; )
            {
                while (queryCount - answerCount[0] < 200 &&
                    client.offerQuery(ReadConsistency.LEASE, UkehiClient.ANY_MEMBER, one, 0, 1) > 0)
                {
                    queryCount++;
                }
                commandCount += 0 == commandCount && answerCount[0] > 300 && client.offer(one, 0, 1) > 0 ? 1 : 0;
                client.poll(replies, (id, code, memberId, index, buffer, at, length) -> answerCount[0]++);
                assertTrue(answerCount[0] < 2000, "the answers keep the message waiting");
            }
        }
        assertEquals(List.of("m1", "r1"), heard);
    }

    @Test
    void shouldLetAListenerWithItsOwnThreadWaitForAReply()
    {
        final CompletableFuture<Long> replyIndex = new CompletableFuture<>();
        try (AsyncClient client = AsyncClient.connect(context()))
        {
            client.receive((message, index, next) ->
            {
                if (!replyIndex.isDone())
                {
                    replyIndex.complete(client.submit(command(0)).join().index());
                }
            });
            assertTrue(client.submit(command(10_000)).join().index() < replyIndex.join());
        }
    }

    @Test
    void shouldMergeThemForTheProgramOfARelay()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.subscribe(1, Source.SESSION, 0, 0, 0);
        program.expect("#1 STARTED 1");
        final String text = " " + "m".repeat(MESSAGE_LENGTH);
        for (int pair = 1; pair <= 100; pair++)
        {
            program.command(2 * pair - 1, "1");
            program.command(2 * pair, "0");
            program.expect("#1 " + pair + text, 2 * pair - 1 + " APPLIED", 2 * pair + " APPLIED");
            program.confirm(2 * pair);
        }
    }
}
