package io.ukehi.internal.client;

import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.assertion.Invariant;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;

/**
 * Calls the listeners of a poll for commands and queries that have ended. An exception of a listener is kept until the
 * end of the poll and then thrown to the caller; otherwise Aeron's error handler would get it. Owned by the thread that
 * uses the client.
 */
public final class Listeners
{
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private record Answer(long correlationId, QueryCode code, int memberId, long index, byte[] bytes)
    {
    }

    private final LongHashSet forgotten = new LongHashSet();
    /** Those of them whose callers have stopped waiting before the message timeout. */
    private final LongHashSet forgottenEarly = new LongHashSet();
    private final ArrayDeque<Answer> keptAnswers = new ArrayDeque<>();
    private OutcomeSink sink;
    private Throwable failure;
    private boolean isPolling;

    /** A poll begins. */
    public void begin(final OutcomeSink ofPoll)
    {
        Invariant.check(!isPolling, "the public calls keep a listener from polling");
        isPolling = true;
        sink = ofPoll;
    }

    /** The poll is over. */
    public void end()
    {
        isPolling = false;
        sink = null;
    }

    /** Whether the present call may come from a listener. */
    public boolean isPolling()
    {
        return isPolling;
    }

    /** Throws the first exception of a listener, with the others suppressed. */
    public void rethrow()
    {
        if (null != failure)
        {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** What {@link #rethrow()} would throw; null if nothing. */
    public Throwable failure()
    {
        return failure;
    }

    /**
     * From now on no listener is called for this command, which has not ended.
     *
     * @param isEarly whether that is at a caller's own timeout, which is no reason to give up other callers' commands.
     */
    public void forget(final long correlationId, final boolean isEarly)
    {
        forgotten.add(correlationId);
        if (isEarly)
        {
            forgottenEarly.add(correlationId);
        }
    }

    /** Whether a command is forgotten for another reason than a caller's own timeout. */
    public boolean hasGivenUp()
    {
        return forgotten.size() > forgottenEarly.size();
    }

    /** Number of commands for which no listener is called. */
    public int forgottenCount()
    {
        return forgotten.size();
    }

    /** Reports a command as unknown although the session still waits for its reply. Returns false if that was done. */
    public boolean giveUp(final long correlationId)
    {
        forgottenEarly.remove(correlationId);
        // The listener may read at once, so the command must count as forgotten before it is called.
        final boolean isNews = forgotten.add(correlationId);
        if (isNews)
        {
            tell(correlationId, ReplyCode.NULL_VAL, 0, 0, NOTHING, 0, 0);
        }
        return isNews;
    }

    /** A command has ended with an unknown outcome. */
    public void onUnknown(final long correlationId)
    {
        onReply(correlationId, ReplyCode.NULL_VAL, 0, 0, NOTHING, 0, 0);
    }

    /** A command has ended. Returns false if the listener has thrown. */
    public boolean onReply(
        final long correlationId, final ReplyCode code, final long index, final long token, final DirectBuffer buffer,
        final int offset, final int length)
    {
        if (forgotten.isEmpty() || !forgotten.remove(correlationId))
        {
            return tell(correlationId, code, index, token, buffer, offset, length);
        }
        forgottenEarly.remove(correlationId);
        return true;
    }

    private boolean tell(
        final long correlationId,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        try
        {
            sink.onReply(correlationId, code, index, token, buffer, offset, length);
            return true;
        }
        catch (final Throwable ex)
        {
            keep(ex);
            return false;
        }
    }

    /** A query has ended without an answer. */
    public void onUnanswered(final long correlationId)
    {
        onQuery(correlationId, QueryCode.NULL_VAL, 0, 0, NOTHING, 0, 0);
    }

    /** A query has ended. */
    public void onQuery(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        try
        {
            sink.onAnswer(correlationId, code, memberId, index, buffer, offset, length);
        }
        catch (final Throwable ex)
        {
            keep(ex);
        }
    }

    /** A query of the program has ended during a call that waits, which has no listener for it. */
    public void keepAnswer(
        final long correlationId, final QueryCode code, final int memberId, final long index, final byte[] bytes)
    {
        keptAnswers.add(new Answer(correlationId, code, memberId, index, bytes));
    }

    public int keptAnswerCount()
    {
        return keptAnswers.size();
    }

    /** Passes the kept answers to the listener of this poll. */
    public int deliverKeptAnswers()
    {
        final int count = keptAnswers.size();
        for (int i = 0; i < count; i++)
        {
            final Answer answer = keptAnswers.remove();
            onQuery(answer.correlationId, answer.code, answer.memberId, answer.index, new UnsafeBuffer(answer.bytes), 0,
                answer.bytes.length);
        }
        return count;
    }

    /** Keeps an exception of a listener until {@link #rethrow()}. */
    public void keep(final Throwable ex)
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
