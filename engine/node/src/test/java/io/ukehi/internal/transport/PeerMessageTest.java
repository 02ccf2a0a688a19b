package io.ukehi.internal.transport;

import static io.ukehi.internal.transport.PeerMessageSamples.APPEND;
import static io.ukehi.internal.transport.PeerMessageSamples.APPEND_COVERED;
import static io.ukehi.internal.transport.PeerMessageSamples.CLUSTER_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.GROUP_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.MEMBERS;
import static io.ukehi.internal.transport.PeerMessageSamples.REPAIR_COVERED;
import static io.ukehi.internal.transport.PeerMessageSamples.REPAIR_REPLY;
import static io.ukehi.internal.transport.PeerMessageSamples.TO_ID;
import static io.ukehi.internal.transport.PeerMessageSamples.hasFrames;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.peer.MessageHeaderDecoder;
import io.ukehi.internal.aeron.stream.DropReason;
import io.ukehi.internal.aeron.stream.MessageSeal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads messages of peers, and changes their bytes. */
abstract class PeerMessageTest
{
    static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    static final int TEMPLATE_OFFSET = 2;
    static final int VERSION_OFFSET = 6;
    final Random random = new Random(20261101);
    final PeerMessageSamples.WritingHandler handler = new PeerMessageSamples.WritingHandler();
    final DropCounters drops = new DropCounters();
    final PeerAdapter adapter = new PeerAdapter(CLUSTER_ID, GROUP_ID, TO_ID, MEMBERS, handler, drops);

    static int coveredLength(final int template, final byte[] message)
    {
        return switch (template)
        {
            case APPEND -> APPEND_COVERED;
            case REPAIR_REPLY -> REPAIR_COVERED;
            case 11, 12 -> PeerMessageSamples.SNAPSHOT_COVERED;
            default -> message.length;
        };
    }

    byte[] message(final int template)
    {
        return PeerMessageSamples.encodeRandom(template, random);
    }

    /** Seals the message anew, so that nothing but what was changed in it can be the reason. */
    void expectDrop(final DropReason reason, final byte[] message)
    {
        if (DropReason.BAD_CHECKSUM != reason)
        {
            reseal(message);
        }
        expectDropAsIs(reason, message);
    }

    void expectDropAsIs(final DropReason reason, final byte[] message)
    {
        final long before = drops.get(reason);
        final long totalBefore = drops.total();
        final int calls = handler.lines.size();
        adapter.onMessage(new UnsafeBuffer(message), 0, message.length);
        assertEquals(before + 1, drops.get(reason));
        assertEquals(totalBefore + 1, drops.total());
        assertEquals(calls, handler.lines.size());
    }

    static void reseal(final byte[] message)
    {
        final int coveredLength = hasFrames(shortAt(message, TEMPLATE_OFFSET)) ?
            Math.min(message.length, HEADER_LENGTH + shortAt(message, 0)) : message.length;
        if (coveredLength >= MessageSeal.MIN_LENGTH)
        {
            new MessageSeal().seal(new UnsafeBuffer(message), 0, coveredLength);
        }
    }

    static byte[] patchShort(final byte[] message, final int offset, final int value)
    {
        putShort(message, offset, value);
        reseal(message);
        return message;
    }

    static void putShort(final byte[] message, final int offset, final int value)
    {
        ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).putShort(offset, (short)value);
    }

    static int shortAt(final byte[] message, final int offset)
    {
        return ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).getShort(offset) & 0xFFFF;
    }
}
