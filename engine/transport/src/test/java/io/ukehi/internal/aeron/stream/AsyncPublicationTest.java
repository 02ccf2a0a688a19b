package io.ukehi.internal.aeron.stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.ukehi.Await;
import io.ukehi.internal.os.FreePorts;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class AsyncPublicationTest
{
    private static final int STREAM_ID = 7;
    private static final long TIMER_NS = MILLISECONDS.toNanos(10);

    /** Lets a test hold the driver's sender while its conductor goes on. */
    private static final class Gate implements IdleStrategy
    {
        volatile boolean isShut;
        volatile boolean isHolding;

        @Override
        public void idle(final int workCount)
        {
            idle();
        }

        @Override
        public void idle()
        {
            do
            {
                isHolding = isShut;
                LockSupport.parkNanos(MILLISECONDS.toNanos(1));
            }
            while (isHolding);
        }

        @Override
        public void reset()
        {
        }
    }

    private final Gate sender = new Gate();
    private final String channel = "aeron:udp?term-length=64k|endpoint=localhost:" + FreePorts.pick();
    private MediaDriver driver;
    private Aeron aeron;

    @BeforeEach
    void launch()
    {
        driver = MediaDriver.launchEmbedded(new MediaDriver.Context()
            .threadingMode(ThreadingMode.SHARED_NETWORK)
            .sharedNetworkIdleStrategy(sender)
            .timerIntervalNs(TIMER_NS)
            .publicationLingerTimeoutNs(TIMER_NS)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
    }

    @AfterEach
    void close()
    {
        sender.isShut = false;
        aeron.close();
        driver.close();
    }

    @Test
    void shouldNotWaitForEverOnASocketThatTheDriverWasClosing()
    {
        aeron.addSubscription(channel, STREAM_ID);
        final AsyncPublication first = new AsyncPublication(aeron, channel, STREAM_ID);
        Await.await(first::isConnected);
        sender.isShut = true;
        Await.await(() -> sender.isHolding);
        first.close();
        // Nothing shows when the conductor has told the sender to close the socket.
        LockSupport.parkNanos(20 * TIMER_NS);

        final AsyncPublication second = new AsyncPublication(aeron, channel, STREAM_ID);
        // The driver answers in order.
        aeron.addSubscription("aeron:ipc", STREAM_ID);
        sender.isShut = false;

        Await.await(() -> second.isConnected() || second.isLost());
        assertNull(second.refusal());
        second.close();
        Await.await(new AsyncPublication(aeron, channel, STREAM_ID)::isConnected);
    }

    @Test
    void shouldWaitForAReceiverThatComesLate()
    {
        for (final String late : new String[] {channel, "aeron:ipc?term-length=64k"})
        {
            final AsyncPublication publication = new AsyncPublication(aeron, late, STREAM_ID);
            Await.await(publication::isReady);
            assertFalse(publication.isConnected());
            assertFalse(publication.isLost());

            aeron.addSubscription(late, STREAM_ID);
            Await.await(publication::isConnected);
        }
    }
}
