package io.ukehi.internal.aeron.socket;

import io.aeron.driver.Configuration;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.ukehi.internal.aeron.encryption.SealedReceives;
import io.ukehi.internal.aeron.offload.ContiguousFrames;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.stream.ClientStreams;
import io.ukehi.internal.aeron.stream.GroupStreams;
import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.connection.StreamNeed;
import io.ukehi.internal.connection.TermLengths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * A socket for receiving. The driver reads a busy one in every cycle, and a silent one, such as a follower's for
 * clients, every 20 us.
 * <p>
 * Aeron's driver takes one datagram from a socket in each cycle. If small ones come faster, the socket's buffer
 * overflows and they are lost. So this class reads on until the socket is empty, up to a limit, unless there is usually
 * {@link RereadPolicy only one}.
 */
public final class ReceiveEndpoint extends ReceiveChannelEndpoint
{
    private static final int SILENCE_SHIFT = 10;
    private static final long MAX_INTERVAL_NS = 20_000;
    private static final int MAX_DATAGRAMS = 64;
    private static final int DATAGRAMS_PER_IMAGE = 4;

    /** So many streams get as long a socket buffer as a far or a fast one. */
    private static final int MANY_IMAGES = 32;
    /** A flood must not take much of a cycle. */
    private static final int MAX_DROPPED_READS = 8;
    private static final int INVALID_OFFSET_BITS = Integer.MIN_VALUE | FrameDescriptor.FRAME_ALIGNMENT - 1;

    private final DriverSockets sockets;
    private final CachedNanoClock clock;
    private final ReadPace pace;
    /** Null with security off. */
    private final SealedReceives sealed;
    private final RereadPolicy rereadPolicy = new RereadPolicy();
    private final SetupRequests setupRequests = new SetupRequests();
    private final AtomicCounter bytesReceived;
    private final AtomicCounter invalidPackets;
    private final AtomicCounter mappedLength;
    private final UnsafeBuffer run = new UnsafeBuffer(0, 0);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();
    private final RttMeasurementFlyweight measurement = new RttMeasurementFlyweight();
    /** A user who sets Aeron's delay for requests has a network that reorders datagrams. */
    private final boolean isAskingAtOnce = null == System.getProperty(Configuration.NAK_UNICAST_DELAY_PROP_NAME);
    private final ReceiveBuffer socketBuffer = new ReceiveBuffer(this::extendBuffer);
    private int imageCount;
    private SourceAddresses sources;
    /** Null unless a member listens at all addresses, and is known by one of them. */
    private SecondSocket second;
    private ReadPace secondPace;

    ReceiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context,
        final DriverSockets sockets)
    {
        super(channel, dispatcher, statusIndicator, context);
        this.sockets = sockets;
        clock = context.receiverCachedNanoClock();
        pace = new ReadPace(SILENCE_SHIFT, MAX_INTERVAL_NS, clock.nanoTime());
        bytesReceived = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
        invalidPackets = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);
        mappedLength = context.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED);
        sealed = null == sockets.security ? null : new SealedReceives(sockets.security, channel, clock.nanoTime());
    }

    @Override
    public void openDatagramChannel(final AtomicCounter statusIndicator)
    {
        super.openDatagramChannel(statusIndicator);
        if (null != sockets.ownAddress && udpChannel.remoteData().getAddress().isAnyLocalAddress() &&
            0 != udpChannel.remoteData().getPort())
        {
            openOwnAddress();
        }
        sources = new SourceAddresses(receiveDatagramChannel);
        sockets.onOpen(receiveDatagramChannel, pace);
        if (sockets.isOffloading())
        {
            UdpOffload.join(receiveDatagramChannel);
        }
    }

    /** Aeron gets the socket with most traffic: that of the member's own address, unless that is on loopback. */
    private void openOwnAddress()
    {
        try
        {
            final DatagramChannel own = SecondSocket.openBeside(receiveDatagramChannel, sockets.ownAddress);
            if (null != own)
            {
                final boolean isOwnFirst = !sockets.ownAddress.isLoopbackAddress();
                second = new SecondSocket(isOwnFirst ? receiveDatagramChannel : own);
                secondPace = new ReadPace(SILENCE_SHIFT, MAX_INTERVAL_NS, clock.nanoTime());
                receiveDatagramChannel = isOwnFirst ? own : receiveDatagramChannel;
                sendDatagramChannel = receiveDatagramChannel;
                sockets.onOpen(second.channel, secondPace);
                sockets.withSecond.add(this);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Receiver's thread, in each of its cycles. */
    void pollSecond(final long nowNs)
    {
        if (!sockets.isReading || !secondPace.isDue(nowNs) || !second.channel.isOpen())
        {
            return;
        }
        final ByteBuffer datagram = second.buffer.byteBuffer();
        int count = 0;
        for (InetSocketAddress from; count < MAX_DATAGRAMS && null != (from = second.receive(datagram)); count++)
        {
            if (null == sealed || sealed.open(datagram, from, nowNs))
            {
                second.onHeard(from);
                bytesReceived.getAndAddRelease(datagram.position());
                if (dispatch(second.buffer, datagram.position(), from, 0) < datagram.position())
                {
                    sockets.onIdleWork(-1);
                }
            }
        }
        secondPace.onRead(nowNs, count > 0);
    }

    @Override
    public void close()
    {
        sockets.withSecond.remove(this);
        CloseHelper.close(second);
        super.close();
        sockets.onClose();
    }

    /** Receiver's thread. */
    @Override
    public InetSocketAddress receive(final ByteBuffer buffer)
    {
        final long nowNs = clock.nanoTime();
        if (!sockets.isReading || !pace.isDue(nowNs))
        {
            return null;
        }
        final InetSocketAddress from = read(buffer);
        pace.onRead(nowNs, null != from);
        return opened(buffer, from);
    }

    private InetSocketAddress read(final ByteBuffer buffer)
    {
        return sources.senderOf(super.receive(buffer));
    }

    /** With security: opens what was read, or else the next datagram that passes. Returns its source, or null. */
    private InetSocketAddress opened(final ByteBuffer buffer, final InetSocketAddress firstFrom)
    {
        InetSocketAddress from = firstFrom;
        final long dropsBefore = null == sealed ? 0 : sealed.dropCount();
        for (int i = 1; null != sealed && null != from && !sealed.open(buffer, from, clock.nanoTime()); i++)
        {
            // Unless the kernel joins them, the datagrams that share a seal need a read each.
            from = i < MAX_DATAGRAMS && sealed.dropCount() - dropsBefore < MAX_DROPPED_READS ? read(buffer) : null;
        }
        if (null != second && null != from)
        {
            second.onOtherSocket(from);
        }
        return from;
    }

    /** Receiver's thread: sends a status message, a request for retransmission, a measurement or an error. */
    @Override
    public int sendTo(final ByteBuffer buffer, final InetSocketAddress address)
    {
        return null == sealed ?
            toSocket(buffer, address) : sealed.send(buffer, datagram -> toSocket(datagram, address));
    }

    private int toSocket(final ByteBuffer datagram, final InetSocketAddress address)
    {
        return null != second && second.hasHeard(address) ?
            second.send(datagram, address, errorHandler) : super.sendTo(datagram, address);
    }

    /**
     * Aeron asks this for a whole read, and from 1.53 on it refuses data of an unaligned length. But the kernel may
     * have joined data with a SETUP or a measurement. {@link #dispatch} checks each of them by itself.
     */
    @Override
    public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
    {
        final boolean isData = length > DataHeaderFlyweight.HEADER_LENGTH &&
            FrameDescriptor.frameType(buffer, 0) <= HeaderFlyweight.HDR_TYPE_DATA;
        return super.isValidFrame(buffer, isData ? length & -FrameDescriptor.FRAME_ALIGNMENT : length);
    }

    /**
     * Receiver's thread, for a datagram that its cycle has read. The buffer is free after the datagram was dispatched.
     */
    @Override
    public int onDataPacket(
        final DataHeaderFlyweight firstHeader,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress from,
        final int transportIndex)
    {
        sockets.onIdleWork(dispatch(buffer, length, from, transportIndex));
        if (rereadPolicy.isWorthIt())
        {
            takeMore(buffer, transportIndex);
        }
        return length;
    }

    @Override
    public void onSetupMessage(
        final SetupFlyweight firstHeader,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress from,
        final int transportIndex)
    {
        dispatch(buffer, length, from, transportIndex);
    }

    @Override
    public void onRttMeasurement(
        final RttMeasurementFlyweight firstHeader,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress from,
        final int transportIndex)
    {
        dispatch(buffer, length, from, transportIndex);
    }

    /** Receiver's thread. */
    @Override
    public void sendStatusMessage(
        final ImageConnection[] controlAddresses,
        final int sessionId,
        final int streamId,
        final int termId,
        final int termOffset,
        final int windowLength,
        final short flags)
    {
        final StreamWindow window = sockets.windows.get(StreamKey.of(sessionId, streamId));
        if (null != window)
        {
            window.onSocket(controlAddresses, socketBuffer);
        }
        final long position = (long)termId << Integer.SIZE | termOffset;
        if (!sockets.onStatusMessage(sessionId, streamId, position, windowLength, flags, clock.nanoTime()))
        {
            super.sendStatusMessage(
                controlAddresses, sessionId, streamId, termId, termOffset, windowLength, flags);
        }
    }

    /** Receiver's thread. */
    @Override
    public void sendSetupElicitingStatusMessage(
        final int transportIndex, final InetSocketAddress controlAddress, final int sessionId, final int streamId)
    {
        setupRequests.onSent(StreamKey.of(sessionId, streamId), clock.nanoTime());
        super.sendSetupElicitingStatusMessage(transportIndex, controlAddress, sessionId, streamId);
    }

    /** The kernel gives as much as {@code net.core.rmem_max} allows. A length that the user has set stays. */
    private int extendBuffer()
    {
        try
        {
            if (null == receiveDatagramChannel)
            {
                // The sockets of a subscription with several destinations are not this class's.
                return 0;
            }
            if (null == System.getProperty(Configuration.SOCKET_RCVBUF_LENGTH_PROP_NAME) &&
                0 == udpChannel().socketRcvbufLength())
            {
                receiveDatagramChannel.setOption(StandardSocketOptions.SO_RCVBUF, StreamWindow.MAX_LENGTH);
                if (null != second)
                {
                    second.channel.setOption(StandardSocketOptions.SO_RCVBUF, StreamWindow.MAX_LENGTH);
                }
            }
            return receiveDatagramChannel.getOption(StandardSocketOptions.SO_RCVBUF);
        }
        catch (final IOException ignore)
        {
            // Some systems refuse a length above their limit, and the buffer stays as it is.
            return socketRcvbufLength();
        }
    }

    /** Receiver's thread. */
    @Override
    public void sendNakMessage(
        final ImageConnection[] controlAddresses,
        final int sessionId,
        final int streamId,
        final int termId,
        final int termOffset,
        final int length)
    {
        final StreamWindow far = sockets.farStream(sessionId, streamId);
        if (null == far || far.mayAsk(termId, termOffset, length, clock.nanoTime()))
        {
            super.sendNakMessage(controlAddresses, sessionId, streamId, termId, termOffset, length);
        }
    }

    /** Asks for what a far stream lacks before the data in {@link #header}. */
    private void findGap(final int dataLength)
    {
        final StreamWindow far = sockets.farStream(header.sessionId(), header.streamId());
        final int gapLength = null == far ? 0 : far.onData(header.termId(), header.termOffset(), dataLength);
        if (gapLength > 0 && isAskingAtOnce && null != far.sender)
        {
            sendNakMessage(far.sender, header.sessionId(), header.streamId(), header.termId(),
                header.termOffset() - gapLength, gapLength);
        }
    }

    /** For the frame in {@link #header}. A multicast sender takes requests at another address than its own. */
    private void askAgainForSetup(final InetSocketAddress from, final int transportIndex)
    {
        if (!isMulticast(transportIndex) && setupRequests.takeRepetition(streamOf(header), clock.nanoTime()))
        {
            sendSetupElicitingStatusMessage(transportIndex, from, header.sessionId(), header.streamId());
        }
    }

    private void takeMore(final UnsafeBuffer buffer, final int transportIndex)
    {
        final ByteBuffer datagram = buffer.byteBuffer();
        long total = 0;
        // Each stream makes a cycle longer, and sends heartbeats.
        final int limit = Math.max(MAX_DATAGRAMS, DATAGRAMS_PER_IMAGE * imageCount);
        for (int i = 1; i < limit; i++)
        {
            final InetSocketAddress nextFrom = opened(datagram, read(datagram));
            if (null == nextFrom)
            {
                break;
            }
            total += datagram.position();
            receiveHook(buffer, datagram.position(), nextFrom);
            // The driver counts only the first datagram, which may be a heartbeat.
            if (dispatch(buffer, datagram.position(), nextFrom, transportIndex) < datagram.position())
            {
                sockets.onIdleWork(-1);
            }
        }
        rereadPolicy.onLook(total > 0);
        if (total > 0)
        {
            bytesReceived.getAndAddRelease(total);
        }
    }

    /**
     * Takes one datagram, or several that the kernel has joined or the sender has {@link PackedDatagram packed}.
     *
     * @return the length of the heartbeats among them, from which nothing follows.
     */
    private int dispatch(
        final UnsafeBuffer buffer, final int length, final InetSocketAddress from, final int transportIndex)
    {
        int idleLength = 0;
        int runLength;
        for (int at = 0; at < length; at += runLength)
        {
            runLength = ContiguousFrames.length(buffer, at, length);
            run.wrap(buffer, at, runLength);
            if (runLength < leastLength(run, runLength) || !super.isValidFrame(run, runLength) ||
                null != sealed && !sealed.admit(run, clock.nanoTime()))
            {
                continue;
            }
            header.wrap(run, 0, runLength);
            // Aeron would read and write at any offset. A SETUP has its own at the same place.
            if (0 != (header.termOffset() & INVALID_OFFSET_BITS) &&
                HeaderFlyweight.HDR_TYPE_RTTM != header.headerType())
            {
                invalidPackets.increment();
                continue;
            }
            switch (header.headerType())
            {
                case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD ->
                {
                    idleLength += 0 == header.frameLength() ? runLength : 0;
                    onData(runLength, from, transportIndex);
                }
                case HeaderFlyweight.HDR_TYPE_SETUP ->
                    onSetup(new SetupFlyweight(run), runLength, from, transportIndex);
                case HeaderFlyweight.HDR_TYPE_RTTM ->
                {
                    measurement.wrap(run, 0, runLength);
                    super.onRttMeasurement(measurement, run, runLength, from, transportIndex);
                }
                default ->
                {
                    // No such frame is sent to a receiver.
                }
            }
        }
        return idleLength;
    }

    /** Takes the frames in {@link #run}, or a heartbeat. */
    private void onData(final int length, final InetSocketAddress from, final int transportIndex)
    {
        final boolean isHeartbeat = 0 == header.frameLength();
        final StreamWindow stream = sockets.windows.get(streamOf(header));
        findGap(isHeartbeat ? 0 : length);
        if (0 == super.onDataPacket(header, run, length, from, transportIndex))
        {
            askAgainForSetup(from, transportIndex);
        }
        if (!isHeartbeat)
        {
            sockets.onStream(header.streamId());
        }
        if (null != stream)
        {
            sockets.activeStreams.activate(stream);
            if (!isHeartbeat)
            {
                stream.mark.set();
            }
        }
    }

    /** A SETUP that the member has no room for is dropped before Aeron allocates anything. Its sender repeats it. */
    private void onSetup(
        final SetupFlyweight setup, final int length, final InetSocketAddress from, final int transportIndex)
    {
        if (!isPossible(setup))
        {
            invalidPackets.increment();
            return;
        }
        final ClientStreams gate =
            GroupStreams.isWithin(setup.streamId(), GroupStreams.CLIENTS, 1) ? sockets.clientStreams : null;
        final StreamNeed need = null == gate ? null : needOf(setup);
        final int countBefore = imageCount;
        final ConductorQueue queue = sockets.conductorQueue;
        final long offeredBefore = queue.offeredCount();
        if (null == gate ||
            gate.admits(streamOf(header), from, setup.termLength(), need, imageCount + queue.openingCount(),
            mappedLength.get() + queue.openingLength(), clock.nanoTime()))
        {
            sockets.onSetup();
            setupRequests.onSetup(streamOf(header));
            super.onSetupMessage(setup, run, length, from, transportIndex);
        }
        // Aeron 1.51 has opened the stream by now. A later version has only asked its conductor.
        final boolean isOpening = queue.offeredCount() > offeredBefore;
        if (null != gate && (isOpening || imageCount > countBefore))
        {
            if (isOpening)
            {
                queue.onOpening(TermLengths.streamLength(setup.termLength()));
            }
            gate.onAccepted(streamOf(header), setup.termLength());
        }
    }

    /** No Aeron sends any other SETUP. The driver would reject it, and remember its session for ever. */
    private static boolean isPossible(final SetupFlyweight setup)
    {
        final int termLength = setup.termLength();
        final int mtuLength = setup.mtuLength();
        return BitUtil.isPowerOfTwo(termLength) && termLength >= LogBufferDescriptor.TERM_MIN_LENGTH &&
            mtuLength > DataHeaderFlyweight.HEADER_LENGTH && 0 == mtuLength % FrameDescriptor.FRAME_ALIGNMENT &&
            mtuLength <= Math.min(Configuration.MAX_UDP_PAYLOAD_LENGTH, termLength / 2);
    }

    private StreamNeed needOf(final SetupFlyweight setup)
    {
        return ClientStreams.GROWTH_TERM_ID == setup.initialTermId() ? StreamNeed.GROWTH :
            null == sealed ? StreamNeed.CLIENT : sealed.need();
    }

    /** Conductor's thread, which is the receiver's in a member's driver. */
    @Override
    public void incRefImages()
    {
        super.incRefImages();
        imageCount++;
        if (MANY_IMAGES == imageCount)
        {
            socketBuffer.extend();
        }
    }

    @Override
    public void decRefImages()
    {
        super.decRefImages();
        imageCount--;
    }

    /** A SETUP has its ids at the same place as data. */
    private static long streamOf(final DataHeaderFlyweight frame)
    {
        return StreamKey.of(frame.sessionId(), frame.streamId());
    }

    /** Aeron checks only the first eight bytes of a header. A stray datagram of another program may end after them. */
    private static int leastLength(final UnsafeBuffer frame, final int length)
    {
        return length < HeaderFlyweight.MIN_HEADER_LENGTH ? 0 : switch (FrameDescriptor.frameType(frame, 0))
        {
            case HeaderFlyweight.HDR_TYPE_SETUP -> SetupFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_RTTM -> RttMeasurementFlyweight.HEADER_LENGTH;
            default -> DataHeaderFlyweight.HEADER_LENGTH;
        };
    }
}
