package io.ukehi.internal.client.calls;

import io.ukehi.internal.client.reads.PushReceiver;
import io.ukehi.internal.client.reads.PushSubscriptions;
import io.ukehi.internal.os.DirectBuffers;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Copies the messages of the cluster into a {@link MessageQueue}, and grants the leader no credit
 * while that queue is full. The client's thread owns it.
 */
final class MessageFeed implements PushListener
{
    /** Interval at which the feed passes on problems, and progress without a message. */
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    final MessageQueue subscription;
    private final MessageListener<byte[]> listener;
    private final BiFunction<PushSubscriptions, PushListener, PushReceiver> opener;
    private PushReceiver source;
    /** After the last event in the queue. */
    private Position queued;
    private long lookDueNs;

    MessageFeed(
        final MessageQueue subscription,
        final Position from,
        final MessageListener<byte[]> listener,
        final BiFunction<PushSubscriptions, PushListener, PushReceiver> opener)
    {
        this.subscription = subscription;
        this.listener = listener;
        this.opener = opener;
        queued = from;
        subscription.beginAt(from);
    }

    void start(final PushSubscriptions pushes, final long nowNs)
    {
        source = opener.apply(pushes, this);
        lookDueNs = nowNs;
    }

    /** Returns false if the feed has ended. */
    boolean doWork(final long nowNs)
    {
        if (subscription.isClosed() || source.isClosed())
        {
            source.close();
            subscription.addEnd();
            return false;
        }
        final boolean isFull = subscription.isFull();
        source.pause(isFull);
        if (nowNs - lookDueNs >= 0)
        {
            lookDueNs = nowNs + LOOK_NS;
            subscription.problem(isFull ? "the listener is behind" : source.problem());
            if (!isFull && !queued.equals(source.position()))
            {
                queued = source.position();
                subscription.addProgress(queued);
            }
        }
        return true;
    }

    @Override
    public void onMessage(
        final long number, final long index, final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] message = DirectBuffers.copyOf(buffer, offset, length);
        final Position next = source.position();
        add(() -> listener.onMessage(message, index, next), next, length);
    }

    @Override
    public void onMissed(final long fromNumber, final long toNumber)
    {
        add(() -> listener.onMissed(fromNumber, toNumber), source.position(), 0);
    }

    @Override
    public void onOtherHistory(final long topic, final Position position)
    {
        add(() -> listener.onOtherHistory(position), queued, 0);
    }

    private void add(final Runnable call, final Position next, final int length)
    {
        queued = next;
        subscription.add(call, next, length);
        source.pause(subscription.isFull());
    }
}
