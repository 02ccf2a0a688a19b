package io.ukehi.internal.transport;

import io.ukehi.codecs.client.CommandRecordDecoder;
import io.ukehi.internal.raft.PayloadRun;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Divides the records of a Command message into {@linkplain ClientRequest#run runs}. A message of our clients is
 * usually one run, but the protocol allows any mixture. Duty-cycle thread; allocates nothing.
 */
final class CommandRecords
{
    private static final int MAX_RUN_COUNT = 256;
    private static final int KIND_OFFSET = CommandRecordDecoder.kindEncodingOffset();
    /** The payload of the entry begins with the session's id. */
    private static final int PAYLOAD_OFFSET = CommandRecordDecoder.sessionIdEncodingOffset();
    private static final int SEQUENCE_OFFSET = CommandRecordDecoder.sequenceEncodingOffset();
    private static final int FIRST_UNANSWERED_OFFSET = CommandRecordDecoder.firstUnansweredEncodingOffset();
    private static final int IDS_LENGTH = CommandRecordDecoder.BLOCK_LENGTH - PAYLOAD_OFFSET;

    /** The longest accepted command in bytes. */
    int maxCommandLength = Integer.MAX_VALUE;

    private final PayloadRun run = new PayloadRun(MAX_RUN_COUNT);
    private DirectBuffer message;
    /** Where the records after the present run begin, and where all records end. */
    private int position;
    private int end;

    /** Whether there is at least one record, and each ends where the next one or the end of the message is. */
    static boolean areWhole(final DirectBuffer buffer, final int from, final int to)
    {
        int at = from;
        while (to - at >= CommandRecordDecoder.BLOCK_LENGTH)
        {
            final int length = buffer.getInt(at, LITTLE_ENDIAN);
            if (length < IDS_LENGTH || length > to - at - PAYLOAD_OFFSET)
            {
                return false;
            }
            at += recordLength(length);
        }
        return at == to && from < to;
    }

    private static int recordLength(final int payloadLength)
    {
        return PAYLOAD_OFFSET + BitUtil.align(payloadLength, Long.BYTES);
    }

    /** Begins with the records of another message, which {@linkplain #areWhole are whole}. */
    void wrap(final DirectBuffer buffer, final int from, final int to)
    {
        message = buffer;
        position = from;
        end = to;
        run.clear();
    }

    boolean isTooLong(final int payloadLength)
    {
        return payloadLength - IDS_LENGTH > maxCommandLength;
    }

    /** As {@link ClientAdapter#nextCommand()}. */
    boolean next(final ClientRequest request)
    {
        if (run.next(request.handledCount))
        {
            request.correlationId += request.handledCount;
        }
        else if (position < end)
        {
            request.kind = message.getInt(position + KIND_OFFSET, LITTLE_ENDIAN);
            request.correlationId = message.getLong(position + SEQUENCE_OFFSET, LITTLE_ENDIAN);
            readRun(request.kind, request.correlationId);
        }
        else
        {
            return false;
        }
        request.commands(run);
        return true;
    }

    private void readRun(final int kind, final long firstSequence)
    {
        final DirectBuffer buffer = message;
        final long sessionId = buffer.getLong(position + PAYLOAD_OFFSET);
        final long firstUnanswered = buffer.getLong(position + FIRST_UNANSWERED_OFFSET);
        run.of(buffer, position + PAYLOAD_OFFSET, buffer.getInt(position, LITTLE_ENDIAN));
        int at = position + recordLength(run.length(0));
        while (at < end && !run.isFull())
        {
            final int length = buffer.getInt(at, LITTLE_ENDIAN);
            if (isTooLong(length) || kind != buffer.getInt(at + KIND_OFFSET, LITTLE_ENDIAN) ||
                sessionId != buffer.getLong(at + PAYLOAD_OFFSET) ||
                firstSequence + run.count() != buffer.getLong(at + SEQUENCE_OFFSET, LITTLE_ENDIAN) ||
                firstUnanswered != buffer.getLong(at + FIRST_UNANSWERED_OFFSET))
            {
                break;
            }
            run.add(at + PAYLOAD_OFFSET, length);
            at += recordLength(length);
        }
        position = at;
    }
}
