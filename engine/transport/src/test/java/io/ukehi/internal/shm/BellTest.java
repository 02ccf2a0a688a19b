package io.ukehi.internal.shm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BellTest
{
    /** Longer than the test may take: a thread that sleeps so long was not woken. */
    private static final long FOR_EVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final int HANDOVERS = 10_000;
    private static final int COUNTERS_LENGTH = 64 * 1024;
    private static final long CLIENT_ID = 42;

    private final Sleeper sleeper = new Sleeper();
    private final CountersManager counters = new CountersManager(
        new UnsafeBuffer(ByteBuffer.allocateDirect(4 * COUNTERS_LENGTH)),
        new UnsafeBuffer(ByteBuffer.allocateDirect(COUNTERS_LENGTH)));
    private final AtomicCounter counter = counters.newCounter("bell", Doorbell.TYPE_ID);
    private final AtomicLong rungBy = new AtomicLong();
    private final Bell bell = new Bell(sleeper, rungBy::set, counters, counter.id());

    @AfterEach
    void close()
    {
        bell.close();
        sleeper.close();
    }

    @Test
    void shouldSayOnceThatTheNodeSleeps()
    {
        final long port = counter.get();
        assertTrue(port > 0);
        assertTrue(bell.onSleep());
        assertEquals(-port, counter.get());
        assertFalse(bell.onSleep());
        bell.onWork();
        assertEquals(port, counter.get());
        assertTrue(bell.onSleep());
    }

    @Test
    void shouldLeaveACounterAloneThatServesAnotherPurpose()
    {
        counters.setCounterRegistrationId(counter.id(), 7);
        counter.set(1);
        bell.onSleep();
        assertEquals(1, counter.get());
    }

    @Test
    void shouldReturnFromAFloodOfRings()
    {
        final AtomicInteger count = new AtomicInteger();
        final LongConsumer ringAgain = id ->
        {
            if (count.incrementAndGet() <= Bell.MAX_RINGS)
            {
                ring((int)counter.get());
            }
        };
        try (Bell flooded = new Bell(sleeper, ringAgain, counters, counter.id()))
        {
            ring((int)counter.get());
            flooded.read();
        }
        assertTrue(count.get() <= Bell.MAX_RINGS);
    }

    /** Each handover may fall into any moment around a sleep. One that is missed is never seen. */
    @Tag("long")
    @Test
    void shouldMissNoWorkOfAClientThatRings() throws Exception
    {
        final AtomicInteger handedOver = new AtomicInteger();
        final AtomicInteger taken = new AtomicInteger();
        final Thread client = new Thread(() ->
        {
            for (int i = 1; i <= HANDOVERS; i++)
            {
                handedOver.set(i);
                // Read once: the node may wake by itself in between.
                final long port = counter.get();
                if (port < 0)
                {
                    ring((int)-port);
                }
                while (taken.get() < i)
                {
                    Thread.onSpinWait();
                }
            }
        });
        client.start();
        while (taken.get() < HANDOVERS)
        {
            if (taken.get() < handedOver.get())
            {
                bell.onWork();
                taken.set(handedOver.get());
            }
            else if (!bell.onSleep())
            {
                sleeper.sleep(FOR_EVER_NS);
            }
        }
        client.join();
        assertEquals(CLIENT_ID, rungBy.get());
    }

    private static void ring(final int port)
    {
        try (DatagramChannel socket = DatagramChannel.open())
        {
            final ByteBuffer datagram = ByteBuffer.allocate(Doorbell.RING_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
            socket.send(datagram.putLong(0, CLIENT_ID), Doorbell.address(port));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
