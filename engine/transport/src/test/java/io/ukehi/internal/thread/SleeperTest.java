package io.ukehi.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SleeperTest
{
    /** Longer than the test may take: a thread that sleeps so long was not woken. */
    private static final long FOR_EVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final int HANDOVERS = 20_000;

    private final Sleeper sleeper = new Sleeper();
    private final AtomicInteger foundCount = new AtomicInteger();

    @AfterEach
    void close()
    {
        sleeper.close();
    }

    @Test
    void shouldWakeWhenADatagramArrives() throws Exception
    {
        try (DatagramChannel socket = watched(); DatagramChannel sender = DatagramChannel.open())
        {
            final Thread other = new Thread(() -> send(sender, socket));
            other.start();
            sleeper.sleep(FOR_EVER_NS);
            other.join();
            assertEquals(1, foundCount.get());
        }
    }

    @Test
    void shouldNotSleepWhileADatagramLiesInASocket() throws Exception
    {
        try (DatagramChannel socket = watched(); DatagramChannel sender = DatagramChannel.open())
        {
            send(sender, socket);
            sleeper.sleep(FOR_EVER_NS);
            sleeper.sleep(FOR_EVER_NS);
            assertEquals(2, foundCount.get());
        }
    }

    @Test
    void shouldFindASocketWithoutSleeping() throws Exception
    {
        try (DatagramChannel socket = watched(); DatagramChannel sender = DatagramChannel.open())
        {
            sleeper.look();
            assertEquals(0, foundCount.get());
            send(sender, socket);
            sleeper.look();
            assertEquals(1, foundCount.get());
        }
    }

    @Test
    void shouldNotSleepWhenItWasWokenBefore()
    {
        sleeper.wake();
        sleeper.sleep(FOR_EVER_NS);
        // The call before has used that up.
        sleeper.sleep(1);
        assertTrue(!sleeper.isAsleep());
    }

    /** Each handover may fall into any moment around a sleep. One that is missed is never seen. */
    @Test
    @Tag("long")
    void shouldMissNoHandover() throws Exception
    {
        final AtomicInteger handedOver = new AtomicInteger();
        final AtomicInteger taken = new AtomicInteger();
        final Thread producer = new Thread(() ->
        {
            for (int i = 1; i <= HANDOVERS; i++)
            {
                handedOver.set(i);
                sleeper.wake();
                while (taken.get() < i)
                {
                    Thread.onSpinWait();
                }
            }
        });
        producer.start();
        while (taken.get() < HANDOVERS)
        {
            taken.set(handedOver.get());
            if (taken.get() < HANDOVERS)
            {
                sleeper.sleep(FOR_EVER_NS);
            }
        }
        producer.join();
    }

    /** A port is free again only when no selector knows its socket any more. */
    @Test
    void shouldGiveThePortOfAClosedSocketBack() throws Exception
    {
        final DatagramChannel socket = watched();
        final InetSocketAddress address = (InetSocketAddress)socket.getLocalAddress();
        socket.close();
        sleeper.forgetClosed();
        try (DatagramChannel next = DatagramChannel.open().bind(address))
        {
            assertEquals(address, next.getLocalAddress());
        }
    }

    private DatagramChannel watched() throws IOException
    {
        final DatagramChannel socket = DatagramChannel.open().bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket.configureBlocking(false);
        sleeper.watch(socket, foundCount::incrementAndGet);
        // A new socket wakes the thread, so that it watches that one, too.
        sleeper.sleep(1);
        return socket;
    }

    private static void send(final DatagramChannel sender, final DatagramChannel socket)
    {
        try
        {
            sender.send(ByteBuffer.allocate(1), socket.getLocalAddress());
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
