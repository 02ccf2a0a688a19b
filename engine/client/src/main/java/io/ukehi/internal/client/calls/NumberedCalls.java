package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.internal.client.session.Session;
import io.ukehi.internal.client.session.UnhandledReplies;

import java.util.ArrayDeque;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What an {@code AsyncClient} adds for the commands of a named sender. The program submits them ahead and learns their
 * outcomes later, on another thread. So the client keeps two promises for it: no command is sent after one that was not
 * sent, and no reply is confirmed before its callbacks have returned. Only the client's thread uses it, except
 * for {@link #onNotSent}.
 */
final class NumberedCalls
{
    /** A program that ignores the refusals must not fill the heap with them. */
    private static final int MAX_MISSING = 256 * 1024;

    /** Commands that were sent, from the first one whose callbacks have not returned. */
    private final Queue<AsyncCall.Command<?>> unhandled = new ArrayDeque<>();
    /** The numbers of the commands that have failed without being sent, and were not sent since. */
    private final NavigableSet<Long> missing = new ConcurrentSkipListSet<>();
    private final AtomicInteger missingCount = new AtomicInteger();
    private volatile boolean areTooManyMissing;
    /** The highest number that was sent. */
    private long lastSent;

    void onSent(final AsyncCall.Command<?> command)
    {
        if (command.number() > 0)
        {
            unhandled.add(command);
            lastSent = Math.max(lastSent, command.number());
        }
    }

    /** Any thread, before it can submit its next command. */
    void onNotSent(final AsyncCall.Command<?> command)
    {
        if (command.number() > 0 && !areTooManyMissing && missing.add(command.number()) &&
            missingCount.incrementAndGet() >= MAX_MISSING)
        {
            areTooManyMissing = true;
        }
    }

    /** Why a command must not be sent: after it, the cluster would refuse a missing one. Null if it may be. */
    RuntimeException gapBefore(final AsyncCall.Command<?> command, final Exceptions exceptions)
    {
        final long number = command.number();
        while (!missing.isEmpty() && missing.first() <= lastSent)
        {
            missing.pollFirst();
            missingCount.decrementAndGet();
        }
        if (0 == number || !areTooManyMissing && (missing.isEmpty() || missing.first() >= number))
        {
            return null;
        }
        return exceptions.rejected(ReplyCode.REJECTED_OUT_OF_ORDER, "command " + number + " was not sent, " +
            (areTooManyMissing ? "because too many commands have failed without being sent: open another client" :
            "because command " + missing.first() + " has failed without being sent: submit both again, in order"));
    }

    /** Keeps the session from confirming a reply from the first command on whose callbacks have not returned. */
    void holdUnhandled(final Session session, final long nowNs)
    {
        final UnhandledReplies replies = session.unhandled();
        while (!unhandled.isEmpty() && unhandled.peek().isHandled)
        {
            final AsyncCall.Command<?> handled = unhandled.remove();
            if (!handled.isCommitted())
            {
                // The program has learned only now that the outcome is unknown.
                replies.onUnknown(session.sequenceOf(handled.call.id), nowNs);
            }
        }
        replies.inCallbacks(unhandled.isEmpty() ? UnhandledReplies.NONE : session.sequenceOf(unhandled.peek().call.id));
    }

    /** Wraps what completes a command's future, so that the end of its callbacks is noted. */
    static Runnable handling(final AsyncCall.Command<?> command, final Runnable completion)
    {
        return 0 == command.number() ? completion : () ->
        {
            completion.run();
            command.isHandled = true;
        };
    }
}
