package io.ukehi.bridge;

import io.aeron.CommonContext;
import io.aeron.DirectBufferVector;
import io.aeron.cluster.service.ClientSession;
import io.aeron.logbuffer.BufferClaim;
import org.agrona.DirectBuffer;

/** A client's session, as the service sees it. The client connects through a gateway, or is a {@code UkehiClient}. */
final class BridgeSession implements ClientSession, Outgoing.Target
{
    /** In place of an owner: its gateway is gone, and none has taken it over yet. */
    static final long ORPHAN = 0;

    /** In place of a group: the client is a {@code UkehiClient}. */
    static final String NO_GATEWAY = "";

    /** In place of a group: the session was imported, and any gateway that can reach its client may take it over. */
    static final String ANY_GATEWAY = "*";

    /** In place of a group: the session was imported while it was being closed, so no gateway takes it over. */
    static final String CLOSING = "-";

    /** The session in Ukehi that gets its messages: that of its gateway, or the client's own. */
    long owner;
    String group;
    /** Cluster time at which an orphan ends; 0 if it has an owner, or was imported and no term has begun since. */
    long deadlineNs;
    boolean isClosing;
    /** Whether the {@link BridgeState} has it. A service may keep a session after its end. */
    boolean isOpen;
    private final ServiceHost host;
    private final long id;
    private final int responseStreamId;
    private final String responseChannel;
    private final byte[] principal;

    BridgeSession(
        final ServiceHost host,
        final long id,
        final int responseStreamId,
        final String group,
        final String responseChannel,
        final byte[] principal)
    {
        this.host = host;
        this.id = id;
        this.responseStreamId = responseStreamId;
        this.group = group;
        this.responseChannel = responseChannel;
        this.principal = principal;
    }

    boolean isOfGateway()
    {
        return !group.isEmpty();
    }

    /** Whether a gateway of a group may take it over. */
    boolean fits(final String otherGroup)
    {
        return group.equals(otherGroup) || ANY_GATEWAY.equals(group) &&
            otherGroup.startsWith(GatewayProtocol.IPC_GROUP) == responseChannel.startsWith(CommonContext.IPC_CHANNEL);
    }

    @Override
    public long id()
    {
        return id;
    }

    @Override
    public int responseStreamId()
    {
        return responseStreamId;
    }

    @Override
    public String responseChannel()
    {
        return responseChannel;
    }

    @Override
    public byte[] encodedPrincipal()
    {
        return principal;
    }

    @Override
    public void close()
    {
        if (null != host.cluster.getClientSession(id))
        {
            host.cluster.closeClientSession(id);
        }
    }

    @Override
    public boolean isClosing()
    {
        return isClosing;
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return host.outgoing().offer(this, buffer, offset, length);
    }

    @Override
    public long offer(final DirectBufferVector[] vectors)
    {
        return host.outgoing().offer(this, vectors);
    }

    @Override
    public long tryClaim(final int length, final BufferClaim bufferClaim)
    {
        return host.outgoing().claim(this, length, bufferClaim);
    }

    @Override
    public void send(final DirectBuffer buffer, final int offset, final int length)
    {
        host.push(this, buffer, offset, length);
    }

    @Override
    public String toString()
    {
        return "ClientSession{id=" + id + ", responseStreamId=" + responseStreamId + ", responseChannel='" +
            responseChannel + "', isClosing=" + isClosing + '}';
    }
}
