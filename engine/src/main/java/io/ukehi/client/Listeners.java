package io.ukehi.client;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.Invariant;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The listeners of a poll, called for commands and queries that have ended. An exception of a listener is kept until
 * the end of the poll and then thrown to the caller; otherwise Aeron's error handler would get it. Owned by the thread
 * that uses the client.
 */
final class Listeners
{
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final LongHashSet forgotten = new LongHashSet();
    private ReplyListener replyListener;
    private QueryListener queryListener;
    private Throwable failure;
    private boolean isPolling;

    /** A poll begins. */
    void begin(final ReplyListener replies, final QueryListener queries)
    {
        Invariant.check(!isPolling, "a listener does not poll");
        isPolling = true;
        replyListener = replies;
        queryListener = queries;
    }

    /** The poll is over. */
    void end()
    {
        isPolling = false;
        replyListener = null;
        queryListener = null;
    }

    /** Whether the present call may come from a listener. */
    boolean isPolling()
    {
        return isPolling;
    }

    /** Throws the first exception of a listener, with the others suppressed. */
    void rethrow()
    {
        if (null != failure)
        {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** From now on no listener is called for this command, which has not ended. */
    void forget(final long correlationId)
    {
        forgotten.add(correlationId);
    }

    /** Number of commands for which no listener is called. */
    int forgottenCount()
    {
        return forgotten.size();
    }

    /** A command has ended with an unknown outcome. */
    void onUnknown(final long correlationId)
    {
        onReply(correlationId, Outcome.UNKNOWN, ReplyCode.NULL_VAL, 0, 0, NOTHING, 0, 0);
    }

    /** A command has ended. */
    void onReply(
        final long correlationId,
        final Outcome outcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (!forgotten.isEmpty() && forgotten.remove(correlationId))
        {
            return;
        }
        try
        {
            replyListener.onReply(correlationId, outcome, code, index, token, buffer, offset, length);
        }
        catch (final Throwable ex)
        {
            keep(ex);
        }
    }

    /** A query has ended without an answer. */
    void onUnanswered(final long correlationId)
    {
        onQuery(correlationId, QueryCode.NULL_VAL, 0, 0, NOTHING, 0, 0);
    }

    /** A query has ended. */
    void onQuery(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (null == queryListener)
        {
            // The caller has given up its queries.
            return;
        }
        try
        {
            queryListener.onQuery(correlationId, code, memberId, index, buffer, offset, length);
        }
        catch (final Throwable ex)
        {
            keep(ex);
        }
    }

    /** Keeps an exception of a listener until {@link #rethrow()}. */
    void keep(final Throwable ex)
    {
        if (null == failure)
        {
            failure = ex;
        }
        else if (ex != failure)
        {
            failure.addSuppressed(ex);
        }
    }
}
