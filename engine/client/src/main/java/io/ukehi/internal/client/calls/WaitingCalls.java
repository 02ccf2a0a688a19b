package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.Listeners;
import io.ukehi.internal.client.OutcomeSink;
import io.ukehi.internal.client.cycle.ClientCore;
import io.ukehi.internal.client.session.CommandHead;
import io.ukehi.internal.client.session.HeldName;
import io.ukehi.internal.client.session.Session;
import io.ukehi.internal.client.session.UnhandledReplies;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The calls of {@code UkehiClient} that wait for a leader, a reply or an answer. Each advances its {@link ClientCall},
 * and polls the client in between. A command or a query that succeeds allocates nothing.
 *
 * @param <L> the type of the program's listener for other commands.
 */
public final class WaitingCalls<L> implements OutcomeSink
{
    private final ClientCore core;
    private final NanoClock clock;
    private final IdleStrategy idleStrategy;
    private final Listeners listeners;
    private final Session session;
    private final UnhandledReplies unhandled;
    private final Exceptions exceptions;
    private final Explanations explain;
    private final Function<L, OutcomeSink> toSink;
    private final CommandCall command = new CommandCall(CommandCall.Limit.UNTIL_SENT);
    private final ReadCall query = new ReadCall();
    private boolean isWaiting;
    private OutcomeSink others;
    private MutableDirectBuffer result;
    private int resultLength;
    private ReplyCode replyCode;
    private long replyIndex;
    private long replyToken;
    private long readIndex;
    private int readMemberId;

    /** @param toSink called only while this thread has the client, and with null at the end of each call. */
    public WaitingCalls(final ClientCore core, final Exceptions exceptions, final Function<L, OutcomeSink> toSink)
    {
        this.core = core;
        this.exceptions = exceptions;
        this.toSink = toSink;
        explain = new Explanations(core, exceptions);
        clock = core.settings().nanoClock();
        idleStrategy = core.idleStrategy();
        listeners = core.listeners();
        session = core.session();
        unhandled = session.unhandled();
    }

    public Explanations explanations()
    {
        return explain;
    }

    /** After a read: the last log entry in the state that answered. */
    public long readIndex()
    {
        return readIndex;
    }

    public int readMemberId()
    {
        return readMemberId;
    }

    /** Polls once, and idles if there was no work. Returns false instead after the deadline or an interrupt. */
    public boolean turn(final long deadlineNs)
    {
        return clock.nanoTime() - deadlineNs < 0 && turn();
    }

    private boolean turn()
    {
        if (Thread.currentThread().isInterrupted())
        {
            return false;
        }
        final int workCount = core.poll(this, false);
        // A listener's exception must not leave the command outstanding: no later call could wait.
        if (!command.isSent())
        {
            listeners.rethrow();
        }
        idleStrategy.idle(workCount);
        return true;
    }

    /** Polls until a call has ended. Returns false after an interrupt. */
    private boolean complete(final ClientCall call, final long timeoutNs)
    {
        long nowNs = clock.nanoTime();
        call.begin(nowNs, timeoutNs);
        call.start(core, explain);
        while (!call.advance(nowNs))
        {
            if (!turn())
            {
                return false;
            }
            nowNs = clock.nanoTime();
        }
        return true;
    }

    /** Polls until a condition holds. Returns false after the timeout or an interrupt. */
    public boolean await(final BooleanSupplier isDone, final long timeoutNs)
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
    public boolean await(final BooleanSupplier isDone, final long timeoutNs, final String when)
    {
        final boolean isSo = await(() ->
        {
            throwIfAny(explain.refusal());
            return isDone.getAsBoolean();
        }, timeoutNs);
        if (!isSo)
        {
            checkInterrupt(when);
        }
        return isSo;
    }

    private static void throwIfAny(final RuntimeException refusal)
    {
        if (null != refusal)
        {
            throw refusal;
        }
    }

    public void checkInterrupt(final String when)
    {
        if (Thread.currentThread().isInterrupted())
        {
            throw interrupted(when);
        }
    }

    private RuntimeException interrupted(final String when)
    {
        return exceptions.general("interrupted " + when + "; this call has changed nothing", null);
    }

    public void checkMayWrite()
    {
        throwIfAny(explain.writeRefusal());
    }

    /** Waits for something that the members' answers to a Connect bring about. */
    public void awaitMembers(final BooleanSupplier isDone, final long timeoutNs)
    {
        if (!call(() -> await(isDone, timeoutNs, "while looking for a leader")))
        {
            throw explain.notConnected(timeoutNs);
        }
    }

    /** Sends a command of any kind, and waits until the cluster has ended it. */
    public Ended request(final CommandHead head, final byte[] bytes)
    {
        return request(head, bytes, null);
    }

    /** @param listener for other commands that end meanwhile; null if none may be outstanding. */
    public Ended request(final CommandHead head, final byte[] bytes, final L listener)
    {
        final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        final int length = request(head, new UnsafeBuffer(bytes), 0, bytes.length, reply, listener);
        return new Ended(replyCode, replyIndex, replyToken, DirectBuffers.copyOf(reply, 0, length), core.limitCauses());
    }

    /** Waits until the client has its sender's name, and the replies of earlier holders. */
    public Sender awaitName(final long timeoutNs)
    {
        final HeldName name = session.name();
        if (!name.isReady() && !name.isLost())
        {
            final NameCall call = new NameCall();
            if (!call(() -> complete(call, timeoutNs)))
            {
                throw interrupted("while looking for a leader");
            }
            call.throwIfFailed();
        }
        if (name.isLost())
        {
            throw explain.nameLost();
        }
        return name;
    }

    /** As {@code UkehiClient.request}. */
    public int request(
        final CommandHead head,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer reply,
        final L listener)
    {
        if (session.isHandingOn())
        {
            throw new IllegalStateException("after keepRepliesFrom, a request could wait for ever: use offer and poll");
        }
        begin(reply, listener);
        try
        {
            catchUp();
            if (!complete(command.wrap(head, buffer, offset, length), core.settings().messageTimeoutNs()))
            {
                if (!command.isSent())
                {
                    throw interrupted("before the command was taken");
                }
                command.stopWaiting("interrupted while waiting for the reply", false);
            }
            // An exception of a client, from a call that a listener has made, would pass for this command's outcome.
            // So it waits for the next call, which throws it before it sends.
            if (null != command.code && !exceptions.isOfClient(listeners.failure()))
            {
                listeners.rethrow();
            }
            command.throwIfFailed();
            if (ReplyCode.FAILED == replyCode)
            {
                throw exceptions.rejected(replyCode, replyIndex, core.limitCauses());
            }
            return fitting("the command is committed, but its reply");
        }
        finally
        {
            end();
        }
    }

    /** As {@code UkehiClient.read}. */
    public int read(
        final Consistency consistency,
        final long maxLagNs,
        final int memberId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final MutableDirectBuffer answer,
        final L listener,
        final long timeoutNs)
    {
        begin(answer, listener);
        try
        {
            catchUp();
            if (!complete(query.wrap(consistency, maxLagNs, memberId, buffer, offset, length), timeoutNs))
            {
                throw interrupted("while waiting for the answer to a query");
            }
            query.throwIfFailed();
            return fitting("the answer");
        }
        finally
        {
            end();
        }
    }

    @Override
    public void onReply(
        final long correlationId,
        final ReplyCode code,
        final long index,
        final long token,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (correlationId == command.id)
        {
            unhandled.keepUntilNextCall();
            command.code = code;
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
            others.onReply(correlationId, code, index, token, buffer, offset, length);
        }
    }

    @Override
    public void onAnswer(
        final long correlationId,
        final QueryCode code,
        final int memberId,
        final long index,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (correlationId != query.id)
        {
            listeners.keepAnswer(correlationId, code, memberId, index, DirectBuffers.copyOf(buffer, offset, length));
        }
        else if (query.onAnswer(code, buffer, offset, length))
        {
            readIndex = index;
            readMemberId = memberId;
            keep(buffer, offset, length);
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
            throw exceptions.replyTooLong(
                what + " of " + resultLength + " bytes does not fit the buffer of " + result.capacity());
        }
        return resultLength;
    }

    /** Runs a call that waits and has no listener for commands. */
    public <T> T call(final Supplier<T> body)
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

    /** Whether a call is waiting now, so that only its listeners can call the client. */
    public boolean isWaiting()
    {
        return isWaiting;
    }

    /** Throws if a listener offers a command during a call that could not report its outcome. */
    public void checkOffer()
    {
        if (isWaiting && null == others)
        {
            throw new IllegalStateException("a listener must not offer a command during a call that waits and has " +
                "no listener for other commands: offer it after the call");
        }
    }

    /** Without a listener for other commands that end meanwhile, none may be outstanding. */
    private void begin(final MutableDirectBuffer into, final L listener)
    {
        if (!core.turns().claim())
        {
            throw new IllegalStateException("a listener must not call a method of the client that polls or waits");
        }
        if (null == listener && session.outstandingCount() > 0)
        {
            core.turns().release();
            throw new IllegalStateException("commands are outstanding, and no listener would receive their outcomes");
        }
        unhandled.onCall();
        isWaiting = true;
        result = into;
        others = null == listener ? null : toSink.apply(listener);
    }

    /** Throws what a listener has thrown earlier, while that still means that this call has done nothing. */
    private void catchUp()
    {
        // Such a call fails without a poll, so a program that makes only these would never see the remedy.
        if (core.isSplit() || core.hasOtherVersion() || null != core.refusalOfMembers())
        {
            core.poll(this, false);
        }
        listeners.rethrow();
    }

    private void end()
    {
        // A listener may have ended the call with an exception, while its query is in flight.
        query.drop();
        command.wrap(null, null, 0, 0);
        isWaiting = false;
        result = null;
        others = null;
        try
        {
            toSink.apply(null);
            idleStrategy.reset();
        }
        finally
        {
            core.turns().release();
        }
    }
}
