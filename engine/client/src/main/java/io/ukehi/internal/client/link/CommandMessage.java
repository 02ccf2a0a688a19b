package io.ukehi.internal.client.link;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.codecs.client.CommandRecordEncoder;
import io.ukehi.internal.bounded.Memory;
import io.ukehi.internal.connection.MessageSender;
import io.ukehi.internal.protocol.Block;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A Command message that is being put together from {@linkplain Block blocks}. The bodies of the last block are its
 * <b>tail</b>: they stay where they are unless something follows them, so that a long command is not copied here.
 * Reused; owned by the thread that uses the client.
 */
public final class CommandMessage
{
    private static final int RECORD_LENGTH = CommandRecordEncoder.BLOCK_LENGTH;
    private static final int IDS_LENGTH = RECORD_LENGTH - CommandRecordEncoder.sessionIdEncodingOffset();

    /** All before the tail. */
    final UnsafeBuffer head = new UnsafeBuffer(new byte[MessageSender.SHORT_LENGTH]);
    int headLength;
    DirectBuffer tail = head;
    int tailOffset;
    int tailLength;
    int padding;

    private final CommandRecordEncoder record = new CommandRecordEncoder();

    /** Begins a message without blocks. */
    public void clear()
    {
        headLength = RequestPublisher.COMMANDS_OFFSET;
        tailLength = 0;
    }

    public int length()
    {
        return headLength + tailLength;
    }

    /** Begins a block. Returns where its table begins. */
    public int beginBlock()
    {
        copyTail();
        return headLength + RECORD_LENGTH;
    }

    /** Enters the length of a body that is not the block's last. */
    public void putLength(final int place, final int bodyLength)
    {
        head.putShort(headLength + RECORD_LENGTH + Short.BYTES * place, (short)bodyLength, LITTLE_ENDIAN);
    }

    /**
     * Ends a block. Its bodies must stay as they are until the message is sent.
     *
     * @param span from the beginning of the first body to the end of the last. Zeros follow up to a multiple of 8.
     * @return the block's record, whose ids the caller sets.
     */
    public CommandRecordEncoder endBlock(
        final byte kind, final int more, final DirectBuffer bodies, final int offset, final int span)
    {
        final int at = headLength;
        headLength += RECORD_LENGTH + Block.tableLength(more);
        Arrays.fill(head.byteArray(), at + RECORD_LENGTH + Short.BYTES * more, headLength, (byte)0);
        Memory.putWord(head.byteArray(), at, (long)kind << Byte.SIZE * CommandRecordEncoder.kindEncodingOffset());
        tail = bodies;
        tailOffset = offset;
        tailLength = Block.roomOf(span);
        return record.wrap(head, at).length(IDS_LENGTH + Block.tableLength(more) + span).more(more);
    }

    /** Ends the message with so many zeros. */
    public void pad(final int length)
    {
        padding = length;
        if (length > 0)
        {
            copyTail();
            head.setMemory(headLength, length, (byte)0);
            headLength += length;
        }
    }

    private void copyTail()
    {
        if (tailLength > 0)
        {
            Memory.read(tail, tailOffset, head.byteArray(), headLength, tailLength);
            headLength += tailLength;
            tailLength = 0;
        }
    }
}
