package io.ukehi.internal.client.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.ukehi.codecs.client.CommandKind;
import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.internal.protocol.Block;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** A block of commands as a member reads it. */
public record SentBlock(CommandKind kind, long sessionId, long sequence, long firstUnanswered, List<byte[]> bodies)
{
    /** The blocks of a message, in which all other bytes must be zeros. */
    public static List<SentBlock> of(final CommandMessage message)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[message.length()]);
        bytes.putBytes(0, message.head, 0, message.headLength);
        bytes.putBytes(message.headLength, message.tail, message.tailOffset, message.tailLength);
        final List<SentBlock> blocks = new ArrayList<>();
        int at = RequestPublisher.COMMANDS_OFFSET;
        while (at < message.length() - message.padding)
        {
            final CommandRecordDecoder record = new CommandRecordDecoder().wrap(
                bytes, at, CommandRecordDecoder.BLOCK_LENGTH, CommandRecordDecoder.SCHEMA_VERSION);
            final int end = at + Long.BYTES + record.length();
            final List<byte[]> bodies = new ArrayList<>();
            at = skipZeros(bytes, record.limit() + Short.BYTES * record.more());
            for (int place = 0; place <= record.more(); place++)
            {
                final int length = place == record.more() ? end - at :
                    Block.lengthAt(bytes.byteArray(), bytes.addressOffset() + record.limit(), place);
                bodies.add(DirectBuffers.copyOf(bytes, at, length));
                at = skipZeros(bytes, at + length);
            }
            blocks.add(
                new SentBlock(record.kind(), record.sessionId(), record.sequence(), record.firstUnanswered(), bodies));
        }
        assertArrayEquals(new byte[message.padding], DirectBuffers.copyOf(bytes, at, message.length() - at));
        return blocks;
    }

    private static int skipZeros(final UnsafeBuffer bytes, final int from)
    {
        final int length = Block.roomOf(from) - from;
        assertArrayEquals(new byte[length], DirectBuffers.copyOf(bytes, from, length));
        return from + length;
    }

    @Override
    public String toString()
    {
        return kind + " " + sequence + "+" + bodies.size();
    }
}
