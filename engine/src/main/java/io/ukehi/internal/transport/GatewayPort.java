package io.ukehi.internal.transport;

import io.ukehi.internal.aeron.Caller;
import io.ukehi.internal.connection.MessageAssembler;
import io.ukehi.internal.connection.Outlet;
import org.agrona.DirectBuffer;

/**
 * The network below a {@link ClientGateway}. {@link AeronGatewayPort} implements it with Aeron, and the simulator
 * without. It belongs to the duty-cycle thread, and no method blocks.
 */
public interface GatewayPort extends AutoCloseable
{
    /** Takes what clients send. {@link #poll} throws its exceptions. */
    interface Receiver
    {
        /**
         * As {@link MessageAssembler#onFragment}. A later poll offers a fragment again before the sender's next one.
         */
        boolean onFragment(int image, int flags, int messageLength, DirectBuffer buffer, int offset, int length);

        void onImageLost(int image);
    }

    /** Starts to open a connection to a client. */
    Outlet open(String channel, int streamId);

    /**
     * Reads from all clients in turn, at most so many fragments. Returns their number.
     *
     * @param local gets the images of clients on the same media driver, whose numbers a remote client may choose too.
     */
    int poll(Receiver remote, Receiver local, int fragmentLimit);

    /** Who has sent the fragment that the receiver is given; null with security off. */
    Caller caller();

    boolean hasImage(int image);

    /** Reports the images that have ended. Returns their number. */
    int doWork(Receiver remote, Receiver local);

    @Override
    void close();
}
