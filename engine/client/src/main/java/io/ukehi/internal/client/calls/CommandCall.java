package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.cycle.ClientCore;
import io.ukehi.internal.client.session.CommandHead;
import io.ukehi.internal.client.session.Session;
import org.agrona.DirectBuffer;

/**
 * Offers a command until the session accepts it, and then waits for its end. The session repeats the command, and
 * reports it as unknown after the message timeout.
 */
final class CommandCall extends ClientCall
{
    /** What the call's timeout means. */
    enum Limit
    {
        /** It ends the wait for the session to accept the command. */
        UNTIL_SENT,

        /**
         * The same, but only if the cluster has also committed nothing for that long. A command that is queued behind
         * others has to wait while the cluster is only busy.
         */
        UNTIL_SENT_IF_STALLED,

        /** It also ends the wait for the reply. */
        WHOLE_CALL
    }

    CommandHead head;
    /** The correlation id; 0 until the session has accepted the command. */
    long id;
    /** Null until the session has reported the command's end; {@link ReplyCode#NULL_VAL} for an unknown outcome. */
    ReplyCode code;

    private final Limit limit;
    private Session session;
    private DirectBuffer buffer;
    private int offset;
    private int length;
    /** Sessions that the client had opened when it took this call. */
    private long sessionCount;
    private long sentNs;

    CommandCall(final Limit limit)
    {
        this.limit = limit;
    }

    /** The buffer must not change until the command is sent. Returns this. */
    CommandCall wrap(final CommandHead newHead, final DirectBuffer newBuffer, final int newOffset, final int newLength)
    {
        head = newHead;
        buffer = newBuffer;
        offset = newOffset;
        length = newLength;
        id = 0;
        code = null;
        return this;
    }

    /** After the end: lets go of the bytes and the client, because a thread may remember its last call for ever. */
    void drop()
    {
        core = null;
        explain = null;
        session = null;
        buffer = null;
    }

    @Override
    void start(final ClientCore ofClient, final Explanations explanations)
    {
        super.start(ofClient, explanations);
        session = core.session();
        sessionCount = core.counts().sessions;
        session.onNewCommand();
        core.onRequest(beganNs());
    }

    boolean isSent()
    {
        return 0 != id;
    }

    @Override
    boolean advance(final long nowNs)
    {
        return isEnded() || (isSent() ? awaitReply(nowNs) : offer(nowNs));
    }

    private boolean offer(final long nowNs)
    {
        if (session.isTurnedAwayAfter(sessionCount))
        {
            return end(explain.turnedAway());
        }
        if (Limit.WHOLE_CALL == limit && isOverdue(nowNs))
        {
            return end(explain.notTaken(timeoutNs));
        }
        final long result = core.offer(head, buffer, offset, length);
        if (result > 0)
        {
            id = result;
            sentNs = nowNs;
            return false;
        }
        if (failIfAny(explain.refusal(result, head.length() + length)) || failIfAny(explain.writeRefusal()))
        {
            return true;
        }
        final boolean isBusy = Limit.UNTIL_SENT_IF_STALLED == limit && nowNs - core.committedNs() < timeoutNs;
        return isOverdue(nowNs) && !isBusy && end(explain.notTaken(timeoutNs));
    }

    private boolean awaitReply(final long nowNs)
    {
        if (ReplyCode.NULL_VAL == code)
        {
            return end(explain.unknown(id, nowNs - sentNs));
        }
        if (null != code)
        {
            core.onCallCommitted(nowNs);
            return end(null);
        }
        if (core.isSplit())
        {
            return stopWaiting("no reply, and now " + core.describeSplit(), false);
        }
        return Limit.WHOLE_CALL == limit && isOverdue(nowNs) &&
            stopWaiting("no reply" + Explanations.within(timeoutNs), true);
    }

    /**
     * Ends a call whose command is sent. The session goes on sending it, and holds back reads until its fate is final.
     *
     * @param isEarly as in {@link Session#forget}.
     */
    boolean stopWaiting(final String reason, final boolean isEarly)
    {
        session.forget(id, isEarly);
        return end(explain.exceptions.unknown(id, reason));
    }
}
