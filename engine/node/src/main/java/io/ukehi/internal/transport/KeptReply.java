package io.ukehi.internal.transport;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.statemachine.EntryHeader;
import io.ukehi.internal.statemachine.SessionState;
import org.agrona.DirectBuffer;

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
        };
        index = session.replyIndex(sequence);
        token = session.replyToken(sequence);
        buffer = session.replyBuffer();
        offset = session.replyOffset(sequence);
        length = session.replyLength(sequence);
        return this;
    }

    /** Points to the reply of the command that was just applied, with fewer reads than {@link #of}. Returns this. */
    public KeptReply ofApplied(final EntryHeader header)
    {
        final SessionState session = header.session();
        code = ReplyCode.COMMITTED;
        index = header.index();
        token = header.fencingToken();
        buffer = session.replyBuffer();
        offset = session.replyOffset(header.correlationId());
        length = session.replyLength(header.correlationId());
        return this;
    }

    /** Whether a session keeps the replies with a code. Any other code asks the client to send its command again. */
    static boolean isKept(final ReplyCode code)
    {
        return ReplyCode.COMMITTED == code ||
            code.value() >= ReplyCode.REPEATED.value() && code.value() <= ReplyCode.REJECTED_NUMBER_USED.value();
    }
}
