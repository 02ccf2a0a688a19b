package io.ukehi.internal.aeron.encryption;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.connection.StreamNeed;
import io.ukehi.statemachine.ClientIdentity;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.agrona.concurrent.UnsafeBuffer;

/** The security of a socket for receiving. Only a member's client port takes clients. Driver's thread. */
public final class SealedReceives
{
    private static final int FIRST_STREAMS_OF_NAME = 4;

    private final Sealer sealer;
    private final boolean isMembersOnly;
    private final StreamOwners owners;
    private final UnsafeBuffer reply = new UnsafeBuffer(0, 0);

    public SealedReceives(final DriverSecurity security, final UdpChannel channel, final long nowNs)
    {
        DriverSecurity.check(channel);
        sealer = security.sealer;
        isMembersOnly = !security.isClientPort(channel.remoteData());
        owners = new StreamOwners(nowNs);
        if (!isMembersOnly)
        {
            security.clientStreams = owners;
        }
    }

    /** As {@link Sealer#open}. */
    public boolean open(final ByteBuffer buffer, final InetSocketAddress from, final long nowNs)
    {
        return sealer.open(buffer, from, isMembersOnly, nowNs);
    }

    /** Rises when {@link #open} drops a datagram, and not when it keeps a part of a message for later. */
    public long dropCount()
    {
        return sealer.dropCount.get();
    }

    /** Whether the sender of what was opened last owns the stream of a run of frames in it. */
    public boolean admit(final UnsafeBuffer run, final long nowNs)
    {
        final int at = HeaderFlyweight.HDR_TYPE_RTTM == FrameDescriptor.frameType(run, 0) ?
            Sealer.CONTROL_IDS_OFFSET : DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
        if (owners.admit(
            sealer.sender, run.getInt(at, LITTLE_ENDIAN), run.getInt(at + Integer.BYTES, LITTLE_ENDIAN), nowNs))
        {
            return true;
        }
        sealer.drop(DropReason.NOT_ALLOWED);
        return false;
    }

    /** How much the sender of what was opened last needs a new stream. */
    public StreamNeed need()
    {
        final ClientIdentity identity = null == sealer.sender ? null : sealer.sender.identity();
        if (null == identity)
        {
            return StreamNeed.CLIENT;
        }
        return identity.role().includes(ClientIdentity.Role.ADMIN) ? StreamNeed.OPERATOR :
            owners.countOf(identity.name()) <= FIRST_STREAMS_OF_NAME ? StreamNeed.NEWCOMER : StreamNeed.CLIENT;
    }

    /**
     * Seals a status message or the like for the owner of its stream. Without a key it counts as sent and lost.
     *
     * @return the plain length, or 0 if the socket has not taken it.
     */
    public int send(final ByteBuffer plain, final ToIntFunction<ByteBuffer> socket)
    {
        final int length = plain.remaining();
        reply.wrap(plain);
        final int at = plain.position() + Sealer.CONTROL_IDS_OFFSET;
        final StreamOwners.Owner owner =
            owners.get(reply.getInt(at, LITTLE_ENDIAN), reply.getInt(at + Integer.BYTES, LITTLE_ENDIAN));
        if (null != owner && null == owner.partner)
        {
            return socket.applyAsInt(plain);
        }
        return null == owner || !sealer.seal(owner.partner, plain) || socket.applyAsInt(sealer.outgoing) > 0 ?
            length : 0;
    }
}
