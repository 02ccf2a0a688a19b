package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.ukehi.internal.aeron.encryption.Caller;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.aeron.stream.AsyncPublication;
import io.ukehi.internal.connection.FragmentReceiver;
import io.ukehi.internal.connection.Outlet;
import org.agrona.CloseHelper;

/** Reaches clients through Aeron: over UDP, and over IPC on the same machine. */
public final class AeronFrontendPort implements FrontendPort
{
    private final Aeron aeron;
    private final int streamId;
    /** Null with security off. */
    private final DriverSecurity security;
    /** Ingress over UDP; null if there is none. */
    private final ClientIngress udp;
    /** Ingress over IPC; null if there is none. */
    private final ClientIngress ipc;
    private ClientIngress polled;
    private boolean isIpcFirst;

    /**
     * Opens the subscriptions for clients, and waits for the media driver to do so.
     *
     * @param aeron    client of the node; the caller closes it.
     * @param security of the node's driver, which tells who has sent a message; null for none.
     */
    public AeronFrontendPort(final Aeron aeron, final ClientFrontendConfig config, final DriverSecurity security)
    {
        this.aeron = aeron;
        this.security = security;
        streamId = config.ingressStreamId;
        udp = null == config.ingressChannel ? null : new ClientIngress(aeron, config.ingressChannel, streamId);
        ipc = !config.isIpcIngress ? null : new ClientIngress(aeron, "aeron:ipc", config.ipcStreamId());
    }

    @Override
    public Outlet open(final String channel, final int responseStreamId)
    {
        return new AsyncPublication(
            aeron, channel, responseStreamId, ClientRinger.of(aeron, channel, responseStreamId));
    }

    /** UDP and IPC share the limit, and take turns to be first. */
    @Override
    public int poll(final FragmentReceiver remote, final FragmentReceiver local, final int fragmentLimit)
    {
        isIpcFirst = !isIpcFirst;
        polled = isIpcFirst ? ipc : udp;
        final int count = null == polled ? 0 : polled.poll(isIpcFirst ? local : remote, fragmentLimit);
        polled = isIpcFirst ? udp : ipc;
        return count + (null == polled ? 0 : polled.poll(isIpcFirst ? remote : local, fragmentLimit - count));
    }

    /** The owner of a stream is looked up after its message was read, so it is never an earlier one. */
    @Override
    public Caller caller()
    {
        if (null == security)
        {
            return null;
        }
        return polled == ipc ? Caller.LOCAL : security.callerOf(udp.image().sessionId(), streamId);
    }

    @Override
    public boolean hasImage(final int image)
    {
        return polled.hasImage(image);
    }

    @Override
    public int doWork(final FragmentReceiver remote, final FragmentReceiver local)
    {
        return (null == udp ? 0 : udp.doWork(remote)) + (null == ipc ? 0 : ipc.doWork(local));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(udp, ipc);
    }
}
