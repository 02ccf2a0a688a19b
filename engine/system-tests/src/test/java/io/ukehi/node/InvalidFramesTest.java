package io.ukehi.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.ukehi.Await;
import io.ukehi.client.ClientContext;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.peer.IntroductionEncoder;
import io.ukehi.codecs.peer.MessageHeaderEncoder;
import io.ukehi.internal.transport.AeronPeersContext;
import io.ukehi.internal.transport.ClientFrontendConfig;
import io.ukehi.kv.KvClient;
import java.io.File;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member goes on when frames of Aeron have impossible lengths or offsets. */
class InvalidFramesTest
{
    private static final int TERM_LENGTH = 65_536;

    @TempDir
    Path directory;
    private TestCluster cluster;
    private UkehiNode node;
    private DatagramSocket socket;
    private int sessionId = 77;
    private int streamId;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(socket, cluster);
    }

    private void start(final boolean isPeerPort, final DriverMode mode) throws IOException
    {
        cluster = new TestCluster(directory, 1).settings(context -> context.driverMode(mode)).start();
        node = cluster.awaitLeader();
        final MemberAddress own = node.context().ownAddress();
        streamId = isPeerPort ? AeronPeersContext.CONTROL_STREAM_ID : ClientFrontendConfig.INGRESS_STREAM_ID;
        socket = new DatagramSocket();
        socket.connect(InetAddress.getLoopbackAddress(), isPeerPort ? own.peerPort() : own.clientPort());
        socket.setSoTimeout(10_000);
    }

    private byte[] header(final byte[] bytes, final int at, final int type, final int offset, final int length)
    {
        final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(bytes, at, bytes.length - at));
        header.termOffset(offset).sessionId(sessionId).streamId(streamId)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS).headerType(type).frameLength(length);
        return bytes;
    }

    private void send(final byte[] bytes) throws IOException
    {
        socket.send(new DatagramPacket(bytes, bytes.length));
    }

    private void sendSetup(final int termId, final int offset) throws IOException
    {
        final byte[] setup = new byte[SetupFlyweight.HEADER_LENGTH];
        new SetupFlyweight(new UnsafeBuffer(setup)).sessionId(sessionId).streamId(streamId).termLength(TERM_LENGTH)
            .activeTermId(termId).termOffset(offset).mtuLength(1408).headerType(HeaderFlyweight.HDR_TYPE_SETUP)
            .frameLength(setup.length);
        send(setup);
    }

    private void awaitStatusMessage() throws IOException
    {
        socket.receive(new DatagramPacket(new byte[128], 128));
    }

    /** The second frame ends within the first one, whose payload then counts as a header. */
    private void sendHidden(final int type, final int length) throws IOException
    {
        final byte[] first = header(new byte[96], 0, HeaderFlyweight.HDR_TYPE_DATA, 32, 96);
        header(first, 32, type, 64, length);
        // With a known header the member goes on to the checksum, which covers the whole length.
        new IntroductionEncoder().wrapAndApplyHeader(new UnsafeBuffer(first), 64, new MessageHeaderEncoder());
        send(first);
        send(header(new byte[64], 0, HeaderFlyweight.HDR_TYPE_DATA, 0, 64));
    }

    /** Aeron would end a silent stream by itself after 10 s. */
    private void assertCommits() throws Exception
    {
        try (UkehiClient client = UkehiClient.connect(new ClientContext().embeddedDriver(true)
            .connectTimeout(Duration.ofSeconds(6)).endpoints("1=" + node.context().ownAddress().clientEndpoint())))
        {
            new KvClient(client).put("key", "1");
        }
        assertEquals("1", TestCluster.get(node, "key"));
        assertNull(node.failure());
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "1, 1073741824, false, false, INVOKER",
        "0, 2147483647, false, false, INVOKER",
        "1, 1073741824, true,  false, INVOKER",
        "0, 2147483647, true,  false, INVOKER",
        "1, 2147483647, true,  false, EMBEDDED",
        "1, 1073741824, true,  true,  INVOKER",
        "0, 2147483647, true,  true,  INVOKER"})
    void shouldGoOnCommitting(
        final int type, final int length, final boolean isHidden, final boolean isPeerPort, final DriverMode mode)
        throws Exception
    {
        start(isPeerPort, mode);
        sendSetup(0, 0);
        awaitStatusMessage();
        if (isHidden)
        {
            sendHidden(type, length);
        }
        else
        {
            send(header(new byte[32], 0, type, 0, length));
        }
        assertCommits();
    }

    @Test
    @Tag("long")
    void shouldFreeStreamsWhoseWrongFrameOnlyTheDriverOrOnlyTheSubscriberMeets() throws Exception
    {
        start(false, DriverMode.INVOKER);
        // The subscriber waits in the term before the first.
        sendSetup(-1, TERM_LENGTH - 32);
        awaitStatusMessage();
        sendHidden(HeaderFlyweight.HDR_TYPE_PAD, Integer.MAX_VALUE);
        sessionId++;
        sendSetup(0, 0);
        final File images = new File(node.context().aeronDirectoryName(), "images");
        Await.await(() -> 2 == images.list().length);
        final List<File> files = List.of(images.listFiles());
        assertCommits();
        // The driver passes a frame that is shorter than its header.
        send(header(header(new byte[64], 0, HeaderFlyweight.HDR_TYPE_DATA, 0, 16), 32,
            HeaderFlyweight.HDR_TYPE_DATA, 32, 32));
        Await.await(() -> files.stream().noneMatch(File::exists));
    }

    @Test
    void shouldOpenNoStreamThatBeginsAtAnUnalignedOffset() throws Exception
    {
        start(false, DriverMode.INVOKER);
        sendSetup(0, TERM_LENGTH - 2);
        assertCommits();
        socket.setSoTimeout(1);
        assertThrows(SocketTimeoutException.class, this::awaitStatusMessage);
    }
}
