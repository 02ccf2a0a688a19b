package io.ukehi.sim.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.AsyncSubscription;
import io.ukehi.client.UkehiClient;
import io.ukehi.kv.KvClient;
import io.ukehi.kv.KvEntry;
import io.ukehi.kv.KvWatch;
import io.ukehi.kv.KvWatchListener;
import io.ukehi.kv.Watches;
import io.ukehi.push.MessageListener;
import io.ukehi.push.Position;
import io.ukehi.push.PushListener;
import io.ukehi.push.PushSubscription;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A user's listener for the messages to its sessions, of a topic, or of a watch. It closes its subscription, also in
 * the middle of an entry, and begins another one from what it has stored. It must get every message once, in order and
 * with the same bytes, or hear that the messages were dropped.
 */
final class Subscriber implements PushListener, KvWatchListener
{
    private static final long NO_TOPIC = -1;

    private final User user;
    private final Subscribers record;
    private final long topic;
    /** Of the watched keys; null if this is no watch. */
    private final String prefix;
    /** Null while there is no subscription. */
    private Supplier<Position> position;
    private Runnable closer;
    /** Where the next subscription begins; null before the first watch. */
    private Position stored;
    /** Whether the subscription has a position of another history. */
    private boolean isForeign;
    private long sessionId;
    /** Number of the first message that has neither come nor been passed. */
    private int next = 1;
    /** A watch wants no change from before this index. */
    private long firstIndex;
    /** What it must get in the end: messages, and for a watch the entries to pass; negative until that is asked. */
    private int wantedCount = -1;
    private long wantedIndex;
    /** The first entry from which a session's next message or reply may be. */
    private long orderedIndex;

    private Subscriber(final User user, final long topic, final String prefix)
    {
        this.user = user;
        this.record = user.world.subscribers();
        this.topic = topic;
        this.prefix = prefix;
        stored = null == prefix ? new Position(0, 0, 1) : null;
    }

    static Subscriber ofSession(final User user)
    {
        return new Subscriber(user, NO_TOPIC, null);
    }

    static Subscriber ofTopic(final User user, final long topic)
    {
        return new Subscriber(user, topic, null);
    }

    static Subscriber ofWatch(final User user, final String prefix)
    {
        return new Subscriber(user, Watches.TOPIC, prefix);
    }

    /** Whether there is no subscription. Now and then this ends the present one first. */
    boolean isToBeOpened()
    {
        if (null != position && NO_TOPIC != topic && user.happens(null == prefix ? 200 : 20))
        {
            close();
        }
        return null == position;
    }

    /** Subscribes to the session or the topic, if that is due. */
    void lookAfter(final UkehiClient client)
    {
        if (isToBeOpened())
        {
            final PushSubscription subscription =
                NO_TOPIC == topic ? client.receive(this) : client.subscribe(topic, from(), this);
            position = subscription::position;
            closer = subscription::close;
        }
    }

    /** Subscribes to the topic, if that is due. A listener that throws ends its subscription before that message. */
    void lookAfter(final AsyncClient client)
    {
        if (isToBeOpened())
        {
            final Relay relay = new Relay();
            final AsyncSubscription subscription = client.subscribe(topic, from(), relay);
            position = () -> null == relay.afterPresent ? subscription.position() : relay.afterPresent;
            closer = subscription::close;
            subscription.ended().exceptionally(thrown ->
            {
                onClientClosed();
                return null;
            });
        }
    }

    /** Passes the calls of an {@link AsyncSubscription} on. */
    private final class Relay implements MessageListener<byte[]>
    {
        /** Null between two messages. */
        Position afterPresent;

        @Override
        public void onMessage(final byte[] message, final long index, final Position after)
        {
            user.mayThrow(30);
            afterPresent = after;
            take(Subscribers.Message.of(index, new UnsafeBuffer(message), 0, message.length));
            afterPresent = null;
        }

        @Override
        public void onMissed(final long fromNumber, final long toNumber)
        {
            Subscriber.this.onMissed(fromNumber, toNumber);
        }

        @Override
        public void onOtherHistory(final Position refused)
        {
            Subscriber.this.onOtherHistory(topic, refused);
        }
    }

    /** Opens the watch. This waits for a command. */
    void watch(final KvClient store)
    {
        final Position from = from();
        final KvWatch watch = store.watchPrefix(prefix, from, this);
        position = watch::position;
        closer = watch::close;
        if (0 == from.number() && !isForeign)
        {
            // A plain revision may repeat the first changes of a transaction.
            firstIndex = null == stored ? watch.position().index() : firstIndex;
            while (next > 1 && sent().get(next - 2).index() >= watch.position().index())
            {
                next--;
            }
        }
    }

    private Position from()
    {
        isForeign = null != stored && 0 != stored.history() && user.happens(8);
        if (isForeign)
        {
            return new Position(~stored.history(), stored.index(), stored.number());
        }
        if (null == stored)
        {
            return Position.ofIndex(sent().isEmpty() || user.random.nextBoolean() ? 0 : sent().getFirst().index());
        }
        return null != prefix && user.happens(2) ? Position.ofIndex(stored.index()) : stored;
    }

    private void close()
    {
        closer.run();
        onClientClosed();
    }

    void onClientClosed()
    {
        if (null != position && !isForeign)
        {
            stored = Position.parse(position.get().toString());
        }
        position = null;
    }

    private List<Subscribers.Message> sent()
    {
        if (NO_TOPIC == topic && sessionId != user.host.wire.subscribedSessionId)
        {
            sessionId = user.host.wire.subscribedSessionId;
            next = 1;
            wantedCount = -1;
            orderedIndex = 0;
        }
        return record.sent(NO_TOPIC == topic, NO_TOPIC == topic ? sessionId : topic);
    }

    /** Whether it has got all that was sent when this was first asked. */
    boolean hasAll()
    {
        final List<Subscribers.Message> sent = sent();
        if (wantedCount < 0)
        {
            wantedCount = sent.size();
            wantedIndex = user.world.invariants().committedIndex();
        }
        nextWanted();
        return null != position && !isForeign && next > wantedCount &&
            (null == prefix || position.get().index() > wantedIndex);
    }

    /** Null if there is none yet. */
    private Subscribers.Message nextWanted()
    {
        final List<Subscribers.Message> sent = sent();
        while (next <= sent.size() && null != prefix &&
            (sent.get(next - 1).index() < firstIndex || !sent.get(next - 1).text().startsWith(prefix)))
        {
            next++;
        }
        return next <= sent.size() ? sent.get(next - 1) : null;
    }

    /** The user has got the reply to a command. */
    void onReply(final long index)
    {
        if (NO_TOPIC == topic && null != position)
        {
            checkOrder(index);
            orderedIndex++;
        }
    }

    private void checkOrder(final long index)
    {
        sent();
        user.check(index >= orderedIndex, "a session's replies and messages come in the order of the log");
        orderedIndex = index;
    }

    private void take(final Subscribers.Message message)
    {
        if (NO_TOPIC == topic)
        {
            checkOrder(message.index());
        }
        user.check(null != position, "a closed subscription gets no messages");
        user.check(!isForeign, "a position of another history gets no messages");
        user.check(message.equals(nextWanted()) && position.get().number() == ++next,
            "a subscriber gets each message once, in order and as it was sent");
        if (NO_TOPIC != topic && user.happens(null == prefix ? 30 : 8))
        {
            close();
        }
        boolean hasReturned = false;
        try
        {
            user.misbehave();
            hasReturned = true;
        }
        finally
        {
            next -= hasReturned || NO_TOPIC == topic || null == position ? 0 : 1;
        }
    }

    @Override
    public void onMessage(final long number, final long index, final DirectBuffer buffer, final int at, final int size)
    {
        take(Subscribers.Message.of(index, buffer, at, size));
    }

    @Override
    public void onPut(final KvEntry entry)
    {
        take(new Subscribers.Message(entry.version(), new String(entry.key(), UTF_8) + entry.valueText()));
    }

    @Override
    public void onDelete(final byte[] key, final long revision)
    {
        take(new Subscribers.Message(revision, new String(key, UTF_8)));
    }

    @Override
    public void onMissed(final long fromNumber, final long toNumber)
    {
        final List<Subscribers.Message> sent = sent();
        user.check(fromNumber == next && toNumber <= sent.size() &&
            (0 == toNumber || sent.get((int)toNumber - 1).index() <= record.droppedIndex()),
            "a subscriber misses only what was dropped");
        next = (int)toNumber + 1;
    }

    @Override
    public void onMissed(final long revision)
    {
        onMissed(next, position.get().number() - 1);
    }

    @Override
    public void onOtherHistory(final long ofTopic, final Position refused)
    {
        user.check(isForeign && null != position, "only a position of another history is refused, and once");
        position = null;
    }

    @Override
    public void onOtherHistory(final byte[] key, final Position refused)
    {
        onOtherHistory(topic, refused);
    }

    @Override
    public String toString()
    {
        final int count = sent().size();
        return (NO_TOPIC == topic ? "session " + sessionId : null == prefix ? "topic " + topic : "watch " + prefix) +
            (null == position ? " closed" : " at " + position.get()) + ", wants " + next + " of " + count;
    }
}
