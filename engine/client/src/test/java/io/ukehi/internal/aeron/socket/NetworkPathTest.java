package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two media drivers with real sockets. One thread runs both, and their time passes only with their cycles. */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
class NetworkPathTest
{
    private static final int MTU = 1408;
    private static final int[] MTUS = {512, 1024, 1344, MTU, 4096, 8192, 16384, 65504};
    private static final int TERM_LENGTH = 512 * 1024;
    private static final int MESSAGES = 400;
    private static final long CYCLE_NS = 10_000;
    private static final long MS = 1_000_000;
    private static final long LONG_SLEEP_MS = 30;

    private final Random random = new Random(1);
    private final List<Throwable> errors = new ArrayList<>();
    private final ArrayDeque<byte[]> inFlight = new ArrayDeque<>();
    private final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) ->
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        assertArrayEquals(inFlight.poll(), bytes);
    });
    private long nowNs = 1;
    private End sender;
    private End receiver;
    private Relay relay;
    private int port;
    private Subscription subscription;
    private ExclusivePublication publication;

    private static MediaDriver.Context withOneThread()
    {
        try
        {
            final MediaDriver.Context context = new MediaDriver.Context();
            if (AeronInternals.hasExecutor())
            {
                MediaDriver.Context.class.getMethod("asyncExecutorEnabled", boolean.class).invoke(context, false);
            }
            return context;
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private final class End implements AutoCloseable
    {
        private final Sleeper sleeper = new Sleeper();
        private final MediaDriver driver;
        private final DriverSockets invoked;
        private final Aeron aeron;

        End(final boolean isOffloading)
        {
            final DriverSockets sockets = new DriverSockets(sleeper, isOffloading);
            driver = MediaDriver.launch(sockets.applyTo(sockets.followRoundTrips(withOneThread())
                .aeronDirectoryName(CommonContext.generateRandomDirName()).nanoClock(() -> nowNs)
                .threadingMode(ThreadingMode.INVOKER).errorHandler(errors::add)
                .publicationTermBufferLength(TERM_LENGTH).dirDeleteOnShutdown(true)));
            invoked = sockets.invokedBy(driver.sharedAgentInvoker());
            aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())
                .nanoClock(() -> nowNs).errorHandler(errors::add)
                .driverAgentInvoker(driver.sharedAgentInvoker()).useConductorAgentInvoker(true));
        }

        /** Runs until a node would sleep, and returns for how many milliseconds. */
        long run()
        {
            long sleepMs = 0;
            while (0 == sleepMs)
            {
                nowNs += CYCLE_NS;
                aeron.conductorAgentInvoker().invoke();
                if (invoked.invoke() <= 0)
                {
                    sleepMs = sleeper.sleepMs(LONG_SLEEP_MS * MS);
                    sleeper.sleep(0);
                    sleeper.look();
                }
            }
            return sleepMs;
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(aeron, driver, sleeper);
        }
    }

    private void launch(final boolean isSplitting, final boolean isJoining) throws IOException
    {
        sender = new End(isSplitting);
        receiver = new End(isJoining);
        subscription = receiver.aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:0", 1);
        receiver.run();
        port = Integer.parseInt(subscription.resolvedEndpoint().split(":")[1]);
        relay = new Relay(port);
    }

    private void connect(final int toPort, final int mtu) throws IOException
    {
        publication = sender.aeron.addExclusivePublication("aeron:udp?endpoint=127.0.0.1:" + toPort + "|mtu=" + mtu, 1);
        while (!publication.isConnected() || null == subscription.imageBySessionId(publication.sessionId()) ||
            publication.availableWindow() <= 0)
        {
            nowNs += MS;
            sender.run();
            relay.forward();
            receiver.run();
            assertEquals(List.of(), errors);
        }
        // The answer to the first measurement of the round trip.
        sender.run();
        relay.forward();
        receiver.run();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(sender, receiver, relay);
        assertEquals(List.of(), errors);
    }

    private boolean offer(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return publication.offer(new UnsafeBuffer(bytes)) > 0 && inFlight.add(bytes);
    }

    private void poll()
    {
        subscription.poll(assembler, Integer.MAX_VALUE);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void shouldDeliverEachMessageWholeAndInOrder(final boolean isSplitting, final boolean isJoining) throws IOException
    {
        launch(isSplitting, isJoining);
        for (final int mtu : MTUS)
        {
            connect(port, mtu);
            transfer("directly, MTU " + mtu);
            connect(relay.port(), mtu);
            transfer("over a bad link, MTU " + mtu);
        }
        assertEquals(0, receiver.driver.context().systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS).get());
        assertTrue(sender.driver.context().systemCounters().get(SystemCounterDescriptor.RETRANSMITS_SENT).get() > 0);
    }

    private void transfer(final String how) throws IOException
    {
        final long deadlineNs = nowNs + 10_000 * MS;
        int count = 0;
        while (count < MESSAGES || !inFlight.isEmpty())
        {
            for (int i = random.nextInt(6); i > 0 && count < MESSAGES; i--)
            {
                count += offer(nextLength()) ? 1 : 0;
            }
            nowNs += MS;
            sender.run();
            relay.deliver(disturb(relay.take()));
            receiver.run();
            poll();
            assertTrue(nowNs < deadlineNs, how);
        }
        assertTrue(publication.position() > TERM_LENGTH);
    }

    /** Mostly messages that are alone in a datagram but do not fill it. */
    private int nextLength()
    {
        return switch (random.nextInt(10))
        {
            case 0 -> random.nextInt(20_000);
            case 1, 2 -> random.nextInt(100);
            default -> random.nextInt(900, 1400);
        };
    }

    /** Loses, doubles and reorders datagrams. */
    private List<byte[]> disturb(final List<byte[]> datagrams)
    {
        datagrams.removeIf(datagram -> 0 == random.nextInt(20));
        if (!datagrams.isEmpty() && 0 == random.nextInt(5))
        {
            datagrams.add(datagrams.get(random.nextInt(datagrams.size())));
            Collections.swap(datagrams, 0, random.nextInt(datagrams.size()));
        }
        return datagrams;
    }

    private void loseTheFirstOfTwoDatagrams() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        assertTrue(offer(2000));
        sender.run();
        relay.deliver(List.of(relay.take().getLast()));
    }

    /** What the sender sends again after the receiver's requests. */
    private List<byte[]> repeated() throws IOException
    {
        assertEquals(List.of(), relay.take());
        sender.run();
        return relay.take().stream().filter(datagram -> MTU == datagram.length).toList();
    }

    @Test
    void shouldRepairALossBeforeEitherSideSleeps() throws IOException
    {
        loseTheFirstOfTwoDatagrams();
        receiver.run();
        relay.deliver(repeated());
        receiver.run();
        poll();
        assertEquals(0, inFlight.size());
        nowNs += MS;
        assertEquals(LONG_SLEEP_MS, receiver.run());
    }

    @Test
    void shouldAskForAllGapsOfAFarStreamAtOnce() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        for (int i = 0; i < 20; i++)
        {
            assertTrue(offer(18_000));
            sender.run();
            final List<byte[]> delayed = relay.take();
            nowNs += 100 * MS;
            relay.deliver(delayed);
            receiver.run();
            relay.forward();
            poll();
        }
        assertEquals(1, receiver.invoked.farStreams.size());
        assertTrue(offer(7 * (MTU - 32)));
        sender.run();
        final List<byte[]> sent = relay.take().stream().filter(datagram -> MTU == datagram.length).toList();
        relay.deliver(List.of(sent.get(0), sent.get(2), sent.get(4), sent.get(6)));
        receiver.run();
        relay.deliver(repeated());
        receiver.run();
        poll();
        assertEquals(0, inFlight.size());
    }

    @Test
    void shouldGoOnAskingWhenRepetitionsAreLost() throws IOException
    {
        loseTheFirstOfTwoDatagrams();
        int count = 0;
        for (int i = 0; i < LONG_SLEEP_MS; i++)
        {
            assertEquals(1, receiver.run());
            assertEquals(1, receiver.run(), "woken early for something else");
            count += repeated().size();
            nowNs += MS;
        }
        // Aeron alone repeats a datagram every 10 ms.
        assertTrue(count >= 5 && count <= 8, "repetitions: " + count);
    }

    /** Both sides sleep for as long as they ask, over a link that loses nothing more. Returns the milliseconds. */
    private long deliveryMs() throws IOException
    {
        final long startNs = nowNs;
        while (true)
        {
            long sleepMs = 0;
            for (int i = 0; i < 3; i++)
            {
                sleepMs = sender.run();
                relay.forward();
                receiver.run();
                poll();
                sleepMs = Math.min(sleepMs, receiver.run());
                relay.forward();
            }
            if (inFlight.isEmpty())
            {
                return (nowNs - startNs) / MS;
            }
            nowNs += sleepMs * MS;
        }
    }

    private void loseTheLastDatagram(final int length) throws IOException
    {
        assertTrue(offer(length) || offer(length), "the second offer begins a term buffer");
        sender.run();
        final List<byte[]> sent = relay.take();
        relay.deliver(sent.subList(0, sent.size() - 1));
    }

    @Test
    void shouldRepairTheLossOfTheLastDatagramSoon() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        loseTheLastDatagram(64);
        assertEquals(4, deliveryMs(), 1, "the first loss");
        // The datagrams end anywhere in a term buffer.
        while (publication.position() < 3 * TERM_LENGTH)
        {
            loseTheLastDatagram(nextLength());
            assertEquals(1, deliveryMs(), 1, "at " + publication.position());
        }
        assertEquals(0, receiver.driver.context().systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS).get());
    }

    @Test
    void shouldSendNoProbeAfterARoutineMessage() throws IOException
    {
        loseTheFirstOfTwoDatagrams();
        deliveryMs();
        for (int i = 0; i < 3; i++)
        {
            nowNs += 20 * MS;
            sender.run();
        }
        relay.take();
        assertTrue(publication.offer(new UnsafeBuffer(new byte[40]), 0, 40, (term, at, length) ->
            AsyncPublication.ROUTINE) > 0);
        assertEquals(LONG_SLEEP_MS, sender.run());
        nowNs += LONG_SLEEP_MS * MS;
        sender.run();
        assertEquals(1, relay.take().size());
    }

    @Test
    void shouldRepeatNoStatusMessageOfASlowStreamWithoutLoss() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        final AtomicCounter sent =
            receiver.driver.context().systemCounters().get(SystemCounterDescriptor.STATUS_MESSAGES_SENT);
        final long before = sent.get();
        // Three windows, each of which has four status messages.
        while (publication.position() < 3 * 128 * 1024)
        {
            assertTrue(offer(1000));
            deliveryMs();
            nowNs += 2 * MS;
            receiver.run();
        }
        assertEquals(12, sent.get() - before, 2);
    }

    @Test
    void shouldRepeatALostStatusMessageSoon() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        for (int round = 0; round < 5; round++)
        {
            relay.isLosingAnswers = true;
            // That is more than the receiver's window.
            for (int i = 0; i < 150; i++)
            {
                assertTrue(offer(1000) || offer(1000));
                sender.run();
                relay.forward();
                receiver.run();
            }
            poll();
            receiver.run();
            relay.forward();
            relay.isLosingAnswers = false;
            assertTrue(inFlight.size() > 10, "the sender waits");
            assertEquals(1, deliveryMs(), 1, "round " + round);
        }
    }

    /** An idle sender has few heartbeats left, and Aeron alone asks for a SETUP once a second. */
    @Test
    void shouldSetUpAStreamSoonAfterARestartWhenSetupsAreLost() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        for (int i = 0; i < 100; i++)
        {
            nowNs += 10 * MS;
            sender.run();
            relay.forward();
            receiver.run();
        }
        receiver.close();
        receiver = new End(true);
        subscription = receiver.aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, 1);
        final List<Long> setupsNs = new ArrayList<>();
        while (!subscription.isConnected())
        {
            nowNs += 10 * MS;
            sender.run();
            for (final byte[] datagram : relay.take())
            {
                final boolean isSetup = HeaderFlyweight.HDR_TYPE_SETUP == datagram[HeaderFlyweight.TYPE_FIELD_OFFSET];
                if (!isSetup || setupsNs.add(nowNs) && setupsNs.size() > 3)
                {
                    relay.deliver(List.of(datagram));
                }
            }
            receiver.run();
        }
        final long tookMs = (setupsNs.get(3) - setupsNs.getFirst()) / MS;
        assertTrue(tookMs < 500, "three lost ones cost " + tookMs + " ms");
    }

    /** Without work a shared driver wakes no group. */
    @Test
    void shouldCountAMessageAfterAHeartbeatAsWork() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        for (int i = 0; i < 20; i++)
        {
            assertTrue(offer(64));
            sender.run();
            final byte[] data = relay.take().getLast();
            final byte[] heartbeat = Arrays.copyOf(data, DataHeaderFlyweight.HEADER_LENGTH);
            Arrays.fill(heartbeat, 0, Integer.BYTES, (byte)0);
            relay.deliver(List.of(heartbeat, data));
            int work = 0;
            while (!inFlight.isEmpty())
            {
                work = receiver.invoked.invoke();
                poll();
            }
            assertTrue(work > 0, "message " + i);
        }
    }
}
