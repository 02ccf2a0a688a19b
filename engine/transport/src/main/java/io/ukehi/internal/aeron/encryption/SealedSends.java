package io.ukehi.internal.aeron.encryption;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.aeron.offload.GatheringSocket;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.security.DatagramKey;
import io.ukehi.internal.security.KeyLink;
import io.ukehi.internal.security.Partner;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The security of a socket for sending. A stream that answers a client is sealed for the process that has asked, and
 * any other one for the member at the socket's address. Driver's thread.
 */
public final class SealedSends
{
    final KeyLink member;
    private final DriverSecurity security;
    private final Sealer sealer;
    private final KeyLink self;
    private final ToIntFunction<ByteBuffer> socket;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    /**
     * Sealed datagrams for a member wait here one after the other, to be sent together. Null until one is long enough
     * for that. Those for a client wait in one of the {@link AnswerBatches}.
     */
    private ByteBuffer ownBatch;
    /** Null unless it has asked for one of those. */
    private GatheringSocket borrower;
    private int batchEnd;

    /** @param socket sends a datagram, or lets it wait. Returns 0 if it has done neither. */
    public SealedSends(final DriverSecurity security, final UdpChannel channel, final ToIntFunction<ByteBuffer> socket)
    {
        DriverSecurity.check(channel);
        this.security = security;
        this.socket = socket;
        sealer = security.sealer;
        member = security.newLink();
        self = security.newLink();
    }

    /**
     * Without a key a datagram counts as sent and lost. Aeron repeats it.
     *
     * @param gathering the socket, if datagrams may wait in it; otherwise null.
     * @return the plain length, or 0 if the datagram must be sent again.
     */
    public int send(
        final ByteBuffer plain, final InetSocketAddress to, final GatheringSocket gathering, final long nowNs)
    {
        final int length = plain.remaining();
        frame.wrap(plain);
        final boolean isMeasurement = HeaderFlyweight.HDR_TYPE_RTTM ==
            frame.getShort(plain.position() + HeaderFlyweight.TYPE_FIELD_OFFSET, LITTLE_ENDIAN);
        final long process = processAt(plain.position() + (isMeasurement ?
            Sealer.CONTROL_IDS_OFFSET : DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET));
        final KeyLink link = linkTo(process);
        if (null != link)
        {
            link.onSend(link == self ? security.ownAddress() : to, nowNs);
        }
        final Partner receiver = null == link ? security.keyring.partner(process) : link.partner();
        if (null == receiver && sealer.isPlainAllowed && (link == member || Caller.PLAIN.process() == process))
        {
            return socket.applyAsInt(plain);
        }
        final int sealedLength = length + DatagramKey.OVERHEAD;
        if (null == gathering || sealedLength < GatheringSocket.MIN_LENGTH && !gathering.isWaiting())
        {
            return !sealer.seal(receiver, plain, sealer.single, 0) || socket.applyAsInt(sealer.single) > 0 ? length : 0;
        }
        final ByteBuffer batch = batchFor(link, gathering);
        if (null == batch)
        {
            return !sealer.seal(receiver, plain, sealer.single, 0) || gathering.sendNow(sealer.single) > 0 ? length : 0;
        }
        if (batchEnd + sealedLength > batch.capacity() && !gathering.flush())
        {
            return 0;
        }
        batchEnd = gathering.isWaiting() ? batchEnd : 0;
        if (sealer.seal(receiver, plain, batch, batchEnd))
        {
            if (0 == socket.applyAsInt(batch))
            {
                return 0;
            }
            batchEnd += sealedLength;
        }
        return length;
    }

    /** Null if there is none now. A member has its own, so that clients cannot slow down replication. */
    private ByteBuffer batchFor(final KeyLink link, final GatheringSocket gathering)
    {
        if (null == ownBatch && link == member)
        {
            ownBatch = ByteBuffer.allocateDirect(DatagramKey.MAX_LENGTH);
        }
        if (null != ownBatch)
        {
            return ownBatch;
        }
        borrower = gathering;
        return sealer.answerBatches.lendTo(gathering);
    }

    /** Opens a status message or the like. Returns whether it is from the receiver of the stream that it names. */
    public boolean open(final ByteBuffer datagram, final InetSocketAddress from, final long nowNs)
    {
        if (!sealer.open(datagram, from, false, nowNs))
        {
            return false;
        }
        if (null == sealer.sender)
        {
            return true;
        }
        frame.wrap(datagram);
        final long process = processAt(Sealer.CONTROL_IDS_OFFSET);
        final KeyLink link = linkTo(process);
        // Otherwise the ids would be those of an earlier datagram in this buffer.
        final boolean hasIds = datagram.position() >= Sealer.CONTROL_IDS_OFFSET + Long.BYTES;
        if (!hasIds || (null == link ? sealer.sender.number != process : sealer.sender != link.partner()))
        {
            sealer.drop(DropReason.NOT_ALLOWED);
            return false;
        }
        if (null != link)
        {
            link.onHeard(nowNs);
        }
        return true;
    }

    /** In all frames the id of the stream follows that of the session. */
    private long processAt(final int offset)
    {
        return security.answers.get(StreamKey.of(
            frame.getInt(offset, LITTLE_ENDIAN), frame.getInt(offset + Integer.BYTES, LITTLE_ENDIAN)));
    }

    /** Null for a client in another process, which asks for keys itself. */
    private KeyLink linkTo(final long process)
    {
        return DriverSecurity.TO_MEMBER == process ? member : Caller.LOCAL.process() == process ? self : null;
    }

    /** After the socket is closed. */
    public void close()
    {
        member.close();
        sealer.answerBatches.onClose(borrower);
        BufferUtil.free(ownBatch);
        ownBatch = null;
    }
}
