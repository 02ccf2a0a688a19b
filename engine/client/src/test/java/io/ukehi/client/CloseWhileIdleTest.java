package io.ukehi.client;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.ukehi.internal.client.link.AeronClientPort;
import io.ukehi.internal.client.link.ClientPort;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.thread.ResetByWork;
import io.ukehi.tap.LogSubscriber;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The idle strategy of a port uses its sockets and shared memory, which must outlive each call of that strategy. */
@Tag("long")
@Timeout(60)
class CloseWhileIdleTest
{
    private final List<String> events = new CopyOnWriteArrayList<>();
    private volatile boolean isWoken;
    private CompletableFuture<Void> other;
    private Runnable whileIdle;

    private final class Noting implements ResetByWork
    {
        @Override
        public void idle()
        {
            isWoken = false;
            other = CompletableFuture.runAsync(whileIdle, task -> Thread.ofPlatform().daemon().start(task));
            await(() -> isWoken || other.isDone());
            events.add("idle");
        }

        @Override
        public void reset()
        {
            if (events.contains("close"))
            {
                events.add("reset");
            }
        }
    }

    private ClientContext context()
    {
        final ClientContext context = new ClientContext().endpoints("1=localhost:" + FreePorts.pick(1)[0]);
        final IdleStrategy noting = new Noting();
        context.ports = (settings, receiver, listener) ->
        {
            final ClientPort port = AeronClientPort.open(settings, receiver, listener);
            return (ClientPort)Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[]{ClientPort.class}, (proxy, method, arguments) ->
                {
                    switch (method.getName())
                    {
                        case "close" -> events.add("close");
                        case "wake" -> isWoken = true;
                        case "idleStrategy" ->
                        {
                            return settings.hasIdleStrategy() ? port.idleStrategy() : noting;
                        }
                    }
                    return method.invoke(port, arguments);
                });
        };
        return context;
    }

    @Test
    void shouldCloseThePortAfterTheSleepWhenAnotherThreadClosesTheClient()
    {
        final UkehiClient client = UkehiClient.open(context());
        whileIdle = client::close;
        client.idleStrategy().idle(0);
        other.join();
        client.idleStrategy().idle(1);
        client.idleStrategy().idle(0);
        assertEquals(List.of("idle", "close"), events);
    }

    @Test
    void shouldCloseThePortAfterTheSleepWhenAnotherThreadClosesTheSubscriber()
    {
        final LogSubscriber subscriber = LogSubscriber.from(context(), 1);
        whileIdle = subscriber::close;
        try
        {
            subscriber.poll((header, buffer, offset, length) -> {}, Duration.ofSeconds(30));
        }
        catch (final UkehiClientException ex)
        {
            assertEquals("the subscriber is closed", ex.getMessage());
        }
        other.join();
        assertEquals(List.of("idle", "close"), events);
    }

    @Test
    void shouldLetAnotherThreadCallTheClientWhenOneIdles()
    {
        try (UkehiClient client = UkehiClient.open(context()))
        {
            whileIdle = () -> events.add("flushed " + client.flush());
            client.idleStrategy().idle(0);
            other.join();
            assertEquals(List.of("flushed 0", "idle"), events);
        }
    }

    @Test
    void shouldReturnTheProgramsStrategyWhenTheSettingsHaveOne()
    {
        try (UkehiClient client = UkehiClient.open(context().idleStrategy(BusySpinIdleStrategy.INSTANCE)))
        {
            assertSame(BusySpinIdleStrategy.INSTANCE, client.idleStrategy());
        }
    }
}
