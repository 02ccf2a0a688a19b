package io.ukehi.client;

import io.ukehi.internal.client.calls.MessageQueue;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.push.PushSubscription;

import java.util.concurrent.CompletableFuture;

/**
 * A subscription of an {@link AsyncClient}. Any thread may use it.
 * <p>
 * Its {@link MessageListener} has a thread of its own, so it may block, and may wait for the client's futures. While
 * 1 MiB of messages waits for the listener, the subscription asks the cluster for no more. Other calls go on meanwhile.
 * <p>
 * <b>If the listener throws, the subscription ends</b>, and its position stays before that message. The exception goes
 * to {@link ClientContext#errorHandler()}, and fails {@link #ended()}.
 */
public final class AsyncSubscription implements PushSubscription
{
    private final MessageQueue queue;

    AsyncSubscription(final MessageQueue queue)
    {
        this.queue = queue;
    }

    @Override
    public long nextNumber()
    {
        return queue.nextNumber();
    }

    /**
     * The position after the last message whose listener has returned. A later subscription to the topic resumes there.
     * If this one began with the next message, the position means "from now on" until the leader has answered.
     */
    @Override
    public Position position()
    {
        return queue.position();
    }

    @Override
    public String problem()
    {
        return queue.problem();
    }

    /**
     * Returns a future that completes with the final {@link #position()} when the subscription has ended and its
     * listener has returned. It fails with the exception of the listener, or with the one that has ended the client.
     */
    public CompletableFuture<Position> ended()
    {
        return queue.ended();
    }

    /** Ends the subscription without waiting, so one call of the listener may still run. See {@link #ended()}. */
    @Override
    public void close()
    {
        queue.close();
    }
}
