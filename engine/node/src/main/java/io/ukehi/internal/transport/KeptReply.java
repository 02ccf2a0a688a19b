package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.statemachine.SessionState;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** The reply to a committed command, where its session keeps it. Reused, and valid until the next entry is applied. */
public final class KeptReply
{
    public ReplyCode code = ReplyCode.COMMITTED;
    public long index;
    public long token;
    public DirectBuffer buffer;
    public int offset;
    public int length;

    /** Points to a reply that a session has. Returns this. */
    public KeptReply of(final SessionState session, final long sequence)
    {
        code = switch (session.verdict(sequence))
        {
            case APPLIED -> ReplyCode.COMMITTED;
            case REPEATED -> ReplyCode.REPEATED;
            case KEY_REUSED -> ReplyCode.REJECTED_KEY_REUSED;
            case KEY_BARRED -> ReplyCode.REJECTED_KEY_BARRED;
            case KEY_FORGOTTEN -> ReplyCode.REJECTED_KEY_FORGOTTEN;
            case KEYS_FULL -> ReplyCode.REJECTED_KEYS_FULL;
            case NUMBER_USED -> ReplyCode.REJECTED_NUMBER_USED;
            case FAILED -> ReplyCode.FAILED;
        };
        index = session.replyIndex(sequence);
        token = session.replyToken(sequence);
        buffer = session.replyBuffer();
        offset = session.replyOffset(sequence);
        length = session.replyLength(sequence);
        if (null != session.sender())
        {
            keepOrSkipNumber();
        }
        return this;
    }

    /** Only the next holder of a name needs a number, and only that of a command that was applied or has failed. */
    private void keepOrSkipNumber()
    {
        if (ReplyCode.COMMITTED == code && 0 != buffer.getLong(offset, LITTLE_ENDIAN))
        {
            code = ReplyCode.COMMITTED_WITH_NUMBER;
        }
        else if (ReplyCode.FAILED != code)
        {
            offset += SessionState.NUMBER_LENGTH;
            length -= SessionState.NUMBER_LENGTH;
        }
    }

    /** Whether a session keeps the replies with a code. Any other code asks the client to send its command again. */
    static boolean isKept(final ReplyCode code)
    {
        return ReplyCode.COMMITTED == code || ReplyCode.COMMITTED_WITH_NUMBER == code || ReplyCode.FAILED == code ||
            code.value() >= ReplyCode.REPEATED.value() && code.value() <= ReplyCode.REJECTED_NUMBER_USED.value();
    }
}
