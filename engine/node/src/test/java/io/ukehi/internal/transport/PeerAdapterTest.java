package io.ukehi.internal.transport;

import static io.ukehi.internal.raft.Messages.ack;
import static io.ukehi.internal.raft.Messages.append;
import static io.ukehi.internal.raft.Messages.heartbeat;
import static io.ukehi.internal.raft.Messages.repairReply;
import static io.ukehi.internal.raft.Messages.repairRequest;
import static io.ukehi.internal.raft.Messages.timeoutNow;
import static io.ukehi.internal.raft.Messages.voteReply;
import static io.ukehi.internal.raft.Messages.voteRequest;
import static io.ukehi.internal.transport.PeerMessageSamples.APPEND;
import static io.ukehi.internal.transport.PeerMessageSamples.APPEND_COVERED;
import static io.ukehi.internal.transport.PeerMessageSamples.CLUSTER_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.FROM_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.GROUP_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.MEMBERS;
import static io.ukehi.internal.transport.PeerMessageSamples.REPAIR_COVERED;
import static io.ukehi.internal.transport.PeerMessageSamples.REPAIR_REPLY;
import static io.ukehi.internal.transport.PeerMessageSamples.TEMPLATES;
import static io.ukehi.internal.transport.PeerMessageSamples.TO_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.hasFrames;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.codecs.peer.AckDecoder;
import io.ukehi.codecs.peer.AppendDecoder;
import io.ukehi.codecs.peer.HeartbeatDecoder;
import io.ukehi.codecs.peer.RepairReplyDecoder;
import io.ukehi.codecs.peer.RepairRequestDecoder;
import io.ukehi.codecs.peer.TimeoutNowDecoder;
import io.ukehi.codecs.peer.VoteReplyDecoder;
import io.ukehi.codecs.peer.VoteRequestDecoder;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.raft.AckKind;
import io.ukehi.internal.raft.Message;
import io.ukehi.internal.raft.PeerHandler;
import io.ukehi.internal.raft.VoteKind;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("compute")
class PeerAdapterTest extends PeerMessageTest
{
    private static final int SCHEMA_OFFSET = 4;
    private static final int GROUP_OFFSET = 12;
    private static final int CLUSTER_OFFSET = 16;
    private static final int FROM_OFFSET = 24;
    private static final int TO_OFFSET = 28;

    @Test
    void shouldHearWhatWasSaidWhateverTheValues()
    {
        final PeerMessageSamples.KeepingLink link = new PeerMessageSamples.KeepingLink();
        final PeerPublisher publisher = new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID, link);
        final UnsafeBuffer offHeap = new UnsafeBuffer(ByteBuffer.allocateDirect(4096));
        for (int i = 0; i < 20_000; i++)
        {
            final String expected = PeerMessageSamples.sendRandom(publisher, TEMPLATES[i % TEMPLATES.length], random);
            handler.lines.clear();
            if (random.nextBoolean())
            {
                final int offset = random.nextInt(100);
                offHeap.putBytes(offset, link.message);
                adapter.onMessage(offHeap, offset, link.message.length);
            }
            else
            {
                adapter.onFragment(new UnsafeBuffer(link.message), 0, link.message.length, null);
            }
            assertEquals(List.of(expected), handler.lines);
        }
        assertEquals(0, drops.total());
    }

    @Test
    void shouldHaveTheSameFieldsAtTheBeginningOfEveryBlock()
    {
        final int[][] offsets =
        {
            {VoteRequestDecoder.checksumEncodingOffset(), VoteRequestDecoder.groupIdEncodingOffset(),
                VoteRequestDecoder.clusterIdEncodingOffset(), VoteRequestDecoder.fromIdEncodingOffset(),
                VoteRequestDecoder.toIdEncodingOffset()},
            {VoteReplyDecoder.checksumEncodingOffset(), VoteReplyDecoder.groupIdEncodingOffset(),
                VoteReplyDecoder.clusterIdEncodingOffset(), VoteReplyDecoder.fromIdEncodingOffset(),
                VoteReplyDecoder.toIdEncodingOffset()},
            {AppendDecoder.checksumEncodingOffset(), AppendDecoder.groupIdEncodingOffset(),
                AppendDecoder.clusterIdEncodingOffset(), AppendDecoder.fromIdEncodingOffset(),
                AppendDecoder.toIdEncodingOffset()},
            {AckDecoder.checksumEncodingOffset(), AckDecoder.groupIdEncodingOffset(),
                AckDecoder.clusterIdEncodingOffset(), AckDecoder.fromIdEncodingOffset(),
                AckDecoder.toIdEncodingOffset()},
            {HeartbeatDecoder.checksumEncodingOffset(), HeartbeatDecoder.groupIdEncodingOffset(),
                HeartbeatDecoder.clusterIdEncodingOffset(), HeartbeatDecoder.fromIdEncodingOffset(),
                HeartbeatDecoder.toIdEncodingOffset()},
            {TimeoutNowDecoder.checksumEncodingOffset(), TimeoutNowDecoder.groupIdEncodingOffset(),
                TimeoutNowDecoder.clusterIdEncodingOffset(), TimeoutNowDecoder.fromIdEncodingOffset(),
                TimeoutNowDecoder.toIdEncodingOffset()},
            {RepairRequestDecoder.checksumEncodingOffset(), RepairRequestDecoder.groupIdEncodingOffset(),
                RepairRequestDecoder.clusterIdEncodingOffset(), RepairRequestDecoder.fromIdEncodingOffset(),
                RepairRequestDecoder.toIdEncodingOffset()},
            {RepairReplyDecoder.checksumEncodingOffset(), RepairReplyDecoder.groupIdEncodingOffset(),
                RepairReplyDecoder.clusterIdEncodingOffset(), RepairReplyDecoder.fromIdEncodingOffset(),
                RepairReplyDecoder.toIdEncodingOffset()},
        };
        for (final int[] ofMessage : offsets)
        {
            assertEquals("[0, 4, 8, 16, 20]", Arrays.toString(ofMessage));
        }
    }

    @Test
    void shouldDropWhatIsForeign()
    {
        for (final int template : TEMPLATES)
        {
            expectDrop(DropReason.WRONG_SCHEMA, patchShort(message(template), SCHEMA_OFFSET, 2));
            expectDrop(DropReason.UNKNOWN_TEMPLATE, patchShort(message(template), TEMPLATE_OFFSET, 0));
            expectDrop(DropReason.UNKNOWN_TEMPLATE, patchShort(message(template), TEMPLATE_OFFSET, 200));
            expectDrop(DropReason.WRONG_CLUSTER, patchLong(message(template), CLUSTER_OFFSET, CLUSTER_ID + 1));
            expectDrop(DropReason.WRONG_GROUP, patchInt(message(template), GROUP_OFFSET, GROUP_ID + 1));
            expectDrop(DropReason.WRONG_ADDRESSEE, patchInt(message(template), TO_OFFSET, 3));
            expectDrop(DropReason.UNKNOWN_SENDER, patchInt(message(template), FROM_OFFSET, 4));
            expectDrop(DropReason.UNKNOWN_SENDER, patchInt(message(template), FROM_OFFSET, 0));
        }
    }

    @Test
    void shouldTakeTheIntroductionOfAStrangerAndDropOneThatCannotBe()
    {
        final List<String> told = new ArrayList<>();
        adapter.introductions((fromId, said) -> told.add(
            fromId + " " + said.logId + " " + said.priority + " " + said.addressText() + " " + said.runId + " " +
            said.runNumber + " " + said.knownRunId + " " + said.knownRunNumber + " " + said.epochNs + " " +
            said.membersDigest + " " + said.clientPort + " " + said.stateCapacity + " " + said.maxCommandLength + " " +
            said.isNew + " " + said.isClaimed));
        final PeerMessageSamples.KeepingLink link = new PeerMessageSamples.KeepingLink();
        final int stranger = 77;
        introduce(link, stranger, 5, "host:9001");
        adapter.onMessage(new UnsafeBuffer(link.message), 0, link.message.length);
        assertEquals(List.of("77 5 9 host:9001 0 3 22 2 5 6 7 8 9 true false"), told);

        introduce(link, TO_ID, 5, "host:9001");
        expectDrop(DropReason.UNKNOWN_SENDER, link.message);
        introduce(link, 0, 5, "host:9001");
        expectDrop(DropReason.UNKNOWN_SENDER, link.message);
        introduce(link, stranger, 0, "host:9001");
        expectDrop(DropReason.MALFORMED, link.message);
        introduce(link, stranger, 5, "");
        expectDrop(DropReason.MALFORMED, link.message);
        introduce(link, stranger, 5, "h".repeat(PeerAdapter.MAX_ADDRESS_LENGTH + 1));
        expectDrop(DropReason.MALFORMED, link.message);
        introduce(link, stranger, 5, "host:9001");
        link.message[link.message.length - 1] ^= 1;
        expectDrop(DropReason.BAD_CHECKSUM, link.message);
        assertEquals(1, told.size());
    }

    private static void introduce(
        final PeerMessageSamples.KeepingLink link, final int fromId, final long logId, final String address)
    {
        new PeerPublisher(CLUSTER_ID, GROUP_ID, fromId, link).sendIntroduction(
            TO_ID, PeerMessageSamples.introduction(logId, 9, address));
    }

    @Test
    void shouldDropWhatSaysItIsFromThisNode()
    {
        expectDrop(DropReason.UNKNOWN_SENDER, patchInt(message(5), FROM_OFFSET, TO_ID));
    }

    @Test
    void shouldDropWhatIsDamaged()
    {
        for (final int template : TEMPLATES)
        {
            final byte[] message = message(template);
            message[TO_OFFSET + 5] ^= 0x10;
            expectDrop(DropReason.BAD_CHECKSUM, message);
        }
    }

    @Test
    void shouldDropValuesThatNoEnumHas()
    {
        expectDrop(DropReason.MALFORMED, patchByte(message(1), HEADER_LENGTH + 48, 3));
        expectDrop(DropReason.MALFORMED, patchByte(message(1), HEADER_LENGTH + 48, 255));
        expectDrop(DropReason.MALFORMED, patchByte(message(2), HEADER_LENGTH + 40, 3));
        expectDrop(DropReason.MALFORMED, patchByte(message(2), HEADER_LENGTH + 41, 2));
        expectDrop(DropReason.MALFORMED, patchByte(message(2), HEADER_LENGTH + 41, 255));
        expectDrop(DropReason.MALFORMED, patchByte(message(4), HEADER_LENGTH + 100, 4));
        expectDrop(DropReason.MALFORMED, patchByte(message(4), HEADER_LENGTH + 100, 128));
    }

    @Test
    void shouldDropFramesOfAnotherLengthThanTheAppendSays()
    {
        expectFramesChecked(
            Arrays.copyOf(message(APPEND), APPEND_COVERED + 64), AppendDecoder.framesLengthEncodingOffset());
    }

    @Test
    void shouldDropFramesOfAnotherLengthThanTheRepairSays()
    {
        expectFramesChecked(
            Arrays.copyOf(message(REPAIR_REPLY), REPAIR_COVERED + 64), RepairReplyDecoder.framesLengthEncodingOffset());
    }

    private void expectFramesChecked(final byte[] message, final int offsetInBlock)
    {
        final int offset = HEADER_LENGTH + offsetInBlock;
        expectDrop(DropReason.TOO_SHORT, patchInt(message.clone(), offset, 65));
        expectDrop(DropReason.TOO_SHORT, patchInt(message.clone(), offset, Integer.MAX_VALUE));
        expectDrop(DropReason.MALFORMED, patchInt(message.clone(), offset, 63));
        expectDrop(DropReason.MALFORMED, patchInt(message.clone(), offset, -1));
        expectDrop(DropReason.MALFORMED, patchInt(message.clone(), offset, Integer.MIN_VALUE));

        patchInt(message, offset, 64);
        adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
        assertEquals(1, handler.lines.size());
    }

    @Test
    void shouldDropEveryMessageWithABitFlipped()
    {
        for (final int template : TEMPLATES)
        {
            final byte[] message = message(template);
            final int coveredLength = coveredLength(template, message);
            final UnsafeBuffer buffer = new UnsafeBuffer(message);
            for (int bit = 0; bit < coveredLength * 8; bit++)
            {
                final long before = drops.total();
                message[bit >> 3] ^= (byte)(1 << (bit & 7));
                adapter.onMessage(buffer, 0, message.length);
                message[bit >> 3] ^= (byte)(1 << (bit & 7));
                assertEquals(before + 1, drops.total(), "template " + template + " bit " + bit);
            }
        }
        assertEquals(List.of(), handler.lines);
    }

    @Test
    void shouldDropEveryMessageThatIsTruncated()
    {
        for (final int template : TEMPLATES)
        {
            final byte[] message = message(template);
            for (int length = 0; length < message.length; length++)
            {
                // The checksum of these covers the body, so it is the first to show that a part is missing.
                final boolean isInSealedBody = PeerMessageSamples.hasBody(template) &&
                    !PeerMessageSamples.hasFrames(template) && length >= PeerMessageSamples.REPAIR_COVERED;
                expectDropAsIs(
                    isInSealedBody ? DropReason.BAD_CHECKSUM : DropReason.TOO_SHORT, Arrays.copyOf(message, length));
            }
        }
        assertEquals(List.of(), handler.lines);
    }

    @Test
    void shouldDropEveryMessageWithBytesLeftOver()
    {
        for (final int template : TEMPLATES)
        {
            final byte[] message = message(template);
            final byte[] longer = Arrays.copyOf(message, message.length + 1 + random.nextInt(100));
            expectDropAsIs(hasFrames(template) ? DropReason.MALFORMED : DropReason.BAD_CHECKSUM, longer.clone());
            expectDrop(DropReason.MALFORMED, longer);
        }
    }

    @Test
    void shouldDropGarbageWithoutThrowing()
    {
        for (int i = 0; i < 200_000; i++)
        {
            final byte[] garbage = new byte[random.nextInt(200)];
            random.nextBytes(garbage);
            if (garbage.length >= HEADER_LENGTH && 0 != i % 3)
            {
                putShort(garbage, 0, random.nextInt(0 == i % 5 ? 0x10000 : 200));
                putShort(garbage, TEMPLATE_OFFSET, random.nextInt(18));
                putShort(garbage, SCHEMA_OFFSET, 1);
                putShort(garbage, VERSION_OFFSET, random.nextInt(5));
            }
            final long before = drops.total();
            adapter.onMessage(new UnsafeBuffer(garbage), 0, garbage.length);
            assertEquals(before + 1, drops.total());
        }
        assertEquals(List.of(), handler.lines);
    }

    @Tag("long")
    @Test
    void shouldNeverThrowWhenGarbageIsSealedAndAddressed()
    {
        final int count = 200_000;
        for (int i = 0; i < count; i++)
        {
            final byte[] message = message(TEMPLATES[i % TEMPLATES.length]);
            final int at = TO_OFFSET + 4;
            for (int j = 0; j < 4; j++)
            {
                message[at + random.nextInt(message.length - at)] = (byte)random.nextInt();
            }
            if (0 == i % 4)
            {
                putShort(message, 0, random.nextInt(message.length + 10));
            }
            reseal(message);
            adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
        }
        assertEquals(count, drops.total() + handler.lines.size());
        assertTrue(drops.get(DropReason.MALFORMED) > 0);
        assertTrue(handler.lines.size() > count / 4);
    }

    @Test
    void shouldLetFailuresOfTheNodeThrough()
    {
        final PeerHandler failing = message ->
        {
            throw new IllegalStateException("storage");
        };
        final PeerAdapter target = new PeerAdapter(CLUSTER_ID, GROUP_ID, TO_ID, MEMBERS, failing, drops);
        for (final int template : TEMPLATES)
        {
            final byte[] message = message(template);
            assertThrows(IllegalStateException.class,
                () -> target.onMessage(new UnsafeBuffer(message), 0, message.length));
        }
        assertEquals(0, drops.total());
    }

    @Test
    void shouldAllocateNothingInTheSteadyState()
    {
        final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        final DropCounters counters = new DropCounters();
        final PeerAdapter target = new PeerAdapter(CLUSTER_ID, GROUP_ID, TO_ID, MEMBERS, message -> {}, counters);
        final PeerPublisher publisher = new PeerPublisher(CLUSTER_ID, GROUP_ID, FROM_ID,
            (toId, lane, header, headerOffset, headerLength, body, bodyOffset, bodyLength) ->
            {
                target.onMessage(header, headerOffset, headerLength);
                return true;
            });
        final Message[] messages = {
            voteRequest(TO_ID, VoteKind.VOTE, 1, 2, 3), voteReply(TO_ID, VoteKind.PRE_VOTE, 1, 2, true),
            append(TO_ID, 1, 2, 3, 4, 5), ack(TO_ID, AckKind.REJECTED, 1, 2, 3, 4, 5, 6, 7, 8),
            heartbeat(TO_ID, 1, 2, 3), timeoutNow(TO_ID, 1), repairRequest(TO_ID, 1, 2, 3, 4),
            repairReply(TO_ID, 1, 2, 3, new byte[0])};
        sayEverything(publisher, messages, 1_000);
        final long before = threads.getCurrentThreadAllocatedBytes();
        sayEverything(publisher, messages, 10_000);
        final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        // The JVM itself may allocate a little in this thread; a byte a message would be 80,000.
        assertTrue(allocated < 10_000, "allocated " + allocated);
        assertEquals(0, counters.total());
    }

    private static void sayEverything(final PeerPublisher publisher, final Message[] messages, final int times)
    {
        for (int i = 0; i < times; i++)
        {
            for (final Message message : messages)
            {
                publisher.send(message);
            }
        }
    }

    private static byte[] patchByte(final byte[] message, final int offset, final int value)
    {
        message[offset] = (byte)value;
        reseal(message);
        return message;
    }

    private static byte[] patchInt(final byte[] message, final int offset, final int value)
    {
        ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).putInt(offset, value);
        reseal(message);
        return message;
    }

    private static byte[] patchLong(final byte[] message, final int offset, final long value)
    {
        ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).putLong(offset, value);
        reseal(message);
        return message;
    }
}
