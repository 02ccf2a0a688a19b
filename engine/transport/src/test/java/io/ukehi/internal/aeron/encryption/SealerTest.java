package io.ukehi.internal.aeron.encryption;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.ukehi.internal.aeron.offload.GatheringSocket;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.security.KeyLink;
import io.ukehi.internal.security.Partner;
import io.ukehi.internal.security.Pki;
import io.ukehi.statemachine.ClientIdentity.Role;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Datagrams of two clients for a member, handed over without sockets. */
class SealerTest
{
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final UdpChannel CHANNEL = UdpChannel.parse("aeron:udp?endpoint=127.0.0.1:1");

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(UdpOffload.MAX_LENGTH);
    private final DriverSecurity[] clients = new DriverSecurity[2];
    private final Partner[] memberAt = new Partner[2];
    /** At this time no link asks for keys. */
    private final long longAgoNs = System.nanoTime() - TimeUnit.HOURS.toNanos(1);
    private final Set<ByteBuffer> usedBuffers = Collections.newSetFromMap(new IdentityHashMap<>());
    private DriverSecurity member;

    @BeforeEach
    void exchangeKeys(@TempDir final Path directory) throws Exception
    {
        final Pki pki = new Pki(directory);
        member = new DriverSecurity(pki.issue("host1", Role.MEMBER).toString(), 8, false, Throwable::printStackTrace);
        member.listen(ANY_PORT, ANY_PORT);
        for (int i = 0; i < clients.length; i++)
        {
            clients[i] = new DriverSecurity(pki.issue("c" + i, Role.ADMIN).toString(), 0, false, error -> {});
            final KeyLink link = clients[i].newLink();
            link.onSend(member.ownAddress(), System.nanoTime());
            await(() -> null != link.partner());
            memberAt[i] = link.partner();
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(clients[0], clients[1], member);
    }

    private static byte[] frame(final int type, final int length, final int filler)
    {
        final byte[] frame = new byte[length];
        Arrays.fill(frame, (byte)filler);
        return ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN)
            .putInt(length).putShort((short)0).putShort((short)type).array();
    }

    private static byte[] bytesOf(final ByteBuffer source)
    {
        final byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        return bytes;
    }

    private static byte[] seal(final DriverSecurity from, final Partner to, final byte[] frame)
    {
        assertTrue(from.sealer.seal(to, ByteBuffer.wrap(frame), from.sealer.single, 0));
        return bytesOf(from.sealer.single);
    }

    private byte[] seal(final int client, final byte[] frame)
    {
        return seal(clients[client], memberAt[client], frame);
    }

    /** What passes of datagrams that come in one read. */
    private byte[] open(final boolean isPeerPort, final byte[]... datagrams)
    {
        buffer.clear();
        Arrays.stream(datagrams).forEach(buffer::put);
        return member.sealer.open(buffer, ANY_PORT, isPeerPort, System.nanoTime()) ?
            bytesOf(buffer.flip()) : new byte[0];
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 0xFFFF})
    void shouldPassAFrameOfAnyTypeOnlySealedOnceAndAtTheClientPort(final int type)
    {
        final byte[] frame = frame(type, 64, 7);
        final byte[] sealed = seal(0, frame);
        final byte[] damaged = sealed.clone();
        damaged[damaged.length - 1]++;
        assertEquals(0, open(false, frame).length + open(false, damaged).length + open(true, sealed).length);
        assertArrayEquals(frame, open(false, sealed));
        assertEquals(0, open(false, sealed).length);
        assertEquals(0, open(false, seal(member, member.keyring.partner(1), frame)).length, "the member's own");
        for (final DropReason reason : List.of(
            DropReason.PLAIN, DropReason.FORGED, DropReason.NOT_ALLOWED, DropReason.REPEATED, DropReason.NO_KEY))
        {
            assertEquals(1, member.dropCount(reason), reason.name());
        }
    }

    @Test
    void shouldLoseOnlyTheDamagedAndTheForeignOfJoinedDatagrams() throws IOException
    {
        final ByteArrayOutputStream expected = new ByteArrayOutputStream();
        final byte[][] datagrams = new byte[65][];
        for (int i = 0; i < 64; i++)
        {
            datagrams[i] = seal(40 == i ? 1 : 0, frame(1, 960, i));
            expected.write(17 == i || 40 == i ? new byte[0] : frame(1, 960, i));
        }
        datagrams[17][100]++;
        datagrams[64] = frame(1, 960, 64);
        assertArrayEquals(expected.toByteArray(), open(false, datagrams));
        assertEquals(3, member.dropCount());
    }

    @Test
    void shouldGiveUpAReadAtItsSecondWrongTag()
    {
        final byte[] forged = seal(0, new byte[1]);
        forged[forged.length - 1]++;
        final byte[][] many = new byte[1_900][];
        Arrays.fill(many, forged);
        assertEquals(0, open(false, many).length);
        assertEquals(2, member.dropCount(DropReason.FORGED));
    }

    @Test
    void shouldDropAndCountRandomBytes()
    {
        final Random random = new Random(1);
        final byte[] sealed = seal(0, frame(1, 64, 0));
        for (int i = 0; i < 5_000; i++)
        {
            final byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            System.arraycopy(sealed, 0, bytes, 0, Math.min(bytes.length, random.nextInt(20)));
            assertEquals(0, open(false, bytes).length);
            assertTrue(member.dropCount() > i);
        }
        assertEquals(64, open(false, sealed).length);
    }

    /** A client has no buffers for answers, so it sends those one by one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void shouldSendAllInOrderAndRepeatNoCounterWhenTheSocketIsFull(final boolean isAnswer) throws IOException
    {
        final Random random = new Random(2);
        final ByteArrayOutputStream expected = new ByteArrayOutputStream();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final GatheringSocket socket = new GatheringSocket(new GatheringSocket.Socket()
        {
            @Override
            public int write(final ByteBuffer bytes) throws IOException
            {
                final int length = random.nextBoolean() ? 0 : bytes.remaining();
                received.write(0 == length ? new byte[0] : open(false, bytesOf(bytes)));
                return length;
            }

            @Override
            public boolean split(final int length)
            {
                return true;
            }

            @Override
            public void onRefused(final IOException reason)
            {
                throw new AssertionError(reason);
            }
        }, waiting -> {});
        final SealedSends sends = new SealedSends(clients[0], CHANNEL, socket::send);
        if (isAnswer)
        {
            clients[0].answers.put(StreamKey.of(0, 0), memberAt[0].number);
        }
        else
        {
            awaitKeys(sends);
        }
        for (int i = 0; i < 3_000; i++)
        {
            final byte[] frame = frame(1, 0 == random.nextInt(60) ? 32 * (1 + random.nextInt(255)) : 1376, i);
            Arrays.fill(frame, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, 20, (byte)0);
            expected.write(frame);
            while (0 == sends.send(ByteBuffer.wrap(frame), member.ownAddress(), socket, longAgoNs))
            {
                Thread.onSpinWait();
            }
        }
        await(socket::flush);
        assertArrayEquals(expected.toByteArray(), received.toByteArray());
        assertEquals(0, member.dropCount());
    }

    /** The member's socket for one receiver, which keeps the frames of each write. */
    private final class Endpoint implements GatheringSocket.Socket
    {
        private final GatheringSocket socket = new GatheringSocket(this, waiting -> {});
        private final SealedSends sends = new SealedSends(member, CHANNEL, socket::send);
        private final List<byte[]> writes = new ArrayList<>();
        private final ByteArrayOutputStream expected = new ByteArrayOutputStream();

        void send(final int filler)
        {
            final byte[] frame = frame(1, 1376, filler);
            Arrays.fill(frame, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, 20, (byte)0);
            expected.writeBytes(frame);
            assertEquals(frame.length, sends.send(ByteBuffer.wrap(frame), ANY_PORT, socket, longAgoNs));
        }

        @Override
        public int write(final ByteBuffer bytes)
        {
            usedBuffers.add(bytes);
            final int length = bytes.remaining();
            assertTrue(clients[0].sealer.open(buffer.clear().put(bytes), ANY_PORT, true, System.nanoTime()));
            writes.add(bytesOf(buffer.flip()));
            return length;
        }

        @Override
        public boolean split(final int length)
        {
            return true;
        }

        @Override
        public void onRefused(final IOException reason)
        {
            throw new AssertionError(reason);
        }
    }

    private List<Endpoint> answerClients(final int count)
    {
        member.answers.put(StreamKey.of(0, 0), 1);
        final List<Endpoint> endpoints = IntStream.range(0, count).mapToObj(i -> new Endpoint()).toList();
        for (int i = 0; i < 3 * count; i++)
        {
            endpoints.get(i % count).send(i);
        }
        return endpoints;
    }

    @Test
    @Tag("long")
    void shouldAnswerAnyNumberOfClientsFromAFewBuffers()
    {
        for (int round = 0; round < 3; round++)
        {
            final List<Endpoint> endpoints = answerClients(50);
            for (final Endpoint endpoint : endpoints)
            {
                assertTrue(endpoint.socket.flush());
                final ByteArrayOutputStream received = new ByteArrayOutputStream();
                endpoint.writes.forEach(received::writeBytes);
                assertArrayEquals(endpoint.expected.toByteArray(), received.toByteArray());
            }
            assertEquals(1, endpoints.getFirst().writes.size(), "the buffers of the last round are free again");
        }
        assertEquals(8 + 1, usedBuffers.size(), "the pool, and the buffer for single datagrams");
    }

    @Test
    void shouldTakeABufferBackWhenItsSocketIsClosedWhileDatagramsWait()
    {
        answerClients(50).forEach(endpoint -> endpoint.sends.close());
        assertTrue(answerClients(1).getFirst().socket.isWaiting());
    }

    @Tag("long")
    @Test
    void shouldGatherForAMemberWhenClientsHaveAllBuffers()
    {
        answerClients(50);
        member.answers.clear();
        final Endpoint peer = new Endpoint();
        awaitKeys(peer.sends);
        peer.send(1);
        assertTrue(peer.socket.isWaiting());
    }

    /** Lets a socket's link exchange keys with the member. */
    private void awaitKeys(final SealedSends sends)
    {
        await(() ->
        {
            sends.member.onSend(member.ownAddress(), System.nanoTime());
            return null != sends.member.partner();
        });
    }

    @Test
    void shouldSealAnswersForTheirCallerAndHearOnlyItsStatusMessages()
    {
        final List<byte[]> sent = new ArrayList<>();
        final SealedSends sends = new SealedSends(member, CHANNEL, bytes -> sent.add(bytesOf(bytes)) ? 1 : 0);
        member.answers.put(StreamKey.of(0, 0), 2);
        assertEquals(64, sends.send(ByteBuffer.wrap(frame(1, 64, 0)), ANY_PORT, null, 0));
        assertFalse(clients[0].sealer.open(buffer.clear().put(sent.getFirst()), ANY_PORT, true, 0));
        assertTrue(clients[1].sealer.open(buffer.clear().put(sent.getFirst()), ANY_PORT, true, 0));
        assertFalse(sends.open(buffer.clear().put(seal(0, frame(3, 36, 0))), ANY_PORT, 0));
        assertTrue(sends.open(buffer.clear().put(seal(1, frame(3, 36, 0))), ANY_PORT, 0));

        member.answers.put(StreamKey.of(0, 0), 99);
        sends.send(ByteBuffer.wrap(frame(1, 64, 0)), ANY_PORT, null, 0);
        assertEquals(1, sent.size(), "nothing for a forgotten process");
    }

    @Test
    @Tag("long")
    void shouldKeepAStreamForItsOwnerUntilItIsSilent()
    {
        final StreamOwners owners = new StreamOwners(0);
        final Partner first = member.keyring.partner(1);
        final Partner second = member.keyring.partner(2);
        assertTrue(owners.admit(first, 5, 20, 0));
        assertFalse(owners.admit(second, 5, 20, StreamOwners.SILENCE_NS));
        final long laterNs = 2 * StreamOwners.SILENCE_NS;
        assertTrue(owners.admit(second, 5, 20, laterNs));
        assertEquals(StreamOwners.MAX_STREAMS_OF_CLIENT,
            IntStream.range(100, 3000).filter(session -> owners.admit(first, session, 20, laterNs)).count());
        assertNull(owners.get(2999, 20));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "control-mode=manual", "control=127.0.0.1:1|control-mode=dynamic", "control=127.0.0.1:1|control-mode=response",
        "endpoint=127.0.0.1:1|control=127.0.0.1:2"})
    @Tag("long")
    void shouldRefuseChannelsThatBypassTheEndpoints(final String parameters)
    {
        final UdpChannel channel = UdpChannel.parse("aeron:udp?" + parameters);
        assertThrows(IllegalArgumentException.class, () -> new SealedSends(member, channel, bytes -> 0));
        assertThrows(IllegalArgumentException.class, () -> new SealedReceives(member, channel, 0));
    }
}
