package io.ukehi.benchmarks.cluster;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClientSession;
import io.aeron.driver.Configuration;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.internal.cli.load.EchoClient;
import io.ukehi.internal.cli.load.EchoListener;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An application of Aeron Cluster that packs its commands by hand. Its service answers each command by itself, and
 * packs the replies to one message in the same way.
 * <pre>
 * message:  u16 length | body | u16 length | body | ...
 * </pre>
 */
final class PackedEcho
{
    static final String TITLE = "aeron-cluster-packed";
    /** A message fills the longest datagram. */
    static final int MAX_LENGTH =
        Configuration.MAX_UDP_PAYLOAD_LENGTH - DataHeaderFlyweight.HEADER_LENGTH - AeronCluster.SESSION_HEADER_LENGTH;

    private PackedEcho()
    {
    }

    /** Returns the length of the message with the new body. */
    private static int pack(
        final UnsafeBuffer message, final int end, final DirectBuffer body, final int offset, final int length)
    {
        message.putChar(end, (char)length, LITTLE_ENDIAN);
        message.putBytes(end + Character.BYTES, body, offset, length);
        return end + Character.BYTES + length;
    }

    /** Passes the stamp of each reply in a message to the listener. */
    static void unpack(final DirectBuffer buffer, final int offset, final int length, final EchoListener listener)
    {
        for (int at = offset; at < offset + length; at += Character.BYTES + buffer.getChar(at, LITTLE_ENDIAN))
        {
            listener.onEcho(buffer.getLong(at + Character.BYTES, LITTLE_ENDIAN));
        }
    }

    static final class Service extends AeronClusterSystem.EchoService
    {
        private final UnsafeBuffer replies = new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_LENGTH));
        private int repliesLength;

        @Override
        public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            repliesLength = 0;
            for (int at = offset; at < offset + length;)
            {
                final int commandLength = buffer.getChar(at, LITTLE_ENDIAN);
                super.onSessionMessage(session, timestamp, buffer, at + Character.BYTES, commandLength, header);
                at += Character.BYTES + commandLength;
            }
            super.send(session, replies, 0, repliesLength);
        }

        @Override
        void send(final ClientSession session, final DirectBuffer buffer, final int offset, final int length)
        {
            repliesLength = pack(replies, repliesLength, buffer, offset, length);
        }
    }

    /** Collects commands for a client that sends whole messages, and that {@link #unpack}s their replies. */
    static final class Client extends ForwardingClient
    {
        private final UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_LENGTH));
        private int messageLength;
        private boolean isFilling;

        Client(final EchoClient messages)
        {
            line = messages;
        }

        @Override
        public boolean offer(final DirectBuffer buffer, final int offset, final int length)
        {
            if (messageLength + Character.BYTES + length > MAX_LENGTH && 0 == send())
            {
                return false;
            }
            messageLength = pack(message, messageLength, buffer, offset, length);
            isFilling = true;
            return true;
        }

        private int send()
        {
            if (0 == messageLength || !line.offer(message, 0, messageLength))
            {
                return 0;
            }
            messageLength = 0;
            return 1;
        }

        /** Sends a message that is not full only when no command was added since the last poll. */
        @Override
        public int poll(final EchoListener listener)
        {
            final int work = isFilling ? 1 : send();
            isFilling = false;
            return work + line.poll(listener);
        }
    }
}
