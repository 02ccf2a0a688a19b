package io.ukehi.internal.aeron.socket;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.DefaultUnicastFlowControlSupplier;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.ukehi.internal.aeron.stream.StreamKey;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.status.CountersManager;

/**
 * Gives each publication of a media driver a {@link TailProbe}, and sends the probes. A probe is an ordinary heartbeat
 * of Aeron, so every receiver understands it. Aeron asks a publication's flow control in each cycle without data, and
 * that is where the probes are timed.
 * <p>
 * Owned by the thread that runs the whole driver.
 */
final class TailProbes
{
    /** The probes of a far stream begin after this part of its round trip. */
    private static final int ROUND_TRIP_DIVISOR = 4;
    private static final long MEASURE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long AERONS_LINGER = -1;

    private record Stream(SendEndpoint endpoint, TailProbe probe)
    {
    }

    private final DriverSockets sockets;
    /** By {@link StreamKey#of}. */
    private final Long2ObjectHashMap<Stream> streams = new Long2ObjectHashMap<>();
    private final DataHeaderFlyweight heartbeat =
        new DataHeaderFlyweight(ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH));
    /** For the request that Aeron is about to answer. */
    private long lingerNs = AERONS_LINGER;

    TailProbes(final DriverSockets sockets)
    {
        this.sockets = sockets;
        heartbeat.version(HeaderFlyweight.CURRENT_VERSION).flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA);
    }

    /** Sets up a driver's context. What Aeron's own properties or a channel say about flow control stays. */
    void applyTo(final MediaDriver.Context context)
    {
        if (null != System.getProperty(Configuration.UNICAST_FLOW_CONTROL_STRATEGY_PROP_NAME) ||
            null != System.getProperty(Configuration.UNICAST_FLOW_CONTROL_STRATEGY_SUPPLIER_PROP_NAME))
        {
            return;
        }
        final FlowControlSupplier aerons = new DefaultUnicastFlowControlSupplier();
        context.unicastFlowControlSupplier((channel, streamId, registrationId) ->
            channel.isResponseControlMode() || channel.channelUri().containsKey(CommonContext.FLOW_CONTROL_PARAM_NAME) ?
            aerons.newInstance(channel, streamId, registrationId) : new Probing());
        if (null == System.getProperty(Configuration.RETRANSMIT_UNICAST_LINGER_PROP_NAME))
        {
            context.retransmitUnicastLingerGenerator(
                () -> AERONS_LINGER == lingerNs ? context.retransmitUnicastLingerNs() : lingerNs);
        }
    }

    void add(final int sessionId, final int streamId, final SendEndpoint endpoint)
    {
        streams.put(StreamKey.of(sessionId, streamId), new Stream(endpoint, new TailProbe()));
    }

    void remove(final int sessionId, final int streamId)
    {
        streams.remove(StreamKey.of(sessionId, streamId));
    }

    /** A publication has sent a routine message, in a frame of so many bytes. */
    void onRoutine(final int sessionId, final int streamId, final int length)
    {
        final Stream stream = streams.get(StreamKey.of(sessionId, streamId));
        if (null != stream)
        {
            stream.probe.onRoutine(length);
        }
    }

    /** Called before Aeron answers a request for lost datagrams. */
    void onRequest(final NakFlyweight request, final long nowNs)
    {
        final Stream stream = streams.get(StreamKey.of(request.sessionId(), request.streamId()));
        lingerNs = null == stream || stream.endpoint.udpChannel().hasGroupSemantics() ? AERONS_LINGER :
            stream.probe.onRequest((long)request.termId() << Integer.SIZE | request.termOffset(), nowNs);
    }

    private final class Probing extends UnicastFlowControl
    {
        private int sessionId;
        private int streamId;
        private int initialTermId;
        private int termLength;
        /** Null until the sender has the publication. */
        private Stream stream;
        private long measuredNs;

        @Override
        public void initialize(
            final MediaDriver.Context context,
            final CountersManager counters,
            final UdpChannel channel,
            final int newStreamId,
            final int newSessionId,
            final long registrationId,
            final int newInitialTermId,
            final int newTermLength)
        {
            super.initialize(
                context, counters, channel, newStreamId, newSessionId, registrationId, newInitialTermId, newTermLength);
            sessionId = newSessionId;
            streamId = newStreamId;
            initialTermId = newInitialTermId;
            termLength = newTermLength;
        }

        @Override
        public long onIdle(final long nowNs, final long limit, final long position, final boolean isEnded)
        {
            stream = null == stream ? streams.get(StreamKey.of(sessionId, streamId)) : stream;
            if (null != stream)
            {
                probe(position, nowNs);
            }
            return limit;
        }

        private void probe(final long position, final long nowNs)
        {
            final TailProbe probe = stream.probe;
            if (Math.abs(nowNs - measuredNs) >= MEASURE_INTERVAL_NS)
            {
                measuredNs = nowNs;
                probe.delayNs = Math.max(
                    TailProbe.NEAR_DELAY_NS, sockets.farRoundTripNs(stream.endpoint.host()) / ROUND_TRIP_DIVISOR);
            }
            long untilNs = probe.untilProbeNs(position, nowNs);
            if (untilNs <= 0)
            {
                send(position);
                probe.onProbe(nowNs);
                untilNs = probe.untilProbeNs(position, nowNs);
            }
            if (TailProbe.NEVER != untilNs)
            {
                sockets.comeBackIn(untilNs);
                // Each stream has a probe ready after each message, so only those that need it are on time.
                if (probe.isLossy())
                {
                    sockets.activeStreams.activate(sessionId, streamId);
                }
            }
        }

        private void send(final long position)
        {
            heartbeat.sessionId(sessionId).streamId(streamId).termOffset((int)position & termLength - 1)
                .termId(LogBufferDescriptor.computeTermIdFromPosition(
                    position, LogBufferDescriptor.positionBitsToShift(termLength), initialTermId));
            stream.endpoint.write(heartbeat.byteBuffer().clear());
        }
    }
}
