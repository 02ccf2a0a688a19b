package io.ukehi.internal.tcp;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import org.agrona.CloseHelper;

/** A connection that was accepted, and its first bytes: at most one record of TLS (RFC 8446, 5.1). */
final class Arrival
{
    private static final byte TLS_HANDSHAKE = 22;
    private static final int LENGTH_OFFSET = 3;
    private static final int HEADER_LENGTH = 5;
    private static final int MAX_RECORD_LENGTH = 16 * 1024;

    final SocketChannel channel;
    final InetAddress caller;
    final long acceptedNs;
    private ByteBuffer bytes = ByteBuffer.allocate(HEADER_LENGTH);

    Arrival(final SocketChannel channel, final long acceptedNs)
    {
        this.channel = channel;
        this.acceptedNs = acceptedNs;
        caller = channel.socket().getInetAddress();
    }

    /** Returns whether the first byte has come. */
    boolean read() throws IOException
    {
        if (channel.read(bytes) < 0)
        {
            throw new EOFException();
        }
        if (HEADER_LENGTH == bytes.capacity() && isComplete())
        {
            final int length = Short.toUnsignedInt(bytes.getShort(LENGTH_OFFSET));
            // The handshake refuses a longer record by its header, and says why.
            if (length <= MAX_RECORD_LENGTH)
            {
                bytes = ByteBuffer.allocate(HEADER_LENGTH + length).put(bytes.flip());
            }
        }
        return bytes.position() > 0;
    }

    boolean isTls()
    {
        return TLS_HANDSHAKE == bytes.get(0);
    }

    /** Whether the first record of a handshake has come. */
    boolean isComplete()
    {
        return isTls() && !bytes.hasRemaining();
    }

    byte[] bytes()
    {
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** Any thread. */
    void close()
    {
        CloseHelper.quietClose(channel);
    }
}
