package io.ukehi.client;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.OutcomeSink;
import org.agrona.DirectBuffer;

/** Passes outcomes to the listeners of the program's present call. Only the thread of that call sets them. */
final class ProgramListeners implements OutcomeSink
{
    private ReplyListener replies;
    /** Null if the program has given up its queries. */
    private QueryListener queries;

    /** Returns this. */
    ProgramListeners wrap(final ReplyListener replyListener, final QueryListener queryListener)
    {
        replies = replyListener;
        queries = queryListener;
        return this;
    }

    @Override
    public void onReply(
        final long correlationId, final ReplyCode code, final long index, final long token, final DirectBuffer buffer,
        final int offset, final int length)
    {
        final Outcome outcome = ReplyCode.COMMITTED == code || ReplyCode.REPEATED == code ? Outcome.COMMITTED :
            ReplyCode.NULL_VAL == code ? Outcome.UNKNOWN : Outcome.REJECTED;
        replies.onReply(correlationId, outcome, code, index, token, buffer, offset, length);
    }

    @Override
    public void onAnswer(
        final long correlationId, final QueryCode code, final int memberId, final long index, final DirectBuffer buffer,
        final int offset, final int length)
    {
        if (null != queries)
        {
            queries.onQuery(correlationId, code, memberId, index, buffer, offset, length);
        }
    }
}
