package io.ukehi.internal.service;

import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.replica.StreamSink;
import io.ukehi.internal.transport.ClientGateway;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Sends streams through the node's present gateway. Duty-cycle thread. */
final class GatewaySink implements StreamSink
{
    private final Supplier<ClientGateway> gateway;

    GatewaySink(final Supplier<ClientGateway> gateway)
    {
        this.gateway = gateway;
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
        final int result = gateway.get().stream(
            clientId, subscriptionId, sentBefore, position, remaining, code, buffer, offset, length);
        return switch (result)
        {
            case Outlet.SENT -> SENT;
            case Outlet.LATER -> LATER;
            default -> GONE;
        };
    }

    @Override
    public boolean hasRoom(final long clientId)
    {
        return gateway.get().hasRoomForStream(clientId);
    }

    @Override
    public boolean isConnected(final long clientId)
    {
        return gateway.get().isConnected(clientId);
    }
}
