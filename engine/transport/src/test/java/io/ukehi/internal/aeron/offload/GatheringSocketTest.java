package io.ukehi.internal.aeron.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class GatheringSocketTest
{
    private static final int LENGTH = 1408;

    private final ByteBuffer term = ByteBuffer.allocateDirect(1024 * 1024);
    private final ByteBuffer received = ByteBuffer.allocateDirect(UdpOffload.MAX_LENGTH);
    private final List<Integer> writes = new ArrayList<>();
    private final List<IOException> refusals = new ArrayList<>();
    private final List<String> longWrites = new ArrayList<>();
    private final List<GatheringSocket> waiting = new ArrayList<>();
    private DatagramChannel receiver;
    private DatagramChannel channel;
    private GatheringSocket socket;
    private boolean isFull;
    private boolean canSplit = true;
    private int pathLength = Integer.MAX_VALUE;
    private int allowedLength = Integer.MAX_VALUE;

    @BeforeEach
    void open() throws IOException
    {
        for (int i = 0; i < term.capacity(); i += Integer.BYTES)
        {
            term.putInt(i, i);
        }
        receiver = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        receiver.configureBlocking(false);
        channel = DatagramChannel.open().connect(receiver.getLocalAddress());
        channel.configureBlocking(false);
        socket = new GatheringSocket(new Path(), waiting::add);
    }

    @AfterEach
    void close() throws IOException
    {
        receiver.close();
        channel.close();
    }

    /** The kernel's socket, with the faults that loopback does not have. */
    private final class Path implements GatheringSocket.Socket
    {
        private int splitLength;

        @Override
        public int write(final ByteBuffer bytes) throws IOException
        {
            if (splitLength > pathLength || bytes.remaining() > allowedLength)
            {
                throw new IOException("Message too long");
            }
            if (isFull)
            {
                return 0;
            }
            writes.add(bytes.remaining());
            return channel.write(bytes);
        }

        @Override
        public boolean split(final int length)
        {
            splitLength = canSplit ? length : 0;
            return canSplit && UdpOffload.split(channel, length);
        }

        @Override
        public void onLongWrite(final int length, final IOException refusal)
        {
            longWrites.add(length + (null == refusal ? " taken" : " refused"));
        }

        @Override
        public void onRefused(final IOException reason)
        {
            refusals.add(reason);
        }
    }

    private void sendTwo(final int length)
    {
        send(0, length);
        send(length, length);
        assertTrue(socket.flush());
    }

    /** Like a publication, which moves its buffer's position before each datagram. */
    private int send(final int position, final int length)
    {
        return socket.send(term.limit(position + length).position(position));
    }

    /** Returns the lengths of all datagrams that have come, which must have the bytes from this position on. */
    private List<Integer> receive(final int position) throws IOException
    {
        final List<Integer> lengths = new ArrayList<>();
        int at = position;
        while (null != receiver.receive(received.clear()))
        {
            lengths.add(received.flip().remaining());
            assertEquals(term.duplicate().limit(at + received.remaining()).position(at), received);
            at += received.remaining();
        }
        return lengths;
    }

    @Test
    void shouldNotReadATermBufferAgainWhenItEndsWhileTheSocketIsFull() throws IOException
    {
        send(0, LENGTH);
        socket.flushOrLose();
        assertEquals(List.of(LENGTH), receive(0));
        isFull = true;
        send(LENGTH, LENGTH);
        assertTrue(socket.isWaiting());
        socket.flushOrLose();
        isFull = false;
        assertTrue(socket.flush());
        assertEquals(List.of(LENGTH), writes);
    }

    @Test
    void shouldSendALongMessageAtOnce() throws IOException
    {
        assertEquals(LENGTH, send(0, LENGTH));
        assertEquals(LENGTH, send(LENGTH, LENGTH));
        assertEquals(List.of(), receive(0));
        assertEquals(List.of(socket), waiting);
        assertEquals(96, send(2 * LENGTH, 96));
        assertEquals(List.of(LENGTH, LENGTH, 96), receive(0));
        assertEquals(List.of(2 * LENGTH + 96), writes);
        assertTrue(socket.flush());
        assertEquals(List.of(), receive(0));
    }

    @Test
    void shouldSendAShortMessageWithoutWaiting() throws IOException
    {
        assertEquals(96, send(32, 96));
        assertEquals(List.of(96), receive(32));
        assertEquals(List.of(), waiting);
    }

    @Test
    void shouldSendWhatWaitsBeforeWhatDoesNotFollowIt() throws IOException
    {
        send(0, LENGTH);
        send(LENGTH, LENGTH);
        send(8 * LENGTH, LENGTH);
        assertEquals(List.of(LENGTH, LENGTH), receive(0));
        assertTrue(socket.flush());
        assertEquals(List.of(LENGTH), receive(8 * LENGTH));
    }

    /** The kernel splits only into datagrams of one length. */
    @Test
    void shouldNotAddALongerDatagram() throws IOException
    {
        send(0, LENGTH);
        send(LENGTH, 2 * LENGTH);
        assertEquals(List.of(LENGTH), receive(0));
        assertTrue(socket.flush());
        assertEquals(List.of(2 * LENGTH), receive(LENGTH));
    }

    @Test
    void shouldSendAtMostWhatAReceiverReadsAtOnce() throws IOException
    {
        final int most = UdpOffload.MAX_LENGTH / LENGTH;
        for (int i = 0; i < most; i++)
        {
            assertEquals(List.of(), receive(0));
            send(i * LENGTH, LENGTH);
        }
        assertEquals(most, receive(0).size());
    }

    @Test
    void shouldTakeNothingMoreUntilTheSocketHasRoom() throws IOException
    {
        isFull = true;
        assertEquals(LENGTH, send(0, LENGTH));
        assertFalse(socket.flush());
        assertEquals(0, send(8 * LENGTH, LENGTH));
        assertEquals(LENGTH, term.remaining());
        isFull = false;
        assertEquals(LENGTH, send(8 * LENGTH, LENGTH));
        assertEquals(List.of(LENGTH), receive(0));
    }

    @Test
    void shouldSendOneDatagramAfterTheOtherWhenTheKernelCannotSplit()
    {
        canSplit = false;
        sendTwo(LENGTH);
        assertEquals(List.of(LENGTH, LENGTH), writes);
        send(2 * LENGTH, LENGTH);
        assertEquals(List.of(LENGTH, LENGTH, LENGTH), writes);
    }

    @Test
    void shouldSendALongerDatagramWhole() throws IOException
    {
        sendTwo(1056);
        send(2 * 1056, LENGTH);
        assertTrue(socket.flush());
        assertEquals(List.of(1056, 1056, LENGTH), receive(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {96, LENGTH})
    void shouldSendASingleDatagramWhenThePathHasBecomeNarrow(final int length) throws IOException
    {
        sendTwo(LENGTH);
        pathLength = LENGTH - 1;
        assertEquals(length, send(2 * LENGTH, length));
        assertTrue(socket.flush());
        assertEquals(List.of(LENGTH, LENGTH, length), receive(0));
        assertEquals(List.of(), refusals);
        assertEquals(List.of(LENGTH + " taken", LENGTH + " refused"), longWrites);
    }

    @Test
    void shouldGatherAgainWhenThePathIsWideAgain() throws IOException
    {
        pathLength = LENGTH - 1;
        sendTwo(LENGTH);
        assertEquals(List.of(LENGTH, LENGTH), receive(0));
        pathLength = LENGTH;
        for (int i = 0; i <= GatheringSocket.PAUSE_COUNT / 2; i++)
        {
            assertEquals(LENGTH, writes.getLast());
            sendTwo(LENGTH);
        }
        assertEquals(2 * LENGTH, writes.getLast());
        assertEquals(List.of(LENGTH + " refused", LENGTH + " taken"), longWrites);
    }

    @Test
    void shouldNotHoldUpOtherDatagramsWhenTheSocketRefusesSome() throws IOException
    {
        allowedLength = LENGTH - 1;
        sendTwo(LENGTH);
        assertEquals(2, refusals.size());
        assertEquals(0, send(2 * LENGTH, LENGTH));
        assertEquals(96, send(8 * LENGTH, 96));
        assertEquals(List.of(96), receive(8 * LENGTH));
    }
}
