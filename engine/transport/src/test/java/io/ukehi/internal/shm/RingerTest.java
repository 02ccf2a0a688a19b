package io.ukehi.internal.shm;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node's side is done here as {@link Doorbell} says. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RingerTest
{
    private static final long FOR_EVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final int HANDOVERS = 10_000;
    private static final int COUNTERS_LENGTH = 64 * 1024;
    private static final long CLIENT_ID = 42;
    private static final int GREETINGS = 3;

    private final CountersManager counters = new CountersManager(
        new UnsafeBuffer(ByteBuffer.allocateDirect(4 * COUNTERS_LENGTH)),
        new UnsafeBuffer(ByteBuffer.allocateDirect(COUNTERS_LENGTH)));
    private final AtomicCounter counter = counters.newCounter("bell", Doorbell.TYPE_ID);
    private final Ringer ringer = new Ringer(counters, counter.id(), CLIENT_ID);
    private final ByteBuffer datagram = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
    private DatagramChannel bell;
    private int port;

    @BeforeEach
    void open() throws IOException
    {
        bell = DatagramChannel.open().bind(Doorbell.address(0));
        bell.configureBlocking(false);
        port = bell.socket().getLocalPort();
        counter.set(port);
    }

    @AfterEach
    void close() throws IOException
    {
        ringer.close();
        bell.close();
    }

    private int takeRings()
    {
        try
        {
            int count = 0;
            while (null != bell.receive(datagram.clear()))
            {
                assertEquals(Doorbell.RING_LENGTH, datagram.position());
                assertEquals(CLIENT_ID, datagram.getLong(0));
                count++;
            }
            return count;
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldRingAtFirstAndThenOnlyWhenTheNodeSleeps()
    {
        for (int i = 0; i < 2 * GREETINGS; i++)
        {
            ringer.onWork();
        }
        assertEquals(GREETINGS, takeRings());
        counter.set(-port);
        ringer.onWork();
        assertEquals(1, takeRings());
    }

    @Test
    void shouldRingWhenMuchWasReadWhileTheNodeSleeps()
    {
        counter.set(-port);
        ringer.onRead(1);
        assertEquals(0, takeRings());
        ringer.onRead(20);
        assertEquals(1, takeRings());
    }

    @Test
    void shouldNotRingWhenTheCounterServesAnotherPurpose()
    {
        counter.set(Long.MIN_VALUE);
        ringer.onWork();
        counter.set(-port);
        counters.setCounterRegistrationId(counter.id(), 7);
        ringer.onWork();
        assertEquals(0, takeRings());
    }

    @Test
    void shouldNotFailWhenTheNodeHasEnded() throws IOException
    {
        counter.set(-port);
        bell.close();
        for (int i = 0; i < 2 * GREETINGS; i++)
        {
            assertDoesNotThrow(ringer::onWork);
        }
    }

    /** Work is handed over as Aeron does, without a barrier after it. A ring that is missing is never made up for. */
    @Test
    void shouldWakeTheNodeForAllThatItHandsOver() throws Exception
    {
        final AtomicInteger handedOver = new AtomicInteger();
        final AtomicInteger taken = new AtomicInteger();
        try (Sleeper sleeper = new Sleeper())
        {
            sleeper.watch(bell, this::takeRings);
            final Thread client = new Thread(() ->
            {
                for (int i = 1; i <= HANDOVERS; i++)
                {
                    handedOver.setRelease(i);
                    ringer.onWork();
                    while (taken.get() < i)
                    {
                        Thread.onSpinWait();
                    }
                }
            });
            client.start();
            boolean isTold = false;
            while (taken.get() < HANDOVERS)
            {
                if (taken.get() < handedOver.get())
                {
                    counter.set(port);
                    isTold = false;
                    taken.set(handedOver.get());
                }
                else if (isTold)
                {
                    sleeper.sleep(FOR_EVER_NS);
                }
                else
                {
                    counter.set(-port);
                    isTold = true;
                }
            }
            client.join();
        }
    }
}
