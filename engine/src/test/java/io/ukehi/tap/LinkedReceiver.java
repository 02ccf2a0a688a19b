package io.ukehi.tap;

import io.ukehi.internal.client.StreamReceiver;
import io.ukehi.push.Position;
import org.agrona.concurrent.NanoClock;

/** Lets the simulator run a {@link LogReceiver} with a link of its own. */
public abstract class LinkedReceiver implements LogReceiver.Link
{
    private final LogReceiver receiver;

    protected LinkedReceiver(final Position from, final long intervalNs, final NanoClock clock, final LogListener to)
    {
        receiver = new LogReceiver(from, StreamReceiver.MIN_WINDOW_LENGTH, intervalNs, clock);
        receiver.listener(to);
    }

    /** Connects to a member of this cluster if it may, and polls. */
    public void poll(final long identity, final long nowNs)
    {
        if (0 != identity || 0 == receiver.history())
        {
            receiver.onConnected(this, identity);
        }
        receiver.doWork(nowNs);
        receiver.rethrow();
    }

    @Override
    public void leave(final String reason, final long nowNs)
    {
        receiver.onDisconnected();
    }

    public StreamReceiver receiverOf(final long subscriptionId)
    {
        return receiver.receiverOf(subscriptionId);
    }

    public Position position()
    {
        return receiver.position();
    }
}
