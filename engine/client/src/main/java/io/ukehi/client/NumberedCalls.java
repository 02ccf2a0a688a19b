package io.ukehi.client;

import io.ukehi.codecs.client.ReplyCode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What an {@link AsyncClient} adds for the commands of a named sender. The program submits them ahead and learns their
 * outcomes later, on another thread. So the client keeps two promises for it: no command is sent after one that was not
 * sent, and no reply is confirmed before its callbacks have returned. Only the client's thread uses it, except
 * for {@link #onNotAdmitted}.
 */
final class NumberedCalls
{
    /** Commands that were sent, from the first one whose callbacks have not returned. */
    private final Queue<AsyncCalls.Command<?>> unhandled = new ArrayDeque<>();
    /** The highest number that was sent. */
    private long lastSent;
    /** The lowest number above that whose command has failed without being sent; 0 if there is none. */
    private long missing;
    /** The lowest number that has found no room and is not counted as missing yet; else {@link Long#MAX_VALUE}. */
    private final AtomicLong notAdmitted = new AtomicLong(Long.MAX_VALUE);

    void onSent(final AsyncCalls.Command<?> command)
    {
        final long number = command.head.number();
        if (number > 0)
        {
            unhandled.add(command);
            lastSent = Math.max(lastSent, number);
            missing = lastSent >= missing ? 0 : missing;
        }
    }

    void onNotSent(final AsyncCalls.Command<?> command)
    {
        onMissing(command.head.number());
    }

    /** Any thread, before it can submit the next command. */
    void onNotAdmitted(final AsyncCalls.Command<?> command)
    {
        if (command.head.number() > 0)
        {
            notAdmitted.accumulateAndGet(command.head.number(), Math::min);
        }
    }

    private void onMissing(final long number)
    {
        missing = number > lastSent && (0 == missing || number < missing) ? number : missing;
    }

    /** Whether the cluster could never apply a missing command any more if it got this one. */
    boolean wouldLeaveGap(final AsyncCalls.Command<?> command)
    {
        if (Long.MAX_VALUE != notAdmitted.get())
        {
            onMissing(notAdmitted.getAndSet(Long.MAX_VALUE));
        }
        return 0 != missing && command.head.number() > missing;
    }

    UkehiClientException gap(final AsyncCalls.Command<?> command)
    {
        return new CommandRejectedException(ReplyCode.REJECTED_OUT_OF_ORDER, "command " + command.head.number() +
            " was not sent, because command " + missing + " has failed without being sent: submit that number again");
    }

    /** Correlation id of the first command whose callbacks have not returned; 0 if there is none. */
    long firstUnhandledId()
    {
        while (!unhandled.isEmpty() && unhandled.peek().isHandled)
        {
            unhandled.remove();
        }
        return unhandled.isEmpty() ? 0 : unhandled.peek().id;
    }

    /** Wraps what completes a command's future, so that the end of its callbacks is noted. */
    static Runnable handling(final AsyncCalls.Command<?> command, final Runnable completion)
    {
        return 0 == command.head.number() ? completion : () ->
        {
            completion.run();
            command.isHandled = true;
        };
    }
}
