package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.internal.transport.ClientGatewayConfig;
import io.ukehi.kv.KvClient;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member goes on when frames of Aeron in a client's stream have impossible lengths. */
class InvalidFramesTest
{
    private static final int SESSION_ID = 77;
    private static final int STREAM_ID = ClientGatewayConfig.INGRESS_STREAM_ID;

    private static void putHeader(final byte[] bytes, final int at, final int type, final int offset, final int length)
    {
        final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(bytes, at, bytes.length - at));
        header.termOffset(offset).sessionId(SESSION_ID).streamId(STREAM_ID)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS).headerType(type).frameLength(length);
    }

    private static void send(final DatagramSocket socket, final byte[] bytes) throws IOException
    {
        socket.send(new DatagramPacket(bytes, bytes.length));
    }

    @ParameterizedTest
    @CsvSource({"1, 1073741824, false", "0, 2147483647, false", "1, 1073741824, true"})
    void shouldGoOnCommitting(final int type, final int length, final boolean isHidden, @TempDir final Path directory)
        throws Exception
    {
        try (TestCluster cluster = new TestCluster(directory, 1).start(); DatagramSocket socket = new DatagramSocket())
        {
            final UkehiNode node = cluster.awaitLeader();
            socket.connect(InetAddress.getLoopbackAddress(), node.context().ownAddress().clientPort());
            socket.setSoTimeout(10_000);
            final byte[] setup = new byte[SetupFlyweight.HEADER_LENGTH];
            new SetupFlyweight(new UnsafeBuffer(setup)).sessionId(SESSION_ID).streamId(STREAM_ID).termLength(65_536)
                .mtuLength(1408).headerType(HeaderFlyweight.HDR_TYPE_SETUP).frameLength(setup.length);
            send(socket, setup);
            socket.receive(new DatagramPacket(new byte[128], 128));
            final byte[] frames = new byte[isHidden ? 96 : 32];
            if (isHidden)
            {
                // The second frame ends within the first one, whose payload then counts as a header.
                putHeader(frames, 0, HeaderFlyweight.HDR_TYPE_DATA, 32, 96);
                putHeader(frames, 32, type, 64, length);
                send(socket, frames);
                final byte[] second = new byte[64];
                putHeader(second, 0, HeaderFlyweight.HDR_TYPE_DATA, 0, 64);
                send(socket, second);
            }
            else
            {
                putHeader(frames, 0, type, 0, length);
                send(socket, frames);
            }
            try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true)
                .endpoints("1=" + node.context().ownAddress().clientEndpoint())))
            {
                new KvClient(client).put("key", "1");
            }
            assertEquals("1", TestCluster.get(node, "key"));
            assertNull(node.failure());
        }
    }
}
