package io.ukehi.internal.aeron.encryption;

import io.aeron.driver.FlowControl;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.ukehi.internal.aeron.stream.StreamKey;
import java.net.InetSocketAddress;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.status.CountersManager;

/**
 * Notes the process for which a stream of answers is sealed. Publications to one address share an endpoint, and Aeron
 * shows the channel of each one only to its flow control. So this class wraps the flow control that the stream would
 * have without security, and leaves all decisions to it. Driver's thread.
 */
final class AnswerStream implements FlowControl
{
    private final FlowControl next;
    private final Long2LongHashMap answers;
    private final long process;
    private long stream;

    /** @param answers gets the process under the stream's key, for as long as the stream lives. */
    AnswerStream(final FlowControl next, final Long2LongHashMap answers, final long process)
    {
        this.next = next;
        this.answers = answers;
        this.process = process;
    }

    @Override
    public void initialize(
        final MediaDriver.Context context,
        final CountersManager counters,
        final UdpChannel channel,
        final int streamId,
        final int sessionId,
        final long registrationId,
        final int initialTermId,
        final int termLength)
    {
        next.initialize(context, counters, channel, streamId, sessionId, registrationId, initialTermId, termLength);
        stream = StreamKey.of(sessionId, streamId);
        answers.put(stream, process);
    }

    @Override
    public void close()
    {
        answers.remove(stream);
        next.close();
    }

    @Override
    public long onStatusMessage(
        final StatusMessageFlyweight message,
        final InetSocketAddress from,
        final long limit,
        final int initialTermId,
        final int positionBitsToShift,
        final long nowNs)
    {
        return next.onStatusMessage(message, from, limit, initialTermId, positionBitsToShift, nowNs);
    }

    @Override
    public void onTriggerSendSetup(final StatusMessageFlyweight message, final InetSocketAddress from, final long nowNs)
    {
        next.onTriggerSendSetup(message, from, nowNs);
    }

    @Override
    public long onSetup(
        final SetupFlyweight setup,
        final long limit,
        final long position,
        final int positionBitsToShift,
        final long nowNs)
    {
        return next.onSetup(setup, limit, position, positionBitsToShift, nowNs);
    }

    @Override
    public void onError(final ErrorFlyweight error, final InetSocketAddress from, final long nowNs)
    {
        next.onError(error, from, nowNs);
    }

    @Override
    public long onIdle(final long nowNs, final long limit, final long position, final boolean isEnded)
    {
        return next.onIdle(nowNs, limit, position, isEnded);
    }

    @Override
    public boolean hasRequiredReceivers()
    {
        return next.hasRequiredReceivers();
    }

    @Override
    public int maxRetransmissionLength(final int termOffset, final int length, final int termLength, final int mtu)
    {
        return next.maxRetransmissionLength(termOffset, length, termLength, mtu);
    }
}
