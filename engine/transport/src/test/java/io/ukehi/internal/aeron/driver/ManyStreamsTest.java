package io.ukehi.internal.aeron.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.DutyCycleTracker;
import io.aeron.driver.MediaDriver;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.ukehi.internal.aeron.socket.DriverSockets;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.aeron.stream.ImageLine;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.os.FreePorts;
import io.ukehi.internal.shm.DriverDirectory;
import io.ukehi.internal.thread.Sleeper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A driver with many streams to itself, through a path that counts and drops datagrams. Its clock stands still unless a
 * test moves it, so no whole cycle becomes due, and only the active streams are served.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManyStreamsTest
{
    private static final int STREAMS = 24;
    private static final int TERM_LENGTH = 64 * 1024;
    private static final int MTU = 1408;
    private static final int SHORT = 64;
    private static final long STEP_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final int[] ports = FreePorts.pick(2);
    private final InetSocketAddress receiver = new InetSocketAddress("127.0.0.1", ports[0]);
    private final String channel = "aeron:udp?term-length=64k|endpoint=127.0.0.1:" + ports[1];
    private final Sleeper sleeper = new Sleeper();
    private final DriverSockets sockets = new DriverSockets(sleeper, false);
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(TERM_LENGTH);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1000]);
    private final List<AsyncPublication> publications = new ArrayList<>();
    private final List<Integer> received = new ArrayList<>();
    private final List<Integer> dataLengths = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private volatile long nowNs = 1;
    private int wholeCycles;
    private int readCount;
    private int dropCount;
    private boolean isTagRemoved;
    private boolean isRefusing;
    private DatagramChannel path;
    private SocketAddress sender;
    private EmbeddedDriver driver;
    private Aeron aeron;
    private ImageLine line;
    private Subscription subscription;

    private void connect() throws IOException
    {
        path = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", ports[1]));
        path.configureBlocking(false);
        final MediaDriver.Context context = new MediaDriver.Context().nanoClock(() -> nowNs).termBufferSparseFile(true)
            .errorHandler(errors::add).senderDutyCycleTracker(new DutyCycleTracker()
            {
                @Override
                public void reportMeasurement(final long durationNs)
                {
                    wholeCycles++;
                }
            });
        driver = new EmbeddedDriver(context, DriverDirectory.create(CommonContext.getAeronDirectoryName(), 0), false,
            null, true, sockets, new DriverThreads(true));
        aeron = Aeron.connect(driver.clientContext().errorHandler(errors::add)
            .driverAgentInvoker(driver.invoker()).useConductorAgentInvoker(true));
        line = new ImageLine(aeron, (image, limit) ->
        {
            readCount++;
            if (isRefusing)
            {
                line.keep();
                return 0;
            }
            return image.poll((buffer, offset, length, header) -> received.add(buffer.getInt(offset)), limit);
        });
        subscription = aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + ports[0], 1, line::add, null);
        IntStream.range(0, STREAMS).forEach(i -> publications.add(new AsyncPublication(aeron, channel, 1)));
        settle(() -> STREAMS == subscription.imageCount() &&
            publications.stream().filter(AsyncPublication::hasRoom).count() == STREAMS);
    }

    /** Lets time pass until something is so, and then ends the whole cycles that are still due. */
    private void settle(final BooleanSupplier condition)
    {
        await(STEP_NS, condition);
        IntStream.range(0, 20).forEach(i -> step());
        wholeCycles = 0;
        readCount = 0;
        dataLengths.clear();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(aeron, driver, sleeper, path);
        assertEquals(List.of(), errors);
    }

    private void await(final long stepNs, final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            assertFalse(Thread.interrupted(), "the test has timed out");
            nowNs += stepNs;
            step();
        }
    }

    private void step()
    {
        driver.invoke();
        aeron.conductorAgentInvoker().invoke();
        line.poll(Integer.MAX_VALUE);
        try
        {
            for (SocketAddress from; null != (from = path.receive(datagram.clear()));)
            {
                forward(receiver.equals(from) ? sender : receiver, from);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        LockSupport.parkNanos(1);
    }

    private void forward(final SocketAddress to, final SocketAddress from) throws IOException
    {
        sender = receiver == to ? from : sender;
        final HeaderFlyweight header = new HeaderFlyweight(datagram.flip());
        if (HeaderFlyweight.HDR_TYPE_SM == header.headerType() && isTagRemoved)
        {
            header.frameLength(StatusMessageFlyweight.HEADER_LENGTH);
            datagram.limit(StatusMessageFlyweight.HEADER_LENGTH);
        }
        if (HeaderFlyweight.HDR_TYPE_DATA == header.headerType() && header.frameLength() > 0)
        {
            dataLengths.add(datagram.remaining());
            if (dropCount-- > 0)
            {
                return;
            }
        }
        path.send(datagram, to);
    }

    private boolean offer(final int stream, final int number, final int length)
    {
        message.putInt(0, number);
        return Outlet.SENT == publications.get(stream).offer(message, 0, length, message, 0, 0, false);
    }

    private static List<Integer> numbersTo(final int count)
    {
        return IntStream.range(0, count).boxed().toList();
    }

    /** That needs status messages, new room for the writer, and the end of several term buffers. */
    @Test
    void shouldCarryManyWindowsWithoutAWholeCycle() throws IOException
    {
        connect();
        final int count = 4 * TERM_LENGTH / message.capacity();
        for (int i = 0; i < count; i++)
        {
            final int number = i;
            await(0, () -> offer(7, number, message.capacity()));
        }
        await(0, () -> count == received.size());

        assertEquals(numbersTo(count), received);
        assertEquals(0, wholeCycles);
    }

    @Test
    void shouldServeAndReadOnlyTheStreamThatHasData() throws IOException
    {
        connect();
        assertTrue(offer(7, 0, SHORT));
        await(0, () -> 1 == received.size());
        IntStream.range(0, 10).forEach(i -> step());

        assertEquals(2, readCount, "one read for the message, and one that finds no more");
        assertEquals(0, sockets.activeStreams.activeCount());
    }

    @Test
    void shouldReadAgainWhatTheReaderHasLeft() throws IOException
    {
        connect();
        isRefusing = true;
        assertTrue(offer(7, 0, SHORT));
        await(0, () -> readCount >= 3);
        isRefusing = false;

        await(0, () -> 1 == received.size());
    }

    @Test
    void shouldServeAWriterThatSetsNoMark() throws IOException
    {
        connect();
        final ExclusivePublication plain = aeron.addExclusivePublication(channel, 1);
        settle(() -> STREAMS + 1 == subscription.imageCount() && plain.availableWindow() > 0);
        assertTrue(plain.offer(message, 0, SHORT) > 0);
        await(0, () -> 1 == received.size());

        assertEquals(0, wholeCycles);
    }

    @Test
    void shouldGiveAnIpcStreamItsRoomBackWithoutAWholeCycle() throws IOException
    {
        connect();
        final Subscription in = aeron.addSubscription(CommonContext.IPC_CHANNEL, 2);
        final ExclusivePublication out = aeron.addExclusivePublication("aeron:ipc?term-length=64k", 2);
        settle(() -> in.isConnected() && out.availableWindow() > 0);
        await(0, () ->
        {
            in.poll((buffer, offset, length, header) -> {}, 1);
            return out.offer(message) > 2 * TERM_LENGTH;
        });

        assertEquals(0, wholeCycles);
    }

    @Test
    void shouldRepairAGapWithoutAWholeCycle() throws IOException
    {
        connect();
        dropCount = 1;
        assertTrue(offer(7, 0, SHORT));
        await(0, () -> 0 == dropCount);
        assertTrue(offer(7, 1, SHORT));
        await(1, () -> 2 == received.size());

        assertEquals(numbersTo(2), received);
        assertEquals(0, wholeCycles);
    }

    @Test
    void shouldRepairTheLastDatagramOfAStreamThatHasBecomeIdle() throws IOException
    {
        connect();
        dropCount = 1;
        assertTrue(offer(7, 0, SHORT));

        await(STEP_NS, () -> 1 == received.size());
        assertEquals(2, dataLengths.size());
    }

    /** Long cycles must still read the status messages of all streams of a socket. */
    @ParameterizedTest
    @ValueSource(ints = {50, 500})
    void shouldKeepIdleStreamsAliveBeyondAeronsTimeouts(final int cycleMs) throws IOException
    {
        connect();
        final long endNs = nowNs + TimeUnit.SECONDS.toNanos(20);
        await(TimeUnit.MILLISECONDS.toNanos(cycleMs), () ->
        {
            assertTrue(publications.stream().allMatch(AsyncPublication::isConnected));
            return nowNs >= endNs;
        });

        assertEquals(STREAMS, subscription.imageCount());
    }

    /** Aeron's own receiver sends no tag, and would take all frames for those of the first stream. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPackShortDatagramsOnlyForAReceiverThatTakesThemApart(final boolean hasTag) throws IOException
    {
        isTagRemoved = !hasTag;
        connect();
        IntStream.range(0, STREAMS).forEach(i -> assertTrue(offer(i, i, SHORT)));
        await(0, () -> STREAMS == received.size());

        final int frameLength = SHORT + DataHeaderFlyweight.HEADER_LENGTH;
        assertEquals(numbersTo(STREAMS), received.stream().sorted().toList());
        assertEquals(hasTag ? Math.ceilDiv(STREAMS, MTU / frameLength) : STREAMS, dataLengths.size());
        assertTrue(dataLengths.stream().allMatch(length -> length <= MTU));
    }

    @Test
    void shouldRepairEachStreamOfALostPackedDatagram() throws IOException
    {
        connect();
        dropCount = 1;
        IntStream.range(0, STREAMS).forEach(i -> assertTrue(offer(i, i, SHORT)));
        await(STEP_NS, () -> STREAMS == received.size());

        assertEquals(numbersTo(STREAMS), received.stream().sorted().toList());
    }
}
