package io.ukehi.node;

import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.aeron.AsyncPublication;
import io.ukehi.internal.replica.StreamSink;
import org.agrona.DirectBuffer;

/** Sends streams through the node's present gateway. Duty-cycle thread. */
final class GatewaySink implements StreamSink
{
    private final NodeAeron aeron;

    GatewaySink(final NodeAeron aeron)
    {
        this.aeron = aeron;
    }

    @Override
    public int send(
        final long clientId,
        final long subscriptionId,
        final long sentBefore,
        final long position,
        final int remaining,
        final StreamCode code,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final int result = aeron.gateway().stream(
            clientId, subscriptionId, sentBefore, position, remaining, code, buffer, offset, length);
        return switch (result)
        {
            case AsyncPublication.SENT -> SENT;
            case AsyncPublication.LATER -> LATER;
            default -> GONE;
        };
    }

    @Override
    public boolean isConnected(final long clientId)
    {
        return aeron.gateway().isConnected(clientId);
    }
}
