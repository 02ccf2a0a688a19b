package io.ukehi.node;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.relay.Source;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.StateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The state machine's messages through a relay. The trial {@code relay-gateway} has real processes. */
@Tag("long")
@Timeout(120)
class RelayMessagesTest extends RelayFixture
{
    private static final String LONG = "x".repeat(4000);

    /** Publishes each command, but "bye" makes it send many messages to the session, and close that. */
    private static final class Publisher implements StateMachine
    {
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
            if (!"bye".equals(buffer.getStringWithoutLengthAscii(offset, length)))
            {
                services.publish(RelayProgram.TOPIC, buffer, offset, length);
                return;
            }
            for (int i = 0; i < 450; i++)
            {
                services.push(header.sessionId(), new UnsafeBuffer(bytesOf(LONG)), 0, LONG.length());
            }
            services.close(header.sessionId());
        }
    }

    @Override
    NodeContext settings(final NodeContext context)
    {
        return context.stateMachine(new Publisher()).pushRetention(3 << 20).sessionTimeout(Duration.ofMinutes(1));
    }

    private static byte[] bytesOf(final String text)
    {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private void publish(final String text, final int count)
    {
        try (UkehiClient client = UkehiClient.connect(
            new ClientContext().aeronDirectoryName(driverName).endpoints(cluster.endpoints())))
        {
            IntStream.range(0, count).forEach(i -> client.request(bytesOf(text)));
        }
    }

    @Test
    void shouldBeginAtEachKindOfPosition()
    {
        RelayProgram program = attach(0, "resumed 0");
        program.command(1, "one");
        program.command(2, "two");
        program.expect("1 APPLIED", "2 APPLIED");
        program.subscribe(1, Source.TOPIC, 0, 1, 0);
        program.expect("#1 STARTED 1", "#1 1 one", "#1 2 two");
        program.subscribe(2, Source.TOPIC, 0, 0, program.index);
        program.expect("#2 STARTED 2", "#2 2 two");
        program.unsubscribe(1);
        program.unsubscribe(2);
        program.subscribe(3, Source.TOPIC, 0, 0, 0);
        program.expect("#3 STARTED 3");
        publish("more", 2);
        program.expect("#3 3 more", "#3 4 more");

        final long history = program.history;
        assertNotEquals(0, history);
        program.close();
        restartRelay();
        program = attach(2, "resumed 2");
        program.subscribe(1, Source.TOPIC, ~history, 4, 0);
        program.expect("#1 OTHER_HISTORY 4");
        program.subscribe(1, Source.TOPIC, history, 4, 0);
        program.expect("#1 STARTED 4", "#1 4 more");
    }

    @Test
    void shouldSayWhyASubscriptionWaitsAndGoOnWithTheNextLeader()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.subscribe(1, Source.TOPIC, 0, 1, 0);
        publish("one", 1);
        program.expect("#1 STARTED 1", "#1 1 one");
        cluster.stop(1);
        await(() -> null == program.poll() && program.text.contains("looks for a leader"));
        cluster.start(1);
        publish("two", 1);
        program.expect("#1 2 two");
    }

    @Test
    void shouldLeaveTheMessagesOfASlowProgramInTheClusterAndReportThoseThatAreGone()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.subscribe(1, Source.TOPIC, 0, 1, 0);
        program.expect("#1 STARTED 1");
        publish(LONG, 1200);

        long next = 1;
        String line = program.next();
        for (; line.equals("#1 " + next + " " + LONG); line = program.next())
        {
            assertTrue(++next < 150, "the relay has taken more than its window");
        }
        for (next = Long.parseLong(line.replace("#1 MISSED ", "")); next <= 1200; next++)
        {
            program.expect("#1 " + next + " " + LONG);
        }
    }

    @Test
    void shouldDeliverTheLastMessagesOfASessionBeforeItsEnd()
    {
        final RelayProgram program = attach(0, "resumed 0");
        program.subscribe(1, Source.SESSION, 0, 0, 0);
        program.expect("#1 STARTED 1");
        program.command(1, "bye");
        // The messages exceed the program's stream and the relay's window, so some still wait when it is detached.
        await(() -> relay.log.stream().anyMatch(line -> line.contains("has closed its session")));
        assertEquals(
            IntStream.rangeClosed(1, 450).mapToObj(number -> "#1 " + number + " " + LONG).toList(),
            Stream.generate(program::next).takeWhile(line -> !line.startsWith("CLUSTER_LOST"))
                .filter(line -> line.startsWith("#")).toList());
    }

    @Test
    void shouldLetNoMessagePassOneThatIsTooLong()
    {
        publish(LONG.repeat(3), 1);
        publish("short", 1);
        final RelayProgram program = attach(0, "resumed 0");
        program.subscribe(1, Source.TOPIC, 0, 1, 0);
        program.expect("#1 STARTED 1", "TOO_LONG 0");
        assertTrue(program.text.startsWith("message 1 of subscription 1 has 12000 bytes"), program.text);
    }
}
