package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.internal.timing.Stage;
import org.agrona.DirectBuffer;

/**
 * Marks {@link Stage#EGRESS} for all commands in a Reply when it is sent. Exists only if stages are marked. Duty-cycle
 * thread.
 */
final class ReplyStages
{
    private final ReplyRecordDecoder record = new ReplyRecordDecoder();

    /** Before a Reply is passed to its publication. */
    void onSend(final DirectBuffer buffer, final int offset, final int length)
    {
        final int end = offset + length;
        int at = offset + ClientMessageEncoder.REPLY_HEAD_LENGTH;
        while (at < end)
        {
            record.wrap(buffer, at, ReplyRecordDecoder.BLOCK_LENGTH, ReplyRecordDecoder.SCHEMA_VERSION);
            Stage.EGRESS.mark(record.index(), record.index() + record.more());
            at += ClientMessageEncoder.replyRecordLength(record.length());
        }
    }
}
