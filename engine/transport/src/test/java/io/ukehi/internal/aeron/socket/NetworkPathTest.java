package io.ukehi.internal.aeron.socket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.encryption.SealedSends;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.version.AeronInternals;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.security.DatagramKey;
import io.ukehi.internal.security.Pki;
import io.ukehi.internal.thread.Sleeper;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two media drivers with real sockets. One thread runs both, and their time passes only with their cycles. Security
 * must change nothing that these tests see, so they run with it too.
 */
@ParameterizedClass
@EnumSource(NetworkPathTest.Link.class)
@EnabledOnOs(OS.LINUX)
@Timeout(60)
class NetworkPathTest
{
    /** A member seals its answers to a client in another way than its messages to a member. */
    enum Link
    {
        PLAIN, SEALED_TO_MEMBER, SEALED_TO_CLIENT
    }

    /** Length of a full datagram. */
    private static final int MTU = 1408;
    private static final int[] MTUS = {512, 1024, 1344, MTU, 4096, 8192, 16384, 65504};
    private static final int[] SEALED_MTUS = {512, MTU, 65504};
    private static final int TERM_LENGTH = 512 * 1024;
    private static final int MESSAGES = 400;
    private static final long CYCLE_NS = 10_000;
    private static final long MS = 1_000_000;
    private static final long LONG_SLEEP_MS = 30;

    @TempDir
    private static Path certificates;
    @Parameter
    private Link link;

    private final Random random = new Random(1);
    private final List<Throwable> errors = new ArrayList<>();
    private final ArrayDeque<byte[]> inFlight = new ArrayDeque<>();
    private final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) ->
    {
        assertArrayEquals(inFlight.poll(), DirectBuffers.copyOf(buffer, offset, length));
    });
    private long nowNs = 1;
    /** Null without security. That of the receiver outlives its driver. */
    private DriverSecurity senderSecurity;
    private DriverSecurity receiverSecurity;
    /** Makes the sender's channel that of an answer to a client. */
    private UnaryOperator<String> addressed = UnaryOperator.identity();
    private End sender;
    private End receiver;
    private Relay relay;
    private int port;
    private Subscription subscription;
    private ExclusivePublication publication;

    @BeforeAll
    static void makeCertificates() throws Exception
    {
        final Pki pki = new Pki(certificates);
        pki.issue(Role.MEMBER.name(), Role.MEMBER);
        pki.issue(Role.WRITE.name(), Role.WRITE);
    }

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
        private final List<SendChannelEndpoint> endpoints = new ArrayList<>();

        End(final boolean isOffloading, final DriverSecurity security)
        {
            final DriverSockets sockets = new DriverSockets(sleeper, isOffloading).securedBy(security);
            final MediaDriver.Context context = sockets.applyTo(sockets.followRoundTrips(withOneThread())
                .aeronDirectoryName(CommonContext.generateRandomDirName()).nanoClock(() -> nowNs)
                .threadingMode(ThreadingMode.INVOKER).errorHandler(errors::add)
                .publicationTermBufferLength(TERM_LENGTH).dirDeleteOnShutdown(true));
            final SendChannelEndpointSupplier ours = context.sendChannelEndpointSupplier();
            driver = MediaDriver.launch(context.sendChannelEndpointSupplier((channel, status, ctx) ->
            {
                endpoints.add(ours.newInstance(channel, status, ctx));
                return endpoints.getLast();
            }));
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
        final int[] ports = FreePorts.pick(4);
        port = ports[0];
        relay = new Relay(ports[1], port);
        if (Link.PLAIN != link)
        {
            // Key exchanges run on threads of their own, and compare the drivers' time with the real one.
            nowNs = System.nanoTime();
            senderSecurity = securityOf(Role.MEMBER);
            senderSecurity.listen(local(ports[2]), local(ports[3]));
            receiverSecurity = securityOf(Link.SEALED_TO_MEMBER == link ? Role.MEMBER : Role.WRITE);
        }
        if (Link.SEALED_TO_MEMBER == link)
        {
            // The sender asks for keys where it sends: at the relay, or directly.
            receiverSecurity.listen(local(relay.port()), local(port));
        }
        sender = new End(isSplitting, senderSecurity);
        receiver = new End(isJoining, receiverSecurity);
        subscription = receiver.aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, 1);
        receiver.run();
        if (Link.SEALED_TO_CLIENT == link)
        {
            final Caller client = introduceClient(ports[3]);
            addressed = channel -> client.answerChannel(channel + "|alias=" + Caller.ALIAS);
        }
    }

    private DriverSecurity securityOf(final Role role)
    {
        return new DriverSecurity(
            certificates.resolve(role.name()).toString(), Role.MEMBER == role ? 8 : 0, false, errors::add);
    }

    private static InetSocketAddress local(final int localPort)
    {
        return new InetSocketAddress("127.0.0.1", localPort);
    }

    /** A member answers only a client that has got keys, and has sent something to the member's client port. */
    private Caller introduceClient(final int clientPort)
    {
        final String channel = "aeron:udp?endpoint=127.0.0.1:" + clientPort;
        sender.aeron.addSubscription(channel, 2);
        try (ExclusivePublication requests = receiver.aeron.addExclusivePublication(channel, 2))
        {
            while (!requests.isConnected())
            {
                letKeysCome();
                receiver.run();
                sender.run();
            }
            return senderSecurity.callerOf(requests.sessionId(), 2);
        }
    }

    private void letKeysCome()
    {
        nowNs += MS;
        if (Link.PLAIN != link)
        {
            LockSupport.parkNanos(MS);
            nowNs = Math.max(nowNs, System.nanoTime());
        }
    }

    /** The bytes that security adds to a datagram. */
    private int overhead()
    {
        return Link.PLAIN == link ? 0 : DatagramKey.OVERHEAD;
    }

    private void connect(final int toPort, final int mtu) throws IOException
    {
        publication = sender.aeron.addExclusivePublication(
            addressed.apply("aeron:udp?endpoint=127.0.0.1:" + toPort + "|mtu=" + (mtu - overhead())), 1);
        while (!publication.isConnected() || null == subscription.imageBySessionId(publication.sessionId()) ||
            publication.availableWindow() <= 0)
        {
            letKeysCome();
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
        CloseHelper.closeAll(sender, receiver, relay, senderSecurity, receiverSecurity);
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
        for (final int mtu : Link.PLAIN == link ? MTUS : SEALED_MTUS)
        {
            connect(port, mtu);
            transfer("directly, MTU " + mtu);
            connect(relay.port(), mtu);
            transfer("over a bad link, MTU " + mtu);
        }
        assertEquals(0, receiver.driver.context().systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS).get());
        assertTrue(sender.driver.context().systemCounters().get(SystemCounterDescriptor.RETRANSMITS_SENT).get() > 0);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeliverEachMessageWhenLossesBeginAfterALongTimeWithout(final boolean isJoining) throws IOException
    {
        assumeTrue(UdpOffload.isAvailable(), "needs UDP offload");
        launch(true, isJoining);
        connect(relay.port(), MTU);
        boolean isSharing = false;
        while (publication.position() < 1.2 * SealedSends.TRIAL_COUNT * MTU)
        {
            offer(40_000);
            sender.run();
            final List<byte[]> sent = relay.take();
            isSharing |= sent.stream().anyMatch(bytes -> DatagramKey.partCountAt(new UnsafeBuffer(bytes), 0) > 1);
            relay.deliver(sent);
            deliveryMs();
        }
        assertEquals(Link.PLAIN != link, isSharing);
        assertEquals(0, sender.driver.context().systemCounters().get(SystemCounterDescriptor.RETRANSMITS_SENT).get());
        transfer("over a link that has become bad");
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
        assertTrue(offer(7 * (MTU - 32 - overhead())));
        sender.run();
        final List<byte[]> sent = relay.take().stream().filter(datagram -> MTU == datagram.length).toList();
        relay.deliver(List.of(sent.get(0), sent.get(2), sent.get(4), sent.get(6)));
        receiver.run();
        relay.deliver(repeated());
        receiver.run();
        poll();
        assertEquals(0, inFlight.size());
    }

    /** The bytes that the sender may send to a receiver that has read everything. */
    private int roomOfSender() throws IOException
    {
        int length = 0;
        for (int i = 0; i < 20; i++)
        {
            offer(16_000);
            sender.run();
            final List<byte[]> sent = relay.take();
            length += sent.stream().mapToInt(datagram -> datagram.length - overhead()).sum();
            relay.deliver(sent);
            receiver.run();
        }
        deliveryMs();
        return length;
    }

    @Test
    void shouldWidenTheWindowOfAFastStreamUntilItLosesADatagram() throws IOException
    {
        final int narrow = 128 * 1024 + MTU;
        launch(true, true);
        assumeTrue(relay.bufferLength() >= TERM_LENGTH, "needs a higher net.core.rmem_max");
        connect(relay.port(), MTU);
        assertTrue(roomOfSender() <= narrow);
        // The second measurement of the round trip shows that the stream is near.
        nowNs += 100 * MS;
        roomOfSender();
        roomOfSender();
        assertTrue(roomOfSender() > narrow);

        loseTheLastDatagram(64);
        deliveryMs();
        // The sender uses up the room that it has got before.
        roomOfSender();
        assertTrue(roomOfSender() <= narrow);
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
        receiver = new End(true, receiverSecurity);
        subscription = receiver.aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, 1);
        final List<Long> setupsNs = new ArrayList<>();
        while (!subscription.isConnected())
        {
            nowNs += 10 * MS;
            sender.run();
            for (final byte[] datagram : relay.take())
            {
                final boolean isSetup = SetupFlyweight.HEADER_LENGTH + overhead() == datagram.length;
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

    @Test
    void shouldSendTheDatagramsOfALongMessageWithOneSystemCall() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        assumeTrue(relay.join(), "needs UDP offload");
        assertTrue(offer(20 * (MTU - 32 - overhead())));
        sender.run();
        // Loopback keeps together what one call has sent, for a socket that has asked for that.
        assertEquals(20 * MTU, relay.take().getLast().length);
    }

    /** Aeron would take the bytes at any offset for the header of a frame. */
    @Test
    void shouldIgnoreARequestForAnOffsetAtWhichNoFrameCanBegin() throws IOException
    {
        loseTheFirstOfTwoDatagrams();
        final NakFlyweight request = new NakFlyweight(ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH))
            .sessionId(publication.sessionId()).streamId(1).termId(publication.initialTermId()).length(MTU);
        final SendChannelEndpoint endpoint = sender.endpoints.getLast();
        final AtomicCounter received =
            sender.driver.context().systemCounters().get(SystemCounterDescriptor.NAK_MESSAGES_RECEIVED);
        endpoint.onNakMessage(request.termOffset(4), request, NakFlyweight.HEADER_LENGTH, local(port));
        endpoint.onNakMessage(request.termOffset(0), request, NakFlyweight.HEADER_LENGTH - 4, local(port));
        assertEquals(0, received.get());
        endpoint.onNakMessage(request, request, NakFlyweight.HEADER_LENGTH, local(port));
        assertEquals(1, received.get());
    }

    /** Without work a shared driver wakes no group. */
    @Test
    void shouldCountAMessageAfterAHeartbeatAsWork() throws IOException
    {
        launch(true, true);
        connect(relay.port(), MTU);
        for (int i = 0; i < 20; i++)
        {
            byte[] heartbeat = null;
            while (null == heartbeat)
            {
                nowNs += 10 * MS;
                sender.run();
                heartbeat = relay.take().stream().filter(datagram ->
                    DataHeaderFlyweight.HEADER_LENGTH + overhead() == datagram.length).findAny().orElse(null);
                receiver.run();
            }
            assertTrue(offer(64));
            sender.run();
            final byte[] data = relay.take().getLast();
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
