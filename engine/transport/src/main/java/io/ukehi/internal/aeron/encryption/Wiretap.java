package io.ukehi.internal.aeron.encryption;

import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.security.DatagramKey;
import io.ukehi.internal.security.Keyring;
import io.ukehi.internal.security.Partner;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;

/**
 * For the self-test of security: a socket on loopback through which a driver sends a stream to itself. It opens each
 * datagram, and passes it on sealed or unsealed. Driver's thread.
 */
public final class Wiretap implements AutoCloseable
{
    public static final String HOST = "127.0.0.1";
    private static final int MAX_DATAGRAMS = 64;

    /** Which datagrams are passed on without their seal. */
    public enum Unsealed
    {
        ALL, ANSWERS, DATA, NONE
    }

    /** For the driver. Its key is worth nothing anywhere else. */
    public final DriverSecurity security = new DriverSecurity(Keyring.ofSelfTest(), false);
    private final Partner self = security.keyring.partner(Keyring.SELF);
    private final ByteBuffer datagram = ByteBuffer.allocate(DatagramKey.MAX_LENGTH);
    private final HeaderFlyweight frame = new HeaderFlyweight(datagram);
    private final DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET);
    private InetSocketAddress sender;
    private InetSocketAddress receiver;

    public Wiretap() throws IOException
    {
        try
        {
            socket.bind(new InetSocketAddress(HOST, 0)).configureBlocking(false);
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    /** For the stream's publication. As an answer to a known process, it needs no key exchange. */
    public String channel()
    {
        return new Caller(self.identity(), self.number).answerChannel(
            "aeron:udp?endpoint=" + HOST + ":" + socket.socket().getLocalPort() + "|alias=" + Caller.ALIAS);
    }

    /** Takes the sockets of the stream's two ends, as host:port. */
    public void between(final String ofSender, final String ofReceiver)
    {
        sender = addressOf(ofSender);
        receiver = addressOf(ofReceiver);
    }

    private static InetSocketAddress addressOf(final String endpoint)
    {
        return new InetSocketAddress(HOST, Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1)));
    }

    /**
     * Passes on the datagrams that have come.
     *
     * @return false if the driver has sent one without a valid seal.
     */
    public boolean pass(final Unsealed which) throws IOException
    {
        for (int i = 0; i < MAX_DATAGRAMS && socket.receive(datagram.clear()) instanceof InetSocketAddress from; i++)
        {
            // Other programs may still send to an earlier owner of the port.
            if ((from.equals(sender) || from.equals(receiver)) && !passOne(which, from))
            {
                return false;
            }
        }
        return true;
    }

    private boolean passOne(final Unsealed which, final InetSocketAddress from) throws IOException
    {
        final Sealer sealer = security.sealer;
        final long repeatedCount = security.dropCount(DropReason.REPEATED);
        if (!sealer.open(datagram, from, false, 0))
        {
            return security.dropCount(DropReason.REPEATED) > repeatedCount;
        }
        final boolean isUnsealed = switch (which)
        {
            case ALL -> true;
            case ANSWERS -> from.equals(receiver);
            case DATA -> HeaderFlyweight.HDR_TYPE_DATA == frame.headerType() && frame.frameLength() > 0;
            case NONE -> false;
        };
        datagram.flip();
        if (isUnsealed || sealer.seal(self, datagram))
        {
            socket.send(isUnsealed ? datagram : sealer.outgoing, from.equals(sender) ? receiver : sender);
        }
        return true;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(socket, security);
    }
}
