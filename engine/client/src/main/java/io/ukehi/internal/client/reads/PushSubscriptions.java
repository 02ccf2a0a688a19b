package io.ukehi.internal.client.reads;

import io.ukehi.codecs.client.StreamDataDecoder;
import io.ukehi.internal.client.SessionMessages;
import io.ukehi.internal.client.Turns;
import io.ukehi.internal.protocol.PushRequest;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client's subscriptions to messages of the state machine. They follow the leader. One thread. */
public final class PushSubscriptions implements SessionMessages
{
    private static final long MIN_INTERVAL_NS = 1_000_000_000L;

    private final ArrayList<PushReceiver> receivers = new ArrayList<>();
    private final StreamReceiver.Requests link;
    private final long intervalNs;
    private final Consumer<Throwable> failures;
    private final Turns turns;
    private Supplier<String> noLeaderText = () -> "";
    private PushReceiver ofSession;
    private int lastOrdinal;
    private long history;

    /**
     * @param link       to the present leader; false while there is none.
     * @param intervalNs between two requests to a leader that sends nothing; at least a second.
     * @param failures   receives what listeners throw.
     * @param turns      of the client, because any thread may close a subscription.
     */
    public PushSubscriptions(
        final StreamReceiver.Requests link,
        final long intervalNs,
        final Consumer<Throwable> failures,
        final Turns turns)
    {
        this.turns = turns;
        this.link = link;
        this.intervalNs = Math.max(MIN_INTERVAL_NS, intervalNs);
        this.failures = failures;
    }

    /** Receives the messages to the client's sessions, from the first one of the present session on. */
    public PushReceiver toSession(final PushListener listener)
    {
        return toSession(PushRequest.SESSION, listener);
    }

    /** As {@link #toSession}, in one order with the replies. So the listener must never wait for a reply. */
    public PushReceiver toSessionInOrder(final PushListener listener)
    {
        return toSession(PushRequest.SESSION_WITH_PROGRESS, listener);
    }

    private PushReceiver toSession(final int kind, final PushListener listener)
    {
        if (null != ofSession)
        {
            ofSession.close();
        }
        ofSession = add(kind, 0, Position.FIRST, 0, new byte[0], listener);
        return ofSession;
    }

    @Override
    public boolean areOrdered()
    {
        return null != ofSession && ofSession.isOrdered();
    }

    @Override
    public boolean deliverUpTo(final long index)
    {
        final PushReceiver receiver = ofSession;
        // A listener may close its subscription, or replace it.
        return !areOrdered() || receiver.deliverUpTo(index) && receiver == ofSession || !areOrdered();
    }

    @Override
    public long lastSequence()
    {
        return null == ofSession ? 0 : ofSession.lastSequence();
    }

    /** Whether the messages to the session have arrived up to a number, or are not wanted. */
    public boolean hasReceived(final long number)
    {
        return null == ofSession || ofSession.isClosed() || ofSession.nextNumber() > number;
    }

    /** The entry that has sent the last message to the session; 0 if none has arrived. */
    public long lastIndexOfSession()
    {
        return null == ofSession ? 0 : ofSession.lastIndex();
    }

    /** Receives the messages of a topic; see {@link PushReceiver}. */
    public PushReceiver toTopic(
        final long topic, final Position from, final int filterOffset, final byte[] filter, final PushListener listener)
    {
        final PushReceiver receiver = add(PushRequest.TOPIC, topic, from, filterOffset, filter, listener);
        // A program may store the position before it polls.
        receiver.assumeHistory(history);
        return receiver;
    }

    /** Sets the history that the leader has announced; 0 if it has announced none, or there is no leader. */
    public void history(final long ofLeader)
    {
        history = ofLeader;
    }

    /** Sets the text with which later subscriptions explain why they have no leader. */
    public void explainNoLeaderWith(final Supplier<String> reasons)
    {
        noLeaderText = reasons;
    }

    private PushReceiver add(
        final int kind,
        final long id,
        final Position from,
        final int filterOffset,
        final byte[] filter,
        final PushListener listener)
    {
        final PushReceiver receiver = new PushReceiver(
            ++lastOrdinal, kind, id, from, filterOffset, filter, link, intervalNs, listener, failures, turns);
        receiver.noLeaderText = noLeaderText;
        receivers.add(receiver);
        return receiver;
    }

    /**
     * Follows the leader, and asks for more.
     *
     * @param connects  how often the client has found a leader; 0 while it looks for one.
     * @param sessionId of the client; 0 while it has none.
     * @return work done.
     */
    public int doWork(final long connects, final long sessionId, final long nowNs)
    {
        int workCount = 0;
        for (int i = receivers.size() - 1; i >= 0; i--)
        {
            final PushReceiver receiver = receivers.get(i);
            if (receiver.isClosed())
            {
                receivers.remove(i).end();
            }
            else
            {
                workCount += receiver.doWork(connects, sessionId, history, nowNs);
            }
        }
        return workCount;
    }

    /** A member has sent a part of a stream. */
    public void onStreamData(
        final StreamDataDecoder data, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        for (int i = 0; i < receivers.size(); i++)
        {
            receivers.get(i).onStreamData(data, buffer, offset, length, nowNs);
        }
    }
}
