package io.ukehi.client;

import io.ukehi.internal.client.calls.Admission;
import io.ukehi.internal.client.calls.AsyncCalls;
import io.ukehi.internal.client.calls.MessageQueue;
import io.ukehi.internal.client.calls.Runner;
import io.ukehi.internal.client.cycle.ClientCore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * An {@link AsyncClient} without threads. The simulator decides when the client works, when a future completes, and
 * when a listener gets a message. The one thread counts as the client's own, so no call waits for room.
 */
public final class SteppedClient
{
    public final AsyncClient client;

    private final Queue<Runnable> completions = new ArrayDeque<>();
    private final List<MessageQueue> subscriptions = new ArrayList<>();
    private final ClientCore core;
    private final int maxWaitingBytes;
    private Admission admission;
    private AsyncCalls calls;

    /** @param maxWaitingBytes of a subscription's messages. */
    public SteppedClient(final ClientContext ctx, final int maxWaitingBytes)
    {
        this.maxWaitingBytes = maxWaitingBytes;
        core = UkehiClient.openCore(ctx, null != ctx.sender());
        client = new AsyncClient(core.settings(), this::start);
    }

    private Runner start(final Admission ofClient)
    {
        admission = ofClient;
        calls = new AsyncCalls(admission, (length, completion) -> completions.add(() ->
        {
            admission.free(length);
            completion.run();
        }));
        calls.start(core);
        return new Steps();
    }

    /** One cycle of the client's thread. Returns work done. */
    public int doWork()
    {
        return calls.doWork();
    }

    /** Completes the futures of the calls that have ended. Returns their number. */
    public int runCallbacks()
    {
        int count = 0;
        for (; !completions.isEmpty(); count++)
        {
            completions.remove().run();
        }
        return count;
    }

    /** Gives each subscription's listener up to so many events. */
    public void deliver(final int maxCount)
    {
        for (final MessageQueue subscription : List.copyOf(subscriptions))
        {
            for (int i = 0; i < maxCount && subscription.deliverNext(); i++)
            {
                subscriptions.removeIf(other -> other.ended().isDone());
            }
        }
    }

    public ClientStats stats()
    {
        return new ClientStats(core.counts());
    }

    public long sessionId()
    {
        return core.session().lifecycle().ownedId();
    }

    /** What the client's thread does when the calls in flight have had their time. */
    public void close()
    {
        client.close();
        calls.abandon(null);
        core.close();
        runCallbacks();
        deliver(1);
    }

    private final class Steps implements Runner
    {
        @Override
        public void wake()
        {
        }

        @Override
        public void abort(final Throwable cause)
        {
            throw new UnsupportedOperationException("a simulated client has no media driver");
        }

        @Override
        public boolean isOwnThread()
        {
            return true;
        }

        @Override
        public MessageQueue startSubscription()
        {
            subscriptions.add(new MessageQueue(maxWaitingBytes, this::wake, error -> {}));
            return subscriptions.getLast();
        }

        @Override
        public boolean hasEnded()
        {
            return core.isClosed();
        }

        @Override
        public void awaitEnd()
        {
        }
    }
}
