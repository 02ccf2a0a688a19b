package io.ukehi.internal.transport;

import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.raft.PayloadRun;
import org.agrona.DirectBuffer;

/**
 * Reads the {@linkplain Block blocks} of a Command message. It checks each length again when it uses it, because an IPC
 * client can still write into its message. Duty-cycle thread; allocates nothing.
 */
final class CommandBlocks
{
    private static final int NO_BLOCK = -1;
    private static final int RECORD_LENGTH = CommandRecordDecoder.BLOCK_LENGTH;
    /** The payload of the frame begins with the session's id. */
    private static final int PAYLOAD_OFFSET = CommandRecordDecoder.sessionIdEncodingOffset();
    private static final int IDS_LENGTH = RECORD_LENGTH - PAYLOAD_OFFSET;

    /** The longest accepted command in bytes. */
    int maxCommandLength = Integer.MAX_VALUE;

    private final CommandRecordDecoder record = new CommandRecordDecoder();
    private final PayloadRun run = new PayloadRun(Block.MAX_COUNT);
    private DirectBuffer message;
    /** Where the block after the present one begins, and where all blocks end. */
    private int position;
    private int end;
    private int more;
    /** The commands of the present block, from the run's first one on, that are known not to be too long. */
    private int fitCount;

    /**
     * Begins with the blocks of another message. Returns whether there is at least one, and each ends where the next
     * one or the padding begins.
     */
    boolean wrap(final DirectBuffer buffer, final int from, final int to, final int padding)
    {
        message = buffer;
        position = from;
        end = padding < 0 ? from : to - padding;
        run.clear();
        int at = from;
        while (at < end)
        {
            final int length = readRecord(at);
            if (NO_BLOCK == length || !Block.fits(buffer, at + RECORD_LENGTH, more, length - IDS_LENGTH))
            {
                return false;
            }
            at += PAYLOAD_OFFSET + Block.roomOf(length);
        }
        return at == end && from < end;
    }

    /** Sets {@link #more}, and returns the length of the block's payload. */
    private int readRecord(final int at)
    {
        if (end - at < RECORD_LENGTH)
        {
            return NO_BLOCK;
        }
        final int length = record.wrap(message, at, RECORD_LENGTH, CommandRecordDecoder.SCHEMA_VERSION).length();
        more = record.more();
        return length < IDS_LENGTH || length > end - at - PAYLOAD_OFFSET || more > 0 && length > Block.MAX_LENGTH ?
            NO_BLOCK : length;
    }

    boolean isTooLong(final int bodyLength)
    {
        return bodyLength > maxCommandLength;
    }

    /** As {@link ClientAdapter#nextCommand()}. */
    boolean next(final ClientRequest request)
    {
        fitCount -= request.handledCount;
        if (!run.next(request.handledCount))
        {
            fitCount = 0;
            final int length = readRecord(position);
            if (NO_BLOCK == length || !run.ofBlock(message, position + PAYLOAD_OFFSET, length, IDS_LENGTH, more))
            {
                return false;
            }
            request.kind = record.kindRaw();
            position += PAYLOAD_OFFSET + Block.roomOf(length);
        }
        endBeforeTooLong();
        request.correlationId = run.sequence();
        request.commands(run);
        return true;
    }

    /** A command that is too long is refused by itself, when it has become the first. */
    private void endBeforeTooLong()
    {
        if (fitCount <= 0)
        {
            fitCount = isTooLong(run.lengthBefore(run.count())) ? 0 : run.count();
            while (fitCount < run.count() && !isTooLong(run.length(fitCount)))
            {
                fitCount++;
            }
        }
        run.limit(Math.max(1, fitCount));
    }
}
