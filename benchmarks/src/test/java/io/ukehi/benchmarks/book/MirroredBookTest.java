package io.ukehi.benchmarks.book;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.tap.LogSubscriber;
import io.ukehi.tap.MirrorListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(180)
class MirroredBookTest
{
    private static final int COMMANDS = 20_000;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[BookMessages.ORDER_LENGTH]);
    private int sentCount;

    /** Each book is empty in the end, so this sums up its digests after all calls. */
    private static final class TracedBook extends ForwardingStateMachine
    {
        volatile long trail;
        volatile int commandCount;
        volatile int expiryCount;

        TracedBook()
        {
            super(new MatchingEngine());
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int at, final int length, final Reply reply)
        {
            super.onCommand(header, buffer, at, length, reply);
            trail = 31 * trail + stateDigest();
            commandCount++;
        }

        @Override
        public void onTimer(final CommandHeader header, final long timerId)
        {
            super.onTimer(header, timerId);
            trail = 31 * trail + stateDigest();
            expiryCount++;
        }
    }

    @Test
    void shouldHaveTheMembersDigestsThroughExpiriesAndAFailover(@TempDir final Path directory)
    {
        final int[] ports = FreePorts.pick(6);
        final String members = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> id + "=localhost:" + ports[id - 1] + ":" + ports[id + 2]).collect(Collectors.joining(","));
        final List<TracedBook> books = new ArrayList<>(List.of(new TracedBook(), new TracedBook(), new TracedBook()));
        final List<UkehiNode> nodes = new ArrayList<>();
        try
        {
            for (int id = 1; id <= 3; id++)
            {
                nodes.add(UkehiNode.launch(new NodeContext().clusterId(ports[0]).memberId(id).members(members)
                    .dataDirectory(directory.resolve("member-" + id)).stateMachine(books.get(id - 1))));
            }
            try (UkehiClient client = UkehiClient.connect(context(ports[0], members));
                LogSubscriber subscriber = LogSubscriber.from(context(ports[0], members), 1))
            {
                final TracedBook copy = new TracedBook();
                final MirrorListener feed = MirrorListener.feeding(copy);
                final long emptyDigest = copy.stateDigest();
                trade(client, COMMANDS / 2, () -> subscriber.poll(feed));
                final int leaderId = client.leaderId();
                nodes.get(leaderId - 1).close();
                books.remove(leaderId - 1);
                trade(client, COMMANDS, () -> subscriber.poll(feed));

                Await.await(60, Await.polling(() -> subscriber.poll(feed), () -> COMMANDS == copy.commandCount &&
                    emptyDigest == copy.stateDigest() && books.stream().allMatch(book -> book.trail == copy.trail)));
                assertTrue(copy.expiryCount > 0);
            }
        }
        finally
        {
            CloseHelper.closeAll(nodes);
        }
    }

    private static ClientContext context(final long clusterId, final String members)
    {
        return new ClientContext().clusterId(clusterId).endpoints(members.replaceAll(":\\d+:", ":"))
            .connectTimeout(Duration.ofMinutes(1));
    }

    private void trade(final UkehiClient client, final int count, final Runnable follow)
    {
        while (sentCount < count || client.outstandingCount() > 0)
        {
            if (sentCount < count && client.offer(command, 0, OrderFlow.encode(sentCount, command)) > 0)
            {
                sentCount++;
            }
            client.poll((id, outcome, code, index, token, buffer, offset, length) -> {});
            follow.run();
        }
    }
}
