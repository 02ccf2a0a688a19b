package io.ukehi.internal.client.calls;

import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.once.Sender;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A {@link ClientCall} of an {@code AsyncClient}, with its future. After its end it keeps neither bytes nor result,
 * because a thread remembers its last command.
 *
 * @param <T> the type of the result.
 */
abstract sealed class AsyncCall<T>
{
    final ClientCall rules;
    /** Bytes that count against the client's room. */
    final int length;
    /** Whether the caller has chosen the timeout, which then ends the call wherever it is. */
    final boolean hasOwnTimeout;
    /** Rises with each call that the client's thread takes. */
    long serial;
    /** The neighbours in {@link OpenCalls}. */
    AsyncCall<?> older;
    AsyncCall<?> newer;
    /** Null after the end. */
    CompletableFuture<T> future = new CompletableFuture<>();

    AsyncCall(final ClientCall rules, final int length, final boolean hasOwnTimeout)
    {
        this.rules = rules;
        this.length = length;
        this.hasOwnTimeout = hasOwnTimeout;
    }

    /** A thread that submits commands. */
    static final class Caller
    {
        /** Only the thread itself uses it. */
        Command<?> lastCommand;
    }

    static final class Command<T> extends AsyncCall<T>
    {
        final CommandCall call;
        /** Makes the result, or throws why there is none. */
        final Function<Ended, T> result;
        /** Null while no query waits for this command. */
        List<Query<?>> waitingQueries;
        /** Whether the session is taking it. If an error comes meanwhile, the session may still send it. */
        boolean isBeingOffered;
        /** Whether its future is complete, and the callbacks have returned. */
        volatile boolean isHandled;

        Command(final CommandCall call, final int length, final boolean isOwn, final Function<Ended, T> result)
        {
            super(call, length, isOwn);
            this.call = call;
            this.result = result;
        }

        /** Whether the cluster has answered it. */
        boolean isCommitted()
        {
            return null != call.code && ReplyCode.NULL_VAL != call.code;
        }

        long number()
        {
            return call.head.number();
        }

        void addWaiting(final Query<?> query)
        {
            waitingQueries = null == waitingQueries ? new ArrayList<>() : waitingQueries;
            waitingQueries.add(query);
        }
    }

    static final class Query<T> extends AsyncCall<T>
    {
        final ReadCall call;
        /** The last command of its thread; null if the query waits for none. */
        final Command<?> before;
        final Submitter.AnswerMapper<T> result;

        Query(
            final ReadCall call, final int length, final boolean isOwn, final Command<?> before,
            final Submitter.AnswerMapper<T> result)
        {
            super(call, length, isOwn);
            this.call = call;
            this.before = before;
            this.result = result;
        }
    }

    static final class NameWait extends AsyncCall<Sender>
    {
        NameWait()
        {
            super(new NameCall(), 0, false);
        }
    }
}
