package io.ukehi.internal.transport;

import io.aeron.Aeron;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.ukehi.internal.aeron.AsyncPublication;
import io.ukehi.internal.aeron.Caller;
import io.ukehi.internal.aeron.DriverSecurity;
import io.ukehi.internal.aeron.Outlet;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Reaches clients through Aeron: over UDP, and over IPC on the same machine. */
public final class AeronGatewayPort implements GatewayPort
{
    private final Aeron aeron;
    private final int streamId;
    /** Null with security off. */
    private final DriverSecurity security;
    /** Ingress over UDP; null if there is none. */
    private final ClientIngress udp;
    /** Ingress over IPC; null if there is none. */
    private final ClientIngress ipc;
    private Receiver receiver;
    private boolean isIpcFirst;

    /**
     * Opens the subscriptions for clients, and waits for the media driver to do so.
     *
     * @param aeron    client of the node; the caller closes it.
     * @param security of the node's driver, which tells who has sent a message; null for none.
     */
    public AeronGatewayPort(final Aeron aeron, final ClientGatewayConfig config, final DriverSecurity security)
    {
        this.aeron = aeron;
        this.security = security;
        streamId = config.ingressStreamId;
        final int longest = ClientAdapter.COMMAND_OVERHEAD_LENGTH + config.maxCommandLength;
        udp = null == config.ingressChannel ? null :
            new ClientIngress(aeron, config.ingressChannel, streamId, this::onUdpMessage, longest);
        ipc = !config.isIpcIngress ? null :
            new ClientIngress(aeron, "aeron:ipc", streamId + config.nodeId, this::onIpcMessage, longest);
    }

    @Override
    public Outlet open(final String channel, final int responseStreamId)
    {
        return new AsyncPublication(aeron, channel, responseStreamId);
    }

    /** UDP and IPC share the limit, and take turns to be first. */
    @Override
    public int poll(final Receiver to, final int fragmentLimit)
    {
        receiver = to;
        isIpcFirst = !isIpcFirst;
        final ClientIngress first = isIpcFirst ? ipc : udp;
        final ClientIngress second = isIpcFirst ? udp : ipc;
        final int count = null == first ? 0 : first.poll(fragmentLimit);
        return count + (null == second ? 0 : second.poll(fragmentLimit - count));
    }

    /** The owner of a stream is looked up after its message was read, so it is never an earlier one. */
    private Action onUdpMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        return deliver(
            null == security ? null : security.callerOf(udp.image().sessionId(), streamId), buffer, offset, length);
    }

    private Action onIpcMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        return deliver(null == security ? null : Caller.LOCAL, buffer, offset, length);
    }

    private Action deliver(final Caller caller, final DirectBuffer buffer, final int offset, final int length)
    {
        return receiver.onMessage(caller, buffer, offset, length) ? Action.CONTINUE : Action.ABORT;
    }

    @Override
    public int doWork()
    {
        return (null == udp ? 0 : udp.doWork()) + (null == ipc ? 0 : ipc.doWork());
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(udp, ipc);
    }
}
