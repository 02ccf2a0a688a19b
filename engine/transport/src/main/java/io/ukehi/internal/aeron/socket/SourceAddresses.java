package io.ukehi.internal.aeron.socket;

import io.ukehi.internal.os.JdkInternals;
import java.lang.invoke.VarHandle;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Names the sender of each datagram of a socket, and allocates only for a new sender.
 * <p>
 * The JDK remembers only the last sender, so it allocates an address for most datagrams of two followers or two
 * clients. It receives each source into one native buffer, and compares that with a second buffer, which has the last
 * source. This class lets both fields refer to the same buffer. The JDK then always returns the address that it has,
 * and this class looks up the buffer's bytes among the senders that it knows.
 * <pre>
 *   IPv4   family (2) | port (2) | address (4) | zeros (20)
 *   IPv6   family (2) | port (2) | flow (4) | address (16) | scope (4)
 * </pre>
 * A socket keeps the JDK's way if the fields are missing, or if this class reads another address from the first
 * datagram than the JDK.
 * <p>
 * Owned by the thread that reads the socket.
 */
final class SourceAddresses
{
    /** Forged senders must not fill the heap. A forgotten sender is known again with its next datagram. */
    static final int MAX_SENDERS = 16 * 1024;

    private static final int LENGTH = 28;
    private static final int PORT_OFFSET = 2;
    private static final int V4_OFFSET = 4;
    private static final int V6_OFFSET = 8;
    private static final int SCOPE_OFFSET = 24;
    private static final byte AF_INET = 2;

    private static final String CHANNEL = "sun.nio.ch.DatagramChannelImpl";
    private static final String BUFFER = "sun.nio.ch.NativeSocketAddress";
    private static final VarHandle SOURCE_FIELD = JdkInternals.field(CHANNEL, "sourceSockAddr", BUFFER);
    private static final VarHandle LAST_FIELD = JdkInternals.field(CHANNEL, "cachedSockAddr", BUFFER);
    private static final VarHandle ADDRESS_FIELD = JdkInternals.field(BUFFER, "address", "long");

    /** @param next another sender with the same hash; null if there is none. */
    private record Sender(byte[] bytes, InetSocketAddress address, Sender next)
    {
    }

    private final DatagramChannel channel;
    private final UnsafeBuffer source = new UnsafeBuffer(0, 0);
    private final byte[] bytes = new byte[LENGTH];
    private final Int2ObjectHashMap<Sender> senders = new Int2ObjectHashMap<>();
    /** So nobody can forge many senders with one hash. */
    private final long seed = ThreadLocalRandom.current().nextLong();
    private int senderCount;
    private boolean hasReceived;
    /** What the JDK returns for every datagram; null while it names the senders itself. */
    private InetSocketAddress standIn;

    /** Each result of the channel's {@code receive} must pass through {@link #senderOf} from now on. */
    SourceAddresses(final DatagramChannel channel)
    {
        this.channel = channel;
    }

    /** @param received what the channel's {@code receive} has just returned, also null. */
    InetSocketAddress senderOf(final InetSocketAddress received)
    {
        if (null != received && received == standIn)
        {
            return lookUp();
        }
        if (null != received && !hasReceived)
        {
            hasReceived = true;
            takeOver(received);
        }
        return received;
    }

    private void takeOver(final InetSocketAddress first)
    {
        if (null == SOURCE_FIELD || null == LAST_FIELD || null == ADDRESS_FIELD ||
            !CHANNEL.equals(channel.getClass().getName()))
        {
            return;
        }
        // The channel frees its buffers through references of its own, so it still frees each one once.
        final Object last = LAST_FIELD.get(channel);
        source.wrap((long)ADDRESS_FIELD.get(last), LENGTH);
        if (first.equals(lookUp()))
        {
            SOURCE_FIELD.set(channel, last);
            standIn = first;
        }
    }

    private InetSocketAddress lookUp()
    {
        source.getBytes(0, bytes);
        final int hash = hash();
        for (Sender sender = senders.get(hash); null != sender; sender = sender.next)
        {
            if (Arrays.equals(bytes, sender.bytes))
            {
                return sender.address;
            }
        }
        return add(hash);
    }

    private int hash()
    {
        long hash = seed;
        for (int at = 0; at < LENGTH; at += Integer.BYTES)
        {
            hash = (hash ^ hash >>> Integer.SIZE ^ source.getInt(at)) * 0x9E37_79B9_7F4A_7C15L;
        }
        return (int)(hash >>> Integer.SIZE);
    }

    private InetSocketAddress add(final int hash)
    {
        if (++senderCount > MAX_SENDERS)
        {
            senders.clear();
            senderCount = 1;
        }
        final InetSocketAddress address =
            new InetSocketAddress(host(), source.getChar(PORT_OFFSET, ByteOrder.BIG_ENDIAN));
        senders.put(hash, new Sender(bytes.clone(), address, senders.get(hash)));
        return address;
    }

    private InetAddress host()
    {
        try
        {
            // On macOS the first byte is a length.
            if (AF_INET == bytes[0] || AF_INET == bytes[1])
            {
                return InetAddress.getByAddress(Arrays.copyOfRange(bytes, V4_OFFSET, V6_OFFSET));
            }
            final byte[] host = Arrays.copyOfRange(bytes, V6_OFFSET, SCOPE_OFFSET);
            final int scope = source.getInt(SCOPE_OFFSET);
            return 0 == scope ? InetAddress.getByAddress(host) : Inet6Address.getByAddress(null, host, scope);
        }
        catch (final UnknownHostException ex)
        {
            throw new IllegalStateException("an address has a wrong length", ex);
        }
    }
}
