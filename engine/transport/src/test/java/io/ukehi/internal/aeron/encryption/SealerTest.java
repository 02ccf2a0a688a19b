package io.ukehi.internal.aeron.encryption;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import io.ukehi.internal.aeron.offload.GatheringSocket;
import io.ukehi.internal.aeron.offload.UdpOffload;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.StreamKey;
import io.ukehi.internal.security.DatagramKey;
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
import java.util.List;
import java.util.Random;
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
    private static final int MTU = 1376;
    private static final UdpChannel CHANNEL = UdpChannel.parse("aeron:udp?endpoint=127.0.0.1:1");

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(UdpOffload.MAX_LENGTH);
    private final DriverSecurity[] clients = new DriverSecurity[2];
    private final Partner[] memberAt = new Partner[2];
    /** At this time no link asks for keys. */
    private final long longAgoNs = System.nanoTime() - TimeUnit.HOURS.toNanos(1);
    private final Random random = new Random(1);
    private String certificateOfMember;
    private DriverSecurity member;

    @BeforeEach
    void exchangeKeys(@TempDir final Path directory) throws Exception
    {
        final Pki pki = new Pki(directory);
        certificateOfMember = pki.issue("host1", Role.MEMBER).toString();
        member = new DriverSecurity(certificateOfMember, 8, false, Throwable::printStackTrace);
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
        assertTrue(from.sealer.seal(to, ByteBuffer.wrap(frame)));
        return bytesOf(from.sealer.outgoing);
    }

    /** The datagrams of frames that share one seal. */
    private static byte[][] parts(final DriverSecurity from, final Partner to, final byte[] frames, final int length)
    {
        assertTrue(from.sealer.seal(to, ByteBuffer.wrap(frames), length, true));
        final byte[] all = bytesOf(from.sealer.outgoing);
        final int step = length + DatagramKey.OVERHEAD;
        return IntStream.range(0, Math.ceilDiv(all.length, step))
            .mapToObj(i -> Arrays.copyOfRange(all, i * step, Math.min(all.length, (i + 1) * step)))
            .toArray(byte[][]::new);
    }

    private byte[][] parts(final byte[] frames, final int length)
    {
        return parts(clients[0], memberAt[0], frames, length);
    }

    private byte[] randomBytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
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
        final byte[] sealed = seal(0, frame(1, 64, 0));
        for (int i = 0; i < 5_000; i++)
        {
            final byte[] bytes = randomBytes(random.nextInt(200));
            System.arraycopy(sealed, 0, bytes, 0, Math.min(bytes.length, random.nextInt(20)));
            assertEquals(0, open(false, bytes).length);
            assertTrue(member.dropCount() > i);
        }
        assertEquals(64, open(false, sealed).length);
    }

    @Test
    void shouldOpenASharedSealOnceWhenItsPartsComeInAnyReads()
    {
        for (int length = 64; length < 640; length++)
        {
            final byte[] frames = randomBytes(length);
            final byte[][] parts = parts(frames, 64);
            final int cut = random.nextInt(parts.length);
            assertEquals(0, cut > 0 ? open(false, Arrays.copyOf(parts, cut)).length : 0);
            assertEquals(8, open(false, seal(1, new byte[8])).length, "another sender comes between");
            assertArrayEquals(frames, open(false, Arrays.copyOfRange(parts, cut, parts.length)));
            assertEquals(0, open(false, parts).length);
        }
        assertEquals(member.dropCount(DropReason.REPEATED), member.dropCount());
    }

    @Test
    @Tag("long")
    void shouldOpenNothingOfASharedSealWhenAnyBitOfAnyPartIsWrong()
    {
        final byte[] frames = randomBytes(96);
        for (int part = 0; part < 3; part++)
        {
            for (int bit = 0; bit < parts(frames, 32)[part].length * Byte.SIZE; bit++)
            {
                final byte[][] parts = parts(frames, 32);
                parts[part][bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
                for (final byte[] datagram : parts)
                {
                    assertEquals(0, open(false, datagram).length, "part " + part + ", bit " + bit);
                }
            }
        }
        assertArrayEquals(frames, open(false, parts(frames, 32)));
    }

    @Test
    void shouldLoseOnlyItsMessageAndReportNoForgeryWhenAPartIsLostOrRepeated()
    {
        final byte[] frames = randomBytes(4 * MTU);
        for (int i = 0; i < 4 * PartJoiner.SLOT_COUNT; i++)
        {
            final List<byte[]> lossy = new ArrayList<>(List.of(parts(frames, MTU)));
            lossy.remove(i % 4);
            final List<byte[]> repeating = new ArrayList<>(List.of(parts(frames, MTU)));
            repeating.add(i % 3, repeating.get(i % 3));
            lossy.addAll(repeating);
            assertArrayEquals(frames, open(false, lossy.toArray(byte[][]::new)));
        }
        assertEquals(0, member.dropCount());
    }

    @Test
    void shouldKeepThePartsOfAMemberWhenClientsBeginManyMessages()
    {
        final SealedSends sends = new SealedSends(member, CHANNEL, bytes -> 0);
        awaitKeys(sends);
        final byte[] frames = randomBytes(2 * MTU);
        final byte[][] parts = parts(member, sends.member.partner(), frames, MTU);
        assertEquals(0, open(true, parts[0]).length);
        for (int i = 0; i < 2 * PartJoiner.SLOT_COUNT; i++)
        {
            assertEquals(0, open(false, parts(frames, MTU)[0]).length);
        }
        assertArrayEquals(frames, open(true, parts[1]));
    }

    @Test
    void shouldKeepThePartsOfAClientWhenAnotherBeginsManyMessages()
    {
        final byte[] frames = randomBytes(2 * MTU);
        final byte[][] parts = parts(frames, MTU);
        assertEquals(0, open(false, parts[0]).length);
        for (int i = 0; i < 2 * PartJoiner.SLOT_COUNT; i++)
        {
            assertEquals(0, open(false, parts(clients[1], memberAt[1], frames, MTU)[0]).length);
        }
        assertArrayEquals(frames, open(false, parts[1]));
    }

    @Test
    void shouldOpenPartsAtTheSendingSocketOfAClient()
    {
        final byte[] frames = randomBytes(2 * MTU);
        buffer.clear();
        Arrays.stream(parts(member, member.keyring.partner(1), frames, MTU)).forEach(buffer::put);

        assertTrue(clients[0].sealer.open(buffer, ANY_PORT, false, System.nanoTime()));
    }

    @Test
    void shouldSealOnlyOneDatagramForEachAttemptAtAFullSocket()
    {
        final Endpoint endpoint = new Endpoint(clients[0], member.ownAddress());
        awaitKeys(endpoint.sends);
        endpoint.fullCount = 10;
        endpoint.send(20 * MTU);

        assertEquals(20 + 9, endpoint.refusedLength / (MTU + DatagramKey.OVERHEAD));
    }

    @Test
    void shouldLoseTheRestWhenAReadCompletesMoreThanItsBufferHolds()
    {
        final byte[] frames = randomBytes(40 * MTU);
        final byte[][] parts = parts(frames, MTU);
        assertEquals(0, open(false, Arrays.copyOf(parts, 39)).length);
        assertArrayEquals(frames, open(false, parts[39], seal(0, new byte[20 * MTU])));
    }

    @Test
    void shouldOpenNothingWhenPartsAreTogetherLongerThanAnyMessage()
    {
        for (final byte[] part : parts(new byte[3 * MTU], MTU))
        {
            assertEquals(0, open(false, ByteBuffer.wrap(Arrays.copyOf(part, 60_000)).order(ByteOrder.LITTLE_ENDIAN)
                .putShort(6, (short)60_000).array()).length);
        }
    }

    /** A socket that splits what is written as the kernel does, and is often full. */
    private final class Endpoint implements GatheringSocket.Socket
    {
        private final SealedSends sends;
        private final GatheringSocket socket;
        private final InetSocketAddress to;
        /** The ids of its stream are 0. */
        private final ByteBuffer term = ByteBuffer.allocate(100 * MTU);
        private final List<byte[]> datagrams = new ArrayList<>();
        private int splitLength;
        /** If it is 0 or more, the socket is full for so many writes, and for no other. */
        private int fullCount = -1;
        private int refusedLength;

        Endpoint(final DriverSecurity security, final InetSocketAddress to)
        {
            this.to = to;
            sends = new SealedSends(security, CHANNEL, bytes -> 0);
            socket = new GatheringSocket(sends.sealing(this), waiting -> {});
        }

        /** Returns the datagrams of the first bytes of the term buffer. */
        List<byte[]> send(final int length)
        {
            datagrams.clear();
            for (int at = 0; at < length;)
            {
                at += sends.send(term.limit(Math.min(length, at + MTU)).position(at), to, socket, longAgoNs);
            }
            while (!socket.flush())
            {
                Thread.onSpinWait();
            }
            return datagrams;
        }

        boolean isSharing()
        {
            return send(2 * MTU).getFirst()[4] > 1;
        }

        /** Leaves room in the socket from now on, because a full one makes the datagrams go one by one. */
        void passTrial()
        {
            fullCount = 0;
            for (int count = 0; count < SealedSends.TRIAL_COUNT; count += 32)
            {
                assertEquals(1, send(32 * MTU).getFirst()[4], "after " + count);
            }
            assertTrue(isSharing());
        }

        @Override
        public int write(final ByteBuffer bytes)
        {
            final boolean isFull = fullCount < 0 ? 0 == random.nextInt(4) : fullCount > 0;
            fullCount -= fullCount > 0 ? 1 : 0;
            refusedLength += isFull ? bytes.remaining() : 0;
            final int length = isFull ? 0 : bytes.remaining();
            assertTrue(length <= UdpOffload.MAX_LENGTH);
            while (length > 0 && bytes.hasRemaining())
            {
                datagrams.add(new byte[0 == splitLength ? length : Math.min(splitLength, bytes.remaining())]);
                bytes.get(datagrams.getLast());
            }
            return length;
        }

        @Override
        public boolean split(final int length)
        {
            splitLength = length;
            return true;
        }

        @Override
        public void onRefused(final IOException reason)
        {
            throw new AssertionError(reason);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void shouldSendAllInOrderAndRepeatNoCounterWhenTheSocketIsFull(final boolean isSharing)
    {
        final Endpoint endpoint = new Endpoint(clients[0], member.ownAddress());
        awaitKeys(endpoint.sends);
        if (isSharing)
        {
            endpoint.passTrial();
        }
        endpoint.fullCount = -1;
        for (int i = 0; i < 100; i++)
        {
            final byte[] frames = randomBytes(32 * (1 + random.nextInt(endpoint.term.capacity() / 32)));
            endpoint.term.clear().put(frames);
            final ByteArrayOutputStream received = new ByteArrayOutputStream();
            for (final byte[] datagram : endpoint.send(frames.length))
            {
                assertTrue(datagram.length <= MTU + DatagramKey.OVERHEAD);
                received.writeBytes(open(false, datagram));
            }
            assertArrayEquals(frames, received.toByteArray());
        }
        assertEquals(0, member.dropCount());
    }

    @Test
    @Tag("long")
    void shouldSealEachDatagramByItselfAgainWhenTheReceiverReportsALoss()
    {
        member.answers.put(StreamKey.of(0, 0), 1);
        final Endpoint endpoint = new Endpoint(member, ANY_PORT);
        endpoint.passTrial();
        final byte[] request = frame(HeaderFlyweight.HDR_TYPE_NAK, 28, 0);
        assertFalse(endpoint.sends.open(buffer.clear().put(seal(1, request)), ANY_PORT, 0));
        assertTrue(endpoint.sends.open(
            buffer.clear().put(seal(0, frame(HeaderFlyweight.HDR_TYPE_SM, 36, 0))), ANY_PORT, 0));
        assertTrue(endpoint.isSharing(), "neither a status message nor another's request ends it");
        assertTrue(endpoint.sends.open(buffer.clear().put(seal(0, request)), ANY_PORT, 0));
        endpoint.passTrial();
    }

    @Test
    void shouldSplitAtTheEndsOfDatagramsWhenAMemberSendsPlainOnesUntilItHasKeys()
    {
        try (DriverSecurity switching = new DriverSecurity(certificateOfMember, 8, true, error -> {}))
        {
            final Endpoint endpoint = new Endpoint(switching, member.ownAddress());
            assertEquals(List.of(MTU, MTU), endpoint.send(2 * MTU).stream().map(bytes -> bytes.length).toList());
            awaitKeys(endpoint.sends);
            assertEquals(2 * MTU, endpoint.send(2 * MTU).stream().mapToInt(bytes -> open(true, bytes).length).sum());
        }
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
