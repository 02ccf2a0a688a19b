package io.ukehi.internal.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.client.AdminOperation;
import io.ukehi.codecs.client.AdminRequestEncoder;
import io.ukehi.codecs.client.CommandDecoder;
import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.codecs.client.MessageHeaderEncoder;
import io.ukehi.codecs.client.SourceKind;
import io.ukehi.codecs.client.SubscribeDecoder;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.MessageSeal;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.Block;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("compute")
class ClientAdapterTest
{
    private static final long CLUSTER_ID = 0x1122334455667788L;
    private static final int GROUP_ID = 3;
    private static final int MARGIN = 8;
    private static final String CHANNEL = "aeron:udp?endpoint=localhost:4001";

    private final ClientMessages messages = new ClientMessages(CLUSTER_ID, GROUP_ID);
    private final Recorder recorder = new Recorder();
    private final DropCounters drops = new DropCounters();
    private final ClientAdapter adapter = new ClientAdapter(CLUSTER_ID, GROUP_ID, drops);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    private static final class Recorder
    {
        final List<String> heard = new ArrayList<>();
        byte[] payload;

        void onRequest(final ClientRequest request)
        {
            final String id = " " + request.clientId;
            final String ids = id + " " + request.correlationId;
            heard.add(switch (request.type)
            {
                case OTHER_VERSION -> "version " + request.version;
                case AWAIT_QUERY, CANCEL_QUERY -> request.type + " " + request.correlationId;
                case CONNECT -> "connect" + ids + " " + request.channel + " " + request.streamId + " " +
                    request.endpointCount;
                case STATUS -> "status" + ids + " " + request.channel + " " + request.streamId;
                case COMMAND -> "command" + ids;
                case QUERY -> "query" + ids + " " + request.consistency + " " + request.maxLagNs;
                case ADMIN -> "admin" + ids + " " + request.operation + " " + request.targetId + " " + request.member;
                case SUBSCRIBE -> "subscribe" + ids + " " + request.source + " " + request.position + " " +
                    request.credit;
                case OPEN_SESSION -> "open session" + id;
                case OPEN_SENDER -> "open sender" + ids + " " + request.claim;
                case CONFIRM -> "confirm" + ids + " " + request.sessionId;
                case CLOSE -> "close" + id;
                case KEEP_ALIVE -> "keep alive" + id;
            });
            final boolean isCommand = ClientRequest.Type.COMMAND == request.type;
            if (isCommand || ClientRequest.Type.QUERY == request.type ||
                ClientRequest.Type.SUBSCRIBE == request.type)
            {
                payload = new byte[request.length];
                request.buffer.getBytes(request.offset, payload);
            }
        }
    }

    /** One of each, as bytes. */
    private List<byte[]> everyMessage()
    {
        final List<byte[]> all = new ArrayList<>();
        all.add(bytes(messages.connect(5, 6, CHANNEL, 7)));
        all.add(bytes(messages.command(5, 6, new byte[]{1, 2, 3, 4, 5})));
        all.add(bytes(messages.command(5, 6, new byte[0])));
        all.add(bytes(messages.commands(5, 6, new byte[]{1}, new byte[0], new byte[8])));
        all.add(bytes(messages.keepAlive(5)));
        all.add(bytes(messages.close(5)));
        all.add(bytes(messages.statusRequest(5, 6, CHANNEL, 7)));
        all.add(bytes(messages.admin(5, 6, AdminOperation.REPLACE_MEMBER, 7, "8=a:1:2")));
        return all;
    }

    private byte[] bytes(final int length)
    {
        return DirectBuffers.copyOf(messages.buffer(), 0, length);
    }

    /** Offers a message that ends where its memory ends, so that reading past it would throw. */
    private void offer(final byte[] message)
    {
        final ByteBuffer memory = ByteBuffer.allocateDirect(MARGIN + message.length);
        final UnsafeBuffer buffer = new UnsafeBuffer(memory);
        buffer.putBytes(MARGIN, message);
        final ClientRequest request = adapter.read(buffer, MARGIN, message.length);
        if (null != request && ClientRequest.Type.COMMAND != request.type)
        {
            recorder.onRequest(request);
        }
        while (null != request && ClientRequest.Type.COMMAND == request.type && adapter.nextCommand())
        {
            recorder.onRequest(request);
        }
    }

    private void shouldDrop(final DropReason reason, final byte[] message)
    {
        final long before = drops.get(reason);
        final long total = drops.total();
        offer(message);
        assertEquals(before + 1, drops.get(reason), reason.name());
        assertEquals(total + 1, drops.total());
        assertEquals(List.of(), recorder.heard);
    }

    private byte[] sealed(final byte[] message)
    {
        new MessageSeal().seal(new UnsafeBuffer(message), 0, message.length);
        return message;
    }

    @Test
    void shouldPassOnWhatClientsSay()
    {
        everyMessage().forEach(message -> offer(message));
        assertEquals(
            List.of(
                "connect 5 6 " + CHANNEL + " 7 0",
                "command 5 6",
                "command 5 6",
                "command 5 6",
                "command 5 7",
                "command 5 8",
                "keep alive 5",
                "close 5",
                "status 5 6 " + CHANNEL + " 7",
                "admin 5 6 REPLACE_MEMBER 7 8=a:1:2"),
            recorder.heard);
        assertEquals(0, drops.total());
    }

    @Test
    void shouldPassOnSubscriptionsWithWhatFollowsForTheSource()
    {
        offer(bytes(messages.subscribe(5, 6, SourceKind.LOG, 7, 8, new byte[]{9})));
        assertArrayEquals(new byte[]{9}, recorder.payload);
        offer(bytes(messages.subscribe(5, 6, SourceKind.LOG, -1, -1, new byte[0])));
        assertEquals(List.of("subscribe 5 6 LOG 7 8", "subscribe 5 6 LOG -1 -1"), recorder.heard);
        recorder.heard.clear();
        shouldDrop(DropReason.MALFORMED, bytes(messages.subscribe(5, 6, SourceKind.NULL_VAL, 0, 0, new byte[0])));
        shouldDrop(DropReason.MALFORMED, bytes(messages.subscribe(5, 6, SourceKind.LOG, -2, 0, new byte[0])));
        shouldDrop(DropReason.MALFORMED, bytes(messages.subscribe(5, 6, SourceKind.LOG, 0, -2, new byte[0])));
    }

    @Test
    void shouldDropARequestWhoseMemberIsLongerThanAnyOrWhoseOperationIsUnknown()
    {
        shouldDrop(DropReason.MALFORMED,
            bytes(messages.admin(5, 6, AdminOperation.ADD_MEMBER, 0, "8=" + "h".repeat(400) + ":1:2")));
        final byte[] message = bytes(messages.admin(5, 6, AdminOperation.ADD_MEMBER, 0, ""));
        message[MessageHeaderEncoder.ENCODED_LENGTH + AdminRequestEncoder.operationEncodingOffset()] = 99;
        shouldDrop(DropReason.MALFORMED, sealed(message));
    }

    @Test
    void shouldPassACommandOnWithItsIds()
    {
        final int length = messages.command(0x0102030405060708L, -9, new byte[]{'u', 'k', 'e'});
        final ClientRequest request = adapter.read(messages.buffer(), 0, length);
        assertTrue(adapter.nextCommand());
        assertEquals(List.of(ClientMessages.SESSION_ID, -9L, 1L),
            List.of(request.run.senderId(), request.run.sequence(), request.run.firstUnanswered()));
        assertEquals("uke", request.buffer.getStringWithoutLengthAscii(request.offset, request.length));
    }

    @Test
    void shouldReadAllCommandsOfAMessageAgainWhenItWasLeftInTheMiddle()
    {
        final byte[] message = bytes(messages.commands(5, 6, new byte[1], new byte[2], new byte[3]));
        adapter.read(new UnsafeBuffer(message), 0, message.length);
        adapter.nextCommand();
        offer(message);
        assertEquals(List.of("command 5 6", "command 5 7", "command 5 8"), recorder.heard);
    }

    @Test
    void shouldOfferTheRestOfARunThatWasHandledInPart()
    {
        assertEquals(List.of(5, 3, 1), runsOf(bytes(messages.block(5, 6, 0, new byte[5][8])), 2));
        assertEquals(List.of("command 5 6", "command 5 8", "command 5 10"), recorder.heard);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 23, 1000})
    void shouldDropTheRestOfAMessageWhoseLengthsChangeAfterItsCheck(final int length)
    {
        final UnsafeBuffer message = new UnsafeBuffer(bytes(messages.commands(5, 6, new byte[3][8])));
        final ClientRequest request = adapter.read(message, 0, message.capacity());
        message.putInt(message.capacity() - 2 * 40, length, ByteOrder.LITTLE_ENDIAN);
        assertTrue(adapter.nextCommand());
        assertEquals(1, request.run.count());
        assertFalse(adapter.nextCommand());
    }

    /** The counts of the runs that a handler gets if it accepts at most so many commands at once. */
    private List<Integer> runsOf(final byte[] message, final int maxHandled)
    {
        final List<Integer> counts = new ArrayList<>();
        final ClientRequest request = adapter.read(new UnsafeBuffer(message), 0, message.length);
        while (adapter.nextCommand())
        {
            recorder.onRequest(request);
            counts.add(request.run.count());
            request.run.limit(maxHandled);
            request.handledCount = request.run.count();
        }
        return counts;
    }

    @Test
    void shouldDropEveryMessageTruncatedAtEveryByte()
    {
        for (final byte[] message : everyMessage())
        {
            for (int length = 0; length < message.length; length++)
            {
                final byte[] truncated = new byte[length];
                System.arraycopy(message, 0, truncated, 0, length);
                final long before = drops.total();
                offer(truncated);
                assertEquals(before + 1, drops.total());
            }
        }
        assertEquals(List.of(), recorder.heard);
    }

    /** As above, but by someone who can sum: what remains are the rules of form. */
    @Test
    void shouldDropEveryMessageTruncatedAndSealedAgain()
    {
        for (final byte[] message : everyMessage())
        {
            final int templateId = new MessageHeaderDecoder().wrap(new UnsafeBuffer(message), 0).templateId();
            final int block = CommandDecoder.TEMPLATE_ID == templateId ?
                ClientMessages.COMMANDS_OFFSET : message.length;
            for (int length = MessageSeal.MIN_LENGTH; length < message.length; length++)
            {
                final byte[] truncated = new byte[length];
                System.arraycopy(message, 0, truncated, 0, length);
                if (length <= block || !areWholeCommands(truncated))
                {
                    shouldDrop(length < block ? DropReason.TOO_SHORT : DropReason.MALFORMED, sealed(truncated));
                }
            }
        }
    }

    /** Commands truncated between two of them are fewer commands. */
    private static boolean areWholeCommands(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        int at = ClientMessages.COMMANDS_OFFSET;
        while (at < message.length && message.length - at >= CommandRecordDecoder.BLOCK_LENGTH)
        {
            at += BitUtil.align(Long.BYTES + buffer.getInt(at, ByteOrder.LITTLE_ENDIAN), Long.BYTES);
        }
        return at == message.length;
    }

    @Test
    void shouldDropCommandsWhoseLengthsDoNotAddUp()
    {
        for (final int length : new int[]{-1, 0, 23, 26, 32, 1_000_000, Integer.MAX_VALUE, Integer.MIN_VALUE})
        {
            final byte[] message = bytes(messages.commands(5, 6, new byte[8], new byte[1]));
            new UnsafeBuffer(message).putInt(
                ClientMessages.COMMANDS_OFFSET + 40, length, ByteOrder.LITTLE_ENDIAN);
            if (26 != length && 32 != length)
            {
                shouldDrop(DropReason.MALFORMED, sealed(message));
            }
            else
            {
                // Padding that is not zero is read as the command's, as its length says.
                offer(sealed(message));
                recorder.heard.clear();
            }
        }
        shouldDrop(DropReason.MALFORMED, bytes(messages.commands(5, 6)));
    }

    @Test
    void shouldEndABlockBeforeACommandThatIsTooLongAndGoOnAfterIt()
    {
        adapter.commands.maxCommandLength = 10;
        final int length = messages.block(5, 6, 24, new byte[3], new byte[0], new byte[11], new byte[10], new byte[1]);
        assertEquals(List.of(2, 1, 2), runsOf(bytes(length), 5));
        assertEquals(List.of("command 5 6", "command 5 8", "command 5 9"), recorder.heard);
    }

    @Test
    void shouldDropABlockWhoseTableOrPaddingDoesNotFit()
    {
        final int table = ClientMessages.COMMANDS_OFFSET + CommandRecordDecoder.BLOCK_LENGTH;
        final int more = ClientMessages.COMMANDS_OFFSET + CommandRecordDecoder.moreEncodingOffset();
        final int padding = MessageHeaderDecoder.ENCODED_LENGTH + CommandDecoder.paddingEncodingOffset();
        for (final int[] change : new int[][]{
            {table, 17}, {table, -1}, {more, 9}, {more, -1}, {padding, 0}, {padding, 16}, {padding, 9999},
            {padding + Short.BYTES, -1}})
        {
            final byte[] message = bytes(messages.block(5, 6, 8, new byte[8], new byte[8]));
            new UnsafeBuffer(message).putShort(change[0], (short)change[1], ByteOrder.LITTLE_ENDIAN);
            shouldDrop(DropReason.MALFORMED, sealed(message));
        }
        shouldDrop(DropReason.MALFORMED, bytes(messages.block(5, 6, 0, new byte[8], new byte[Block.MAX_LENGTH])));
    }

    @Test
    void shouldTakeNoCommandOfABlockThatItsClientHasSpoiledSinceTheCheck()
    {
        adapter.read(messages.buffer(), 0, messages.block(5, 6, 0, new byte[8], new byte[8]));
        messages.buffer().putShort(ClientMessages.COMMANDS_OFFSET + CommandRecordDecoder.BLOCK_LENGTH, (short)-1);
        assertFalse(adapter.nextCommand());
    }

    @Test
    void shouldDropEveryMessageWithAnyBitFlipped()
    {
        for (final byte[] message : everyMessage())
        {
            for (int bit = 0; bit < message.length * 8; bit++)
            {
                final byte[] flipped = message.clone();
                flipped[bit / 8] ^= (byte)(1 << (bit % 8));
                final long before = drops.total();
                offer(flipped);
                assertEquals(before + 1, drops.total(), "bit " + bit);
            }
        }
        assertEquals(List.of(), recorder.heard);
    }

    @Test
    void shouldDropGarbageWithoutThrowing()
    {
        final Random random = new Random(3);
        final int count = 200_000;
        for (int i = 0; i < count; i++)
        {
            final byte[] garbage = new byte[random.nextInt(120)];
            random.nextBytes(garbage);
            if (garbage.length >= MessageHeaderDecoder.ENCODED_LENGTH && random.nextBoolean())
            {
                header.wrap(new UnsafeBuffer(garbage), 0)
                    .blockLength(random.nextInt(64))
                    .templateId(random.nextInt(11))
                    .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                    .version(MessageHeaderEncoder.SCHEMA_VERSION + random.nextInt(2));
                new UnsafeBuffer(garbage).putInt(Math.max(0, garbage.length - 4 - random.nextInt(60)),
                    random.nextInt(60), ByteOrder.LITTLE_ENDIAN);
            }
            offer(garbage);
        }
        assertEquals(count, drops.total());
        assertEquals(List.of(), recorder.heard);
    }

    /** Valid checksum, right cluster and group, nonsense everywhere else: taken or dropped, never an exception. */
    @Tag("long")
    @Test
    void shouldNeverThrowOnForgedMessages()
    {
        final Random random = new Random(5);
        for (int i = 0; i < 200_000; i++)
        {
            final byte[] message = new byte[24 + random.nextInt(100)];
            random.nextBytes(message);
            final UnsafeBuffer buffer = new UnsafeBuffer(message);
            header.wrap(buffer, 0)
                .blockLength(random.nextInt(message.length))
                .templateId(0 == i % 10 ? SubscribeDecoder.TEMPLATE_ID : 1 + random.nextInt(9))
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(MessageHeaderEncoder.SCHEMA_VERSION + random.nextInt(2));
            buffer.putInt(12, GROUP_ID, ByteOrder.LITTLE_ENDIAN);
            buffer.putLong(16, CLUSTER_ID, ByteOrder.LITTLE_ENDIAN);
            final int known = 44;
            if (message.length >= known + 4 && random.nextBoolean())
            {
                header.blockLength(known - 8);
                buffer.putInt(known, message.length - known - 4 + random.nextInt(3) - 1, ByteOrder.LITTLE_ENDIAN);
            }
            offer(sealed(message));
            recorder.heard.clear();
        }
    }

    @Test
    void shouldNameTheReasonWhenTheMessageIsNotForThisNode()
    {
        messages.keepAlive(5);
        final int length = new ClientMessages(CLUSTER_ID, GROUP_ID).keepAlive(5);
        final ClientMessages otherCluster = new ClientMessages(CLUSTER_ID + 1, GROUP_ID);
        final ClientMessages otherGroup = new ClientMessages(CLUSTER_ID, GROUP_ID + 1);
        final byte[] message = new byte[length];
        otherCluster.keepAlive(5);
        otherCluster.buffer().getBytes(0, message);
        shouldDrop(DropReason.WRONG_CLUSTER, message);
        otherGroup.keepAlive(5);
        otherGroup.buffer().getBytes(0, message);
        shouldDrop(DropReason.WRONG_GROUP, message);
    }

    @Test
    void shouldNameTheReasonWhenTheHeaderIsOfSomethingElse()
    {
        final byte[] message = bytes(messages.keepAlive(5));
        header.wrap(new UnsafeBuffer(message), 0).schemaId(1);
        shouldDrop(DropReason.WRONG_SCHEMA, sealed(message));
        header.schemaId(MessageHeaderEncoder.SCHEMA_ID).version(0);
        shouldDrop(DropReason.UNSUPPORTED_VERSION, sealed(message));
        header.version(0x101);
        shouldDrop(DropReason.UNSUPPORTED_VERSION, sealed(message));
        header.version(MessageHeaderEncoder.SCHEMA_VERSION);
        // What nodes say, and what nobody says.
        for (final int templateId : new int[]{0, 2, 4, 5, 9, 11, 40, 41, 0xFFFF})
        {
            header.templateId(templateId);
            shouldDrop(DropReason.UNKNOWN_TEMPLATE, sealed(message));
        }
    }

    @Test
    void shouldDropWhatHasBytesLeftOver()
    {
        for (final byte[] message : everyMessage())
        {
            final byte[] longer = new byte[message.length + 1];
            System.arraycopy(message, 0, longer, 0, message.length);
            shouldDrop(DropReason.MALFORMED, sealed(longer));
        }
    }

    @Test
    void shouldReadTheEndpointCountAndRequireTheWholeBlockOfAConnect()
    {
        offer(bytes(messages.connect(5, 7, CHANNEL, 7, 3)));
        offer(bytes(messages.connect(5, 8, CHANNEL, 7, -3)));
        assertEquals(
            List.of("connect 5 7 " + CHANNEL + " 7 3", "connect 5 8 " + CHANNEL + " 7 0"), recorder.heard);
        recorder.heard.clear();
        final byte[] truncated = bytes(messages.connectOfVersion1(5, 6, CHANNEL, 7));
        header.wrap(new UnsafeBuffer(truncated), 0).version(MessageHeaderEncoder.SCHEMA_VERSION);
        shouldDrop(DropReason.MALFORMED, sealed(truncated));
    }

    @Test
    void shouldRefuseChannelsThatAreTooLongBeforeReadingThem()
    {
        final String longest = "a".repeat(ClientResponseChannel.MAX_LENGTH);
        shouldDrop(DropReason.REFUSED_CHANNEL, bytes(messages.connect(5, 6, longest + "a", 7)));
        shouldDrop(DropReason.REFUSED_CHANNEL, bytes(messages.statusRequest(5, 6, longest + "a", 7)));
        offer(bytes(messages.connect(5, 6, longest, 7)));
        assertEquals(List.of("connect 5 6 " + longest + " 7 0"), recorder.heard);
    }

    @Test
    void shouldNotTakeWhatNodesSay()
    {
        final ClientMessageEncoder encoder = new ClientMessageEncoder(CLUSTER_ID, GROUP_ID, 1, 100);
        final byte[] reply = new byte[ClientMessageEncoder.REPLY_HEAD_LENGTH];
        encoder.sealReply(new UnsafeBuffer(reply), 0, reply.length, 0, 5);
        shouldDrop(DropReason.UNKNOWN_TEMPLATE, reply);
    }
}
