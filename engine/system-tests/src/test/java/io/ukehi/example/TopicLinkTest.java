package io.ukehi.example;

import com.example.topiclink.TopicLink;
import io.ukehi.client.ClientContext;
import io.ukehi.client.SenderException;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import static io.ukehi.Await.await;
import static io.ukehi.Await.polling;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

@Timeout(60)
class TopicLinkTest
{
    private static final long TOPIC = 1;

    /** Publishes each command, and remembers it. */
    private static final class Journal implements StateMachine
    {
        private final List<String> commands = new CopyOnWriteArrayList<>();
        private Services services;

        @Override
        public void onStart(final Services engine)
        {
            services = engine;
        }

        @Override
        public void onCommand(
            final CommandHeader header, final DirectBuffer buffer, final int offset, final int length,
            final Reply reply)
        {
            commands.add(buffer.getStringWithoutLengthUtf8(offset, length));
            services.publish(TOPIC, buffer, offset, length);
        }
    }

    private static UkehiNode launch(final Path directory, final Journal journal) throws IOException
    {
        final int[] ports = FreePorts.pick(2);
        return UkehiNode.launch(new NodeContext().memberId(1).members("1=localhost:" + ports[0] + ":" + ports[1])
            .dataDirectory(directory).stateMachine(journal));
    }

    private static ClientContext settings(final UkehiNode node)
    {
        return new ClientContext().embeddedDriver(true)
            .endpoints(node.context().members().replaceAll(":\\d+(:\\d+)", "$1"));
    }

    private static void publish(final UkehiNode node, final int from, final int to)
    {
        IntStream.range(from, to).mapToObj(i -> node.client().submit(("message " + i).getBytes(UTF_8))).toList()
            .forEach(CompletableFuture::join);
    }

    @Test
    @Tag("long")
    void shouldPassEachMessageOnceWhenAnotherLinkTakesOver(@TempDir final Path directory) throws IOException
    {
        final Journal first = new Journal();
        final Journal second = new Journal();
        try (UkehiNode from = launch(directory.resolve("a"), first);
            UkehiNode to = launch(directory.resolve("b"), second);
            UkehiClient oldSource = UkehiClient.openForQueries(settings(from));
            UkehiClient newSource = UkehiClient.openForQueries(settings(from));
            UkehiClient oldTarget = UkehiClient.connect(settings(to).sender("link")))
        {
            final TopicLink oldLink = new TopicLink(oldSource, TOPIC, oldTarget);
            publish(from, 0, 1000);
            await(polling(oldLink::doWork, () -> !second.commands.isEmpty()));

            try (UkehiClient newTarget = UkehiClient.connect(settings(to).sender("link")))
            {
                final TopicLink newLink = new TopicLink(newSource, TOPIC, newTarget);
                publish(from, 1000, 2000);
                assertNotNull(assertThrows(SenderException.class, () -> await(() -> oldLink.doWork() < 0)).successor());
                await(polling(newLink::doWork, () -> 2000 == newTarget.sender().lastApplied()));
            }
        }
        assertEquals(first.commands, second.commands);
    }
}
