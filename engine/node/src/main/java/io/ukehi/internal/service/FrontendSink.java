package io.ukehi.internal.service;

import io.ukehi.codecs.client.StreamCode;
import io.ukehi.internal.connection.Outlet;
import io.ukehi.internal.replica.StreamSink;
import io.ukehi.internal.transport.ClientFrontend;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Sends streams through the node's current frontend. Only the duty-cycle thread uses it. */
final class FrontendSink implements StreamSink
{
    private final Supplier<ClientFrontend> frontend;

    FrontendSink(final Supplier<ClientFrontend> frontend)
    {
        this.frontend = frontend;
    }

    @Override
    public int send(
        final long clientId,
        final long subscriptionId,
        final long sentBefore,
        final long history,
        final long position,
        final int remaining,
        final StreamCode code,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final int result = frontend.get().stream(
            clientId, subscriptionId, sentBefore, history, position, remaining, code, buffer, offset, length);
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
        return frontend.get().hasRoomForStream(clientId);
    }

    @Override
    public boolean isConnected(final long clientId)
    {
        return frontend.get().isConnected(clientId);
    }
}
