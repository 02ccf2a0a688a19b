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
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The security of a socket for sending. A stream that answers a client is sealed for the process that has asked, and
 * any other one for the member at the socket's address.
 * <p>
 * The JDK takes about as long to begin and end a seal as to encrypt a full datagram, and makes 900 bytes of garbage
 * each time. So datagrams that are sent together share one seal. But then the loss of one loses them all, so they do
 * that only on a path that has long lost nothing. What is sent again therefore never depends on another datagram.
 * <p>
 * Driver's thread.
 */
public final class SealedSends
{
    /** So many datagrams of batches are sealed one by one at first, and after each request for retransmission. */
    public static final int TRIAL_COUNT = 32 * 1024;

    final KeyLink member;
    private final DriverSecurity security;
    private final Sealer sealer;
    private final KeyLink self;
    private final ToIntFunction<ByteBuffer> socket;
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private InetSocketAddress to;
    private long nowNs;
    private int trialCount = TRIAL_COUNT;
    /** For the stream that {@link #isPlain} was last asked about; null if it has no key. */
    private Partner receiver;

    /** @param socket sends a datagram at once. Returns 0 if it has not. */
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
     * @param gathering made with {@link #sealing}, if datagrams may wait; otherwise null.
     * @return the plain length, or 0 if the datagram must be sent again.
     */
    public int send(
        final ByteBuffer plain, final InetSocketAddress address, final GatheringSocket gathering, final long timeNs)
    {
        to = address;
        nowNs = timeNs;
        if (null != gathering)
        {
            return gathering.send(plain);
        }
        final int length = plain.remaining();
        if (isPlain(plain))
        {
            return socket.applyAsInt(plain);
        }
        return !sealer.seal(receiver, plain) || socket.applyAsInt(sealer.outgoing) > 0 ? length : 0;
    }

    /** Returns a socket that seals what it passes to another. So datagrams wait unsealed, as without security. */
    public GatheringSocket.Socket sealing(final GatheringSocket.Socket next)
    {
        return new SealingSocket(next);
    }

    /** Finds the {@link #receiver} of datagrams of one stream. Returns whether they are sent without a seal. */
    private boolean isPlain(final ByteBuffer plain)
    {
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
        receiver = null == link ? security.keyring.partner(process) : link.partner();
        return null == receiver && sealer.isPlainAllowed && (link == member || Caller.PLAIN.process() == process);
    }

    /** Opens a status message or the like. Returns whether it is from the receiver of the stream that it names. */
    public boolean open(final ByteBuffer datagram, final InetSocketAddress from, final long timeNs)
    {
        if (!sealer.open(datagram, from, false, timeNs))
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
            link.onHeard(timeNs);
        }
        if (HeaderFlyweight.HDR_TYPE_NAK == frame.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET, LITTLE_ENDIAN))
        {
            trialCount = TRIAL_COUNT;
        }
        return true;
    }

    /** The process that may read a datagram of data. Only those for the same one may share a seal. */
    public long readerOf(final ByteBuffer plain)
    {
        frame.wrap(plain);
        return processAt(plain.position() + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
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
    }

    private final class SealingSocket implements GatheringSocket.Socket
    {
        private final GatheringSocket.Socket next;
        /** Of the plain datagrams into which longer writes are split; 0 for none. */
        private int splitLength;
        /** Whether the next socket splits at that length, and not at that of sealed datagrams. */
        private boolean isSplitPlain;

        SealingSocket(final GatheringSocket.Socket next)
        {
            this.next = next;
        }

        @Override
        public int write(final ByteBuffer plain) throws IOException
        {
            final int length = plain.remaining();
            final boolean isPlain = isPlain(plain);
            if (0 != splitLength && isSplitPlain != isPlain && !split(splitLength, isPlain))
            {
                throw new IOException("the socket no longer splits what is written");
            }
            if (isPlain)
            {
                return next.write(plain);
            }
            final int plainLength = 0 == splitLength ? length : Math.min(length, splitLength);
            if (!sealer.seal(receiver, plain, plainLength, 0 == trialCount))
            {
                return length;
            }
            if (0 == next.write(sealer.outgoing))
            {
                return 0;
            }
            trialCount = length > plainLength ? Math.max(0, trialCount - length / plainLength) : trialCount;
            return length;
        }

        @Override
        public boolean split(final int length)
        {
            return split(length, isSplitPlain);
        }

        private boolean split(final int length, final boolean isPlain)
        {
            if (!next.split(0 == length || isPlain ? length : length + DatagramKey.OVERHEAD))
            {
                return false;
            }
            splitLength = length;
            isSplitPlain = isPlain;
            return true;
        }

        @Override
        public void onRefused(final IOException reason)
        {
            next.onRefused(reason);
        }

        @Override
        public void onLongWrite(final int length, final IOException refusal)
        {
            next.onLongWrite(length, refusal);
        }

        @Override
        public int overhead()
        {
            return DatagramKey.OVERHEAD;
        }
    }
}
