package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ukehi.client.Outcome;
import io.ukehi.client.UkehiClient;
import io.ukehi.push.PushListener;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The state machine sends messages to one client's session and to the subscriber of a topic, while one leader after the
 * other is killed. How many messages and kills is for {@code ukehi.pushes} and {@code ukehi.kills} to say.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class PushProcessTest
{
    private static final int SIZE = 3;
    private static final int IN_COMMAND = 50;
    private static final int WINDOW = 16;
    private static final long PUSHES = Long.getLong("ukehi.pushes", 50_000);
    private static final int KILLS = Integer.getInteger("ukehi.kills", 2);

    /** Expects 1, 2, 3, and so on. */
    private static final class Counting implements PushListener
    {
        private volatile long received;
        private volatile String failure;

        @Override
        public void onMessage(
            final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
        {
            if (null == failure && (number != received + 1 || buffer.getLong(offset) != number))
            {
                failure = "message " + number + " with " + buffer.getLong(offset) + " after " + received;
            }
            received = number;
        }
    }

    private final Counting toSession = new Counting();
    private final Counting toTopic = new Counting();
    private volatile int leaderId;
    private volatile long unknown;
    private volatile Throwable failure;

    @TempDir
    private Path directory;

    private boolean isDone()
    {
        return null != failure || toSession.received >= PUSHES && toTopic.received >= PUSHES;
    }

    /** Sends the commands, and receives the messages to its session. */
    private void send(final CounterCluster cluster)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CounterProcess.PUSH_LENGTH]);
        command.putInt(Long.BYTES, IN_COMMAND);
        try (UkehiClient client = UkehiClient.connect(cluster.client()))
        {
            client.receive(toSession);
            long offered = 0;
            while (!isDone())
            {
                while (offered * IN_COMMAND < PUSHES && client.outstandingCount() < WINDOW &&
                    client.offer(command, 0, command.capacity()) > 0)
                {
                    offered++;
                }
                rest(client.poll((id, outcome, code, index, token, buffer, offset, length) ->
                    unknown += Outcome.COMMITTED == outcome ? 0 : 1));
                leaderId = client.leaderId();
            }
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
        }
    }

    private void subscribe(final CounterCluster cluster)
    {
        try (UkehiClient client = UkehiClient.openForQueries(cluster.client()))
        {
            client.subscribe(CounterProcess.TOPIC, 1, toTopic);
            while (!isDone())
            {
                rest(client.poll(null));
            }
        }
        catch (final Throwable thrown)
        {
            failure = thrown;
        }
    }

    private static void rest(final int workCount) throws InterruptedException
    {
        if (0 == workCount)
        {
            Thread.sleep(0, 100_000);
        }
    }

    @Test
    void shouldReceiveEachMessageOnceAndInOrderWhenLeadersAreKilled() throws Exception
    {
        int kills = 0;
        final long beganNs = System.nanoTime();
        try (CounterCluster cluster = new CounterCluster(directory, SIZE, SIZE))
        {
            cluster.startFirst();
            final Thread sender = new Thread(() -> send(cluster), "sender");
            final Thread subscriber = new Thread(() -> subscribe(cluster), "subscriber");
            sender.start();
            subscriber.start();
            while (!isDone())
            {
                final int leader = leaderId;
                if (kills < KILLS && leader > 0 && toSession.received > PUSHES * (kills + 0.5) / KILLS)
                {
                    cluster.kill(leader);
                    kills++;
                    Thread.sleep(300);
                    cluster.start(leader);
                }
                Thread.sleep(5);
            }
            sender.join();
            subscriber.join();
        }
        System.out.printf("%,d messages to a session and %,d of a topic, %d leaders killed, %d unknown, %.1f s%n",
            toSession.received, toTopic.received, kills, unknown, (System.nanoTime() - beganNs) / 1e9);
        assertNull(failure, () -> failure.toString());
        assertNull(toSession.failure);
        assertNull(toTopic.failure);
        assertEquals(0, unknown);
        assertEquals(KILLS, kills);
        assertEquals(PUSHES, toSession.received);
        assertEquals(PUSHES, toTopic.received);
    }
}
