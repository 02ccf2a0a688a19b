package io.ukehi.internal.transport;

import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;

/**
 * The network below a {@link ClientFrontend}. {@link AeronFrontendPort} implements it with Aeron, and the simulator
 * without. It belongs to the duty-cycle thread, and no method blocks.
 */
public interface FrontendPort extends AutoCloseable
{
    /** Starts to open a connection to a client. */
    Outlet open(String channel, int streamId);

    /**
     * Reads from all clients in turn, at most so many fragments. Returns their number. Throws what a
     * receiver throws.
     *
     * @param local gets the images of clients on the same media driver, whose numbers a remote client may choose too.
     */
    int poll(FragmentReceiver remote, FragmentReceiver local, int fragmentLimit);

    /** Who has sent the fragment that the receiver is given; null with security off. */
    Caller caller();

    boolean hasImage(int image);

    /** Reports the images that have ended. Returns their number. */
    int doWork(FragmentReceiver remote, FragmentReceiver local);

    @Override
    void close();
}
