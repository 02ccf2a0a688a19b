package io.ukehi.internal.transport;

import io.ukehi.internal.aeron.Caller;
import io.ukehi.internal.aeron.Outlet;
import org.agrona.DirectBuffer;

/**
 * The network below a {@link ClientGateway}. {@link AeronGatewayPort} implements it with Aeron, and the simulator
 * without. It belongs to the duty-cycle thread, and no method blocks.
 */
public interface GatewayPort extends AutoCloseable
{
    /** Takes the messages of clients. {@link #poll} throws its exceptions. */
    interface Receiver
    {
        /**
         * Handles a whole message.
         *
         * @param caller who has sent it; null with security off.
         * @return false if there is no room for it now. A later poll offers it again, before the sender's next one.
         */
        boolean onMessage(Caller caller, DirectBuffer buffer, int offset, int length);
    }

    /** Starts to open a connection to a client. */
    Outlet open(String channel, int streamId);

    /** Reads from all clients in turn, at most so many fragments. Returns their number. */
    int poll(Receiver receiver, int fragmentLimit);

    /** Frees what belonged to clients that have gone. Returns work done. */
    int doWork();

    @Override
    void close();
}
