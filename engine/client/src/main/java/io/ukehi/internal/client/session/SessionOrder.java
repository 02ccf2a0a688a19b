package io.ukehi.internal.client.session;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.codecs.client.ReplyRecordDecoder;
import io.ukehi.codecs.client.ReplyRecordEncoder;
import io.ukehi.internal.client.HeldRecords;
import io.ukehi.internal.client.SessionMessages;
import io.ukehi.internal.client.link.ReplyCursor;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Merges a session's replies and messages into the order of the log, in which an entry's messages precede its reply.
 * The leader sends each kind in batches of its own, and says with the messages how far both kinds have come.
 * <p>
 * A command counts as unanswered while its reply waits here. So the session's limits bound those replies, and the
 * client may drop them, because it then asks again. Owned by the thread that uses the client.
 */
final class SessionOrder
{
    private static final int HEAD_LENGTH = ReplyRecordEncoder.BLOCK_LENGTH;

    private final HeldRecords held = new HeldRecords();
    private final ReplyRecordEncoder encoder = new ReplyRecordEncoder();
    private final ReplyRecordDecoder first = new ReplyRecordDecoder();
    private final CommandSender commands;
    private final SessionMessages messages;
    /** The number after that of the last reply that waits. */
    private long nextSequence;

    SessionOrder(final CommandSender commands, final SessionMessages messages)
    {
        this.commands = commands;
        this.messages = messages;
    }

    /** Delivers the reply to an unanswered command, or lets it wait for its turn. */
    void onReply(
        final ReplyCursor reply, final ReplyCode code, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!messages.areOrdered() && 0 == held.length())
        {
            commands.onEnded(reply.sequence(), code, reply.index(), reply.token(), buffer, offset, length);
            return;
        }
        final long expected = commands.firstUnansweredFrom(0 == held.length() ? 0 : nextSequence);
        if (reply.sequence() > expected)
        {
            // The client sends all commands from the gap on again.
            return;
        }
        // A slow listener must not cost the session, so a repeated reply counts too.
        commands.onAnswered();
        if (reply.sequence() >= expected)
        {
            nextSequence = reply.sequence() + 1;
            final int at = held.add(roomOf(length));
            encoder.wrap(held.buffer(), at)
                .sequence(reply.sequence()).index(reply.index()).token(reply.token()).length(length).code(code);
            held.buffer().putBytes(at + HEAD_LENGTH, buffer, offset, length);
        }
    }

    /**
     * Delivers the replies and messages whose turn has come. Returns the number of those replies.
     *
     * @param isOver whether the session has ended, so that nothing more will come.
     */
    int deliver(final boolean isOver)
    {
        int count = 0;
        for (; held.length() > 0; count++)
        {
            final int at = held.head();
            first.wrap(held.buffer(), at, HEAD_LENGTH, ReplyRecordDecoder.SCHEMA_VERSION);
            if (!messages.deliverUpTo(first.index()) && !isOver)
            {
                return count;
            }
            held.removeBefore(at + roomOf(first.length()));
            commands.onEnded(first.sequence(), first.code(), first.index(), first.token(),
                held.buffer(), at + HEAD_LENGTH, first.length());
        }
        if (isOver || commands.firstUnanswered() > messages.lastSequence())
        {
            messages.deliverUpTo(Long.MAX_VALUE);
        }
        return count;
    }

    /** Drops the waiting replies. */
    void clear()
    {
        held.clear();
    }

    private static int roomOf(final int length)
    {
        return HEAD_LENGTH + BitUtil.align(length, Long.BYTES);
    }
}
