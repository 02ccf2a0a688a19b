package io.ukehi.internal.aeron.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.LogBuffers;
import io.aeron.Subscription;
import io.aeron.driver.DefaultNameResolver;
import io.aeron.driver.DutyCycleTracker;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NameResolverAgent;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.stream.BrokenStreams;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.connection.TermLengths;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.shm.DriverDirectory;
import java.io.File;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a duty cycle needs from a media driver. Each of these has changed with some version of Aeron. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EmbeddedDriverTest
{
    private static final int TERM_LENGTH = 64 * 1024;
    private static final long STEP_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final MediaDriver.Context context = new MediaDriver.Context()
        .publicationTermBufferLength(TERM_LENGTH).termBufferSparseFile(true);
    private final DriverSockets sockets = new DriverSockets();
    private final int port = FreePorts.pick(1)[0];
    private final String channel = "aeron:udp?endpoint=127.0.0.1:" + port;
    private volatile long nowNs;
    private EmbeddedDriver driver;
    private Aeron aeron;

    private void launch(final boolean isInvoked)
    {
        final DriverThreads threads = new DriverThreads(true);
        final DriverDirectory directory = DriverDirectory.create(CommonContext.getAeronDirectoryName(), 0);
        driver = new EmbeddedDriver(context, directory, false, null, isInvoked, sockets, threads);
        aeron = Aeron.connect(driver.clientContext()
            .errorHandler(Throwable::printStackTrace).driverAgentInvoker(driver.invoker())
            .useConductorAgentInvoker(true));
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(aeron, driver);
    }

    private void runUntil(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted())
        {
            nowNs += STEP_NS;
            driver.invoke();
            // On a busy machine, a yield would cost a whole time slice.
            LockSupport.parkNanos(1);
        }
    }

    private long mappedLength()
    {
        return context.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED).get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLookUpNamesOnAnotherThreadThanThatWhichSends(final boolean isInvoked)
    {
        final CompletableFuture<Thread> resolver = new CompletableFuture<>();
        final CompletableFuture<Thread> sender = new CompletableFuture<>();
        context.nameResolver((NameResolverAgent)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{NameResolverAgent.class}, (proxy, method, arguments) ->
            {
                if ("resolve".equals(method.getName()))
                {
                    resolver.complete(Thread.currentThread());
                }
                return method.invoke(DefaultNameResolver.INSTANCE, arguments);
            }));
        context.senderDutyCycleTracker(new DutyCycleTracker()
        {
            @Override
            public void reportMeasurement(final long durationNs)
            {
                sender.complete(Thread.currentThread());
            }
        });
        launch(isInvoked);

        aeron.addPublication("aeron:udp?endpoint=localhost:" + port, 1);

        assertNotEquals(sender.join(), resolver.join(), "a slow name server would stop the member");
    }

    @Test
    void shouldGiveAPublicationItsRoomBackInTheCallThatSendsALongMessage()
    {
        context.nanoClock(() -> nowNs).publicationTermBufferLength(4 * TERM_LENGTH);
        launch(true);
        aeron.addSubscription(channel, 1);
        final ExclusivePublication publication = aeron.addExclusivePublication(channel, 1);
        runUntil(() -> publication.availableWindow() > 0);
        final long window = publication.availableWindow();
        assertTrue(publication.offer(new UnsafeBuffer(new byte[16 * 1024])) > 0);
        driver.invoke();

        assertEquals(window, publication.availableWindow());
    }

    /** Together they have a length that Aeron 1.53 refuses for data. */
    @Test
    void shouldTakeASetupThatTheKernelHasJoinedWithData() throws Exception
    {
        assumeTrue(UdpOffload.isAvailable());
        context.nanoClock(() -> nowNs);
        launch(true);
        aeron.addSubscription(channel, 1);
        final long emptyLength = mappedLength();
        runUntil(() -> nowNs >= 100 * STEP_NS);
        final int dataLength = 64;
        final ByteBuffer joined = ByteBuffer.allocateDirect(dataLength + SetupFlyweight.HEADER_LENGTH);
        new HeaderFlyweight(joined).headerType(HeaderFlyweight.HDR_TYPE_DATA).frameLength(dataLength);
        new SetupFlyweight(joined.slice(dataLength, SetupFlyweight.HEADER_LENGTH))
            .streamId(1).termLength(TERM_LENGTH).mtuLength(1408)
            .headerType(HeaderFlyweight.HDR_TYPE_SETUP).frameLength(SetupFlyweight.HEADER_LENGTH);
        final AtomicCounter invalid = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);

        try (DatagramChannel socket = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0)))
        {
            socket.send(joined, new InetSocketAddress("127.0.0.1", port));
            runUntil(() -> mappedLength() > emptyLength || invalid.get() > 0);
        }

        assertEquals(0, invalid.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldEndAStreamThatItsSubscriberCannotRead(final boolean isIpc)
    {
        launch(true);
        final Subscription subscription = aeron.addSubscription(isIpc ? "aeron:ipc" : channel, 1);
        aeron.addExclusivePublication(isIpc ? "aeron:ipc?term-length=64k" : channel, 1);
        runUntil(() -> 0 == aeron.conductorAgentInvoker().invoke() && subscription.isConnected());
        final File file = new File(driver.directoryName(), isIpc ? "publications" : "images").listFiles()[0];

        try (LogBuffers log = new LogBuffers(file.getPath()))
        {
            BrokenStreams.end(aeron, subscription.imageAtIndex(0), "invalid frames");

            assertTrue(LogBufferDescriptor.isPublicationRevoked(log.metaDataBuffer()));
        }
    }

    @Test
    void shouldReportNoWorkWhenThereIsNone()
    {
        context.nanoClock(() -> 0);
        launch(true);
        for (int i = 0; i < 10; i++)
        {
            driver.invoke();
        }

        assertEquals(0, driver.invoke(), "no thread would ever sleep");
    }

    @Test
    @Tag("long")
    void shouldGoOnWhenMoreStreamsEndAtOnceThanAeronsQueuesHold()
    {
        context.nanoClock(() -> nowNs).counterValuesBufferLength(2 << 20).publicationLingerTimeoutNs(0);
        launch(true);
        final long emptyLength = mappedLength();
        for (int i = 0; i < 1100; i++)
        {
            aeron.addExclusivePublication(channel, 1);
        }

        aeron.close();
        runUntil(() -> emptyLength == mappedLength());

        assertEquals(emptyLength, mappedLength());
    }

    @Test
    void shouldKeepABurstOfClientsWithinTheSharedMemory() throws Exception
    {
        final long limit = ClientStreams.lengthFor(2);
        final ClientStreams streams = new ClientStreams(limit, 0, 1000, TERM_LENGTH, report -> {});
        sockets.limitedBy(streams);
        context.nanoClock(() -> nowNs);
        launch(true);
        aeron.addSubscription(channel, GroupStreams.CLIENTS);
        final long emptyLength = mappedLength();
        streams.onMembersStreams(emptyLength);
        final long readyNs = nowNs + 100 * STEP_NS;
        runUntil(() -> nowNs >= readyNs);

        final int requestCount = 50;
        try (DatagramChannel socket = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0)))
        {
            final ByteBuffer datagram = ByteBuffer.allocateDirect(SetupFlyweight.HEADER_LENGTH);
            final SetupFlyweight setup = new SetupFlyweight(datagram);
            setup.streamId(GroupStreams.CLIENTS).termLength(TERM_LENGTH).mtuLength(1408)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP).frameLength(SetupFlyweight.HEADER_LENGTH);
            for (int id = 1; id <= requestCount; id++)
            {
                setup.sessionId(id);
                socket.send(datagram.clear(), new InetSocketAddress("127.0.0.1", port));
            }
            runUntil(() -> requestCount <= streams.refusedCount() +
                (mappedLength() - emptyLength) / TermLengths.streamLength(TERM_LENGTH));
        }

        final long room = limit - ClientStreams.lengthFor(0);
        final long used = mappedLength() - emptyLength;
        assertTrue(used > 0 && used <= room, used + " bytes of " + room);
    }
}
