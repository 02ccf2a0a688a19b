package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.internal.aeron.TestDrivers;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A driver whose time only passes when it is told to. */
@Timeout(30)
class DriverSocketsTest
{
    private static final int PORT = 24391;
    private static final String CHANNEL = "aeron:udp?endpoint=localhost:" + PORT;
    private static final long STEP_NS = 1_000_000;
    private static final long SILENCE_NS = 30_000_000;

    private final DriverSockets sockets = new DriverSockets();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
    private volatile long nowNs = 1;
    private MediaDriver driver;
    private DriverSockets invoked;
    private Aeron aeron;
    private Subscription subscription;
    private ExclusivePublication publication;

    @BeforeEach
    void connect()
    {
        driver = MediaDriver.launch(sockets.applyTo(TestDrivers.context(CommonContext.generateRandomDirName())
            .nanoClock(() -> nowNs)
            .threadingMode(ThreadingMode.INVOKER)));
        invoked = sockets.invokedBy(driver.sharedAgentInvoker());
        aeron = Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .driverAgentInvoker(driver.sharedAgentInvoker())
            .useConductorAgentInvoker(true));
        subscription = aeron.addSubscription(CHANNEL, 1);
        publication = aeron.addExclusivePublication(CHANNEL, 1);
        while (!publication.isConnected() || !subscription.isConnected())
        {
            nowNs += STEP_NS;
            invoked.invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }

    @AfterEach
    void close()
    {
        aeron.close();
        driver.close();
    }

    private int poll()
    {
        return subscription.poll((buffer, offset, length, header) -> {}, 10);
    }

    private void offer()
    {
        assertTrue(publication.offer(message) > 0);
    }

    @Test
    void shouldReadASocketInEachCycleWhileItTalks()
    {
        for (int i = 0; i < 100; i++)
        {
            nowNs += 10_000;
            offer();
            invoked.invoke();
            assertEquals(1, poll());
        }
    }

    @Test
    void shouldReadASocketAfterTwentyMicrosecondsWhenItWasSilent()
    {
        offer();
        nowNs += STEP_NS;
        invoked.invoke();
        assertEquals(1, poll());
        nowNs += SILENCE_NS;
        invoked.invoke();
        offer();
        nowNs += 19_999;
        invoked.invoke();
        assertEquals(0, poll());
        nowNs += 1;
        invoked.invoke();
        assertEquals(1, poll());
    }

    /** Fifty messages, each a datagram of its own since the driver ran after each, and one cycle to read them. */
    @Test
    void shouldEmptyASocketInOneCycle()
    {
        sockets.isReading = false;
        for (int i = 0; i < 50; i++)
        {
            offer();
            driver.sharedAgentInvoker().invoke();
        }
        sockets.isReading = true;
        nowNs += STEP_NS;
        driver.sharedAgentInvoker().invoke();
        int count = 0;
        for (int fragments = poll(); fragments > 0; fragments = poll())
        {
            count += fragments;
        }
        assertEquals(50, count);
    }

    @Test
    void shouldSendAndReadNothingWhenItOnlyFlushes()
    {
        offer();
        nowNs += STEP_NS;
        invoked.invoke();
        assertEquals(1, poll());
        final long positionBefore = publication.position();
        offer();
        assertTrue(invoked.flush() >= publication.position() - positionBefore);
        assertEquals(0, poll());
        invoked.invoke();
        assertEquals(1, poll());
    }

    /** What is beyond the receiver's window waits for the status message that says it has moved. */
    @Test
    void shouldReadStatusMessagesWhenItOnlySends()
    {
        final int window = driver.context().initialWindowLength();
        final UnsafeBuffer large = new UnsafeBuffer(new byte[1024]);
        int left = 2 * window / large.capacity();
        for (int i = 0; i < left; i++)
        {
            assertTrue(publication.offer(large) > 0);
        }
        for (int i = 0; i < 500; i++)
        {
            nowNs += 10_000;
            driver.sharedAgentInvoker().invoke();
        }
        for (int fragments = poll(); fragments > 0; fragments = poll())
        {
            left -= fragments;
        }
        assertTrue(left > 0);
        sockets.isReading = false;
        for (int i = 0; i < 500; i++)
        {
            nowNs += 10_000;
            driver.sharedAgentInvoker().invoke();
        }
        sockets.isReading = true;
        driver.sharedAgentInvoker().invoke();
        assertTrue(poll() > 0);
    }

    @Test
    void shouldSendAllOfALongMessageWhenItFlushes()
    {
        final long length = 4 * driver.context().mtuLength();
        assertTrue(publication.offer(new UnsafeBuffer(new byte[(int)length])) > 0);
        assertTrue(invoked.flush() > length);
    }

    @Test
    void shouldAskASenderOnlyAFewTimesMoreWhenItNeverSendsASetup() throws Exception
    {
        try (DatagramChannel sender = DatagramChannel.open().connect(new InetSocketAddress("localhost", PORT)))
        {
            sender.configureBlocking(false);
            final ByteBuffer heartbeat = DataHeaderFlyweight.createDefaultHeader(7, 1, 0).byteBuffer();
            int count = 0;
            for (int i = 0; i < 2500; i++)
            {
                nowNs += STEP_NS;
                sender.write(heartbeat.clear());
                invoked.invoke();
                count += sender.read(ByteBuffer.allocate(64)) > 0 ? 1 : 0;
            }
            // Aeron itself asks once a second.
            assertEquals(3 + SetupRequests.MAX_REPETITIONS, count);
        }
    }

    /** 100 us until it is asked for, 200 us at most until that is read, and the cycles in between. */
    @Test
    void shouldSendAgainSoonWhatWasLost() throws Exception
    {
        try (Relay relay = new Relay(0, PORT);
            ExclusivePublication relayed = aeron.addExclusivePublication(
                "aeron:udp?endpoint=localhost:" + relay.port(), 1))
        {
            while (!relayed.isConnected() || subscription.imageCount() < 2)
            {
                nowNs += STEP_NS;
                invoked.invoke();
                relay.forward();
                aeron.conductorAgentInvoker().invoke();
            }
            nowNs += SILENCE_NS;
            assertTrue(relayed.offer(message) > 0);
            invoked.invoke();
            assertEquals(1, relay.take().size());
            assertTrue(relayed.offer(message) > 0);
            final long lostNs = nowNs;
            int count = 0;
            while (count < 2)
            {
                nowNs += 10_000;
                invoked.invoke();
                relay.forward();
                count += poll();
                assertTrue(nowNs - lostNs < 400_000);
            }
        }
    }
}
