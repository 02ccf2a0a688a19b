package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.client.ClientSettings;
import io.ukehi.internal.client.ResultCodes;
import io.ukehi.internal.client.cycle.ClientCore;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Sends a query again until it is answered or the timeout has passed: to the present leader, or to one member after
 * another. That is safe, because a query changes nothing.
 */
final class ReadCall extends ClientCall
{
    /** A query without an answer is sent again after this time, then after twice as long, and so on. */
    private static final long FIRST_TRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The correlation id of the attempt in flight; 0 if there is none. */
    long id;

    private Consistency consistency;
    private long maxLagNs;
    private int memberId;
    private DirectBuffer buffer;
    private int offset;
    private int length;
    /** When the attempt in flight is given up, or the next one begins. */
    private long dueNs;
    private long tryNs;
    private QueryCode refusal;

    /** The parameters are those of {@code UkehiClient.offerQuery}. The buffer must not change. Returns this. */
    ReadCall wrap(
        final Consistency newConsistency,
        final long newMaxLagNs,
        final int newMemberId,
        final DirectBuffer newBuffer,
        final int newOffset,
        final int newLength)
    {
        consistency = newConsistency;
        maxLagNs = newMaxLagNs;
        memberId = newMemberId;
        buffer = newBuffer;
        offset = newOffset;
        length = newLength;
        return this;
    }

    @Override
    void start(final ClientCore ofClient, final Explanations explanations)
    {
        super.start(ofClient, explanations);
        dueNs = beganNs();
        tryNs = FIRST_TRY_NS;
        refusal = QueryCode.NULL_VAL;
        if (Consistency.STALE != consistency)
        {
            core.onRequest(beganNs());
        }
    }

    @Override
    boolean advance(final long nowNs)
    {
        final boolean isDue = isOverdue(nowNs) || nowNs - dueNs >= 0;
        if (isEnded() || !isDue)
        {
            return isEnded();
        }
        forgetAttempt();
        if (failIfAny(explain.refusal()))
        {
            return true;
        }
        if (isOverdue(nowNs))
        {
            return end(explain.notAnswered(refusal, timeoutNs));
        }
        final long result = core.offerQuery(consistency, maxLagNs, memberId, buffer, offset, length);
        if (result > 0)
        {
            id = result;
            dueNs = nowNs + tryNs;
        }
        return ResultCodes.MESSAGE_TOO_LARGE == result && end(explain.queryTooLong(length));
    }

    /** The member that was asked may have ended. */
    private void forgetAttempt()
    {
        if (0 != id)
        {
            core.forgetQuery(id);
            id = 0;
            tryNs *= 2;
        }
    }

    /** The attempt in flight has ended. Returns whether it has brought the answer. */
    boolean onAnswer(final QueryCode code, final DirectBuffer answer, final int answerOffset, final int answerLength)
    {
        id = 0;
        if (QueryCode.ANSWERED == code)
        {
            return end(null);
        }
        if (QueryCode.FAILED == code)
        {
            end(explain.exceptions.queryRejected(code, "the query has failed: the state machine threw " +
                answer.getStringWithoutLengthUtf8(answerOffset, answerLength)));
        }
        else if (QueryCode.REJECTED_TOO_LARGE == code || QueryCode.REJECTED_UNSUPPORTED == code)
        {
            // No other member could answer the query either, now or later.
            end(QueryCode.REJECTED_TOO_LARGE == code ? explain.queryTooLong(length) : explain.refused(code));
        }
        refusal = code;
        // A member that has refused would only refuse again at once.
        final ClientSettings settings = core.settings();
        dueNs = settings.nanoClock().nanoTime() + settings.backoffMinNs() / 4;
        return false;
    }

    /** Nobody wants the answer any more. */
    void drop()
    {
        forgetAttempt();
        buffer = null;
    }
}
