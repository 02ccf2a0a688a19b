package io.ukehi.client;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.CommandHead;
import io.ukehi.once.Sender;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The calls of {@link UkehiClient} that wait for a leader, a reply or an answer. All of them wait in {@link #turn},
 * which polls the client. A command or a query that succeeds allocates nothing.
 */
final class WaitingCalls
{
    /** A query without an answer is sent again after this time, then after twice as long, and so on. */
    static final long FIRST_TRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long NEVER_NS = Long.MAX_VALUE / 2;

    private final ClientCore core;
    private final ClientContext ctx;
    private final NanoClock clock;
    private final IdleStrategy idleStrategy;
    private final ReplyListener replyListener = this::onReply;
    private final QueryListener queryListener = this::onAnswer;
    private final BooleanSupplier isQueryEnded = () -> null != this.queryCode;
    private final BooleanSupplier isCommandEnded;
    private boolean isWaiting;
    private ReplyListener others;
    private MutableDirectBuffer result;
    private int resultLength;
    /** The command or query that is waited for, or 0; and how it has ended, or null. */
    private long commandId;
    private Outcome outcome;
    private ReplyCode replyCode;
    private long replyIndex;
    private long replyToken;
    private long queryId;
    private QueryCode queryCode;
    private String queryFailure;
    long readIndex;
    int readMemberId;

    WaitingCalls(final ClientCore core, final ClientContext ctx)
    {
        this.core = core;
        this.ctx = ctx;
        clock = ctx.nanoClock();
        idleStrategy = core.idleStrategy;
        isCommandEnded = () -> null != outcome || core.clusters.isSplit();
    }

    /** Polls once, and idles if there was no work. Returns false instead after the deadline or an interrupt. */
    boolean turn(final long deadlineNs)
    {
        if (clock.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted())
        {
            return false;
        }
        final int workCount = core.poll(replyListener, queryListener, false);
        // A listener's exception must not leave the command outstanding: no later call could wait.
        if (0 == commandId)
        {
            core.listeners.rethrow();
        }
        idleStrategy.idle(workCount);
        return true;
    }

    /** Polls until a condition holds. Returns false after the timeout or an interrupt. */
    boolean await(final BooleanSupplier isDone, final long timeoutNs)
    {
        final long deadlineNs = clock.nanoTime() + timeoutNs;
        boolean isSo = isDone.getAsBoolean();
        while (!isSo && turn(deadlineNs))
        {
            isSo = isDone.getAsBoolean();
        }
        return isSo;
    }

    /** As {@link #await}, but throws if the client cannot go on. An interrupt is reported with the given words. */
    boolean await(final BooleanSupplier isDone, final long timeoutNs, final String when)
    {
        final boolean isSo = await(() ->
        {
            core.checkUsable();
            return isDone.getAsBoolean();
        }, timeoutNs);
        if (!isSo)
        {
            checkInterrupt(when);
        }
        return isSo;
    }

    static void checkInterrupt(final String when)
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw new UkehiClientException("interrupted " + when + "; this call has changed nothing");
        }
    }

    void checkMayWrite()
    {
        if (core.giveUpIfReadOnly())
        {
            throw Explanations.readOnly(core);
        }
    }

    /** Waits for something that the members' answers to a Connect bring about. */
    void awaitMembers(final BooleanSupplier isDone, final long timeoutNs)
    {
        if (!call(() -> await(isDone, timeoutNs, "while looking for a leader")))
        {
            throw Explanations.notConnected(core, ctx, timeoutNs);
        }
    }

    /** Sends a command of any kind, and waits until the cluster has ended it. */
    Ended request(final CommandHead head, final byte[] command)
    {
        return request(head, command, null);
    }

    /** @param listener for other commands that end meanwhile; null if none may be outstanding. */
    Ended request(final CommandHead head, final byte[] command, final ReplyListener listener)
    {
        final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        final int length = request(head, new UnsafeBuffer(command), 0, command.length, reply, listener);
        return new Ended(replyCode, replyIndex, replyToken, AsyncCalls.copy(reply, 0, length));
    }

    /** Waits until the client has its sender's name, and the replies of earlier holders. */
    Sender awaitName(final long timeoutNs)
    {
        final HeldName name = core.session.name;
        if (!name.isReady() && !name.isLost())
        {
            core.wantSession();
            awaitMembers(() -> name.isReady() || name.isLost() || core.transport.port.isReadOnly(), timeoutNs);
            checkMayWrite();
        }
        if (name.isLost())
        {
            throw name.exception();
        }
        return name;
    }

    /** As {@link UkehiClient#request}. */
    int request(
        final CommandHead head,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer reply,
        final ReplyListener listener)
    {
        begin(reply, listener);
        try
        {
            catchUp();
            final long deadlineNs = clock.nanoTime() + ctx.messageTimeoutNs();
            final long sessionCount = core.stats.sessions;
            core.session.onNewCommand();
            long id;
            while ((id = core.offer(head, buffer, offset, length)) < 0)
            {
                final UkehiClientException refusal = Explanations.refusal(core, id, head.length() + length);
                if (null != refusal)
                {
                    throw refusal;
                }
                checkMayWrite();
                core.checkUsable();
                if (!turn(deadlineNs))
                {
                    checkInterrupt("before the command was taken");
                    throw Explanations.notTaken(core, ctx.messageTimeoutNs());
                }
                if (core.session.shutOuts.isTurnedAwayAfter(sessionCount))
                {
                    throw Explanations.turnedAway();
                }
            }
            awaitReply(id);
            return fitting("the command is committed, but its reply");
        }
        finally
        {
            end();
        }
    }

    /** The wait needs no timeout: the session reports a command that exceeds the message timeout. */
    private void awaitReply(final long id)
    {
        final long startNs = clock.nanoTime();
        commandId = id;
        outcome = null;
        await(isCommandEnded, NEVER_NS);
        if (null == outcome)
        {
            core.listeners.forget(id);
            throw new OutcomeUnknownException(id, core.clusters.isSplit() ?
                "no reply, and now " + core.clusters.split() : "interrupted while waiting for the reply");
        }
        core.listeners.rethrowAfterCommand();
        if (Outcome.UNKNOWN == outcome)
        {
            throw Explanations.unknown(core, ctx, id, clock.nanoTime() - startNs);
        }
        if (ReplyCode.FAILED == replyCode)
        {
            throw Explanations.rejected(replyCode, replyIndex);
        }
    }

    /**
     * As {@link UkehiClient#read}. A query changes nothing, so it is sent again until it is answered or the timeout has
     * passed: to the present leader, or to one member after another.
     */
    int read(
        final Consistency consistency,
        final long maxLagNs,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer answer,
        final ReplyListener listener,
        final long timeoutNs)
    {
        begin(answer, listener);
        try
        {
            catchUp();
            final long deadlineNs = clock.nanoTime() + timeoutNs;
            long tryNs = FIRST_TRY_NS;
            QueryCode code = QueryCode.NULL_VAL;
            do
            {
                queryCode = null;
                queryId = core.offerQuery(consistency, maxLagNs, memberId, buffer, offset, length);
                core.checkUsable();
                if (queryId > 0 && await(isQueryEnded, Math.min(tryNs, deadlineNs - clock.nanoTime())))
                {
                    code = queryCode;
                }
                else if (queryId > 0)
                {
                    // The member that was asked may have ended.
                    core.queries.forget(queryId);
                    tryNs *= 2;
                }
                if (QueryCode.ANSWERED == code)
                {
                    return fitting("the answer");
                }
                code = UkehiClient.MESSAGE_TOO_LARGE == queryId ? QueryCode.REJECTED_TOO_LARGE : code;
                if (Explanations.isFinal(code))
                {
                    throw Explanations.refused(code, queryFailure);
                }
                // A member that has refused would only refuse again at once.
                await(() -> false, queryId > 0 ? Math.min(ctx.backoffMinNs() / 4, deadlineNs - clock.nanoTime()) : 0);
            }
            while (turn(deadlineNs));
            checkInterrupt("while waiting for the answer to a query");
            throw Explanations.notAnswered(core, code, timeoutNs);
        }
        finally
        {
            end();
        }
    }

    private void onReply(
        final long correlationId,
        final Outcome newOutcome,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (correlationId == commandId)
        {
            outcome = newOutcome;
            replyCode = code;
            replyIndex = index;
            replyToken = token;
            keep(buffer, offset, length);
        }
        else if (null == others)
        {
            throw new IllegalStateException("a command without a listener has ended: " + correlationId);
        }
        else
        {
            others.onReply(correlationId, newOutcome, code, index, token, buffer, offset, length);
        }
    }

    private void onAnswer(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (correlationId == queryId)
        {
            queryCode = code;
            readIndex = index;
            readMemberId = memberId;
            queryFailure = Explanations.failureOf(code, buffer, offset, length);
            keep(buffer, offset, QueryCode.FAILED == code ? 0 : length);
        }
        else
        {
            core.listeners.keepAnswer(correlationId, code, memberId, index, AsyncCalls.copy(buffer, offset, length));
        }
    }

    private void keep(final DirectBuffer buffer, final int offset, final int length)
    {
        resultLength = length;
        if (result.isExpandable() || result.capacity() >= length)
        {
            result.putBytes(0, buffer, offset, length);
        }
    }

    /** Length of the result, if its buffer holds as many bytes. */
    private int fitting(final String what)
    {
        if (!result.isExpandable() && result.capacity() < resultLength)
        {
            throw new ReplyTooLongException(
                what + " of " + resultLength + " bytes does not fit the buffer of " + result.capacity());
        }
        return resultLength;
    }

    /** Runs a call that waits and has no listener for commands. */
    <T> T call(final Supplier<T> body)
    {
        begin(null, null);
        try
        {
            catchUp();
            return body.get();
        }
        finally
        {
            end();
        }
    }

    /** Throws if a listener offers a command during a call that could not report its outcome. */
    void checkOffer()
    {
        if (isWaiting && null == others)
        {
            throw new IllegalStateException("a listener must not offer a command during a call that waits and has " +
                "no listener for other commands: offer it after the call");
        }
    }

    /** Without a listener for other commands that end meanwhile, none may be outstanding. */
    private void begin(final MutableDirectBuffer into, final ReplyListener listener)
    {
        if (!core.claim())
        {
            throw new IllegalStateException("a listener must not call a method of the client that polls or waits");
        }
        if (null == listener && core.outstandingCount() > 0)
        {
            core.release();
            throw new IllegalStateException("commands are outstanding, and no listener would receive their outcomes");
        }
        isWaiting = true;
        result = into;
        others = listener;
    }

    /** Throws what a listener has thrown earlier, while that still means that this call has done nothing. */
    private void catchUp()
    {
        // Such a call fails without a poll, so a program that makes only these would never see the remedy.
        if (core.clusters.isSplit() || null != core.transport.port.refusal())
        {
            core.poll(replyListener, queryListener, false);
        }
        core.listeners.rethrow();
    }

    private void end()
    {
        if (queryId > 0)
        {
            // A listener may have ended the call with an exception. Nobody wants the answer then.
            core.queries.forget(queryId);
        }
        isWaiting = false;
        commandId = 0;
        queryId = 0;
        result = null;
        others = null;
        idleStrategy.reset();
        core.release();
    }
}
